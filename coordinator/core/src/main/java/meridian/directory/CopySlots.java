package meridian.directory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Counts the replica copies in which each server takes part, so that concurrent moves do not
/// saturate its disk or link (rule N31).
final class CopySlots {
  private final ClusterMap map;
  private final Predicate<NodeId> isUp;
  private final ReplicaMover.Limits limits;
  private final Map<NodeId, Integer> incoming = new HashMap<>();
  private final Map<NodeId, Integer> outgoing = new HashMap<>();
  private final Set<ShardId> moving = new TreeSet<>();

  CopySlots(ClusterMap map, Predicate<NodeId> isUp, ReplicaMover.Limits limits) {
    this.map = map;
    this.isUp = isUp;
    this.limits = limits;
  }

  /// Counts a move. Every running member counts as a sender, since the target chooses among them.
  void take(ClusterMap.Shard shard, List<NodeId> targets) {
    moving.add(shard.shard().id());
    shard.members().stream()
        .filter(isUp)
        .forEach(node -> outgoing.merge(map.serverOf(node), 1, Integer::sum));
    targets.forEach(node -> incoming.merge(map.serverOf(node), 1, Integer::sum));
  }

  boolean maySend(ClusterMap.Shard shard) {
    return !moving.contains(shard.shard().id())
        && !Loops.any(
            shard.members(),
            node -> outgoing.getOrDefault(map.serverOf(node), 0) >= limits.outgoing());
  }

  boolean isBusy(NodeId target) {
    return incoming.getOrDefault(map.serverOf(target), 0) >= limits.incoming();
  }
}
