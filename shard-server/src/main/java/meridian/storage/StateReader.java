package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Reads what has been flushed. Every answer is as of the last flush that finished before it. Only
/// from the thread that steps the node, except that a store without a cache allows prefetching.
///
/// A flush may finish between any two reads, also within one step. It may add a peer's versions,
/// and drop versions behind the horizon. A caller that combines reads must allow for both.
public interface StateReader {
  /// The newest version of a key at or before a timestamp, a deletion being a version too.
  ///
  /// @throws CorruptRecord if the version is stored damaged
  Optional<Version> version(ShardId shard, Key key, Timestamp atMost);

  /// The keys of a range in order, or in reverse, each with all its versions, newest first; at most
  /// so many keys. Deleted keys are among them. A key may have gigabytes of versions, so a server
  /// uses the bounded methods below.
  ///
  /// @throws CorruptRecord if a version among them is stored damaged
  List<SnapshotRow> rows(ShardId shard, KeyRange range, boolean reverse, int keysMax);

  /// The keys of a range in order, or in reverse, each with its newest version and, if that is
  /// another one, the newest at a timestamp. Deleted keys are among them. It ends after so many
  /// keys or bytes, and has at least one key if there is any. A store reads no other versions for
  /// it.
  ///
  /// @throws CorruptRecord if one of those versions is stored damaged
  default StatePiece page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    List<SnapshotRow> rows = rows(shard, range, reverse, keysMax);
    return new StatePiece(
        rows.stream().map(row -> row.newestAnd(at)).toList(), rows.size() < keysMax);
  }

  /// The oldest version of a key at or after a timestamp. A store reads no other versions for it.
  ///
  /// @throws CorruptRecord if it is stored damaged
  default Optional<Version> oldestSince(ShardId shard, Key key, Timestamp atLeast) {
    return rows(shard, KeyRange.point(key), false, 1).stream()
        .flatMap(row -> row.versions().reversed().stream())
        .filter(version -> !version.ts().isBefore(atLeast))
        .findFirst();
  }

  /// The result of [#oldestSince], followed by the next newer versions if they are small and the
  /// store would otherwise repeat a long search for each.
  ///
  /// @throws CorruptRecord if one of them is stored damaged
  default List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    return oldestSince(shard, key, atLeast).stream().toList();
  }

  /// The versions of a range, until they come to so many bytes: at least one, if there are any.
  ///
  /// @param atMost of the range's first key only versions at or before this timestamp
  /// @throws CorruptRecord if a version among them is stored damaged
  StatePiece piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax);

  /// The newest versions of a key, newest first, down to the first that is damaged. Never any below
  /// that: it may be what deleted them. No more than come to so many bytes.
  SnapshotRow legible(ShardId shard, Key key, long bytesMax);

  /// How a transaction ended, if that is remembered here.
  ///
  /// @throws CorruptRecord if it is stored damaged
  Optional<TxnRecord> outcome(ShardId shard, TxnId txn);

  /// The next outcomes remembered after a transaction in the order of ids, at most so many, until
  /// they come to so many bytes: at least one, if there are any.
  ///
  /// @throws CorruptRecord if one among them is stored damaged
  List<TxnRecord> outcomesAfter(ShardId shard, Optional<TxnId> after, int most, long bytesMax);

  /// The last transaction in the order of ids whose outcome is remembered.
  Optional<TxnId> newestOutcome(ShardId shard);

  /// The tables of the last flush, or nothing before the first.
  Optional<Tables> tables(ShardId shard);

  /// One page of the keys that the flush of a slot has listed, in any order. Pages count from zero,
  /// and the first without keys is the end. Empty if the list is damaged or behind the horizon.
  default Optional<List<Key>> listedKeys(ShardId shard, long slot, int page) {
    return Optional.empty();
  }

  /// The ledger archive.
  default StoredChains chains() {
    return StoredChains.NONE;
  }
}
