package meridian.sql.engine.session;

import java.time.Duration;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.model.ErrorReason;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Ends a statement on request or at its timeout. A computation notices that itself, and a wait for
/// the store is interrupted. A commit first gets some time to finish, because an interrupt makes
/// its outcome unknown.
final class Cancellation {
  private static final Duration GRACE = Duration.ofSeconds(1);

  private volatile @Nullable Supplier<SqlError> cause;

  private final Alarm alarm = new Alarm(this, this::onAlarm);
  private boolean isRunning;

  private Duration timeout = Duration.ZERO;

  /// The thread that is within [#during].
  private @Nullable Thread worker;

  private boolean isInterruptible;
  private boolean hasInterrupted;

  /// Starts a statement, and returns false if one is running already.
  ///
  /// @param limit zero for none
  synchronized boolean begin(Duration limit) {
    if (isRunning) {
      return false;
    }
    isRunning = true;
    timeout = limit;
    restartTimeout();
    return true;
  }

  synchronized void end() {
    alarm.clear();
    isRunning = false;
    cause = null;
  }

  synchronized void close() {
    end();
    alarm.close();
  }

  /// Goes on with the next statement of a script.
  synchronized void renew(Duration limit) {
    check();
    end();
    var _ = begin(limit);
  }

  /// Gives the running statement its full time again.
  synchronized void restartTimeout() {
    if (isRunning && cause == null && !timeout.isZero()) {
      alarm.set(timeout);
    }
  }

  /// Lets a statement that has been canceled go on, so that it can undo its earlier steps.
  synchronized void resume() {
    cause = null;
    alarm.clear();
    forbidInterrupts();
    restartTimeout();
  }

  /// Runs a part of the running statement, or else a whole one.
  <T> T during(Duration limit, Supplier<T> work) {
    boolean isWhole = begin(limit);
    boolean isOutermost = enter();
    try {
      return work.get();
    } catch (MeridianException failure) {
      if (failure.errorReason() != ErrorReason.OUTCOME_UNKNOWN) {
        noticeDeadline();
        check();
      }
      throw failure;
    } finally {
      if (isOutermost) {
        leave();
      }
      if (isWhole) {
        end();
      }
    }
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
    Supplier<SqlError> why = cause;
    if (why != null) {
      throw why.get();
    }
  }

  boolean isCanceled() {
    return cause != null;
  }

  /// Cancels the running statement, if there is one. Any thread may call it.
  void cancel() {
    cancel(() -> SqlState.QUERY_CANCELED.error("canceling statement due to user request"));
  }

  synchronized void cancel(Supplier<SqlError> why) {
    if (isRunning && cause == null) {
      cause = why;
      if (isInterruptible) {
        interrupt();
      }
      alarm.set(GRACE);
    }
  }

  /// Cancels the statement at its timeout, and from then on ends its waits again and again.
  private void onAlarm() {
    if (cause == null) {
      timeOut();
    } else {
      interrupt();
      alarm.set(GRACE);
    }
  }

  private void timeOut() {
    long millis = timeout.toMillis();
    cancel(
        () ->
            SqlState.QUERY_CANCELED.error(
                "canceling statement due to statement timeout (statement_timeout is %d ms): raise it, or set it to 0 for none",
                millis));
  }

  /// The transaction has the statement's deadline, and may abort just before the timer fires.
  private synchronized void noticeDeadline() {
    if (alarm.isDue()) {
      timeOut();
    }
  }

  private void interrupt() {
    if (worker != null) {
      hasInterrupted = true;
      worker.interrupt();
    }
  }

  private synchronized boolean enter() {
    boolean wasOutside = worker == null;
    worker = Thread.currentThread();
    return wasOutside;
  }

  private synchronized void leave() {
    worker = null;
    forbidInterrupts();
  }

  private synchronized boolean allowInterrupts() {
    boolean wasForbidden = !isInterruptible;
    isInterruptible = true;
    return wasForbidden;
  }

  private synchronized void forbidInterrupts() {
    isInterruptible = false;
    if (hasInterrupted) {
      hasInterrupted = false;
      var _ = Thread.interrupted();
    }
  }
}
