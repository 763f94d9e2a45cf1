package meridian.server.etcd;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.model.EtcdLeaseRows;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.txn.Entry;

/// Ends the leases whose deadlines the lease clock has reached. A pass reads only the part of the
/// index of deadlines that has become due since the last one (rule X34).
public final class LeaseReaper {
  private static final int LEASES_PER_TRANSACTION = 100;

  /// A renewal that was slower than its time to live adds a row behind the last pass.
  private static final long FULL_PASS_MILLIS = 60_000;

  private static final int KEYS_PER_PROBE = 1_000;
  private static final int FAILED_MAX = 100_000;
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SINGLE_TIMEOUT = Duration.ofMinutes(10);

  /// The leases that could not be ended. One of them is retried after each pass, so that they do
  /// not delay the others.
  private final SequencedSet<Long> failed = new LinkedHashSet<>();

  private long passedClock = -1;
  private long fullPassClock = -1;

  /// @param storedClock reads the lease clock. An import, a restore or a recovery may set it back
  /// @throws MeridianException if a lease that is due remains
  public void pass(Database db, LongSupplier storedClock) {
    long clock = storedClock.getAsLong();
    boolean isFull =
        fullPassClock < 0 || clock < passedClock || clock - fullPassClock >= FULL_PASS_MILLIS;
    KeyRange due = EtcdLeaseRows.dueBetween(isFull ? 0 : passedClock + 1, clock);
    while (!due.isEmpty()) {
      List<Entry> rows = db.scan(due, ReadOptions.NEAREST).limit(LEASES_PER_TRANSACTION).list();
      endAll(
          db,
          rows.stream().map(row -> EtcdLeaseRows.id(row.key())).filter(this::isNew).toList(),
          storedClock);
      due =
          rows.size() < LEASES_PER_TRANSACTION
              ? KeyRange.NONE
              : due.intersect(KeyRange.from(rows.getLast().key().next()));
    }
    passedClock = clock;
    fullPassClock = isFull ? clock : fullPassClock;
    if (!failed.isEmpty()) {
      long id = failed.getFirst();
      failed.addLast(id);
      end(db, List.of(id), storedClock, SINGLE_TIMEOUT);
      failed.remove(id);
    }
  }

  private boolean isNew(long id) {
    return !failed.contains(id);
  }

  /// Ends leases together, or else in halves, in order to find those that cannot be ended.
  private void endAll(Database db, List<Long> ids, LongSupplier storedClock) {
    if (ids.isEmpty()) {
      return;
    }
    try {
      end(db, ids, storedClock, BATCH_TIMEOUT);
    } catch (MeridianException notNow) {
      if (Thread.currentThread().isInterrupted()) {
        throw notNow;
      } else if (ids.size() > 1) {
        endAll(db, ids.subList(0, ids.size() / 2), storedClock);
        endAll(db, ids.subList(ids.size() / 2, ids.size()), storedClock);
      } else if (failed.size() < FAILED_MAX) {
        failed.add(ids.getFirst());
      }
    }
  }

  /// The transaction reads each deadline again, so a concurrent renewal either saves its lease or
  /// finds it gone. It reads the clock again too, since it may have waited for an import that has
  /// replaced both (rule X32).
  private static void end(Database db, List<Long> ids, LongSupplier storedClock, Duration timeout) {
    probeShardsOfKeys(db.withTimeout(PROBE_TIMEOUT), ids);
    var _ =
        db.withTimeout(timeout)
            .revisions()
            .write(
                tx -> {
                  Collection<LeaseStore.Lease> leases = LeaseStore.findAll(tx, ids).values();
                  long clock = storedClock.getAsLong();
                  for (LeaseStore.Lease lease : leases) {
                    if (lease.deadline() <= clock) {
                      LeaseStore.end(tx, lease, _ -> {});
                    }
                  }
                  return true;
                });
  }

  /// Throws unless the shards of the leases' keys answer. A commit that waits for an unavailable
  /// shard would keep all its other keys locked. The shards between those keys do not matter.
  private static void probeShardsOfKeys(Database db, List<Long> ids) {
    ids.stream()
        .flatMap(id -> db.scan(EtcdLeaseRows.attachedTo(id), ReadOptions.NEAREST).stream())
        .map(row -> neighbour(EtcdLeaseRows.attachedKey(row.key())))
        .gather(Gatherers.windowFixed(KEYS_PER_PROBE))
        .forEach(keys -> db.getAll(keys, ReadOptions.STRICT));
  }

  /// Returns a key of the same shard that is unlikely to have a value, so that the answer is small.
  private static Key neighbour(Key key) {
    return key.size() < Limits.KEY_BYTES_MAX ? key.next() : key;
  }
}
