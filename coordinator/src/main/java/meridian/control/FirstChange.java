package meridian.control;

import java.util.List;
import java.util.Map;
import meridian.directory.ClusterMap;
import meridian.directory.MapText;
import meridian.directory.Refused;
import meridian.ledger.StateMessage.Holding;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.Feature;

/// The precondition of a cluster's first change.
record FirstChange(Host host, LocalMap local) {
  /// A shard needs all its members for its first start (rule M4), and after the first change none
  /// of them can start with an empty disk (rule N8).
  void checkShardsHaveStarted() throws Refused {
    ClusterMap map = local.map();
    if (map.nodes().keySet().stream().allMatch(host::isUp)) {
      return;
    }
    var answers = host.census().takeAll(host, map.shards().keySet(), local.servers(), false);
    for (ClusterMap.Shard shard : map.shards().values()) {
      ShardId id = shard.shard().id();
      List<NodeId> down = shard.members().stream().filter(any -> !host.isUp(any)).toList();
      if (!down.isEmpty() && lacksLog(shard.members(), answers.getOrDefault(id, Map.of()))) {
        throw new Refused(
            ("%1$s cannot start without %2$s, and the cluster cannot change until then: start %2$s"
                    + " with --cluster and --node, on an empty disk if necessary")
                .formatted(id, MapText.names(down)));
      }
    }
  }

  /// A server of an earlier release answers no census, and may be in no roster.
  private boolean lacksLog(List<NodeId> members, Map<NodeId, Holding> answers) {
    List<NodeId> up = members.stream().filter(host::isUp).toList();
    if (up.isEmpty()) {
      return host.isInUse(Feature.IDENTITIES)
          && members.stream().noneMatch(host.roster()::contains);
    }
    return answers.keySet().containsAll(up)
        && answers.values().stream().allMatch(answer -> answer.slotLast() == 0);
  }
}
