package meridian.sql.engine.session;

import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs an action at a deadline that usually moves, or is cleared, long before it is reached.
///
/// Scheduling and cancelling a timer each wake the scheduler's thread, which costs more than a
/// short statement. So the timer stays while the deadline moves away, and starts again if it fires
/// early. Its owner's monitor guards all methods, and the action.
final class Alarm {
  private final Object owner;
  private final Runnable action;
  private boolean isSet;
  private long dueNanos;
  private @Nullable Future<?> timer;
  private long timerNanos;

  Alarm(Object owner, Runnable action) {
    this.owner = owner;
    this.action = action;
  }

  void set(Duration delay) {
    isSet = true;
    dueNanos = System.nanoTime() + delay.toNanos();
    if (timer == null || dueNanos - timerNanos < 0) {
      startTimer();
    }
  }

  void clear() {
    isSet = false;
  }

  boolean isDue() {
    return isSet && System.nanoTime() - dueNanos >= 0;
  }

  /// Also frees the timer, which could otherwise keep the owner in memory for years.
  void close() {
    clear();
    stopTimer();
  }

  private void startTimer() {
    stopTimer();
    timerNanos = dueNanos;
    timer =
        ForkJoinPool.commonPool()
            .schedule(this::ring, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void ring() {
    synchronized (owner) {
      stopTimer(); // This may be a timer that another has replaced too late.
      if (isDue()) {
        clear();
        action.run();
      } else if (isSet) {
        startTimer();
      }
    }
  }
}
