package meridian.simulate;

import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.ClusterMap;
import meridian.model.Cessions;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.node.ClockRule;

/// Checks every map that a node follows: no number ever means two things, also across a rebuild of
/// the directory (rule N9), and reads by the clock begin only when all servers wait (rule K8).
final class MapHistory {
  private final ControlCluster cluster;
  private final SortedMap<String, Object> meanings = new TreeMap<>();
  private ClockRule newest = ClockRule.UNCHANGED;

  MapHistory(ControlCluster cluster) {
    this.cluster = cluster;
  }

  void followed(NodeId by, ClusterMap map) {
    map.nodes().forEach((id, node) -> means(by, "the number of " + id, node.disk()));
    map.shards()
        .forEach(
            (id, shard) ->
                means(by, "configuration " + shard.configuration() + " of " + id, shard.members()));
    var cessions = map.cuts().cessions();
    cessions
        .with(Cessions.Withdrawal.NEVER)
        .plan()
        .ifPresent(plan -> means(by, "the plan of stage " + cessions.stage(), plan));
    ClockRule rule = ControlPlan.rule(map);
    means(by, "clock rule " + rule.version(), rule);
    if (rule.version() > newest.version()) {
      boolean needsWaits =
          rule.readsByClock()
              && (!newest.readsByClock() || rule.bound().millis() > newest.bound().millis());
      if (needsWaits) {
        cluster.servers().forEach(server -> checkWaits(server, rule));
      }
      newest = rule;
    }
  }

  private void means(NodeId by, String name, Object meaning) {
    Object first = meanings.computeIfAbsent(name, any -> meaning);
    Invariant.check(first.equals(meaning), "%s was %s, and is %s at %s", name, first, meaning, by);
  }

  /// After a restart a server must still wait for the bound. One that has joined learns the rule
  /// from the first message that it gets (rule K7).
  private void checkWaits(NodeId server, ClockRule reading) {
    ClusterMap first = cluster.plan().firstMap();
    ClockRule stored = ControlPlan.rule(cluster.site(server).load(first));
    Invariant.check(
        first.node(server).isEmpty() || stored.bound().millis() >= reading.bound().millis(),
        "reads go by %s while %s has %s on its disk",
        reading,
        server,
        stored);
  }
}
