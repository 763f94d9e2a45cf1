package meridian.client;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The services that other modules run for as long as a connection is open.
final class BackgroundServices {
  private final Map<String, Runnable> stops = new TreeMap<>();
  private boolean isStopped;

  synchronized void startOnce(String name, Supplier<Runnable> start) {
    if (!isStopped) {
      stops.computeIfAbsent(name, any -> start.get());
    }
  }

  synchronized void stop() {
    isStopped = true;
    stops.values().forEach(Runnable::run);
    stops.clear();
  }
}
