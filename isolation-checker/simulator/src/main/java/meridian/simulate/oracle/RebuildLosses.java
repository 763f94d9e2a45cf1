package meridian.simulate.oracle;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// Tracks the data that rebuilds have lost, so that the oracles tolerate only the loss that rules
/// N9, N11 and N12 permit.
///
/// A rebuild loses the tail of a shard's log. A transaction that had an entry there, or was still
/// waiting for that shard's vote, is *affected*: it may be lost or half applied. Its keys are
/// *torn*, and clients may have read values of them that no longer exist. Everything else is
/// checked as in any run, and later reads of torn keys must match the remaining logs.
///
/// A rebuild can also turn unchosen entries that only a deposed leader had into chosen ones (rule
/// N21). The transaction of such an entry is affected if the lost members had already migrated some
/// of its keys to another shard, since that shard may have aborted the transaction.
public final class RebuildLosses {
  /// A migration of `keys` out of the shard `from`, whose log entry a rebuild has lost.
  ///
  /// @param last the ballot that created the last chosen entry before the rebuild
  private record Migration(ShardId from, KeyRange keys, Ballot last) {}

  private final Set<Migration> migrations = new LinkedHashSet<>();
  private final Set<TxnId> affected = new TreeSet<>();
  private final Set<KeyRange> torn = new LinkedHashSet<>();
  private final Set<KeyRange> unknown = new LinkedHashSet<>();
  private long lastMicros = -1;

  void rebuiltAt(long micros) {
    lastMicros = micros;
  }

  boolean hasRebuildSince(long micros) {
    return micros <= lastMicros;
  }

  void affect(TxnId txn) {
    affected.add(txn);
  }

  void tear(KeyRange keys) {
    torn.add(keys);
  }

  /// Marks keys as unknown. They were migrating when one of the two shards lost versions that the
  /// other had, so the logs no longer determine which versions remain.
  void forget(KeyRange keys) {
    torn.add(keys);
    unknown.add(keys);
  }

  void loseMigration(ShardId from, KeyRange keys, Ballot last) {
    migrations.add(new Migration(from, keys, last));
  }

  /// Returns the keys of a transaction part that a lost migration had handed off, if a deposed
  /// leader created the part's log entry.
  List<KeyRange> movedKeys(TxnPart part, Ballot origin) {
    return migrations.stream()
        .filter(lost -> lost.from().equals(part.shard()) && lost.last().isAbove(origin))
        .flatMap(lost -> part.keys().filter(lost.keys()::overlaps).map(lost.keys()::intersect))
        .toList();
  }

  boolean isAffected(TxnId txn) {
    return affected.contains(txn);
  }

  boolean hasTornKeys() {
    return !torn.isEmpty();
  }

  boolean isTorn(Key key) {
    return torn.stream().anyMatch(range -> range.contains(key));
  }

  boolean isUnknown(Key key) {
    return !unknown.isEmpty() && unknown.stream().anyMatch(range -> range.contains(key));
  }

  /// Whether an attempt that began at `invokedMicros` may have read a version of the key that a
  /// rebuild has lost. See also [VersionOracle#isUnknown].
  boolean mayHaveSeenLost(long invokedMicros, Key key) {
    return hasRebuildSince(invokedMicros) && isTorn(key);
  }
}
