package meridian.server.host;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.identity.Greeting;
import meridian.identity.NodeRejectedException;
import meridian.identity.Roster;
import meridian.identity.SupportWindow;
import meridian.model.NodeId;
import meridian.runtime.grpc.ReleaseProbe;
import meridian.storage.Feature;
import meridian.storage.lmdb.DataDirectory;

/// Stops a server whose peers are outside the [SupportWindow] before it migrates its stores, so
/// that the release that wrote them can still open them (rule I11).
final class SupportWindowCheck {
  private SupportWindowCheck() {}

  /// Asks all other servers, unless the directory shows that its cluster is within the window. A
  /// server that does not answer counts as stopped.
  ///
  /// @throws NodeRejectedException if a server is outside the window
  static void run(Vertx vertx, NodeConfig config, DataDirectory data) throws IOException {
    Path where = config.data().orElseThrow();
    // The gatekeeper checks the peers of an empty disk before it confirms that disk.
    if (data.uses(Feature.OLDEST_VERSION)
        || (DataDirectory.isUnused(where) && JoinRecord.of(where).isEmpty())) {
      return;
    }
    NodeId self = config.node().orElseThrow();
    ClusterMap map = ProcessControlPlaneHost.load(config);
    var probe =
        new ReleaseProbe(
            vertx,
            self,
            config.region(),
            config.cluster().hash(),
            config.tls().certificates(),
            new NodeIdentityVerifier(
                JoinRecord.key(where), () -> map, () -> Roster.NONE, () -> false));
    SortedMap<NodeId, Future<Optional<Greeting>>> answers = new TreeMap<>();
    for (ClusterMap.Node node : map.nodes().values()) {
      if (!node.id().equals(self)
          && !node.isSibling()
          && node.state() != ClusterMap.State.RETIRED) {
        answers.put(node.id(), probe.ask(node.address()));
      }
    }
    for (var answer : answers.entrySet()) {
      Optional<NodeRejectedException> refusal =
          HostedNode.await(answer.getValue())
              .flatMap(theirs -> SupportWindow.firstStartRefusal(answer.getKey(), theirs));
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    }
  }
}
