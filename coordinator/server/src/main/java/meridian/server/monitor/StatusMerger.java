package meridian.server.monitor;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.ClusterStatus;
import meridian.admin.ClusterStatus.Server;
import meridian.admin.ClusterStatus.Shard;

/// Combines the views that several nodes have of one cluster. A server is down, and a shard lacks a
/// leader, only if that is so in every view.
public final class StatusMerger {
  private StatusMerger() {}

  /// @param views at least one
  public static ClusterStatus merge(List<ClusterStatus> views) {
    // The map of a node that is cut off may list servers and shards that no longer exist.
    List<ClusterStatus> bestFirst =
        views.stream()
            .filter(view -> view.cluster().equals(views.getFirst().cluster()))
            .sorted(
                Comparator.comparingLong((ClusterStatus view) -> ledShards(view).count())
                    .reversed())
            .toList();
    ClusterStatus base = bestFirst.getFirst();
    Map<String, Server> up =
        bestFirst.stream()
            .flatMap(view -> view.servers().stream())
            .filter(Server::up)
            .collect(
                Collectors.toMap(
                    Server::node,
                    server -> server,
                    (first, later) -> first.report().isPresent() ? first : later));
    Map<String, Shard> led =
        bestFirst.stream()
            .flatMap(StatusMerger::ledShards)
            .collect(Collectors.toMap(Shard::shard, shard -> shard, (first, _) -> first));
    return Diagnosis.revise(
        base,
        base.servers().stream().map(server -> up.getOrDefault(server.node(), server)).toList(),
        base.shards().stream().map(shard -> led.getOrDefault(shard.shard(), shard)).toList());
  }

  private static Stream<Shard> ledShards(ClusterStatus view) {
    return view.shards().stream().filter(shard -> shard.leader().isPresent());
  }
}
