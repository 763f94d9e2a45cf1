package meridian.gateway.access;

import java.lang.System.Logger.Level;
import java.time.Duration;

/// Runs a task periodically on a daemon thread, and continues after it fails.
public final class Ticker implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");

  private final Thread thread;

  public Ticker(String name, Duration period, Runnable task) {
    thread = Thread.ofPlatform().daemon().name(name).start(() -> run(period, task));
  }

  private static void run(Duration period, Runnable task) {
    while (true) {
      try {
        Thread.sleep(period);
        task.run();
      } catch (InterruptedException closed) {
        return;
      } catch (RuntimeException failure) {
        LOG.log(Level.ERROR, Thread.currentThread().getName() + " failed", failure);
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
