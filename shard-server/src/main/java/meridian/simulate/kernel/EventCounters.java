package meridian.simulate.kernel;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Counts a simulation's events by name.
public final class EventCounters {
  private final Map<String, Long> counts = new LinkedHashMap<>();

  public void count(String what) {
    count(what, 1);
  }

  public void count(String what, long times) {
    counts.merge(what, times, Long::sum);
  }

  public long of(String what) {
    return counts.getOrDefault(what, 0L);
  }

  public SortedMap<String, Long> all() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(counts));
  }
}
