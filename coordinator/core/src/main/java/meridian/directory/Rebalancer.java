package meridian.directory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;

/// Chooses automatic replica moves, subject to the same checks as an operator's command. Its only
/// state is how long nodes have been unreachable, so any node can take over.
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

  private final SortedMap<NodeId, Long> silentSince = new TreeMap<>();

  /// Returns the next membership change, if any. The caller repeats it until the map shows it.
  ///
  /// @param isUp whether a node is reachable
  /// @param nowMillis a monotonic clock reading
  public Optional<Step> next(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports, long nowMillis) {

    var round = new PlanningRound(map, isUp, reports, lost(map, isUp, nowMillis), Map.of());
    return Stream.of(Cause.values())
        .flatMap(
            cause ->
                round.steps(cause, _ -> true, (_, _) -> false, _ -> false).findFirst().stream())
        .findFirst();
  }

  /// Notes which nodes are unreachable, and returns those that are due for replacement.
  List<NodeId> lost(ClusterMap map, Predicate<NodeId> isUp, long nowMillis) {
    silentSince.keySet().removeIf(isUp);
    Stream.concat(map.nodes().keySet().stream(), map.shardsByNode().keySet().stream())
        .filter(isUp.negate())
        .forEach(node -> silentSince.putIfAbsent(node, nowMillis));
    Duration after = map.automation().replaceAfter();
    return silentSince.entrySet().stream()
        .filter(silent -> !after.isZero() && nowMillis - silent.getValue() >= after.toMillis())
        .map(Map.Entry::getKey)
        .toList();
  }
}
