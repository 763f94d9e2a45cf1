package meridian.gateway.access;

import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Endpoint;
import meridian.client.EventLoopConnector;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.tls.Certificates;
import meridian.tls.Identity;
import meridian.tls.TlsFiles;

/// Connects a gateway to a cluster, and forwards the client certificates that the gateway has
/// verified.
///
/// @param certificates those in `files`; empty for a cluster without TLS
public record NetworkConnector(
    List<Endpoint> endpoints, Options options, TlsFiles files, Optional<Certificates> certificates)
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
    if (certificates.isEmpty() || claim.chain().isEmpty()) {
      return Optional.empty();
    }
    Certificates ours = certificates.get();
    ours.look();
    return ours.current()
        .complaintAboutClient(claim.chain())
        .or(() -> ours.membership().complaintAboutClient(claim.chain().getFirst()));
  }

  @Override
  public CallerCredentials own() {
    return certificates
        .flatMap(ours -> ours.current().own())
        .map(own -> new CallerCredentials(Optional.empty(), own.chain()))
        .orElse(CallerCredentials.ANONYMOUS);
  }

  @Override
  public boolean mayAuthenticateByCertificate() {
    return certificates
        .flatMap(ours -> ours.current().identity())
        .filter(own -> own instanceof Identity.OfGateway gateway && gateway.vouches())
        .isPresent();
  }
}
