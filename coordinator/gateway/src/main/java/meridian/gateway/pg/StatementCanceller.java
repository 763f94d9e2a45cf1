package meridian.gateway.pg;

import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.gateway.access.HeapWatchdog;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;

/// Stops a connection's running statement: on request, at its timeout, or when the heap is full.
final class StatementCanceller {
  static final String CANCELLED = "57014";
  private static final Duration GRACE = Duration.ofSeconds(10);
  private static final Duration UNLIMITED = Duration.ofMillis(Long.MAX_VALUE);

  private final HeapWatchdog heap;
  private final Deadline deadline = new Deadline();
  private final Deadline grace = new Deadline();
  private volatile Optional<HeapWatchdog.Running> running = Optional.empty();
  private volatile Optional<Statement> target = Optional.empty();

  /// The thread that is within [#interruptibly]. Guarded by this object's monitor.
  private Optional<Thread> interruptible = Optional.empty();

  private Duration timeout = Duration.ZERO;

  StatementCanceller(HeapWatchdog heap) {
    this.heap = heap;
  }

  /// Runs a statement so that it can be cancelled.
  ///
  /// @param limit the statement timeout; zero for none
  void run(SqlSession session, Duration limit, SqlSession.Action action) throws SQLException {
    timeout = limit;
    session.setDefaultTimeout(limit.isZero() ? UNLIMITED : limit);
    boolean isAutocommit = !session.isInTransaction();
    restartTimeout();
    try (HeapWatchdog.Running registered = heap.register(() -> stop(session))) {
      running = Optional.of(registered);
      action.run();
    } catch (SQLException failure) {
      // Report a serialization failure (40001) after the deadline as a statement timeout. The
      // transaction has the same deadline, and may abort before the cancellation takes effect.
      boolean isLate =
          isAutocommit && deadline.hasPassed() && "40001".equals(failure.getSQLState());
      // Rethrow other errors unchanged: an interrupted commit must still report its unknown
      // outcome.
      if (!isLate && !(isCancelled() && SqlErrorTranslator.mayComeFromCancellation(failure))) {
        throw failure;
      }
      SQLException explained = error();
      Stream.of(failure.getSuppressed()).forEach(explained::addSuppressed);
      throw explained;
    } finally {
      if (isCancelled()) {
        session.engine().clearCancellation();
      }
      running = Optional.empty();
      target = Optional.empty();
      deadline.clear();
      grace.clear();
    }
  }

  void restartTimeout() {
    deadline.start(timeout);
  }

  /// Registers the JDBC statement that is about to run as the target of cancellations.
  void watch(Statement statement) throws SQLException {
    target = Optional.of(statement);
    check();
  }

  /// Runs work that belongs to no statement of the driver, and commits nothing. Only an interrupt
  /// stops some functions, such as a regular expression that H2 evaluates while it plans.
  <T> T interruptibly(SqlSession.Work<T> work) throws SQLException {
    synchronized (this) {
      interruptible = Optional.of(Thread.currentThread());
    }
    try {
      return work.run();
    } finally {
      synchronized (this) {
        interruptible = Optional.empty();
        if (isCancelled()) {
          var ignored = Thread.interrupted(); // the work may not have consumed the interrupt
        }
      }
    }
  }

  void check() throws SQLException {
    if (isCancelled()) {
      throw error();
    }
  }

  private boolean isCancelled() {
    return grace.isSet();
  }

  private SQLException error() {
    if (running.filter(HeapWatchdog.Running::isOutOfMemory).isPresent()) {
      return new SQLException(
          "out of memory: select fewer rows, sort by an index, or increase the gateway's heap",
          "53200");
    }
    return new SQLException(
        "canceling statement due to "
            + (deadline.hasPassed()
                ? "statement timeout (statement_timeout is %d ms): raise it, or set it to 0 for none"
                    .formatted(timeout.toMillis())
                : "user request"),
        CANCELLED);
  }

  // --- for other threads ---

  void request() {
    running.ifPresent(HeapWatchdog.Running::cancel);
  }

  /// Cancels a statement that has timed out. Also repeats earlier cancellations, because JDBC
  /// forgets one that arrives just before execution.
  void poll() {
    running
        .filter(_ -> deadline.hasPassed() || isCancelled())
        .ifPresent(HeapWatchdog.Running::cancel);
  }

  boolean isIgnored() {
    return grace.hasPassed();
  }

  private void stop(SqlSession session) {
    if (!isCancelled()) {
      grace.start(GRACE);
    }
    session.abandonWaits(); // a commit, for example, belongs to no JDBC statement
    synchronized (this) {
      interruptible.ifPresent(Thread::interrupt);
    }
    Optional<Statement> statement = target;
    try {
      if (statement.isPresent()) {
        statement.get().cancel();
      } else {
        session.engine().cancel(); // planning can be slow too: H2 evaluates constants
      }
    } catch (SQLException closed) {
      // The statement has already ended.
    }
  }
}
