package meridian.federation.agreement;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Limits the memory of each leader's uncommitted blocks in all shards of a server together (rule
/// J8). It only delays proposals and votes, so the validity of a block does not depend on it.
public final class BlockBudget {
  static final long ACCEPTED_BYTES_MAX = 32L * 1024 * 1024;
  private static final long WAITING_BYTES_MAX = 16L * 1024 * 1024;

  private final Map<NodeId, ShardMemoryUsage> accepted = new TreeMap<>();
  private final Map<NodeId, ShardMemoryUsage> waiting = new TreeMap<>();

  /// The shards that this server leads and that are waiting for budget to propose, in order of
  /// arrival.
  private final SequencedSet<ShardId> proposers = new LinkedHashSet<>();

  void setAccepted(ShardId shard, Map<NodeId, Long> bytesByLeader) {
    clear(accepted, shard);
    bytesByLeader.forEach((leader, bytes) -> usage(accepted, leader).set(shard, bytes));
  }

  /// Records the size of a shard's unvalidated proposals, and returns whether it may keep them.
  boolean tryBufferProposals(ShardId shard, NodeId leader, long bytes) {
    clear(waiting, shard);
    ShardMemoryUsage usage = usage(waiting, leader);
    usage.set(shard, bytes);
    return bytes <= ShardMemoryUsage.RESERVED_BYTES
        || usage.totalWithoutLargest() < WAITING_BYTES_MAX;
  }

  /// Whether a follower has the budget to validate another block of `leader`. The limit is looser
  /// than that of [#mayPropose], so that all blocks that an honest leader proposes fit, in whatever
  /// order they arrive. Otherwise each follower could fill its budget with different blocks, and no
  /// block would reach a quorum.
  boolean mayValidate(NodeId leader) {
    return usage(accepted, leader).totalWithoutLargest() < ACCEPTED_BYTES_MAX;
  }

  /// Whether the shard has the budget to propose a block. A refused shard must retry or call
  /// [#withdraw], since other shards may be queued behind it.
  boolean mayPropose(ShardId shard, NodeId self) {
    if (usage(accepted, self).total() >= ACCEPTED_BYTES_MAX) {
      proposers.add(shard);
      return false;
    }
    return proposers.isEmpty() || (proposers.getFirst().equals(shard) && proposers.remove(shard));
  }

  void withdraw(ShardId shard) {
    proposers.remove(shard);
  }

  /// Releases the budget of a stopped replica.
  public void release(ShardId shard) {
    clear(accepted, shard);
    clear(waiting, shard);
    withdraw(shard);
  }

  private static void clear(Map<NodeId, ShardMemoryUsage> byLeader, ShardId shard) {
    byLeader.values().forEach(usage -> usage.set(shard, 0));
  }

  private static ShardMemoryUsage usage(Map<NodeId, ShardMemoryUsage> byLeader, NodeId leader) {
    return byLeader.computeIfAbsent(leader, _ -> new ShardMemoryUsage());
  }
}
