package meridian.server.monitor;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import meridian.admin.ClusterStatus;
import meridian.admin.MapView;
import meridian.admin.NodeReport;
import meridian.admin.NodeStats;
import meridian.admin.ReplicaStatus;
import meridian.directory.MapText;

/// Combines what the members of each shard report about it.
public final class ShardSummaries {
  private final UnaryOperator<String> keyNames;
  private final Map<String, SortedMap<String, ReplicaStatus>> replicas = new HashMap<>();
  private final Map<String, Long> bytes = new HashMap<>();
  private final Map<String, Double> load = new HashMap<>();
  private final Set<String> up = new HashSet<>();

  public ShardSummaries(List<ClusterStatus.Server> servers, UnaryOperator<String> keyNames) {
    this.keyNames = keyNames;
    for (ClusterStatus.Server server : servers) {
      if (server.up()) {
        up.add(server.node());
      }
      server.report().ifPresent(report -> add(server.node(), report));
    }
  }

  private void add(String node, NodeReport report) {
    for (ReplicaStatus replica : report.health().shards().orElse(List.of())) {
      replicas.computeIfAbsent("s" + replica.shard(), _ -> new TreeMap<>()).put(node, replica);
    }
    for (NodeStats.Shard shard : report.stats().shards()) {
      bytes.merge("s" + shard.shard(), shard.bytes(), Math::max);
    }
    report
        .recent()
        .ifPresent(
            recent ->
                recent
                    .load()
                    .forEach(
                        (shard, count) ->
                            load.merge(shard, count * 1e3 / recent.millis(), Double::sum)));
  }

  /// @param keys the range as the caller may see it
  /// @param showsAllKeys whether the caller may also see the boundary of a migration
  public ClusterStatus.Shard of(MapView.Shard shard, String keys, boolean showsAllKeys) {
    SortedMap<String, ReplicaStatus> members =
        new TreeMap<>(replicas.getOrDefault(shard.shard(), new TreeMap<>()));
    members.keySet().retainAll(shard.members());
    SortedMap<String, Long> lag = new TreeMap<>();
    // A cut-off replica does not know how far it lags.
    long chosen = members.values().stream().mapToLong(ReplicaStatus::chosen).max().orElse(0);
    members.forEach(
        (node, replica) ->
            lag.put(
                node,
                replica.leaderReached()
                    ? replica.lag()
                    : Math.max(replica.lag(), chosen - replica.applied())));
    List<String> changes = new ArrayList<>();
    shard
        .copying()
        .forEach(
            (node, left) -> changes.add("copying to %s, %d entries left".formatted(node, left)));
    shard
        .migration()
        .ifPresent(
            text ->
                changes.add(
                    showsAllKeys
                        ? keyNames.apply(MapText.readable(text))
                        : "splitting or merging"));
    return new ClusterStatus.Shard(
        shard.shard(),
        keys,
        shard.members(),
        leader(shard, members),
        lag,
        bytes.getOrDefault(shard.shard(), 0L),
        Math.round(load.getOrDefault(shard.shard(), 0.0)),
        changes,
        members.values().stream()
            .max(Comparator.comparingLong(ReplicaStatus::applied))
            .flatMap(ReplicaStatus::leaderless));
  }

  /// Returns the shard's leader according to its members. A leader's own claim is not enough, since
  /// it takes a while to notice a lost majority.
  private Optional<String> leader(MapView.Shard shard, Map<String, ReplicaStatus> members) {
    List<String> followed =
        members.values().stream()
            .filter(ReplicaStatus::leaderReached)
            .map(replica -> "n" + replica.leader())
            .toList();
    // A server that refuses the request is up, but sends no report.
    long unreported =
        shard.members().stream()
            .filter(node -> up.contains(node) && !members.containsKey(node))
            .count();
    return (members.isEmpty() ? shard.leader().stream() : followed.stream())
        .filter(
            node ->
                Optional.ofNullable(members.get(node))
                    .map(ReplicaStatus::leads)
                    .orElse(up.contains(node)))
        .filter(
            node -> Collections.frequency(followed, node) + unreported > shard.members().size() / 2)
        .findFirst();
  }
}
