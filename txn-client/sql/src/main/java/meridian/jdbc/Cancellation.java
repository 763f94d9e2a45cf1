package meridian.jdbc;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Optional;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;

/// Cancels a running call from another thread: on request, at its timeout, or before it exhausts
/// the heap. It cancels H2's computation and interrupts any wait for the store. The interrupt is
/// cleared when the call ends, because a pooled thread may be reused.
final class Cancellation {
  private static final String CANCELLED = "57014";
  private static final String RETRIABLE = "40001";

  private final SqlSession session;
  private Optional<Call> running = Optional.empty();

  /// Whether cancellation has been requested since the last execution began.
  private boolean isRequested;

  /// The time spent in the last execution and in the calls that have resumed it.
  private Duration spent = Duration.ZERO;

  private enum Reason {
    REQUEST,
    TIMEOUT,
    MEMORY
  }

  Cancellation(SqlSession session) {
    this.session = session;
  }

  /// @param timeout the time after which the work is cancelled, or zero for no limit
  <T> T run(Duration timeout, SqlSession.Work<T> work) throws SQLException {
    synchronized (this) {
      isRequested = false;
    }
    return resume(timeout, false, work);
  }

  /// Continues the last execution, whose rows are streamed. A cancellation request between two
  /// calls also ends the execution.
  ///
  /// @param isTotal whether the earlier calls count towards the timeout
  <T> T resume(Duration timeout, boolean isTotal, SqlSession.Work<T> work) throws SQLException {
    Call call;
    synchronized (this) {
      if (isRequested) {
        throw error(Reason.REQUEST, timeout);
      }
      call = new Call(timeout, isTotal ? spent : Duration.ZERO);
      if (isTotal && call.isLate()) { // the watchdog's periodic timeout check misses short calls
        throw error(Reason.TIMEOUT, timeout);
      }
      running = Optional.of(call);
    }
    Watchdog.watch(call);
    try {
      return work.run();
    } catch (SQLException error) {
      throw call.explained(error);
    } finally {
      Watchdog.forget(call);
      call.end();
    }
  }

  synchronized void cancel() {
    isRequested = true;
    running.ifPresent(call -> call.stop(Reason.REQUEST));
  }

  private static SQLException error(Reason why, Duration timeout) {
    return switch (why) {
      case REQUEST -> new SQLException("the statement was cancelled", CANCELLED);
      case TIMEOUT ->
          new SQLTimeoutException(
              "the statement was cancelled at its timeout of " + timeout.toMillis() + " ms",
              CANCELLED);
      case MEMORY ->
          new SQLException(
              "the statement needs more memory than the heap has left: select fewer rows, sort by"
                  + " an index, or increase the heap (-Xmx)",
              "53200");
    };
  }

  private final class Call implements Watchdog.Watched {
    private final Thread thread = Thread.currentThread();
    private final long startNanos;
    private final Duration timeout;
    private final HeapBudget heap = new HeapBudget();
    private final boolean beganInTransaction = session.isInTransaction();
    private Optional<Reason> reason = Optional.empty();
    private boolean isOver;

    Call(Duration timeout, Duration before) {
      this.timeout = timeout;
      this.startNanos = System.nanoTime() - before.toNanos();
    }

    boolean isLate() {
      return !timeout.isZero() && System.nanoTime() - startNanos >= timeout.toNanos();
    }

    @Override
    public void check() {
      Optional<Reason> known = reason();
      if (known.isPresent()) {
        stop(known.get()); // cancel again: H2 clears its flag after each run of a statement
      } else if (isLate()) {
        stop(Reason.TIMEOUT);
      } else if (thread.getState() == Thread.State.RUNNABLE && heap.isExceeded()) {
        stop(Reason.MEMORY);
      }
    }

    private Optional<Reason> reason() {
      synchronized (Cancellation.this) {
        return reason;
      }
    }

    void stop(Reason why) {
      synchronized (Cancellation.this) {
        if (!isOver) {
          // When memory is short, cancel H2's computation but do not interrupt the thread. The
          // thread may be waiting for a commit, which needs no more memory, and an interrupt would
          // make the commit's outcome unknown.
          if (reason.isEmpty() && why != Reason.MEMORY) {
            thread.interrupt();
          }
          reason = reason.or(() -> Optional.of(why));
          session.engine().cancel();
          if (why != Reason.MEMORY) {
            session.abandonWaits();
          }
        }
      }
    }

    void end() {
      synchronized (Cancellation.this) {
        isOver = true;
        spent = Duration.ofNanos(System.nanoTime() - startNanos);
        running = Optional.empty();
        if (reason.isPresent()) {
          session.engine().clearCancellation();
        }
        if (reason.isPresent() && reason.get() != Reason.MEMORY) {
          var ignored = Thread.interrupted(); // the call may not have consumed the interrupt
        }
      }
    }

    SQLException explained(SQLException error) {
      Optional<Reason> why = cause(error);
      if (why.isEmpty()) {
        return error;
      }
      SQLException explained = error(why.get(), timeout);
      explained.initCause(error);
      return explained;
    }

    /// Returns the cancellation reason behind an error, if any.
    ///
    /// A statement timeout longer than the connection's also serves as the deadline of store
    /// requests, so the store may fail the call before the watchdog cancels it. The store's error
    /// would tell the caller to retry, so it is reported as a timeout instead. In an explicit
    /// transaction the store's error is kept, because it tells the caller that the whole
    /// transaction has aborted.
    private Optional<Reason> cause(SQLException error) {
      if (RETRIABLE.equals(error.getSQLState())
          && isLate()
          && !beganInTransaction
          && !session.isInTransaction()) {
        return Optional.of(Reason.TIMEOUT);
      }
      return reason().filter(unused -> SqlErrorTranslator.mayComeFromCancellation(error));
    }
  }
}
