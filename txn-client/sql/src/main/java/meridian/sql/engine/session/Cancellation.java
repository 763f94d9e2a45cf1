package meridian.sql.engine.session;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// Ends a statement on request or at its timeout. A computation notices that itself, and a wait for
/// the store is interrupted. A commit is not, because its outcome would then be unknown.
final class Cancellation {
  private volatile @Nullable String cause;
  private @Nullable Thread interruptible;
  private boolean hasInterrupted;

  /// Identifies the running statement, so that a late timer does not cancel the next one.
  private @Nullable Object statement;

  private Duration timeout = Duration.ZERO;
  private Optional<Future<?>> timer = Optional.empty();

  /// Runs a statement, or the fetch of a batch of its rows.
  ///
  /// @param timeout zero for none
  <T> T during(Duration timeout, Supplier<T> work) {
    var own = new Object();
    if (!begin(own)) {
      return work.get();
    }
    this.timeout = timeout;
    restartTimeout();
    try {
      return work.get();
    } finally {
      stopTimer();
      end();
    }
  }

  /// Gives the running statement its whole time again.
  synchronized void restartTimeout() {
    stopTimer();
    Object own = statement;
    if (own != null && !timeout.isZero()) {
      timer =
          Optional.of(
              ForkJoinPool.commonPool()
                  .schedule(
                      () -> cancel(own, "statement timeout"),
                      timeout.toNanos(),
                      TimeUnit.NANOSECONDS));
    }
  }

  private void stopTimer() {
    timer.ifPresent(one -> one.cancel(false));
    timer = Optional.empty();
  }

  /// Lets a statement that has been canceled go on, so that it can undo its earlier steps.
  synchronized void resume() {
    cause = null;
    restartTimeout();
  }

  /// Runs a part of the statement that has no effect if it fails.
  <T> T interruptibly(Supplier<T> work) {
    boolean isOutermost = allowInterrupts();
    try {
      check();
      return work.get();
    } catch (RuntimeException failure) {
      check(); // The interrupt can surface as any error.
      throw failure;
    } finally {
      if (isOutermost) {
        forbidInterrupts();
      }
    }
  }

  void check() {
    String why = cause;
    if (why != null) {
      throw SqlState.QUERY_CANCELED.error("canceling statement due to %s", why);
    }
  }

  /// Cancels the running statement, if there is one. Any thread may call it.
  synchronized void cancel() {
    if (statement != null) {
      cancel(statement, "user request");
    }
  }

  private synchronized void cancel(Object target, String why) {
    if (target.equals(statement) && cause == null) {
      cause = why;
      if (interruptible != null) {
        hasInterrupted = true;
        interruptible.interrupt();
      }
    }
  }

  private synchronized boolean begin(Object own) {
    boolean isIdle = statement == null;
    statement = isIdle ? own : statement;
    return isIdle;
  }

  private synchronized void end() {
    statement = null;
    cause = null;
  }

  private synchronized boolean allowInterrupts() {
    boolean wasForbidden = interruptible == null;
    interruptible = Thread.currentThread();
    return wasForbidden;
  }

  private synchronized void forbidInterrupts() {
    interruptible = null;
    if (hasInterrupted) {
      hasInterrupted = false;
      var _ = Thread.interrupted();
    }
  }
}
