package meridian.simulate.cluster;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import meridian.directory.ClockRows;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.identity.NodeIdentity;
import meridian.model.Invariant;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.paxos.PaxosMessage;

/// Checks every map that a node follows:
///
/// - No id or version number is reused with another meaning, even after a directory rebuild (rule
///   N9).
/// - No pending member change can make a retired server vote again (rule N7).
/// - Clock-based reads begin only once all servers use commit wait, so that none misses a commit
///   (rule K8).
public final class ClusterMapOracle {
  private final SimulatedCluster cluster;
  private final SortedMap<String, Object> meanings = new TreeMap<>();
  private final Set<PaxosMessage.ChangeMembers> orders = new LinkedHashSet<>();
  private final Set<NodeId> retired = new TreeSet<>();

  /// The highest migration stage in any map that each node has adopted. The stage is a counter that
  /// rises when a migration is planned and when it ends.
  private final SortedMap<NodeId, Long> stages = new TreeMap<>();

  /// The change counter of the newest map that each node has followed, across restarts.
  private final SortedMap<NodeId, Long> counters = new TreeMap<>();

  private int generation;
  private ClockRule newest = ClockRule.UNCHANGED;

  ClusterMapOracle(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Records a membership change request that a node has sent.
  void ordered(PaxosMessage.ChangeMembers order) {
    orders.add(order);
  }

  /// Checks that a server's next map undoes nothing in its last one, even after a rebuild (rule
  /// N9): all servers are still listed, retired servers stay retired, and neither the migration
  /// stage nor the version of the clock rule decreases.
  static void checkKept(NodeId by, ClusterMap last, ClusterMap next) {
    boolean isKept =
        next.nodes().keySet().containsAll(last.nodes().keySet())
            && retired(next).containsAll(retired(last))
            && next.cuts().migrations().stage() >= last.cuts().migrations().stage()
            && rule(next).version() >= rule(last).version();
    Invariant.check(isKept, "%s goes back from %s to %s", by, last, next);
  }

  private static List<NodeId> retired(ClusterMap map) {
    return map.nodes().values().stream()
        .filter(node -> node.state() == ClusterMap.State.RETIRED)
        .map(ClusterMap.Node::id)
        .toList();
  }

  /// Checks that no pending membership change adds a retired server, which a late copy of the
  /// request would make a voter again (rule N7). A shard whose majority a recovery has retired
  /// chooses nothing before its rebuild, which ends all its requests.
  private void checkNotOrdered(NodeId server, ClusterMap map) {
    for (PaxosMessage.ChangeMembers order : orders) {
      var newestMembers = cluster.oracles().chosenLog().configurations(order.shard()).lastEntry();
      List<NodeId> members = newestMembers.getValue();
      long remaining = members.stream().filter(any -> !retired(map).contains(any)).count();
      boolean isOpen =
          map.shard(order.shard()).isPresent()
              && order.present() >= newestMembers.getKey()
              && remaining > members.size() / 2;
      Invariant.check(
          !isOpen || !order.members().contains(server) || members.contains(server),
          "%s is retired while %s is open",
          server,
          order);
    }
  }

  void followed(NodeId by, ClusterMap map) {
    if (MapRecovery.generation(map) > generation) {
      generation = MapRecovery.generation(map);
      orders.clear(); // The rebuilt directory may have lost these membership changes.
      forgetLostPlans();
    }
    counters.merge(by, map.changes(), Math::max);
    stages.merge(by, map.cuts().migrations().stage(), Math::max);
    for (NodeId server : retired(map)) {
      if (retired.add(server)) {
        checkNotOrdered(server, map);
      }
    }
    map.nodes().forEach((id, node) -> checkStableMeaning(by, "the number of " + id, node.disk()));
    map.shards()
        .forEach(
            (id, shard) ->
                checkStableMeaning(
                    by, configurationOf(id, shard.configuration()), shard.members()));
    for (ClusterMap.Shard shard : map.shards().values()) {
      long servers = shard.members().stream().map(map::serverOf).distinct().count();
      Invariant.check(servers == shard.members().size(), "replicas share a server: %s", shard);
    }
    var migrations = map.cuts().migrations();
    migrations
        .with(Migrations.Withdrawal.NEVER)
        .plan()
        .ifPresent(plan -> checkStableMeaning(by, planOf(migrations.stage()), plan));
    ClockRule rule = rule(map);
    checkStableMeaning(by, "clock rule " + rule.version(), rule);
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

  /// Whether any surviving server has adopted a map newer than this one.
  public boolean isOutdated(ClusterMap map) {
    return cluster.servers().stream()
        .anyMatch(server -> counters.getOrDefault(server, 0L) > map.changes());
  }

  /// Records that every server that knew of a shard's last rebuild is lost, so that the next
  /// rebuild may reuse its configuration numbers.
  public void loseRebuild(ShardId shard) {
    cluster
        .oracles()
        .chosenLog()
        .loseRebuild(shard)
        .forEach(number -> meanings.remove(configurationOf(shard, number)));
  }

  private static String configurationOf(ShardId shard, int number) {
    return "configuration " + number + " of " + shard;
  }

  private static String planOf(long stage) {
    return "the plan of stage " + stage;
  }

  /// Forgets the migration plans that only lost servers knew, since a rebuilt directory may reuse
  /// their stage numbers.
  private void forgetLostPlans() {
    long known =
        LongStream.concat(
                cluster.servers().stream().mapToLong(server -> stages.getOrDefault(server, 0L)),
                cluster
                    .replicas()
                    .mapToLong(one -> one.shardState().ownership().migrations().stage()))
            .max()
            .orElse(0);
    long reached = stages.values().stream().reduce(0L, Math::max);
    LongStream.rangeClosed(known + 1, reached).forEach(this::forgetPlan);
  }

  /// Forgets a migration plan that a rebuild has lost. A split's target shard id may then be reused
  /// too, unless a surviving server has a replica of it.
  private void forgetPlan(long stage) {
    if (meanings.remove(planOf(stage)) instanceof Migrations.Plan plan
        && !plan.isMerge()
        && cluster.replicas().noneMatch(replica -> replica.shard().id().equals(plan.target()))) {
      meanings.keySet().removeIf(name -> name.endsWith(" of " + plan.target()));
      cluster.oracles().loseTarget(plan.target(), cluster.servers());
    }
  }

  private void checkStableMeaning(NodeId by, String name, Object meaning) {
    Object first = meanings.computeIfAbsent(name, any -> meaning);
    Invariant.check(first.equals(meaning), "%s was %s, and is %s at %s", name, first, meaning, by);
  }

  /// Checks that an initial server has stored the clock bound, so that it still uses commit wait
  /// after a restart and no read misses a commit.
  ///
  /// A server that joined later learns the bound from its first message (rule K7). A server whose
  /// disk identity is not yet confirmed is exempt, since it serves no requests (rule I2).
  void checkWaits(NodeId server, ClockRule reading) {
    if (cluster.machine(server).volume().identity().filter(NodeIdentity::isConfirmed).isEmpty()) {
      return;
    }
    ClusterMap first = cluster.plan().firstMap();
    ClockRule stored = rule(cluster.machine(server).load(first));
    Invariant.check(
        first.node(server).isEmpty() || stored.bound().millis() >= reading.bound().millis(),
        "reads go by %s while %s has %s on its disk",
        reading,
        server,
        stored);
  }

  public static ClockRule rule(ClusterMap map) {
    return ClockRows.rule(map, ClockBound.NONE);
  }
}
