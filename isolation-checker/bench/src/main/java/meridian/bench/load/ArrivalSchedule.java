package meridian.bench.load;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// The evenly spaced times at which the operations of a fixed-rate run are due. They do not depend
/// on any response. Thread-safe.
final class ArrivalSchedule {
  private final long startNanos;
  private final double intervalNanos;
  private final AtomicLong taken = new AtomicLong();

  ArrivalSchedule(long startNanos, int perSecond) {
    this.startNanos = startNanos;
    this.intervalNanos = 1e9 / perSecond;
  }

  /// Takes the earliest operation that no client has taken, and returns when it is due.
  long takeNanos() {
    return startNanos + Math.round((double) taken.getAndIncrement() * intervalNanos);
  }

  /// Takes all operations that are due before `nowNanos`, and reports how long each has waited.
  void takeOverdue(long nowNanos, LongConsumer waitedNanos) {
    for (long waited = nowNanos - takeNanos(); waited > 0; waited = nowNanos - takeNanos()) {
      waitedNanos.accept(waited);
    }
  }
}
