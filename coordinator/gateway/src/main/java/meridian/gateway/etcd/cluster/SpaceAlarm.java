package meridian.gateway.etcd.cluster;

import java.time.Duration;
import java.util.function.LongSupplier;

/// A gateway's `NOSPACE` alarm. As in etcd, a refused write raises it. Unlike etcd's, it blocks
/// nothing, and so it ends by itself once writes are no longer refused. Thread-safe.
public final class SpaceAlarm {
  private static final long DURATION_NANOS = Duration.ofMinutes(1).toNanos();

  private final LongSupplier monotonicNanos;
  private volatile long endNanos;

  public SpaceAlarm(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    this.endNanos = monotonicNanos.getAsLong();
  }

  public void raise() {
    endNanos = monotonicNanos.getAsLong() + DURATION_NANOS;
  }

  void disarm() {
    endNanos = monotonicNanos.getAsLong();
  }

  boolean isRaised() {
    return monotonicNanos.getAsLong() - endNanos < 0;
  }
}
