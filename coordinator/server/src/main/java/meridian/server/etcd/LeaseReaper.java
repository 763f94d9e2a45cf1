package meridian.server.etcd;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.model.EtcdLeaseRows;
import meridian.model.KeyRange;
import meridian.txn.Entry;

/// Ends the leases whose deadlines the lease clock has reached. A pass reads only the part of the
/// index of deadlines that has become due since the last one (rule X34).
public final class LeaseReaper {
  private static final int LEASES_PER_TRANSACTION = 100;

  /// A renewal that was slower than its time to live adds a row behind the last pass.
  private static final long FULL_PASS_MILLIS = 60_000;

  private static final int FAILED_MAX = 100_000;

  /// How long a pass waits for the shards of a batch. A later pass ends the slower leases.
  private static final Duration PATIENCE = Duration.ofMillis(200);

  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SINGLE_TIMEOUT = Duration.ofMinutes(10);

  /// The leases that could not be ended although their shards had answered. One of them is retried
  /// after each pass, so that they do not delay the others.
  private final SequencedSet<Long> failed = new LinkedHashSet<>();

  private final LeaseProbes probes = new LeaseProbes();

  private long passedClock = -1;
  private long fullPassClock = -1;

  /// @param storedClock reads the lease clock. An import, a restore or a recovery may set it back
  /// @throws MeridianException if the leases cannot be read, or a retry fails
  public void pass(Database db, LongSupplier storedClock) {
    long clock = storedClock.getAsLong();
    boolean isFull =
        fullPassClock < 0 || clock < passedClock || clock - fullPassClock >= FULL_PASS_MILLIS;
    KeyRange due = EtcdLeaseRows.dueBetween(isFull ? 0 : passedClock + 1, clock);
    while (!due.isEmpty()) {
      List<Entry> rows = db.scan(due, ReadOptions.NEAREST).limit(LEASES_PER_TRANSACTION).list();
      List<Long> ids =
          rows.stream().map(row -> EtcdLeaseRows.id(row.key())).filter(this::isNew).toList();
      endAll(db, probes.start(db, ids, PATIENCE), storedClock);
      due =
          rows.size() < LEASES_PER_TRANSACTION
              ? KeyRange.NONE
              : due.intersect(KeyRange.from(rows.getLast().key().next()));
    }
    passedClock = clock;
    fullPassClock = isFull ? clock : fullPassClock;
    endAnswered(db, storedClock);
    probes.repeatFailed(db);
    if (!failed.isEmpty()) {
      long id = failed.getFirst();
      failed.addLast(id);
      if (!probes.start(db, List.of(id), LeaseProbes.TIMEOUT).isEmpty()) {
        end(db, List.of(id), storedClock, SINGLE_TIMEOUT);
      }
      failed.remove(id);
    }
  }

  private boolean isNew(long id) {
    return !failed.contains(id) && !probes.isWaiting(id);
  }

  private void endAnswered(Database db, LongSupplier storedClock) {
    List<Long> ids;
    do {
      ids = probes.takeAnswered(db, LEASES_PER_TRANSACTION, PATIENCE);
      endAll(db, ids, storedClock);
    } while (!ids.isEmpty());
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
        int middle = ids.size() / 2;
        for (List<Long> half : List.of(ids.subList(0, middle), ids.subList(middle, ids.size()))) {
          // With less patience, the halves of a distant shard would be left to wait, and reunite.
          endAll(db, probes.start(db, half, LeaseProbes.TIMEOUT), storedClock);
        }
      } else if (failed.size() < FAILED_MAX) {
        failed.add(ids.getFirst());
      }
    }
  }

  /// The transaction reads each deadline again, so a concurrent renewal either saves its lease or
  /// finds it gone. It reads the clock again too, since it may have waited for an import that has
  /// replaced both (rule X32).
  private static void end(Database db, List<Long> ids, LongSupplier storedClock, Duration timeout) {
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
}
