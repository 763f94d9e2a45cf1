package meridian.runtime;

import io.vertx.core.Future;
import java.security.cert.X509Certificate;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.tls.ForwardedCaller;

/// Finds out who the clients of a node are.
public interface Authenticator {
  /// Lets everybody in.
  Authenticator NONE =
      (authorization, certificate, address) -> Future.succeededFuture(Login.OF_ANYBODY);

  /// Somebody has opened a stream.
  ///
  /// @param authorization the header of that name
  /// @param certificate that the client has shown, if it is one of this cluster
  /// @param address where the client calls from
  /// @return fails with [NotLetIn] if the client is not let in, and with anything else if that
  ///   cannot be told now
  Future<Login> authenticate(
      Optional<String> authorization, Optional<X509Certificate> certificate, String address);

  /// Authenticates a stream whose client claims to be a gateway. By default the claim is ignored.
  default Future<Login> authenticate(
      Optional<String> authorization,
      Optional<X509Certificate> certificate,
      String address,
      ForwardedCaller forwarded) {
    return authenticate(authorization, certificate, address);
  }

  /// Why a client is not let in, for people.
  final class NotLetIn extends Exception {
    private static final long serialVersionUID = 1L;

    public NotLetIn(String why) {
      super(why);
    }
  }

  /// A stream of somebody who was let in.
  interface Login {
    Login OF_ANYBODY =
        new Login() {
          @Override
          public void begins(NodeId client) {}

          @Override
          public void ends(NodeId client) {}
        };

    /// From now on the client speaks under this number.
    void begins(NodeId client);

    /// Whether the certificate that it logged in with has expired. The node then ends the stream,
    /// and the client connects again with the files that it has by now.
    default boolean needsNewCertificate() {
      return false;
    }

    /// Whether its credentials were ignored, and the node has learned of users since. The node then
    /// ends the stream, and the client connects again.
    default boolean predatesUsers() {
      return false;
    }

    /// The stream is over.
    void ends(NodeId client);
  }
}
