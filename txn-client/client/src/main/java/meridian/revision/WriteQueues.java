package meridian.revision;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.model.Key;

/// Runs the writes of each key one after another. Each reads its key first, so concurrent ones
/// would abort each other.
final class WriteQueues {
  /// The writes that wait, for each key that is being written.
  private final Map<Key, Queue<Runnable>> waiting = new TreeMap<>();

  private final Consumer<Runnable> later;

  /// @param later runs a task outside the current call, so that a long queue needs no deep stack
  WriteQueues(Consumer<Runnable> later) {
    this.later = later;
  }

  /// Starts a write once the earlier ones have called [#leave].
  void enter(Key key, Runnable write) {
    Queue<Runnable> queue = waiting.putIfAbsent(key, new ArrayDeque<>());
    if (queue == null) {
      write.run();
    } else {
      queue.add(write);
    }
  }

  void leave(Key key) {
    Queue<Runnable> queue = waiting.get(key);
    if (queue == null || queue.isEmpty()) {
      waiting.remove(key);
    } else {
      later.accept(queue.remove());
    }
  }
}
