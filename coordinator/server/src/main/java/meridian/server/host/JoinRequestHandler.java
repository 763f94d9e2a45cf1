package meridian.server.host;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;
import meridian.config.ClusterFile;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ServerReplacement;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.JoinRefusedException;
import meridian.runtime.NodeAdmission;
import meridian.runtime.PeerRefusal;

/// Handles requests from new servers to join the cluster.
record JoinRequestHandler(Vertx vertx, ClusterFile file, ControlPlaneService keeper)
    implements NodeAdmission {
  @Override
  public Future<Granted> admit(Request wanted, NodeId number) {
    HostPort address = new HostPort(wanted.host(), wanted.port());
    Optional<String> wrong = HostPort.complaintAbout(wanted.host());
    if (wrong.isPresent()) {
      return Future.failedFuture(new ChangeRefusedException(address + ": " + wrong.get()));
    }
    var candidate =
        new ServerReplacement.Candidate(wanted.region(), address, wanted.disk(), number);
    return vertx
        .executeBlocking(
            () ->
                new Granted(
                    keeper
                        .enrollment()
                        .admit(
                            candidate, ReplacedServerResolver.namedBy(wanted.replaces(), address))
                        .id(),
                    file.toYaml()),
            false)
        .recover(failure -> Future.failedFuture(withReason(failure)));
  }

  private static Throwable withReason(Throwable failure) {
    return failure instanceof ChangeRefusedException refused && refused.needsFounder()
        ? new JoinRefusedException(
            new PeerRefusal(PeerRefusal.Reason.NEEDS_FOUNDER, String.valueOf(refused.getMessage())))
        : failure;
  }
}
