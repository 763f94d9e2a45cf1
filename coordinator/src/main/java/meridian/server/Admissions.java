package meridian.server;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;
import meridian.directory.ClusterMap;
import meridian.directory.Refused;
import meridian.directory.Succession;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.NodeAdmission;
import meridian.runtime.grpc.NodeServer;
import meridian.storage.Feature;

/// Answers the servers that ask this one to let them join.
record Admissions(Vertx vertx, ClusterFile file, NodeServer server, MapKeeper keeper)
    implements NodeAdmission {
  @Override
  public Future<Granted> admit(Request wanted, NodeId number) {
    HostPort address = new HostPort(wanted.host(), wanted.port());
    Optional<String> wrong = HostPort.complaintAbout(wanted.host());
    if (wrong.isPresent()) {
      return Future.failedFuture(new Refused(address + ": " + wrong.get()));
    }
    var candidate = new Succession.Candidate(wanted.region(), address, wanted.disk(), number);
    return vertx.executeBlocking(() -> grant(candidate, wanted.replaces()), false);
  }

  private Granted grant(Succession.Candidate candidate, Replaces replaces) throws Refused {
    if (!server.features().isInUse(Feature.CONFIGURATIONS)) {
      // A refused request must not be the cluster's first change.
      var _ = joined(keeper.map(), candidate, replaces);
      var lost = lost(keeper.map(), candidate, replaces).stream().toList();
      Optional<String> complaint =
          server
              .ask(gatekeeper -> gatekeeper.begin(Feature.CONFIGURATIONS, lost))
              .toCompletionStage()
              .toCompletableFuture()
              .join();
      if (complaint.isPresent()) {
        throw new Refused(complaint.get());
      }
    }
    ClusterMap.Node node =
        keeper.admin().join(candidate.disk(), map -> joined(map, candidate, replaces));
    return new Granted(node.id(), file.toYaml());
  }

  private ClusterMap joined(ClusterMap map, Succession.Candidate candidate, Replaces replaces)
      throws Refused {
    Optional<NodeId> lost = lost(map, candidate, replaces);
    return lost.isPresent()
        ? Succession.replacing(map, lost.get(), candidate, keeper::isUp)
        : map.joined(candidate.region(), candidate.address(), candidate.disk(), candidate.number());
  }

  private static Optional<NodeId> lost(
      ClusterMap map, Succession.Candidate candidate, Replaces replaces) {
    return switch (replaces) {
      case Replaces.None none -> Optional.empty();
      case Replaces.AtAddress any -> Succession.at(map, candidate.address());
      case Replaces.Server server -> Optional.of(server.id());
    };
  }
}
