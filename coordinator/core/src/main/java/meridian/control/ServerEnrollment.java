package meridian.control;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.ServerReplacement;
import meridian.directory.ServerReplacement.Candidate;
import meridian.directory.SiblingMapOperations;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Decides a new server's request to join, with or without `--replaces`.
public record ServerEnrollment(ControlPlaneHost host, LocalClusterMap local) {
  /// Adds the server to the map. A repeated request with the same disk id gets the same node
  /// number.
  ///
  /// @param replaces finds the server that the candidate replaces, if any
  public ClusterMap.Node admit(Candidate candidate, Function<ClusterMap, Optional<NodeId>> replaces)
      throws ChangeRefusedException {
    ClusterAdmin admin = new ClusterAdmin(host, local);
    if (!host.isInUse(Feature.CONFIGURATIONS)) {
      // Validate first, so that a refused request does not enable membership changes.
      var _ = joined(local.map(), candidate, replaces);
      beginChanges(admin, replaces.apply(local.map()).stream().toList());
    }
    local.refresh();
    Optional<NodeId> awaited = starting(local.map(), candidate, replaces);
    admin.await(() -> awaited.stream().allMatch(host::isUp));
    return admin.join(
        candidate.disk(),
        map -> {
          Optional<NodeId> rival = starting(map, candidate, replaces);
          if (rival.isPresent() && !rival.equals(awaited)) {
            throw new ChangeRefusedException(
                ("%s has just replaced %s, and may still be starting: join without --replaces,"
                        + " or repeat this command if %1$s does not start")
                    .formatted(rival.get(), map.node(rival.get()).orElseThrow().replaces()));
          }
          return joined(map, candidate, replaces);
        });
  }

  /// Adds a sibling node to this server. A repeated request with the same disk id gets the same
  /// node number.
  public ClusterMap.Node admitSibling(long disk) throws ChangeRefusedException {
    return new ClusterAdmin(host, local)
        .join(disk, map -> SiblingMapOperations.joined(map, host.self().orElseThrow(), disk));
  }

  /// Enables membership changes in the cluster. Normally all servers must first confirm that they
  /// support them. During a replacement, servers that are down are skipped if every shard has a
  /// majority without them, since they may be lost too. A skipped server must be upgraded before it
  /// returns.
  private void beginChanges(ClusterAdmin admin, List<NodeId> replaced)
      throws ChangeRefusedException {
    new FirstReconfigurationCheck(host, local).checkShardsHaveStarted();
    try {
      host.begin(Feature.CONFIGURATIONS, replaced);
    } catch (ChangeRefusedException unsupported) {
      ClusterMap map = local.map();
      boolean isServing =
          map.shards().values().stream().allMatch(shard -> admin.hasMajority(shard.members()));
      if (replaced.isEmpty() || !isServing) {
        throw unsupported;
      }
      host.begin(
          Feature.CONFIGURATIONS,
          map.nodes().keySet().stream().filter(server -> !host.isUp(server)).toList());
    }
  }

  /// Returns a server that has already joined to replace the same lost server, but has no replica
  /// yet. The caller gives it time to start. Otherwise the second of two concurrent replacements
  /// would retire the first (rule I6).
  private static Optional<NodeId> starting(
      ClusterMap map, Candidate candidate, Function<ClusterMap, Optional<NodeId>> replaces) {
    return replaces
        .apply(map)
        .filter(lost -> map.ofDisk(candidate.disk()).isEmpty())
        .flatMap(lost -> map.node(ServerReplacement.latestReplacement(map, lost)))
        .filter(last -> last.replaces().isServer() && last.state() == ClusterMap.State.IN)
        .map(ClusterMap.Node::id)
        .filter(last -> map.replicasOf(last) == 0);
  }

  private ClusterMap joined(
      ClusterMap map, Candidate candidate, Function<ClusterMap, Optional<NodeId>> replaces)
      throws ChangeRefusedException {
    candidate.checkRetry(map);
    Optional<NodeId> lost = replaces.apply(map);
    return lost.isPresent()
        ? ServerReplacement.replacing(map, lost.get(), candidate, host::isUp)
        : map.joined(candidate.region(), candidate.address(), candidate.disk(), candidate.number());
  }
}
