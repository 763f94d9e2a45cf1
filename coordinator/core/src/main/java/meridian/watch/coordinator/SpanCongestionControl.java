package meridian.watch.coordinator;

import meridian.node.Now;

/// Adjusts a [ShardSpan]'s page size and timeout, so that retries do not saturate a slow link.
///
/// When a request times out, the page size is halved. The timeout stays the same, since the replica
/// may be dead and failover must stay quick. It grows only when a page arrives twice, which shows
/// that the replica was slow rather than dead.
final class SpanCongestionControl {
  private static final long REPLY_MICROS = 1_000_000;
  private static final int STEPS_MAX = 6;

  /// After this many timeout periods without congestion, page size and timeout move one step back
  /// toward their defaults.
  private static final int RECOVERY_PERIODS = 4;

  private int pageHalvings;
  private int timeoutDoublings;
  private long changedMicros;

  int pageBytes(int bytesMax) {
    return Math.max(1, bytesMax >> pageHalvings);
  }

  /// How long a reply may take to arrive.
  long replyMicros() {
    return REPLY_MICROS << timeoutDoublings;
  }

  void timedOut(Now now) {
    pageHalvings = Math.min(pageHalvings + 1, STEPS_MAX);
    changedMicros = now.monotonicMicros();
  }

  /// Doubles the timeout after a duplicate page, but at most once for each request that timed out.
  /// A duplicate alone does not prove congestion: it can also arise when a pending request is
  /// replaced by one that waits for an earlier timestamp.
  void duplicated(Now now) {
    if (timeoutDoublings < pageHalvings) {
      timeoutDoublings++;
      changedMicros = now.monotonicMicros();
    }
  }

  void answered(Now now) {
    if (now.monotonicMicros() - changedMicros >= RECOVERY_PERIODS * replyMicros()) {
      pageHalvings = Math.max(0, pageHalvings - 1);
      timeoutDoublings = Math.max(0, timeoutDoublings - 1);
      changedMicros = now.monotonicMicros();
    }
  }
}
