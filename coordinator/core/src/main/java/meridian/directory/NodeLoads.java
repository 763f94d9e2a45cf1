package meridian.directory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.model.NodeId;

/// The load of each node and server, summed once for a planning round. Planned moves count as done,
/// so that they do not all choose the same target.
final class NodeLoads {
  private final ClusterMap map;
  private final ClusterMeasurements reports;
  private final Map<NodeId, Double> byNode = new HashMap<>();
  private final Map<NodeId, Double> byServer = new HashMap<>();

  NodeLoads(ClusterMap map, ClusterMeasurements reports) {
    this.map = map;
    this.reports = reports;
    map.shards().values().forEach(shard -> add(shard.members(), reports.weight(shard.shard())));
  }

  void assume(ReplicaPlanner.MembershipOrder order) {
    ClusterMap.Shard shard = map.shard(order.shard()).orElseThrow();
    double weight = reports.weight(shard.shard());
    add(shard.members(), -weight);
    add(order.members(), weight);
  }

  private void add(List<NodeId> nodes, double weight) {
    for (NodeId node : nodes) {
      byNode.merge(node, weight, Double::sum);
      byServer.merge(map.serverOf(node), weight, Double::sum);
    }
  }

  double ofNode(NodeId node) {
    return byNode.getOrDefault(node, 0.0);
  }

  /// The load of the whole server that runs a node.
  double ofServer(ClusterMap.Node node) {
    return byServer.getOrDefault(node.server(), 0.0);
  }
}
