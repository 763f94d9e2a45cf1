package meridian.directory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.model.RegionId;

/// Chooses the nodes for new replicas during one planning round. The time for a choice does not
/// depend on the number of shards.
final class TargetSelector {
  /// The granularity at which round-trip times are compared.
  private static final long NEAR_MICROS = 20_000;

  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparingLong(Candidate::membersInRegion)
          .thenComparing(Candidate::isFull)
          .thenComparingLong(Candidate::distance)
          .thenComparing(Candidate::isBusy)
          .thenComparingDouble(Candidate::load);

  private record Candidate(
      NodeId id,
      long membersInRegion,
      boolean isFull,
      long distance,
      boolean isBusy,
      double load) {}

  private final ClusterMap map;
  private final ClusterMeasurements reports;
  private final NodeLoads loads;
  private final SiblingBalancer siblings;

  /// The nodes that are up and in service.
  private final Map<RegionId, List<ClusterMap.Node>> available = new LinkedHashMap<>();

  private final Map<NodeId, Map<RegionId, Long>> distances = new HashMap<>();
  private final Map<RegionId, Double> lowestLoads = new HashMap<>();

  /// The size of the assumed copies to each server, whose nodes share a disk.
  private final Map<NodeId, Long> incomingBytes = new HashMap<>();

  TargetSelector(ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports) {
    this.map = map;
    this.reports = reports;
    this.loads = new NodeLoads(map, reports);
    this.siblings = new SiblingBalancer(map, loads, reports);
    for (ClusterMap.Node node : map.nodes().values()) {
      if (node.state() == ClusterMap.State.IN && isUp.test(node.id())) {
        available.computeIfAbsent(node.region(), _ -> new ArrayList<>()).add(node);
      }
    }
  }

  SiblingBalancer siblings() {
    return siblings;
  }

  /// Makes later choices count a move as done.
  void assume(ReplicaPlanner.MembershipOrder order) {
    loads.assume(order);
    lowestLoads.clear();
    ClusterMap.Shard shard = map.shard(order.shard()).orElseThrow();
    long bytes =
        reports.of(shard.shard()).map(one -> one.bytes().total() + one.uncountedBytes()).orElse(0L);
    order.members().stream()
        .filter(node -> !shard.members().contains(node))
        .forEach(node -> incomingBytes.merge(map.serverOf(node), bytes, Long::sum));
  }

  /// The space that is left once the assumed copies have arrived, and before their sources are
  /// erased.
  long spareBytes(NodeId node) {
    return reports.spareBytes().getOrDefault(node, Long.MAX_VALUE)
        - incomingBytes.getOrDefault(map.serverOf(node), 0L);
  }

  /// The load of a node's whole server.
  double load(NodeId node) {
    return loads.ofServer(map.node(node).orElseThrow());
  }

  double lowestLoad(RegionId region) {
    return lowestLoads.computeIfAbsent(
        region,
        _ ->
            available.getOrDefault(region, List.of()).stream()
                .mapToDouble(loads::ofServer)
                .min()
                .orElse(Double.MAX_VALUE));
  }

  /// The node for a new replica. It prefers a region that has none, then free space, then a short
  /// distance to the other members, then a server that is not busy, then a low load.
  Optional<NodeId> best(List<NodeId> others, Predicate<NodeId> may, Predicate<NodeId> isBusy) {
    List<NodeId> taken = others.stream().map(map::serverOf).toList();
    List<RegionId> regions =
        others.stream().flatMap(id -> map.node(id).stream()).map(ClusterMap.Node::region).toList();
    List<Candidate> best = new ArrayList<>();
    for (var region : available.entrySet()) {
      long members = Collections.frequency(regions, region.getKey());
      if (!best.isEmpty() && members > best.getFirst().membersInRegion()) {
        continue;
      }
      long distance = distance(region.getKey(), others);
      for (ClusterMap.Node node : region.getValue()) {
        NodeId id = node.id();
        boolean isFull = spareBytes(id) <= 0;
        var next =
            new Candidate(id, members, isFull, distance, isBusy.test(id), loads.ofServer(node));
        int order = best.isEmpty() ? -1 : BEST_FIRST.compare(next, best.getFirst());
        if (order <= 0 && !taken.contains(node.server()) && may.test(id)) {
          if (order < 0) {
            best.clear();
          }
          best.add(next);
        }
      }
    }
    List<NodeId> tied = best.stream().map(Candidate::id).sorted().toList();
    return tied.stream()
        .filter(id -> siblings.isAligned(id, others))
        .findFirst()
        .or(() -> tied.stream().findFirst());
  }

  /// Returns the measured distance from a region to the nearest of `members`, which determines vote
  /// latency.
  private long distance(RegionId region, List<NodeId> members) {
    long nearest = Long.MAX_VALUE;
    for (NodeId member : members) {
      nearest =
          Math.min(
              nearest,
              distances.computeIfAbsent(member, this::distancesFrom).getOrDefault(region, nearest));
    }
    return nearest;
  }

  private Map<RegionId, Long> distancesFrom(NodeId member) {
    Map<RegionId, Long> byRegion = new HashMap<>();
    reports
        .distances()
        .from(member)
        .forEach(
            (to, micros) ->
                map.node(to)
                    .ifPresent(
                        node -> byRegion.merge(node.region(), micros / NEAR_MICROS, Math::min)));
    return byRegion;
  }
}
