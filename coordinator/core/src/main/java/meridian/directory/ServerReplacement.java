package meridian.directory;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.State;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;

/// Map operations that replace a lost server with a new one. One change of the map adds the new
/// server and drains the lost one. The directory's leader then moves the replicas, and retires the
/// lost server when it has none. Until then the lost server may return with its disk, which may
/// hold the only copy of a commit.
public final class ServerReplacement {
  private ServerReplacement() {}

  /// A server that asks to join.
  ///
  /// @param number the requested node number, or `NodeId.NONE` for the next
  public record Candidate(RegionId region, HostPort address, long disk, NodeId number) {
    /// Refuses a repeated request that names another region than the map has recorded.
    public void checkRetry(ClusterMap map) throws ChangeRefusedException {
      Optional<Node> joined = map.ofDisk(disk).filter(node -> !node.region().equals(region));
      if (joined.isPresent()) {
        throw new ChangeRefusedException(
            "this data directory has already joined as %s in %s: start it with --region %2$s"
                .formatted(joined.get().id(), joined.get().region()));
      }
    }
  }

  /// Returns the map in which a new server replaces `lost`, or the latest replacement of `lost`.
  /// The same command line therefore works each time a machine loses its disk.
  public static ClusterMap replacing(
      ClusterMap map, NodeId lost, Candidate candidate, Predicate<NodeId> isUp)
      throws ChangeRefusedException {
    if (map.ofDisk(candidate.disk()).isPresent()) {
      return map; // already joined; the reply to an earlier request was lost
    }
    Node last =
        map.node(latestReplacement(map, map.serverOf(lost)))
            .orElseThrow(
                () ->
                    new ChangeRefusedException(
                        "there is no %s to replace: `meridian admin nodes` lists the servers"
                            .formatted(lost)));
    if (isUp.test(last.id())) {
      throw new ChangeRefusedException(
          "%s%s is running: stop it first, or join without --replaces and drain it"
              .formatted(
                  last.id(), last.id().equals(lost) ? "" : ", which has replaced " + lost + ","));
    }
    ClusterMap drained =
        last.state() == State.IN ? SiblingMapOperations.withState(map, last, State.DRAINING) : map;
    return drained.joined(
        candidate.region(), candidate.address(), candidate.disk(), candidate.number(), last.id());
  }

  /// The server at an address that is neither retired nor being replaced.
  public static Optional<NodeId> at(ClusterMap map, HostPort address) {
    return map.nodes().values().stream()
        .filter(node -> node.state() != State.RETIRED && node.address().equals(address))
        .filter(node -> !node.isSibling())
        .map(Node::id)
        .filter(id -> successor(map, id).isEmpty())
        .findFirst();
  }

  /// Returns a server's latest replacement, or the server itself if it has none.
  public static NodeId latestReplacement(ClusterMap map, NodeId server) {
    return successor(map, server).map(next -> latestReplacement(map, next)).orElse(server);
  }

  /// The map in which a server is back in service. That ends its replacement, so that a later drain
  /// does not retire it.
  public static ClusterMap undrained(ClusterMap map, Node server) {
    ClusterMap after = SiblingMapOperations.withState(map, server, State.IN);
    for (Node next : map.nodes().values()) {
      if (next.replaces().equals(server.id())) {
        after =
            after.with(
                new Node(next.id(), next.region(), next.address(), next.disk(), next.state()));
      }
    }
    return after;
  }

  /// Returns the server that directly replaces `server`. One that is in service has no replacement,
  /// even if the map still has a record of one, as it can after a rebuild of the directory.
  private static Optional<NodeId> successor(ClusterMap map, NodeId server) {
    if (map.node(server).filter(node -> node.state() != State.IN).isEmpty()) {
      return Optional.empty();
    }
    return map.nodes().values().stream()
        .filter(node -> node.replaces().equals(server))
        .map(Node::id)
        .reduce((earlier, later) -> later);
  }

  /// The replaced servers that are ready to be retired.
  public static List<NodeId> finished(ClusterMap map) {
    return map.nodes().values().stream()
        .filter(node -> node.state() == State.DRAINING)
        .map(Node::id)
        .filter(id -> successor(map, id).isPresent() && map.replicasOf(id) == 0)
        .filter(
            id ->
                SiblingMapOperations.of(map, id).stream()
                    .allMatch(node -> map.replicasOf(node.id()) == 0))
        .toList();
  }
}
