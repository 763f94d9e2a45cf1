package meridian.peers.ignite;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ignite.lang.IgniteException;

/// Repeats unmeasured, idempotent work while nodes find each other or elect primary replicas.
final class Retry {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private Retry() {}

  static void untilAvailable(Runnable work) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try {
        work.run();
        return;
      } catch (IgniteException unavailable) {
        if (System.nanoTime() > end) {
          throw unavailable;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
