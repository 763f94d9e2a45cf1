package meridian.cli.admin;

import java.util.List;
import java.util.Optional;
import meridian.admin.ClusterStatus;
import meridian.admin.MapView;
import meridian.admin.NodeReport;

/// The next step towards a cluster whose servers all encrypt their data. A directory is encrypted
/// from its creation or never (rule M31), so each server needs a new one.
///
/// @param action [#WAIT], [#EMPTY], [#ADD] or [#DONE]
/// @param node the server to replace next
public record EncryptionGuide(
    List<Server> servers, String action, Optional<String> node, String advice) {
  static final String WAIT = "wait";
  static final String EMPTY = "empty-directory";
  static final String ADD = "add-server";
  static final String DONE = "done";

  /// With fewer members, a shard has no majority while one of them is replaced.
  private static final int MEMBERS_MIN = 3;

  /// @param encrypted absent if the server has not reported it
  public record Server(String node, String address, Optional<Boolean> encrypted) {}

  static EncryptionGuide of(MapView map, ClusterStatus status) {
    List<Server> servers =
        map.nodes().stream()
            .filter(node -> node.server().isEmpty() && !node.state().equals("retired"))
            .map(
                node ->
                    new Server(
                        node.node(),
                        node.host() + ":" + node.port(),
                        storage(status, node.node()).map(NodeReport.Storage::encrypted)))
            .toList();
    Optional<Server> next =
        servers.stream().filter(server -> !server.encrypted.orElse(false)).findFirst();
    if (next.isEmpty()) {
      return new EncryptionGuide(
          servers,
          DONE,
          Optional.empty(),
          "All servers encrypt their data. Erase the former data directories and their disks.");
    }
    return obstacle(servers, map, status)
        .map(
            why ->
                new EncryptionGuide(servers, WAIT, Optional.empty(), "Stop no server yet: " + why))
        .orElseGet(() -> replacing(next.get(), servers, map));
  }

  private static Optional<NodeReport.Storage> storage(ClusterStatus status, String node) {
    return status.servers().stream()
        .filter(server -> server.node().equals(node))
        .findFirst()
        .flatMap(ClusterStatus.Server::report)
        .flatMap(NodeReport::storage);
  }

  private static Optional<String> obstacle(
      List<Server> servers, MapView map, ClusterStatus status) {
    for (MapView.Node node : map.nodes()) {
      if (node.server().isEmpty() && node.state().equals("draining")) {
        return Optional.of(
            node.replicas() > 0
                ? "%s is still handing over its replicas.".formatted(node.node())
                : "%1$s has no replicas left. Unless it retires by itself, run `meridian admin retire %1$s`."
                    .formatted(node.node()));
      }
      if (storage(status, node.node()).filter(any -> any.damagedRanges() > 0).isPresent()) {
        return Optional.of("%s has damaged data that is not repaired.".formatted(node.node()));
      }
    }
    for (Server server : servers) {
      if (server.encrypted.isEmpty()) {
        return Optional.of("%s does not report the state of its storage.".formatted(server.node));
      }
    }
    return status.problems().stream()
        .filter(problem -> !problem.severity().equals(ClusterStatus.NOTICE))
        .map(problem -> problem.summary() + ". " + problem.remedy())
        .findFirst()
        .or(
            () ->
                map.shards().stream()
                    .filter(shard -> !shard.copying().isEmpty())
                    .map(shard -> "a replica of %s is moving.".formatted(shard.shard()))
                    .findFirst());
  }

  private static EncryptionGuide replacing(Server next, List<Server> servers, MapView map) {
    List<String> own =
        map.nodes().stream()
            .filter(node -> node.server().orElse(node.node()).equals(next.node))
            .map(MapView.Node::node)
            .toList();
    Optional<MapView.Shard> small =
        map.shards().stream()
            .filter(shard -> shard.members().size() < MEMBERS_MIN)
            .filter(shard -> shard.members().stream().anyMatch(own::contains))
            .findFirst();
    Optional<Server> peer = servers.stream().filter(other -> !other.equals(next)).findFirst();
    String key = "Create a key on another volume: (umask 077; openssl rand -hex 32 > storage.key)";
    if (small.isEmpty() && peer.isPresent()) {
      String advice =
          """
          Next, give %1$s a new data directory:
            1. %2$s
            2. Stop %1$s, and move its data directory away.
            3. Start it again, adding the options that it lacks: --storage-key-file storage.key --replaces auto --join %3$s
            4. Run this command again with --wait, at another server."""
              .formatted(next.node, key, peer.get().address);
      return new EncryptionGuide(servers, EMPTY, Optional.of(next.node), advice);
    }
    String advice =
        """
        Next, replace %1$s while it runs, because too few other servers hold its shards:
          1. %2$s
          2. Start a new server in its region, with: --storage-key-file storage.key --join %3$s
          3. Run `meridian admin drain %1$s`, and then `meridian admin retire %1$s`.
          4. Run this command again with --wait, at another server."""
            .formatted(next.node, key, next.address);
    return new EncryptionGuide(servers, ADD, Optional.of(next.node), advice);
  }
}
