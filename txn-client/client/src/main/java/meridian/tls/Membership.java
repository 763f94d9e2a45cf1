package meridian.tls;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

/// Checks that a certificate is valid for its holder's role in a cluster. A trusted signature is
/// not enough, because the same authority also signs for clients, and possibly for other clusters.
public final class Membership {
  private final String cluster;

  /// @param cluster the cluster's name
  public Membership(String cluster) {
    this.cluster = cluster;
  }

  /// Validates the certificate of a server or coordinator, and returns an error message if it is
  /// invalid.
  ///
  /// @param number the server's number; for a coordinator, any number that no server has
  public Optional<String> complaintAboutNode(X509Certificate shown, String region, long number) {
    return complaintAboutNode(shown, region, named -> named == number);
  }

  /// Validates the certificate of a server that may have inherited it from one that it replaces.
  ///
  /// @param mayName whether the certificate may name a server's number
  public Optional<String> complaintAboutNode(
      X509Certificate shown, String region, LongPredicate mayName) {
    return complaint(
        shown,
        identity ->
            switch (identity) {
              case Identity.OfNode of when !of.region().equals(region) ->
                  Optional.of("%s is not valid for region %s".formatted(of, region));
              case Identity.OfNode of when of.number().filter(n -> !mayName.test(n)).isPresent() ->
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

  /// Validates a client's certificate, and returns an error message if it is invalid. Nodes may be
  /// clients too.
  public Optional<String> complaintAboutClient(X509Certificate shown) {
    return complaint(shown, member -> Optional.empty());
  }

  private Optional<String> complaint(
      X509Certificate shown, Function<Identity, Optional<String>> check) {
    try {
      shown.checkValidity(); // a resumed TLS session skips the usual validity check
    } catch (CertificateExpiredException | CertificateNotYetValidException notNow) {
      return Optional.of(
          PeerTrustManager.name(shown) + " is not valid now: " + notNow.getMessage());
    }
    Optional<Identity> identity = Identity.of(shown);
    if (identity.isEmpty()) {
      return Optional.of(
          "%s has no identity: it needs a URI as a subject alternative name, such as %s or %s"
              .formatted(
                  PeerTrustManager.name(shown),
                  new Identity.OfNode(cluster, "REGION", Optional.empty()),
                  new Identity.OfClient(cluster, "NAME")));
    }
    return identity.get().cluster().equals(cluster)
        ? check.apply(identity.get())
        : Optional.of("%s is not valid for cluster %s".formatted(identity.get(), cluster));
  }
}
