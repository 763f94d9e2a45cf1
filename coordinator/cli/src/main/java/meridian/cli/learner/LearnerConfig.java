package meridian.cli.learner;

import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.client.Login;
import meridian.ledger.format.Hash;
import meridian.net.HostPort;
import meridian.runtime.Authenticator;
import meridian.storage.lmdb.StorageKeys;
import meridian.tls.Certificates;
import meridian.tls.Identity;

/// The settings of a learner process.
///
/// @param head a file with the ledger heads to trust on the first start
/// @param tls the certificates for connections to the cluster
/// @param listenTls the certificates for connections from clients
/// @param allowed the certificate identities that may connect, such as `client/ana`
record LearnerConfig(
    Path data,
    Optional<StorageKeys> storageKeys,
    List<HostPort> seeds,
    Optional<Path> head,
    Set<Hash> acceptedSigners,
    Optional<Login> login,
    Optional<Certificates> tls,
    HostPort listen,
    Optional<Certificates> listenTls,
    List<String> allowed) {
  LearnerConfig {
    require(
        listen.isLoopback() || listenTls.isPresent(),
        "--listen "
            + listen
            + " would let other machines read all keys: add --listen-tls and --allow");
    require(
        listenTls.isPresent() != allowed.isEmpty(),
        "--listen-tls and --allow require each other: a learner's clients can read all keys");
    for (String name : allowed) {
      require(
          name.matches("(client|user)/[^/]+"),
          "--allow expects client/NAME or user/NAME, but got '" + name + "'");
    }
    listenTls
        .map(Certificates::current)
        .ifPresent(
            own ->
                require(
                    own.identity().isPresent() && own.complaintAboutOwnAsServer().isEmpty(),
                    "--listen-tls requires a valid server certificate: create one with `meridian cert gateway`"));
  }

  /// Returns the authenticator for clients. An admitted client may read all keys, since the ledger
  /// contains no users or rights.
  Authenticator authenticator() {
    if (listenTls.isEmpty()) {
      return Authenticator.NONE;
    }
    return (_, certificate, _) ->
        certificate.flatMap(Identity::of).filter(this::isAllowed).isPresent()
            ? Future.succeededFuture(Authenticator.Login.ANONYMOUS)
            : Future.failedFuture(
                new Authenticator.LoginRejectedException(
                    "this learner accepts only the certificates that its --allow option names"));
  }

  private boolean isAllowed(Identity identity) {
    return switch (identity) {
      case Identity.OfClient client -> allowed.contains("client/" + client.name());
      case Identity.OfUser user -> allowed.contains("user/" + user.name());
      // Gateways are refused: they rely on their upstream to check passwords, which a learner
      // cannot do.
      case Identity.OfGateway _, Identity.OfNode _, Identity.OfAuthority _ -> false;
    };
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
