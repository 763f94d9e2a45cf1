package meridian.harness.torture;

import java.io.IOException;
import java.time.Duration;
import meridian.client.MeridianException;

/// Repeats a step on its own thread, and measures the longest time between two successes.
final class PauseProbe implements AutoCloseable {
  private static final Duration REST = Duration.ofMillis(100);

  interface Step {
    boolean succeeds() throws IOException, InterruptedException;
  }

  private final Thread thread;
  private volatile boolean isClosed;
  private long lastNanos = System.nanoTime();
  private long longestNanos;
  private long successes;

  PauseProbe(Step step) {
    thread = Thread.ofVirtual().name("pause probe").unstarted(() -> repeat(step));
  }

  PauseProbe start() {
    thread.start();
    return this;
  }

  private void repeat(Step step) {
    try {
      while (!isClosed) {
        if (attempt(step)) {
          succeeded();
        }
        Thread.sleep(REST);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean attempt(Step step) throws InterruptedException {
    try {
      return step.succeeds();
    } catch (IOException | MeridianException failure) {
      return false;
    }
  }

  private synchronized void succeeded() {
    successes++;
    endPause();
  }

  private void endPause() {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - lastNanos);
    lastNanos = now;
  }

  synchronized long successes() {
    return successes;
  }

  /// Returns the longest pause since the last call, including one that has not ended.
  synchronized Duration take() {
    endPause();
    Duration longest = Duration.ofNanos(longestNanos);
    longestNanos = 0;
    return longest;
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }
}
