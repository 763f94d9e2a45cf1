package meridian.directory;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.Rebalancer.Cause;
import meridian.directory.Rebalancer.Step;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Lists the automatic replica moves that one state of the cluster calls for.
final class PlanningRound {
  private final ClusterMap map;
  private final ReplicaPlanner unrestricted;
  private final Map<NodeId, List<Shard>> shardsByNode;
  private final List<NodeId> lost;
  private final Map<ShardId, NodeId> pins;

  /// @param lost the nodes that are due for replacement
  /// @param pins the members that are pinned as leaders
  PlanningRound(
      ClusterMap map,
      Predicate<NodeId> isUp,
      ClusterMeasurements reports,
      List<NodeId> lost,
      Map<ShardId, NodeId> pins) {
    this.pins = pins;
    this.map = map;
    this.unrestricted = new ReplicaPlanner(map, isUp, reports);
    this.shardsByNode = map.shardsByNode();
    this.lost = lost;
  }

  /// Makes later steps count a move as done.
  void assume(MembershipOrder order) {
    unrestricted.selector().assume(order);
  }

  /// Returns the steps of one cause, the most useful first; a shard may occur several times. Each
  /// is planned only after the previous one was consumed, and so reflects what the consumer has
  /// assumed.
  ///
  /// @param isAvoided whether a node must not get a new replica of a shard
  /// @param isBusy whether a node can start no copy now. A replacement prefers other nodes to
  ///   waiting
  Stream<Step> steps(
      Cause cause,
      Predicate<Shard> mayMove,
      BiPredicate<ShardId, NodeId> isAvoided,
      Predicate<NodeId> isBusy) {
    ReplicaPlanner planner =
        unrestricted.avoiding(
            isAvoided.or(
                (shard, _) ->
                    cause == Cause.BALANCE && RecoveryState.wantedReplicas(map, shard) > 0),
            cause == Cause.REPLACEMENT ? isBusy : _ -> false);
    var search = new Search(cause, planner, mayMove);
    return switch (cause) {
      case REPLACEMENT -> Stream.concat(search.replacements(), search.restorations());
      case DRAIN -> search.drains();
      case POLICY -> search.forPolicies();
      case BALANCE ->
          map.automation().balances()
              ? Stream.concat(
                      search.acrossRegions(),
                      Stream.concat(search.withinRegions(), search.withinServers()))
                  .filter(step -> keepsPin(step.order()))
              : Stream.empty();
    };
  }

  /// A pin names a server, so its replica may still move between that server's nodes.
  private boolean keepsPin(MembershipOrder order) {
    NodeId pinned = pins.getOrDefault(order.shard(), NodeId.NONE);
    return !map.shard(order.shard()).orElseThrow().members().contains(pinned)
        || order.members().stream()
            .anyMatch(node -> map.serverOf(node).equals(map.serverOf(pinned)));
  }

  private record Replica(NodeId node, Shard shard) {}

  private final class Search {
    private final Cause cause;
    private final ReplicaPlanner planner;
    private final Predicate<Shard> mayMove;

    Search(Cause cause, ReplicaPlanner planner, Predicate<Shard> mayMove) {
      this.cause = cause;
      this.planner = planner;
      this.mayMove = mayMove;
    }

    Stream<Step> replacements() {
      long seconds = map.automation().replaceAfter().toSeconds();
      return movesOff(lost.stream(), "has been unreachable for " + seconds + " s");
    }

    /// Gives rebuilt shards their replicas back, and replaces members whose join a recovery has
    /// lost.
    Stream<Step> restorations() {
      if (!RecoveryState.hasRecovered(map)) {
        return Stream.empty();
      }
      return shards()
          .flatMap(
              shard ->
                  Stream.concat(
                      planner
                          .grow(shard, RecoveryState.wantedReplicas(map, shard.shard().id()))
                          .stream(),
                      shard.members().stream()
                          .filter(member -> map.node(member).isEmpty())
                          .flatMap(member -> planner.moveOff(shard, member).stream())))
          .map(order -> new Step(order, cause, "a recovery has left too few replicas"));
    }

    /// Moves replicas off draining and retired servers. The drain command may have been
    /// interrupted, and a retired server has replicas if a membership change completed while it was
    /// unreachable.
    Stream<Step> drains() {
      return movesOff(
          map.nodes().values().stream()
              .filter(node -> node.state() != ClusterMap.State.IN)
              .map(ClusterMap.Node::id),
          "is being drained");
    }

    Stream<Step> forPolicies() {
      return shards()
          .flatMap(
              shard ->
                  planner
                      .conform(shard)
                      .map(
                          order ->
                              new Step(
                                  order, cause, "its policy " + planner.unmet(shard).orElseThrow()))
                      .stream());
    }

    Stream<Step> acrossRegions() {
      return shards()
          .flatMap(shard -> planner.spread(shard).stream())
          .map(
              order -> new Step(order, cause, order.shard() + " can survive the loss of a region"));
    }

    Stream<Step> withinRegions() {
      Stream<NodeId> fullestFirst =
          map.nodes().keySet().stream()
              .sorted(Comparator.comparingDouble(node -> -planner.selector().load(node)));
      return replicas(fullestFirst)
          // Leave the directory in place: its load is small, and coordinators look for it on the
          // servers of the cluster file.
          .filter(replica -> !replica.shard().shard().id().equals(ShardId.DIRECTORY))
          .flatMap(
              replica ->
                  planner
                      .moveToLessLoaded(replica.shard(), map.node(replica.node()).orElseThrow())
                      .map(
                          order ->
                              new Step(
                                  order,
                                  cause,
                                  replica.node() + " has more load than other servers"))
                      .stream());
    }

    Stream<Step> withinServers() {
      return planner
          .selector()
          .siblings()
          .moves(planner, mayMove)
          .map(order -> new Step(order, cause, "a server can use its nodes better"));
    }

    private Stream<Step> movesOff(Stream<NodeId> nodes, String why) {
      return replicas(nodes)
          .flatMap(
              replica ->
                  planner
                      .moveOff(replica.shard(), replica.node())
                      .map(order -> new Step(order, cause, replica.node() + " " + why))
                      .stream());
    }

    private Stream<Shard> shards() {
      return map.shards().values().stream().filter(mayMove);
    }

    /// The movable replicas of some nodes. A node's shards without keys come last.
    private Stream<Replica> replicas(Stream<NodeId> nodes) {
      // Collect them first: a concatenated stream would plan all of a node's moves to yield one.
      List<Replica> all =
          nodes
              .flatMap(
                  node ->
                      shardsByNode.getOrDefault(node, List.of()).stream()
                          .sorted(Comparator.comparing(shard -> shard.shard().range().isEmpty()))
                          .map(shard -> new Replica(node, shard)))
              .toList();
      return all.stream().filter(replica -> mayMove.test(replica.shard()));
    }
  }
}
