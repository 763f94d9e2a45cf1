package meridian.backup.cli;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Turns Ctrl-C and SIGTERM into a request to stop, and delays the exit until it is closed.
final class StopSignal implements AutoCloseable {
  /// The process exits after this time anyway, as it would in a crash.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Thread hook = new Thread(this::awaitClose, "meridian-stop");
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean isRaised;

  StopSignal() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  boolean isRaised() {
    return isRaised;
  }

  private void awaitClose() {
    isRaised = true;
    try {
      var _ = closed.await(GRACE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException impatient) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException alreadyEnding) {
      // The JVM is shutting down, so the hook is already running.
    }
  }
}
