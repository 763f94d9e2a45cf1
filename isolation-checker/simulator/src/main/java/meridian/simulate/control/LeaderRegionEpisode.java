package meridian.simulate.control;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.control.LocalReplica;
import meridian.control.PolicyAdmin;
import meridian.directory.PolicyChange;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.simulate.kernel.SeededRandom;

/// Names a leader region for a prefix, which splits shards and moves replicas and leaders (rule
/// B16).
record LeaderRegionEpisode(ControlCluster cluster, SimOperator operator) {
  private static final int RUNS_PERCENT = 25;

  /// Does not wait for the resulting changes, so that the next operations overlap them.
  void playSometimes() {
    SeededRandom chance = cluster.world().chance("leader region");
    if (chance.percent(RUNS_PERCENT)) {
      RegionId region = cluster.machine(chance.pick(cluster.servers())).region();
      var placement = new PolicyChange.Placement(List.of(), 3, false);
      var change =
          new PolicyChange(
              Key.utf8("m"), Optional.of(placement), Optional.empty(), Optional.of(region));
      operator
          .ask(
              server -> {
                new PolicyAdmin(server, server.local()).set(change, false);
                return change;
              })
          .ifPresent(_ -> cluster.count("leader region"));
    }
  }

  /// Describes a shard that is led outside its leader region, if there is one.
  Optional<String> misplacedLeader() {
    return operator.map().preferredLeaders().entrySet().stream()
        .filter(preferred -> !isLedBy(preferred))
        .map(preferred -> "a leader of " + preferred.getKey() + " among " + preferred.getValue())
        .findFirst();
  }

  private boolean isLedBy(Map.Entry<ShardId, List<NodeId>> preferred) {
    return preferred.getValue().stream()
        .flatMap(node -> cluster.process(node).stream())
        .flatMap(process -> process.replicas().stream())
        .filter(LocalReplica::serves)
        .anyMatch(replica -> replica.shard().equals(preferred.getKey()));
  }
}
