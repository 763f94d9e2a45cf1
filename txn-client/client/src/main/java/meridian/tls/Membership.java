package meridian.tls;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;

/// Whether a certificate is good for what its holder is in a cluster. That a trusted authority has
/// signed it is not enough: clients have theirs from it, too, and perhaps other clusters.
public final class Membership {
  private final String cluster;

  /// @param cluster its name
  public Membership(String cluster) {
    this.cluster = cluster;
  }

  /// What is wrong with that of a server or coordinator, if anything.
  ///
  /// @param number of the server; for a coordinator, any that is no server's
  public Optional<String> complaintAboutNode(X509Certificate shown, String region, long number) {
    return complaint(
        shown,
        identity ->
            switch (identity) {
              case Identity.OfNode of when !of.region().equals(region) ->
                  Optional.of("%s is not valid for region %s".formatted(of, region));
              case Identity.OfNode of when of.number().filter(n -> n != number).isPresent() ->
                  Optional.of(of + " belongs to another node");
              case Identity.OfNode of -> Optional.empty();
              case Identity.OfClient client ->
                  Optional.of(
                      client + " is a client certificate, but a node certificate is required");
              case Identity.OfUser user ->
                  Optional.of(user + " is a user certificate, but a node certificate is required");
              case Identity.OfGateway gateway ->
                  Optional.of(
                      gateway + " is a gateway certificate, but a node certificate is required");
              case Identity.OfAuthority authority ->
                  Optional.of(
                      authority + " is a CA certificate, but a node certificate is required");
            });
  }

  /// What is wrong with that of a client, if anything. Nodes may be clients, too.
  public Optional<String> complaintAboutClient(X509Certificate shown) {
    return complaint(shown, member -> Optional.empty());
  }

  private Optional<String> complaint(
      X509Certificate shown, Function<Identity, Optional<String>> check) {
    try {
      shown.checkValidity(); // when a connection goes on with an earlier session, nobody else looks
    } catch (CertificateExpiredException | CertificateNotYetValidException notNow) {
      return Optional.of(Trust.name(shown) + " is not valid now: " + notNow.getMessage());
    }
    Optional<Identity> identity = Identity.of(shown);
    if (identity.isEmpty()) {
      return Optional.of(
          "%s has no identity: it needs a URI as a subject alternative name, such as %s or %s"
              .formatted(
                  Trust.name(shown),
                  new Identity.OfNode(cluster, "REGION", Optional.empty()),
                  new Identity.OfClient(cluster, "NAME")));
    }
    return identity.get().cluster().equals(cluster)
        ? check.apply(identity.get())
        : Optional.of("%s is not valid for cluster %s".formatted(identity.get(), cluster));
  }
}
