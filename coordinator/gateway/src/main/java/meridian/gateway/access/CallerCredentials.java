package meridian.gateway.access;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import meridian.client.Login;
import meridian.tls.ForwardedCaller;
import meridian.tls.Identity;
import meridian.tls.IssueTime;

/// The credentials that a caller presents. The servers decide whether they are valid.
///
/// @param login a user with a password or token; it takes precedence over a certificate
/// @param chain the client certificate from the TLS handshake, or an empty list
public record CallerCredentials(Optional<Login> login, List<X509Certificate> chain) {
  public static final CallerCredentials ANONYMOUS =
      new CallerCredentials(Optional.empty(), List.of());

  /// Returns the credentials of a TLS connection: its client certificate, if it has one.
  public static CallerCredentials of(SSLSession session) {
    try {
      return new CallerCredentials(
          Optional.empty(),
          Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList());
    } catch (SSLPeerUnverifiedException noCertificate) {
      return ANONYMOUS;
    }
  }

  public CallerCredentials withPassword(String user, String secret) {
    return new CallerCredentials(Optional.of(new Login(user, secret)), chain);
  }

  /// The holder of the client certificate.
  public Optional<Identity> identity() {
    return chain.stream().findFirst().flatMap(Identity::of);
  }

  /// The user that the caller claims to be.
  public Optional<String> user() {
    if (login.isPresent()) {
      return login.map(Login::user);
    }
    return identity()
        .filter(Identity.OfUser.class::isInstance)
        .map(shown -> ((Identity.OfUser) shown).name());
  }

  /// What a gateway reports to the servers about this caller.
  public ForwardedCaller forwardedFrom(String address) {
    return new ForwardedCaller(
        address, identity(), chain.stream().findFirst().map(IssueTime::millisOf).orElse(0L));
  }
}
