package meridian.server.host;

import io.vertx.core.Future;
import java.security.cert.X509Certificate;
import java.util.Optional;
import meridian.runtime.Authenticator;
import meridian.runtime.GatekeeperView;
import meridian.tls.ForwardedCaller;

/// Tells clients what a server with an unconfirmed disk is waiting for. Such a server drops all
/// requests (rule I2), so a client that it admitted could report only a timeout.
record UnconfirmedDiskRefusal(Authenticator logins, GatekeeperView gatekeeper)
    implements Authenticator {
  @Override
  public Future<Login> authenticate(
      Optional<String> authorization, Optional<X509Certificate> certificate, String address) {
    return logins.authenticate(authorization, certificate, address).compose(this::ifConfirmed);
  }

  @Override
  public Future<Login> authenticate(
      Optional<String> authorization,
      Optional<X509Certificate> certificate,
      String address,
      ForwardedCaller forwarded) {
    return logins
        .authenticate(authorization, certificate, address, forwarded)
        .compose(this::ifConfirmed);
  }

  private Future<Login> ifConfirmed(Login login) {
    return gatekeeper
        .obstacle()
        .map(why -> Future.<Login>failedFuture("its disk is not confirmed: " + why))
        .orElseGet(() -> Future.succeededFuture(login));
  }
}
