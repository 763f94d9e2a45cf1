package meridian.gateway.http;

import java.time.Duration;

/// The resource limits of an HTTP port, across all callers.
///
/// @param calls applies separately to running calls, open pipelines, the operations of pipelines,
///   and the incomplete requests of each event loop
/// @param waiting the calls that wait. Their separate limit leaves room for keep-alives and unlocks
/// @param transfer the time for which a request or a response may make no progress
public record PortLimits(int connections, int calls, int waiting, Duration transfer) {
  /// Leaves room for other work: an idle watch with its connection takes about half of this.
  private static final int HEAP_BYTES_PER_WATCH = 40 << 10;

  private static final int CALLS = 1_024;
  private static final int WAITING_MAX = 16_384;

  public static final PortLimits DEFAULT = ofHeap(Runtime.getRuntime().maxMemory());

  public static PortLimits ofHeap(long bytes) {
    int waiting = Math.clamp(bytes / HEAP_BYTES_PER_WATCH, CALLS, WAITING_MAX);
    return new PortLimits(waiting + 4 * CALLS, CALLS, waiting, Duration.ofSeconds(60));
  }

  /// Returns the limits with room for more running calls. etcd's clients have no pipelines, start
  /// thousands of calls at once, and do not repeat a refused write.
  public PortLimits forEtcd() {
    return new PortLimits(connections, 4 * calls, waiting, transfer);
  }
}
