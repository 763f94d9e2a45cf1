package meridian.backup;

import java.util.Optional;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.exit.ExitCode;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LaneBlocks;
import meridian.model.Timestamp;
import meridian.model.Value;

/// What it takes to copy the key space of the etcd API. A copy is written at new timestamps and
/// without its history. So its values carry their revisions, no client sees it before it is
/// complete, and all earlier revisions then count as compacted (rule K26).
public final class EtcdCopies {
  /// Names no epoch of any cluster, so the next connection skips to a new revision and compacts.
  private static final Value FOREIGN_EPOCH = Value.utf8("copied");

  private static final KeyRange SPACE = KeyRange.prefix(EtcdSpace.ROOT);

  private EtcdCopies() {}

  /// Whether a row describes the connections of one cluster, and must not be copied.
  public static boolean isTransient(Key key) {
    return key.equals(EtcdSpace.MARK)
        || key.equals(EtcdLeaseRows.REPAIRED)
        || key.startsWith(EtcdSpace.LANES)
        || key.startsWith(EtcdSpace.MEMBERS);
  }

  /// Whether gateways or servers write a row without any client's request, or [#open] does.
  public static boolean isBookkeeping(Key key) {
    return key.startsWith(EtcdSpace.ROOT)
        && (isTransient(key)
            || key.equals(EtcdSpace.CLOSED)
            || key.equals(EtcdSpace.EPOCH)
            || key.equals(EtcdSpace.COMPACTION)
            || key.equals(EtcdLeaseRows.CLOCK));
  }

  /// Returns a row's value in the form that means the same at any timestamp, in any cluster.
  static Value portable(Key key, Value value, Timestamp written) {
    if (!key.startsWith(EtcdSpace.KEYS)) {
      return key.equals(EtcdSpace.EPOCH) ? FOREIGN_EPOCH : value;
    }
    try {
      return EtcdValue.decode(value).committedAt(written).encode();
    } catch (IllegalArgumentException writtenBeforeThePrefixWasReserved) {
      return value;
    }
  }

  /// Waits until no write that has a lane now can commit any longer, which takes up to 20 seconds.
  /// Returns a timestamp for [#requireNoWriteSince].
  public static Timestamp awaitLastWrite(Database database) {
    Timestamp end = database.read(ReadOptions.STRICT, EtcdCopies::endOfClaims);
    if (end.equals(Timestamp.ZERO)) {
      return end;
    }
    try {
      Thread.sleep(Math.max(0, end.millis() - database.now().millis()));
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt(); // The next request fails.
    }
    // A shard that has served a snapshot commits nothing below it (rule K2).
    Database session = database.newSession();
    session.saw(end);
    try (Snapshot snapshot = session.snapshotAt(session.afterAllCommits(SPACE))) {
      snapshot.confirm(SPACE);
    }
    return end;
  }

  /// Call this in the transaction of [#close], after which nobody can claim a lane.
  ///
  /// @param last the result of [#awaitLastWrite]
  public static void requireNoWriteSince(Transaction tx, Timestamp last) {
    if (endOfClaims(tx).isAfter(last)) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "clients are writing through the etcd API: stop them, and run the command again");
    }
  }

  private static Timestamp endOfClaims(ReadTransaction tx) {
    return tx.scan(KeyRange.prefix(EtcdSpace.LANES)).stream()
        .map(row -> LaneBlocks.end(row.value()))
        .reduce(Timestamp.ZERO, Timestamp::max);
  }

  /// Makes the gateways refuse all requests.
  ///
  /// @param closer says who will open the space again
  public static void close(Transaction tx, Value closer) {
    tx.put(EtcdSpace.CLOSED, closer);
    tx.delete(EtcdSpace.MARK);
  }

  /// Lets the gateways serve the copy.
  ///
  /// @param revision no key of the copy is newer, and all later writes will be
  /// @param leaseClock the reading to which the deadlines of the copy's leases refer
  public static void open(Transaction tx, long revision, Optional<Value> leaseClock) {
    long compacted = tx.get(EtcdSpace.COMPACTION).map(row -> row.asNumber().orElse(0)).orElse(0L);
    tx.put(EtcdSpace.COMPACTION, Value.number(Math.max(compacted, revision)));
    tx.put(EtcdSpace.EPOCH, FOREIGN_EPOCH);
    leaseClock.ifPresent(clock -> tx.put(EtcdLeaseRows.CLOCK, clock, EtcdLeaseRows.CLOCK_TTL));
    tx.delete(EtcdSpace.CLOSED);
    tx.delete(EtcdSpace.MARK);
  }
}
