package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.RangeSizes;

/// Reads the flushed state. Each read reflects the last completed flush. Use only on the node's
/// thread, except that a store without a cache allows prefetching.
///
/// A flush or a merge may finish between any two reads, even within one step. It may add a peer's
/// versions, and drop versions behind the horizon. A caller that combines reads must allow for
/// both.
public interface StateReader {
  /// Returns the newest version of a key at or before a timestamp, which may be a deletion.
  ///
  /// @throws CorruptRecord if the version is damaged
  Optional<Version> version(ShardId shard, Key key, Timestamp atMost);

  /// Returns keys of a range, including deleted ones, in ascending or reverse order. Each has its
  /// newest version and, if different, the version visible at `at`. Stops at `keysMax` or
  /// `bytesMax`, but returns at least one key if any exists.
  ///
  /// @throws CorruptRecord if the first key may be damaged
  StateChunk page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax);

  /// Estimates the sizes within a range from indexes alone. A store without them reports nothing.
  default RangeSizes sizes(ShardId shard, KeyRange range) {
    return new RangeSizes(List.of());
  }

  /// Returns the oldest version of a key at or after a timestamp, followed by the next newer ones
  /// if they are small.
  ///
  /// @throws CorruptRecord if one of them is damaged
  List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax);

  /// Returns the versions of a range until their size reaches `bytesMax`; at least one, if any
  /// exists. Omits those that a version at or before the horizon slot has overwritten.
  ///
  /// @param atMost the highest timestamp to return for the range's first key
  /// @throws CorruptRecord if one of the versions is damaged
  StateChunk piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax);

  /// Returns a transaction's outcome, if it is stored.
  ///
  /// @throws CorruptRecord if the outcome is damaged
  Optional<TxnRecord> outcome(ShardId shard, TxnId txn);

  /// Returns up to `most` outcomes that follow `after` in ID order, until their size reaches
  /// `bytesMax`; at least one, if any exists.
  ///
  /// @throws CorruptRecord if one of them is damaged
  List<TxnRecord> outcomesAfter(ShardId shard, Optional<TxnId> after, int most, long bytesMax);

  /// Returns an upper bound for the IDs of the transactions with a stored outcome.
  Optional<TxnId> newestOutcome(ShardId shard);

  /// Returns the shard metadata of the last flush; empty before the first.
  Optional<ShardMetadata> tables(ShardId shard);

  /// Returns one page of the key list that the flush at a slot has stored, in any order. Pages
  /// count from zero, and a page without keys ends the list. Returns empty if the list is damaged
  /// or behind the horizon.
  default Optional<List<Key>> listedKeys(ShardId shard, long slot, int page) {
    return Optional.empty();
  }

  /// Returns the damage that the store has found by itself, and that is not repaired yet.
  default List<CorruptRecord> damage(ShardId shard) {
    return List.of();
  }

  /// Returns the damage that transfers pass over.
  default List<StateGap> gaps(ShardId shard) {
    return List.of();
  }

  /// Returns a reader that omits what gaps lack, instead of failing. Only a transfer may use it.
  default StateReader ignoringGaps() {
    return this;
  }

  /// Returns the parcels that await their targets.
  default List<Parcel> parcels() {
    return List.of();
  }

  /// The ledger archive.
  default StoredChains chains() {
    return StoredChains.NONE;
  }
}
