package meridian.jdbc;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Optional;
import meridian.sql.SqlSession;

/// Ends a running call from another thread: on request, at its timeout, or before it exhausts the
/// heap. H2 is told to stop computing, and a wait for the store is interrupted. The interruption
/// never outlives the call: the thread may be a pool's, and go on to other work.
final class Cancellation {
  private static final String CANCELLED = "57014";

  private final SqlSession session;
  private Optional<Call> running = Optional.empty();

  private enum Reason {
    REQUEST,
    TIMEOUT,
    MEMORY
  }

  Cancellation(SqlSession session) {
    this.session = session;
  }

  /// @param timeout zero for none
  <T> T run(Duration timeout, SqlSession.Work<T> work) throws SQLException {
    var call = new Call(timeout);
    synchronized (this) {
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
    running.ifPresent(call -> call.stop(Reason.REQUEST));
  }

  private final class Call implements Watchdog.Watched {
    private final Thread thread = Thread.currentThread();
    private final long startNanos = System.nanoTime();
    private final Duration timeout;
    private final HeapBudget heap = new HeapBudget();
    private Optional<Reason> reason = Optional.empty();
    private boolean isOver;

    Call(Duration timeout) {
      this.timeout = timeout;
    }

    @Override
    public void check() {
      Optional<Reason> known = reason();
      if (known.isPresent()) {
        stop(known.get()); // H2 forgets a cancellation that ends one run of several
      } else if (!timeout.isZero() && System.nanoTime() - startNanos >= timeout.toNanos()) {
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
          // A commit that is under way needs no memory, and its outcome must not become unknown.
          if (reason.isEmpty() && why != Reason.MEMORY) {
            thread.interrupt();
          }
          reason = reason.or(() -> Optional.of(why));
          session.cancel();
        }
      }
    }

    void end() {
      synchronized (Cancellation.this) {
        isOver = true;
        running = Optional.empty();
        if (reason.isPresent()) {
          session.clearCancellation();
        }
        if (reason.isPresent() && reason.get() != Reason.MEMORY) {
          var ignored = Thread.interrupted(); // it may have come too late
        }
      }
    }

    SQLException explained(SQLException error) {
      Optional<Reason> why = reason();
      if (why.isEmpty() || !CANCELLED.equals(error.getSQLState())) {
        return error;
      }
      return switch (why.get()) {
        case REQUEST -> new SQLException("the statement was cancelled", CANCELLED, error);
        case TIMEOUT ->
            new SQLTimeoutException(
                "the statement was cancelled at its timeout of " + timeout.toMillis() + " ms",
                CANCELLED,
                error);
        case MEMORY ->
            new SQLException(
                "the statement needs more memory than the heap has left: select fewer rows, sort by"
                    + " an index, or give Java more (-Xmx)",
                "53200",
                error);
      };
    }
  }
}
