package meridian.monitor;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.admin.FailingTask;

/// Records which background tasks keep failing. Thread-safe.
public final class TaskHealth {
  /// Elections and restarts make tasks fail for less than this.
  private static final long TOLERATED_SECONDS = 60;

  private static final System.Logger LOG = System.getLogger("meridian.cluster");

  private final Map<String, Long> firstFailureNanos = new TreeMap<>();
  private final Map<String, FailingTask> failing = new TreeMap<>();

  public synchronized void failed(String task, String error, long nowNanos) {
    long seconds =
        Duration.ofNanos(nowNanos - firstFailureNanos.computeIfAbsent(task, _ -> nowNanos))
            .toSeconds();
    if (seconds >= TOLERATED_SECONDS
        && failing.put(task, new FailingTask(task, seconds, error)) == null) {
      LOG.log(Level.WARNING, "the background task {0} keeps failing: {1}", task, error);
    }
  }

  public synchronized void succeeded(String task) {
    firstFailureNanos.remove(task);
    if (failing.remove(task) != null) {
      LOG.log(Level.INFO, "the background task {0} works again", task);
    }
  }

  public synchronized List<FailingTask> failing() {
    return List.copyOf(failing.values());
  }
}
