package meridian.revision;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.model.Key;

/// Starts the writes of each key in order. One that reads the key runs alone, since any other would
/// abort it. Plain puts run together.
final class WriteQueues {
  /// Each put of a key needs a later timestamp in its own lane, so these may drive the mark ahead
  /// of the clocks by up to half a millisecond each (rule K42).
  static final int PLAIN_PUTS_MAX = 64;

  private record Write(boolean isPlain, Runnable start) {}

  private static final class OfKey {
    final Queue<Write> waiting = new ArrayDeque<>(1);
    int running;
    boolean arePlain;

    boolean tryAdmit(Write next) {
      if (running > 0 && !(arePlain && next.isPlain() && running < PLAIN_PUTS_MAX)) {
        return false;
      }
      running++;
      arePlain = next.isPlain();
      return true;
    }
  }

  /// The keys that are being written.
  private final Map<Key, OfKey> keys = new TreeMap<>();

  private final Consumer<Runnable> later;

  /// @param later runs a task outside the current call, so that a long queue needs no deep stack
  WriteQueues(Consumer<Runnable> later) {
    this.later = later;
  }

  /// Starts a write once the earlier ones that are in its way have called [#leave].
  void enter(Key key, boolean isPlain, Runnable start) {
    OfKey writes = keys.computeIfAbsent(key, _ -> new OfKey());
    var write = new Write(isPlain, start);
    if (writes.waiting.isEmpty() && writes.tryAdmit(write)) {
      start.run();
    } else {
      writes.waiting.add(write);
    }
  }

  void leave(Key key) {
    OfKey writes = Objects.requireNonNull(keys.get(key));
    writes.running--;
    while (!writes.waiting.isEmpty() && writes.tryAdmit(writes.waiting.element())) {
      later.accept(writes.waiting.remove().start());
    }
    if (writes.running == 0) {
      keys.remove(key);
    }
  }
}
