package meridian.txn;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.model.LeaseId;

/// Renews the leases of a connection in batches, and reports a lease as lost shortly before it can
/// expire, so that its holder never relies on an expired lease (rule X8).
public final class LeaseRenewer {
  private static final long ROUND_MICROS = 100_000;
  private static final long TIMEOUT_MICROS_MIN = 500_000;
  private static final long TIMEOUT_MICROS_MAX = 10_000_000;
  private static final int LEASES_PER_COMMIT = 1_000;

  private static final class Held {
    final LeaseId id;
    final long ttlMicros;
    final Runnable onLost;

    /// When the last successful renewal began.
    long renewedMicros;

    boolean isRenewing;
    Timers.Timer loss = Timers.Timer.NONE;

    Held(LeaseId id, long ttlMicros, Runnable onLost) {
      this.id = id;
      this.ttlMicros = ttlMicros;
      this.onLost = onLost;
    }
  }

  private final Session session;
  private final Timers timers;
  private final Map<LeaseId, Held> held = new LinkedHashMap<>();
  private Timers.Timer round = Timers.Timer.NONE;

  LeaseRenewer(Session session, Timers timers) {
    this.session = session;
    this.timers = timers;
  }

  /// The session's monotonic time.
  public long nowMicros() {
    return timers.nowMicros();
  }

  /// Begins to renew a lease.
  ///
  /// @param grantMicros when its grant began, by [#nowMicros]
  public void begin(LeaseId id, long ttlMillis, long grantMicros, Runnable onLost) {
    if (held.isEmpty()) {
      round = timers.after(ROUND_MICROS, this::renewDue);
    }
    Held lease = new Held(id, ttlMillis * 1_000, onLost);
    held.put(id, lease);
    renewed(lease, grantMicros);
  }

  /// Stops renewing a lease, and reports it as lost.
  public void end(LeaseId id) {
    Held lease = held.remove(id);
    if (held.isEmpty()) {
      timers.cancel(round);
    }
    if (lease != null) {
      timers.cancel(lease.loss);
      lease.onLost.run();
    }
  }

  void endAll() {
    List.copyOf(held.keySet()).forEach(this::end);
  }

  /// Whether no lease is being renewed.
  public boolean isEmpty() {
    return held.isEmpty();
  }

  /// Returns how long a holder may rely on a lease after it has sent a successful renewal. The rest
  /// of the time to live allows for clock differences.
  public static long trustedMicros(long ttlMicros) {
    return ttlMicros / 10 * 9;
  }

  private void renewed(Held lease, long sentMicros) {
    lease.renewedMicros = sentMicros;
    timers.cancel(lease.loss);
    lease.loss = timers.at(sentMicros + trustedMicros(lease.ttlMicros), () -> end(lease.id));
  }

  /// Starts a renewal once any lease has used a third of its time to live. The renewal includes all
  /// leases that have used a sixth of theirs.
  private void renewDue() {
    round = timers.after(ROUND_MICROS, this::renewDue);
    if (held.values().stream().anyMatch(lease -> isDue(lease, lease.ttlMicros / 3))) {
      List<Held> due =
          held.values().stream().filter(lease -> isDue(lease, lease.ttlMicros / 6)).toList();
      for (int from = 0; from < due.size(); from += LEASES_PER_COMMIT) {
        renew(due.subList(from, Math.min(due.size(), from + LEASES_PER_COMMIT)));
      }
    }
  }

  private boolean isDue(Held lease, long afterMicros) {
    return !lease.isRenewing && nowMicros() >= lease.renewedMicros + afterMicros;
  }

  private void renew(List<Held> leases) {
    long beganMicros = nowMicros();
    long leftMicros =
        leases.stream().mapToLong(lease -> lease.loss.atMicros()).min().orElseThrow() - beganMicros;
    List<LeaseId> ids = leases.stream().map(lease -> lease.id).toList();
    leases.forEach(lease -> lease.isRenewing = true);
    AsyncSteps.<Set<LeaseId>>transact(
        session,
        TxnOptions.within(Math.clamp(leftMicros, TIMEOUT_MICROS_MIN, TIMEOUT_MICROS_MAX)),
        (attempt, done) -> LeaseOperations.renew(attempt, ids, done),
        ended -> {
          ended.ifPresent(revoked -> revoked.forEach(this::end));
          for (Held lease : leases) {
            lease.isRenewing = false;
            if (ended.isPresent() && held.containsKey(lease.id)) {
              renewed(lease, beganMicros);
            }
          }
        });
  }
}
