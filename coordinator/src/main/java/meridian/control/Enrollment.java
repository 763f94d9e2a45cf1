package meridian.control;

import java.util.Optional;
import java.util.function.Function;
import meridian.directory.ClusterMap;
import meridian.directory.Refused;
import meridian.directory.Succession;
import meridian.directory.Succession.Candidate;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Decides a new server's request to join, with or without `--replaces`.
public record Enrollment(Host host, LocalMap local) {
  /// Adds the server to the map. The same disk gets the same number when it asks again.
  ///
  /// @param replaces finds the server that it replaces, if any
  public ClusterMap.Node admit(Candidate candidate, Function<ClusterMap, Optional<NodeId>> replaces)
      throws Refused {
    if (!host.isInUse(Feature.CONFIGURATIONS)) {
      // A refused request must not be the cluster's first change.
      var _ = joined(local.map(), candidate, replaces);
      host.begin(Feature.CONFIGURATIONS, replaces.apply(local.map()).stream().toList());
    }
    Admin admin = new Admin(host, local);
    local.refresh();
    Optional<NodeId> awaited = starting(local.map(), candidate, replaces);
    admin.await(() -> awaited.stream().allMatch(host::isUp));
    return admin.join(
        candidate.disk(),
        map -> {
          Optional<NodeId> rival = starting(map, candidate, replaces);
          if (rival.isPresent() && !rival.equals(awaited)) {
            throw new Refused(
                ("%s has just replaced %s, and may still be starting: join without --replaces,"
                        + " or repeat this command if %1$s does not start")
                    .formatted(rival.get(), map.node(rival.get()).orElseThrow().replaces()));
          }
          return joined(map, candidate, replaces);
        });
  }

  /// The replacement whose place the candidate would take, if that has no replica yet. It gets time
  /// to start before it counts as lost (rule I6).
  private static Optional<NodeId> starting(
      ClusterMap map, Candidate candidate, Function<ClusterMap, Optional<NodeId>> replaces) {
    return replaces
        .apply(map)
        .filter(lost -> map.ofDisk(candidate.disk()).isEmpty())
        .flatMap(lost -> map.node(Succession.holder(map, lost)))
        .filter(last -> last.replaces().isServer() && last.state() == ClusterMap.State.IN)
        .map(ClusterMap.Node::id)
        .filter(last -> map.replicasOf(last) == 0);
  }

  private ClusterMap joined(
      ClusterMap map, Candidate candidate, Function<ClusterMap, Optional<NodeId>> replaces)
      throws Refused {
    Optional<NodeId> lost = replaces.apply(map);
    return lost.isPresent()
        ? Succession.replacing(map, lost.get(), candidate, host::isUp)
        : map.joined(candidate.region(), candidate.address(), candidate.disk(), candidate.number());
  }
}
