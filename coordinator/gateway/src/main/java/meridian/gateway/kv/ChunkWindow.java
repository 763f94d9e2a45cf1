package meridian.gateway.kv;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/// The writes of a message that may not have left yet. Allowing several lets a thread encode the
/// next chunk while the event loop sends the last, and allowing only a few bounds their memory.
final class ChunkWindow<W> {
  private static final int WRITES_MAX = 4;

  private final Queue<W> writes = new ArrayDeque<>();
  private final Consumer<W> await;

  /// @param await blocks until a write has ended
  ChunkWindow(Consumer<W> await) {
    this.await = await;
  }

  /// Adds a write that has begun, and waits until there is room for another.
  void add(W write) {
    writes.add(write);
    if (writes.size() == WRITES_MAX) {
      await.accept(writes.remove());
    }
  }

  void drain() {
    while (!writes.isEmpty()) {
      await.accept(writes.remove());
    }
  }
}
