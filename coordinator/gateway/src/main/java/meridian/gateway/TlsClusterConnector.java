package meridian.gateway;

import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Endpoint;
import meridian.client.EventLoopConnector;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.ClusterConnector;
import meridian.tls.Certificates;
import meridian.tls.Identity;
import meridian.tls.TlsFiles;

/// Connects a gateway to a cluster over TLS, and forwards the client certificates that the gateway
/// has verified.
record TlsClusterConnector(
    List<Endpoint> endpoints, Options options, TlsFiles files, Certificates certificates)
    implements ClusterConnector {
  @Override
  public Database connect(CallerCredentials claim, String address) {
    return Meridian.connectFor(
        claim.forwardedFrom(address), new Address(endpoints, files, claim.login()), options);
  }

  @Override
  public Optional<Database> connectOn(Context loop, CallerCredentials claim, String address) {
    return Optional.of(
        EventLoopConnector.connect(
            loop,
            claim.forwardedFrom(address),
            new Address(endpoints, files, claim.login()),
            options));
  }

  @Override
  public Optional<String> certificateProblem(CallerCredentials claim) {
    if (claim.chain().isEmpty()) {
      return Optional.empty();
    }
    certificates.look();
    return certificates
        .current()
        .complaintAboutClient(claim.chain())
        .or(() -> certificates.membership().complaintAboutClient(claim.chain().getFirst()));
  }

  @Override
  public boolean mayAuthenticateByCertificate() {
    return certificates
        .current()
        .identity()
        .filter(own -> own instanceof Identity.OfGateway gateway && gateway.vouches())
        .isPresent();
  }
}
