package meridian.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Ends the waits for the store that outlast their statement's cancellation or timeout. They get a
/// short grace period, in which a healthy cluster answers, because an interrupted commit has an
/// unknown outcome.
final class StoreWaits {
  private static final Duration GRACE = Duration.ofSeconds(1);

  /// One interrupt ends a read, and another the validation that follows the failure. Further ones
  /// would only disturb the release of advisory locks, which must finish.
  private static final int INTERRUPTS_MAX = 2;

  private Optional<Thread> waiting = Optional.empty();
  private OptionalLong dueNanos = OptionalLong.empty();
  private int interrupts;

  /// Runs work that [#abandon] may interrupt. It must not be the cleanup of a schema change.
  <T> T during(SqlSession.Work<T> work) throws SQLException {
    if (!enter()) {
      return work.run();
    }
    try {
      return work.run();
    } finally {
      leave();
    }
  }

  void run(SqlSession.Action action) throws SQLException {
    during(
        () -> {
          action.run();
          return true;
        });
  }

  private synchronized boolean enter() {
    if (waiting.isPresent()) {
      return false;
    }
    waiting = Optional.of(Thread.currentThread());
    return true;
  }

  private synchronized void leave() {
    if (interrupts > 0) {
      var ignored = Thread.interrupted(); // the work may not have consumed the interrupt
    }
    waiting = Optional.empty();
    dueNanos = OptionalLong.empty();
    interrupts = 0;
  }

  /// Another thread calls this repeatedly, for as long as a cancelled statement runs.
  synchronized void abandon() {
    long now = System.nanoTime();
    if (waiting.isEmpty()
        || interrupts == INTERRUPTS_MAX
        || (dueNanos.isPresent() && now - dueNanos.getAsLong() < 0)) {
      return;
    }
    if (dueNanos.isPresent()) {
      interrupts++;
      waiting.get().interrupt();
    }
    dueNanos = OptionalLong.of(now + GRACE.toNanos());
  }
}
