package meridian.harness.torture;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the steps per second, so that a long run's history stays small enough to check. Each
/// second's steps run as a burst, since bursts cause contention.
final class StepRateLimiter {
  private final int rate;
  private final long begun = System.nanoTime();
  private final AtomicLong steps = new AtomicLong();

  /// @param rate steps per second, or 0 for no limit
  StepRateLimiter(int rate) {
    this.rate = rate;
  }

  /// Waits until the next step is due.
  ///
  /// @return false if `over` is released first
  boolean awaitUnless(CountDownLatch over) throws InterruptedException {
    boolean isOver = over.getCount() == 0;
    if (rate == 0 || isOver) {
      return !isOver;
    }
    long second = steps.getAndIncrement() / rate;
    long wait = begun + TimeUnit.SECONDS.toNanos(second) - System.nanoTime();
    if (wait > 0) {
      isOver = over.await(wait, TimeUnit.NANOSECONDS);
    }
    return !isOver;
  }
}
