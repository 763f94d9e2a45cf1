package meridian.directory;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Chooses the next automatic replica move, subject to the same checks as an operator's command.
/// Its only state is how long nodes have been unreachable, so any node can take over.
public final class Rebalancer {
  /// The reason for a step, the most urgent first.
  public enum Cause {
    REPLACEMENT,
    DRAIN,
    POLICY,
    BALANCE
  }

  /// A planned membership change.
  ///
  /// @param why the reason, for the event log
  public record Step(MembershipOrder order, Cause cause, String why) {}

  /// Identifies the replica moves that failed recently and must not be retried yet.
  interface Avoided {
    boolean contains(Cause cause, ShardId shard, NodeId target);
  }

  private final SortedMap<NodeId, Long> silentSince = new TreeMap<>();

  /// Returns the next membership change, if any. The caller repeats it until the map shows it.
  ///
  /// @param isUp whether a node is reachable
  /// @param nowMillis a monotonic clock reading
  public Optional<Step> next(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports, long nowMillis) {
    return next(map, isUp, reports, nowMillis, (cause, shard, target) -> false);
  }

  Optional<Step> next(
      ClusterMap map,
      Predicate<NodeId> isUp,
      ClusterMeasurements reports,
      long nowMillis,
      Avoided avoided) {
    silentSince.keySet().removeIf(isUp);
    Stream.concat(
            map.nodes().keySet().stream(),
            map.shards().values().stream().flatMap(shard -> shard.members().stream()))
        .filter(isUp.negate())
        .forEach(node -> silentSince.putIfAbsent(node, nowMillis));
    for (Cause cause : Cause.values()) {
      ReplicaPlanner planner =
          new ReplicaPlanner(
              map,
              isUp,
              reports,
              (shard, node) ->
                  avoided.contains(cause, shard, node)
                      || (cause == Cause.BALANCE && RecoveryState.wantedReplicas(map, shard) > 0));
      Optional<Step> step =
          switch (cause) {
            case REPLACEMENT -> replaced(map, planner, nowMillis).or(() -> restored(map, planner));
            case DRAIN -> drained(map, planner);
            case POLICY -> conformed(map, planner);
            case BALANCE ->
                map.automation().balances()
                    ? balanced(map, planner).or(() -> shifted(map, planner, reports))
                    : Optional.empty();
          };
      if (step.isPresent()) {
        return step;
      }
    }
    return Optional.empty();
  }

  /// Moves a replica off a draining or retired server. The drain command may have been interrupted,
  /// and a retired server has replicas if a membership change completed while it was unreachable.
  private static Optional<Step> drained(ClusterMap map, ReplicaPlanner planner) {
    return map.nodes().values().stream()
        .filter(node -> node.state() != State.IN)
        .flatMap(
            node -> relieved(map, planner, node.id(), Cause.DRAIN, "is being drained").stream())
        .findFirst();
  }

  private Optional<Step> replaced(ClusterMap map, ReplicaPlanner planner, long nowMillis) {
    Duration after = map.automation().replaceAfter();
    String why = "has been unreachable for " + after.toSeconds() + " s";
    return silentSince.entrySet().stream()
        .filter(silent -> !after.isZero() && nowMillis - silent.getValue() >= after.toMillis())
        .flatMap(silent -> relieved(map, planner, silent.getKey(), Cause.REPLACEMENT, why).stream())
        .findFirst();
  }

  /// Gives a rebuilt shard its replicas back, or replaces a member whose join a recovery has lost.
  private static Optional<Step> restored(ClusterMap map, ReplicaPlanner planner) {
    if (!RecoveryState.hasRecovered(map)) {
      return Optional.empty();
    }
    return map.shards().values().stream()
        .flatMap(
            shard ->
                Stream.concat(
                    planner
                        .grow(shard, RecoveryState.wantedReplicas(map, shard.shard().id()))
                        .stream(),
                    shard.members().stream()
                        .filter(member -> map.node(member).isEmpty())
                        .flatMap(member -> planner.moveOff(shard, member).stream())))
        .map(order -> new Step(order, Cause.REPLACEMENT, "a recovery has left too few replicas"))
        .findFirst();
  }

  private static Optional<Step> conformed(ClusterMap map, ReplicaPlanner planner) {
    return map.shards().values().stream()
        .flatMap(
            shard ->
                planner
                    .conform(shard)
                    .map(
                        order ->
                            new Step(
                                order,
                                Cause.POLICY,
                                "its policy " + planner.unmet(shard).orElseThrow()))
                    .stream())
        .findFirst();
  }

  /// Plans the move of the first replica on `node` that another node can take. Shards without keys
  /// come last.
  private static Optional<Step> relieved(
      ClusterMap map, ReplicaPlanner planner, NodeId node, Cause cause, String why) {
    return map.shards().values().stream()
        .filter(shard -> shard.members().contains(node))
        .sorted(Comparator.comparing(shard -> shard.shard().range().isEmpty()))
        .flatMap(shard -> planner.moveOff(shard, node).stream())
        .map(order -> new Step(order, cause, node + " " + why))
        .findFirst();
  }

  private static Optional<Step> shifted(
      ClusterMap map, ReplicaPlanner planner, ClusterMeasurements reports) {
    return new SiblingBalancer(map, planner, reports)
        .next()
        .map(order -> new Step(order, Cause.BALANCE, "a server can use its nodes better"));
  }

  /// Spreads a shard over more regions, or else balances the load among the nodes of one region.
  private static Optional<Step> balanced(ClusterMap map, ReplicaPlanner planner) {
    for (Shard shard : map.shards().values()) {
      Optional<MembershipOrder> spread = planner.spread(shard);
      if (spread.isPresent()) {
        return Optional.of(
            new Step(
                spread.get(),
                Cause.BALANCE,
                shard.shard().id() + " can survive the loss of a region"));
      }
    }
    List<Node> fullestFirst =
        map.nodes().values().stream()
            .sorted(Comparator.comparingDouble((Node node) -> -planner.weight(map, node.id())))
            .toList();
    for (Node node : fullestFirst) {
      for (Shard shard : map.shards().values()) {
        // Leave the directory in place: its load is small, and coordinators look for it on the
        // servers of the cluster file.
        Optional<MembershipOrder> eased =
            shard.shard().id().equals(ShardId.DIRECTORY)
                ? Optional.empty()
                : planner.moveToLessLoaded(shard, node);
        if (eased.isPresent()) {
          return Optional.of(
              new Step(
                  eased.get(), Cause.BALANCE, node.id() + " has more load than other servers"));
        }
      }
    }
    return Optional.empty();
  }
}
