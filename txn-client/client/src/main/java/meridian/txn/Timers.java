package meridian.txn;

import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/// A timer queue driven by calls of [#advance]. Timers that are due at the same time run in the
/// order in which they were scheduled.
final class Timers {
  /// A handle for cancelling a scheduled action.
  record Timer(long atMicros, long order) implements Comparable<Timer> {
    /// A placeholder for a timer that is not scheduled.
    static final Timer NONE = new Timer(0, 0);

    @Override
    public int compareTo(Timer other) {
      return atMicros != other.atMicros
          ? Long.compare(atMicros, other.atMicros)
          : Long.compare(order, other.order);
    }
  }

  private final NavigableMap<Timer, Runnable> waiting = new TreeMap<>();

  /// The latest time passed to [#advance]. Never decreases.
  private long nowMicros;

  private long asked;

  long nowMicros() {
    return nowMicros;
  }

  Timer at(long atMicros, Runnable action) {
    asked++;
    var timer = new Timer(atMicros, asked);
    waiting.put(timer, action);
    return timer;
  }

  Timer after(long delayMicros, Runnable action) {
    return at(nowMicros + delayMicros, action);
  }

  void cancel(Timer timer) {
    waiting.remove(timer);
  }

  /// Sets the current time, and runs the timers that are due.
  void advance(long toMicros) {
    nowMicros = Math.max(nowMicros, toMicros);
    while (!waiting.isEmpty() && waiting.firstKey().atMicros() <= nowMicros) {
      waiting.pollFirstEntry().getValue().run();
    }
  }

  /// Returns when the next timer is due, if there is one.
  OptionalLong nextMicros() {
    return waiting.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(waiting.firstKey().atMicros());
  }
}
