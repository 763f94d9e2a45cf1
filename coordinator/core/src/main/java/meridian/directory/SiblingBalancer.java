package meridian.directory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Distributes each server's replicas over the nodes that the server runs. It places many shards on
/// the same set of nodes, so that their messages can be batched into the same network frames.
///
/// A shard's *anchor* is its member on the server with the most nodes. Only anchors are moved to
/// balance load. Each other member then moves to the node that has the same index on its server as
/// the anchor has on its own. Ties between servers are broken by server id, so the anchor stays on
/// one server, and members cannot follow each other forever.

final class SiblingBalancer {
  private final ClusterMap map;
  private final NodeLoads loads;
  private final ClusterMeasurements reports;

  /// Each server's nodes that are in service, the first node first.
  private final Map<NodeId, List<NodeId>> byServer = new HashMap<>();

  SiblingBalancer(ClusterMap map, NodeLoads loads, ClusterMeasurements reports) {
    this.map = map;
    this.loads = loads;
    this.reports = reports;
    for (ClusterMap.Node node : map.nodes().values()) {
      if (node.state() == ClusterMap.State.IN) {
        byServer.computeIfAbsent(node.server(), _ -> new ArrayList<>()).add(node.id());
      }
    }
  }

  /// Plans moves within servers, the most useful first.
  Stream<MembershipOrder> moves(ReplicaPlanner planner, Predicate<Shard> mayMove) {
    if (byServer.values().stream().allMatch(nodes -> nodes.size() == 1)) {
      return Stream.empty();
    }
    List<Shard> shards =
        map.shards().values().stream()
            .filter(shard -> !shard.shard().id().equals(ShardId.DIRECTORY))
            .filter(shard -> nodesOnSameServer(anchor(shard.members())).size() > 1)
            .toList();
    return Stream.concat(
        shards.stream().filter(mayMove).flatMap(shard -> alignments(shard, planner)),
        shards.stream().filter(mayMove).flatMap(shard -> loadMoves(shard, planner)));
  }

  /// Whether `node` has the same index on its server as the anchor of `others`, the member on the
  /// server with the most nodes.
  boolean isAligned(NodeId node, List<NodeId> others) {
    return others.isEmpty() || counterpart(anchor(others), node).equals(node);
  }

  private Stream<MembershipOrder> alignments(Shard shard, ReplicaPlanner planner) {
    NodeId anchor = anchor(shard.members());
    return shard.members().stream()
        .flatMap(
            member ->
                planner.moveWithinServer(shard, member, counterpart(anchor, member)).stream());
  }

  private Stream<MembershipOrder> loadMoves(Shard shard, ReplicaPlanner planner) {
    NodeId anchor = anchor(shard.members());
    double less = loads.ofNode(anchor) - 2 * reports.weight(shard.shard());
    return nodesOnSameServer(anchor).stream()
        .filter(node -> loads.ofNode(node) <= less)
        .sorted(Comparator.comparingDouble(loads::ofNode))
        .flatMap(node -> planner.moveWithinServer(shard, anchor, node).stream());
  }

  private NodeId anchor(List<NodeId> members) {
    return members.stream()
        .min(
            Comparator.<NodeId>comparingInt(node -> -nodesOnSameServer(node).size())
                .thenComparing(map::serverOf))
        .orElseThrow();
  }

  /// Returns the node on `member`'s server with the same index as `anchor` has on its own, modulo
  /// the node count.
  private NodeId counterpart(NodeId anchor, NodeId member) {
    List<NodeId> nodes = nodesOnSameServer(member);
    return nodes.get(nodesOnSameServer(anchor).indexOf(anchor) % nodes.size());
  }

  /// Returns the in-service nodes on the same server as `node`, or only `node` if it is not in
  /// service.
  private List<NodeId> nodesOnSameServer(NodeId node) {
    List<NodeId> nodes = byServer.getOrDefault(map.serverOf(node), List.of());
    return nodes.contains(node) ? nodes : List.of(node);
  }
}
