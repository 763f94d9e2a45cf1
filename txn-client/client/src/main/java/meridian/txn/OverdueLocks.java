package meridian.txn;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import meridian.model.LeaseId;

/// Releases the locks of expired leases that [ExpiredLeases] has not ended in time (rule X7). The
/// other keys of such a lease may be numerous, contended or unavailable, and a failover must not
/// wait for them.
final class OverdueLocks {
  /// Until then, a lease's locks are deleted atomically with its other keys.
  private static final long GRACE_MICROS = 900_000;

  private static final long RETRY_MICROS = 5_000_000;
  private static final TxnOptions UNLOCKING = TxnOptions.within(RETRY_MICROS);
  private static final int RUNNING_MAX = 8;
  private static final int LEASES_MAX = 100_000;

  private final Session session;
  private final SequencedMap<LeaseId, Long> dueMicros = new LinkedHashMap<>();
  private int running;

  OverdueLocks(Session session) {
    this.session = session;
  }

  /// The reaper has found these leases expired, perhaps not for the first time.
  void found(List<LeaseId> leases) {
    long now = session.keepAlives().nowMicros();
    leases.forEach(lease -> dueMicros.putIfAbsent(lease, now + GRACE_MICROS));
    while (dueMicros.size() > LEASES_MAX) {
      dueMicros.pollFirstEntry();
    }
    leases.stream()
        .filter(lease -> dueMicros.getOrDefault(lease, Long.MAX_VALUE) <= now)
        .sorted(Comparator.comparing(lease -> dueMicros.getOrDefault(lease, now)))
        .limit(RUNNING_MAX - running)
        .toList()
        .forEach(lease -> unlock(lease, now));
  }

  void ended(LeaseId lease) {
    dueMicros.remove(lease);
  }

  private void unlock(LeaseId lease, long now) {
    dueMicros.put(lease, now + RETRY_MICROS);
    running++;
    Steps.<Boolean>transact(
        session,
        UNLOCKING,
        (attempt, then) -> LeaseSteps.unlockIfExpired(attempt, lease, then),
        any -> running--);
  }
}
