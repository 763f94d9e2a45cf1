package meridian.config;

/// How many nodes a server may run.
///
/// @param isAutomatic whether it adds them only when the cluster needs them
public record NodeCount(int nodes, boolean isAutomatic) {
  public static final NodeCount ONE = new NodeCount(1, false);
  public static final String KEY = "nodes-per-server";

  private static final String AUTO = "auto";
  private static final int NODES_MAX = 16;

  /// The most nodes that `auto` chooses. Every node connects to every other, so the number of
  /// connections grows quadratically. An operator can still set a higher count explicitly.
  private static final int AUTOMATIC_MAX = 8;

  /// The cores that each node needs: for its event loop, its log, its state store and the garbage
  /// collector.
  private static final int CORES_PER_NODE = 4;

  /// The heap that each node needs. A node's write buffers and its largest message take a fixed
  /// amount of memory, however many nodes share the heap.
  private static final long HEAP_BYTES_PER_NODE = 1L << 30;

  public static NodeCount read(ConfigSection top) {
    String text = top.text(KEY, AUTO);
    if (text.equals(AUTO)) {
      return automatic(
          Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());
    }
    if (text.matches("[1-9][0-9]?") && Integer.parseInt(text) <= NODES_MAX) {
      return new NodeCount(Integer.parseInt(text), false);
    }
    top.addError(KEY, "expected auto, or a number from 1 to " + NODES_MAX);
    return ONE;
  }

  static NodeCount automatic(int cores, long heapBytes) {
    return new NodeCount(
        Math.clamp(
            Math.min(cores / CORES_PER_NODE, heapBytes / HEAP_BYTES_PER_NODE), 1, AUTOMATIC_MAX),
        true);
  }
}
