package meridian.federation.replica;

import java.util.Map;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Limits the memory of a peer's queued submissions in all shards of a server together (rule J7).
/// Forwarded submissions have a limit of their own, since a faulty member can make an honest one
/// forward its requests.
public final class QueueBudget {
  private static final long SHARED_BYTES_MAX = 32L * 1024 * 1024;

  /// Always available in each queue, so that a stalled shard does not stop the others.
  private static final long RESERVED_BYTES = 64L * 1024;

  private final Map<ShardId, SubmissionPool> pools = new TreeMap<>();

  /// Replaces the shard's previous pool, and so frees what that has held.
  void register(ShardId shard, SubmissionPool pool) {
    pools.put(shard, pool);
  }

  /// Whether one of a peer's queues may grow to a size. The last item may exceed the limit.
  boolean allows(NodeId peer, boolean isForwarded, long queueBytes) {
    return queueBytes <= RESERVED_BYTES || heldBytes(peer, isForwarded) < SHARED_BYTES_MAX;
  }

  private long heldBytes(NodeId peer, boolean isForwarded) {
    long bytes = 0;
    for (SubmissionPool pool : pools.values()) {
      bytes += pool.heapBytes(peer, isForwarded);
    }
    return bytes;
  }
}
