package meridian.bench.suite;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Records the periods of write load on a cluster. Servers collect a write's old version and
/// outcome one retention period later, so the periods show whether a measurement includes garbage
/// collection.
final class WriteLoadTimeline {
  /// Tolerates the short pauses between the steps of a warm-up.
  private static final double UNBROKEN_SHARE = 0.85;

  private record Period(long fromNanos, long toNanos) {}

  private final List<Period> periods = new ArrayList<>();

  void add(long fromNanos, long toNanos) {
    periods.add(new Period(fromNanos, toNanos));
  }

  /// The fraction of a window during which earlier writes reached the end of their retention.
  double expiringShare(long fromNanos, long toNanos, Duration retention) {
    long overlap = 0;
    for (Period period : periods) {
      long from = Math.max(fromNanos, period.fromNanos + retention.toNanos());
      long to = Math.min(toNanos, period.toNanos + retention.toNanos());
      overlap += Math.max(0, to - from);
    }
    return (double) overlap / (toNanos - fromNanos);
  }

  /// How long to write before collection runs steadily. A pause in the writes recurs as a pause in
  /// collection a whole retention period later, however short it was.
  Duration leadIn(long nowNanos, Duration retention) {
    double share = expiringShare(nowNanos, nowNanos + retention.toNanos(), retention);
    return share < UNBROKEN_SHARE ? retention : Duration.ZERO;
  }
}
