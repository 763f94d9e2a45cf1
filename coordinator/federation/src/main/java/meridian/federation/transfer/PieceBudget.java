package meridian.federation.transfer;

import java.util.Map;
import java.util.TreeMap;
import meridian.federation.agreement.ShardUsage;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Limits the pieces of state that all shards of a server hold for each peer (rule J8).
public final class PieceBudget {
  static final long PEER_BYTES_MAX = 16L * 1024 * 1024;

  private final Map<NodeId, ShardUsage> byPeer = new TreeMap<>();

  /// Replaces what a shard holds for a peer, and returns whether that fits. If not, it holds
  /// nothing.
  boolean tryHold(ShardId shard, NodeId peer, long bytes) {
    ShardUsage usage = byPeer.computeIfAbsent(peer, _ -> new ShardUsage());
    usage.set(shard, bytes);
    if (usage.total() > PEER_BYTES_MAX) {
      usage.set(shard, 0);
      return false;
    }
    return true;
  }

  void release(ShardId shard, NodeId peer) {
    byPeer.computeIfAbsent(peer, _ -> new ShardUsage()).set(shard, 0);
  }

  public void release(ShardId shard) {
    byPeer.values().forEach(usage -> usage.set(shard, 0));
  }
}
