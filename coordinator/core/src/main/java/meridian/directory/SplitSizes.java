package meridian.directory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.model.ShardMap;

/// The size above which a shard is split. It grows with the data of the shard's nodes, so that a
/// node gets larger replicas instead of ever more, each of which costs memory and heartbeats.
final class SplitSizes {
  /// A shard may always hold this fraction of a node's data.
  private static final int PARTS_PER_NODE = 100;

  private final long configuredBytes;
  private final Map<NodeId, Long> bytes = new HashMap<>();
  private final Map<NodeId, Integer> replicas = new HashMap<>();

  SplitSizes(ClusterMap map, ClusterMeasurements reports) {
    Automation automation = map.automation();
    this.configuredBytes =
        (automation.splitBytes() > 0 ? automation : Automation.DEFAULT).splitBytes();
    Map<NodeId, Integer> reported = new HashMap<>();
    for (ClusterMap.Shard shard : map.shards().values()) {
      Optional<ClusterMeasurements.Shard> report = reports.of(shard.shard());
      for (NodeId node : shard.members()) {
        replicas.merge(node, 1, Integer::sum);
        if (report.isPresent()) {
          bytes.merge(node, report.get().bytes().total(), Long::sum);
          reported.merge(node, 1, Integer::sum);
        }
      }
    }
    // A shard without a report counts as an average one. Otherwise each restart of a leader would
    // lower the limit, and split other shards.
    bytes.replaceAll(
        (node, sum) -> sum / reported.getOrDefault(node, 1) * replicas.getOrDefault(node, 1));
  }

  long limitBytes(ShardMap.Shard shard) {
    long limit = configuredBytes;
    for (NodeId node : shard.replicas()) {
      limit = Math.max(limit, bytes.getOrDefault(node, 0L) / PARTS_PER_NODE);
    }
    return limit;
  }

  /// The highest replica count among a shard's nodes.
  int mostReplicas(ShardMap.Shard shard) {
    return shard.replicas().stream()
        .mapToInt(node -> replicas.getOrDefault(node, 0))
        .max()
        .orElse(0);
  }
}
