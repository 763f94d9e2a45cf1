package meridian.directory;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.directory.Planner.Order;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Says what is to be done next in a cluster that looks after itself: one replica at a time, and
/// nothing that an operator would be refused. It knows nothing but the map and since when nodes are
/// silent, so that any node can go on where another one stopped.
public final class Steward {
  /// @param why for people
  public record Step(Order order, String why) {}

  private final SortedMap<NodeId, Long> silentSince = new TreeMap<>();

  /// What to have a group do now, if anything. It is asked again until the map shows it.
  ///
  /// @param isUp whether a node answers
  /// @param nowMillis of a clock that never goes back
  public Optional<Step> next(
      ClusterMap map, Predicate<NodeId> isUp, Reports reports, long nowMillis) {
    silentSince.keySet().removeIf(isUp);
    map.nodes().keySet().stream()
        .filter(isUp.negate())
        .forEach(node -> silentSince.putIfAbsent(node, nowMillis));
    Planner planner = new Planner(map, isUp, reports);
    return drained(map, planner)
        .or(() -> replaced(map, planner, nowMillis))
        .or(() -> conformed(map, planner))
        .or(() -> map.automation().balances() ? balanced(map, planner) : Optional.empty());
  }

  /// Whoever was told to drain a node may have been interrupted.
  private static Optional<Step> drained(ClusterMap map, Planner planner) {
    return map.nodes().values().stream()
        .filter(node -> node.state() == State.DRAINING)
        .flatMap(node -> relieved(map, planner, node.id(), "is to lose its replicas").stream())
        .findFirst();
  }

  private Optional<Step> replaced(ClusterMap map, Planner planner, long nowMillis) {
    Duration after = map.automation().replaceAfter();
    return after.isZero()
        ? Optional.empty()
        : silentSince.entrySet().stream()
            .filter(silent -> nowMillis - silent.getValue() >= after.toMillis())
            .flatMap(
                silent ->
                    relieved(
                        map,
                        planner,
                        silent.getKey(),
                        "has been silent for " + after.toSeconds() + " s")
                        .stream())
            .findFirst();
  }

  private static Optional<Step> conformed(ClusterMap map, Planner planner) {
    return map.shards().values().stream()
        .flatMap(
            shard ->
                planner
                    .conform(shard)
                    .map(
                        order ->
                            new Step(order, "its policy " + planner.unmet(shard).orElseThrow()))
                    .stream())
        .findFirst();
  }

  /// The first replica of a node that somebody else can take.
  private static Optional<Step> relieved(ClusterMap map, Planner planner, NodeId node, String why) {
    return map.shards().values().stream()
        .filter(shard -> shard.members().contains(node))
        .flatMap(shard -> planner.relieve(shard, node).stream())
        .map(order -> new Step(order, node + " " + why))
        .findFirst();
  }

  /// Spreads a shard over more regions, or else evens out what nodes of one region have to bear.
  private static Optional<Step> balanced(ClusterMap map, Planner planner) {
    for (Shard shard : map.shards().values()) {
      Optional<Order> spread = planner.spread(shard);
      if (spread.isPresent()) {
        return Optional.of(
            new Step(spread.get(), shard.shard().id() + " can survive the loss of a region"));
      }
    }
    List<Node> fullestFirst =
        map.nodes().values().stream()
            .sorted(Comparator.comparingDouble((Node node) -> -planner.weight(map, node.id())))
            .toList();
    for (Node node : fullestFirst) {
      for (Shard shard : map.shards().values()) {
        // The directory weighs little, and coordinators look for it on the servers of the cluster
        // file.
        Optional<Order> eased =
            shard.shard().id().equals(ShardId.DIRECTORY)
                ? Optional.empty()
                : planner.ease(shard, node);
        if (eased.isPresent()) {
          return Optional.of(new Step(eased.get(), node.id() + " has more to bear than others"));
        }
      }
    }
    return Optional.empty();
  }
}
