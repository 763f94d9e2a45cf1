package meridian.jdbc;

import java.sql.SQLException;
import java.util.Optional;
import meridian.sql.SqlSession;

/// Lets one thread end another's wait for the store, by an interruption that never outlives the
/// statement: the thread may be a pool's, and go on to other work.
final class Cancellation {
  private Optional<Thread> running = Optional.empty();

  /// Whether that thread was interrupted by [#cancel].
  private boolean isCancelled;

  <T> T run(SqlSession.Work<T> work) throws SQLException {
    begin();
    try {
      return work.run();
    } finally {
      end();
    }
  }

  synchronized void cancel() {
    isCancelled = running.isPresent();
    running.ifPresent(Thread::interrupt);
  }

  private synchronized void begin() {
    running = Optional.of(Thread.currentThread());
  }

  private synchronized void end() {
    running = Optional.empty();
    if (isCancelled) {
      isCancelled = false;
      var ignored = Thread.interrupted(); // it may have come too late
    }
  }
}
