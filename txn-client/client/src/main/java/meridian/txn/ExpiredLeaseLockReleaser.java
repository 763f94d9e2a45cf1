package meridian.txn;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;

/// Releases the locks of expired leases that [ExpiredLeaseRevoker] has not ended in time (rule X7).
/// Deleting a lease's other keys can take long if they are numerous, contended or unavailable, and
/// must not delay a client that is waiting to take over one of its locks.
final class ExpiredLeaseLockReleaser {
  /// How long to wait before releasing an expired lease's locks separately. Until then, they are
  /// deleted only after the lease's other keys, so that the next holder finds none of those.
  private static final long GRACE_MICROS = 900_000;

  private static final long RETRY_MICROS = 5_000_000;
  private static final TxnOptions UNLOCKING = TxnOptions.within(RETRY_MICROS);
  private static final TxnOptions SEARCHING = UNLOCKING.reading(TxnOptions.Reads.NEAREST);

  /// The maximum number of concurrent transactions that hold rows in memory. A transaction up to
  /// [#SMALL_BYTES] is not counted while it commits.
  private static final int READERS_MAX = 8;

  private static final long SMALL_BYTES = 64 * 1024;
  private static final int RUNNING_MAX = 128;
  private static final int LEASES_MAX = 100_000;

  private final Session session;
  private final SequencedMap<LeaseId, Long> dueMicros = new LinkedHashMap<>();
  private final SequencedSet<LeaseId> waiting = new LinkedHashSet<>();
  private final Set<LeaseId> running = new LinkedHashSet<>();
  private final Set<LeaseId> readers = new LinkedHashSet<>();
  private boolean isProceeding;

  ExpiredLeaseLockReleaser(Session session) {
    this.session = session;
  }

  /// Records leases that a scan has found expired, possibly again, and starts to release the locks
  /// of those past their grace period.
  void found(List<LeaseId> leases) {
    long now = session.keepAlives().nowMicros();
    leases.forEach(lease -> dueMicros.putIfAbsent(lease, now + GRACE_MICROS));
    while (dueMicros.size() > LEASES_MAX) {
      ended(dueMicros.firstEntry().getKey());
    }
    leases.stream()
        .filter(lease -> dueMicros.getOrDefault(lease, Long.MAX_VALUE) <= now)
        .filter(lease -> !running.contains(lease))
        .forEach(waiting::add);
    proceed();
  }

  void ended(LeaseId lease) {
    dueMicros.remove(lease);
    waiting.remove(lease);
  }

  /// Starts waiting transactions within the limits. Reentrant calls return at once, which avoids
  /// recursion if a transaction calls back immediately.
  private void proceed() {
    if (isProceeding) {
      return;
    }
    isProceeding = true;
    try {
      while (!waiting.isEmpty() && readers.size() < READERS_MAX && running.size() < RUNNING_MAX) {
        start(waiting.removeFirst());
      }
    } finally {
      isProceeding = false;
    }
  }

  private void start(LeaseId lease) {
    dueMicros.put(lease, session.keepAlives().nowMicros() + RETRY_MICROS);
    running.add(lease);
    readers.add(lease);
    // Most leases have no lock. Asking the nearest replica keeps thousands of them from delaying
    // one that has by a round trip to the leader each.
    AsyncSteps.<List<Entry>>transact(
        session,
        SEARCHING,
        (attempt, then) ->
            attempt.rows(attempt.scan(LeaseSpace.lockAttachments(lease), 1, false), then),
        locks -> {
          if (locks.filter(List::isEmpty).isPresent()) {
            finish(lease);
          } else {
            AsyncSteps.<Boolean>transact(
                session,
                UNLOCKING,
                (attempt, then) -> unlock(attempt, lease, then),
                _ -> finish(lease));
          }
        });
  }

  private void finish(LeaseId lease) {
    running.remove(lease);
    readers.remove(lease);
    proceed();
  }

  private void unlock(Attempt attempt, LeaseId lease, Consumer<CallbackResult<Boolean>> then) {
    readers.add(lease);
    LeaseOperations.unlockIfExpired(
        attempt,
        lease,
        answer -> {
          if (attempt.buffer().bytesRead() <= SMALL_BYTES) {
            readers.remove(lease);
          }
          then.accept(answer);
          proceed();
        });
  }
}
