package meridian.gateway.access;

import io.vertx.core.Context;
import java.util.Optional;
import meridian.client.Database;

/// Opens a gateway's connections to its cluster.
@FunctionalInterface
public interface ClusterConnector {
  /// Opens a connection with the caller's credentials, and throws as `Meridian.connect` does.
  Database connect(CallerCredentials claim, String address);

  /// Opens a connection whose network I/O runs on an event loop. Empty if this connector cannot
  /// choose the loop.
  default Optional<Database> connectOn(Context loop, CallerCredentials claim, String address) {
    return Optional.empty();
  }

  /// Returns the reason to reject the caller's certificate, or empty if it is currently acceptable.
  default Optional<String> certificateProblem(CallerCredentials claim) {
    return Optional.empty();
  }

  /// The credentials with which the gateway connects on its own behalf.
  default CallerCredentials own() {
    return CallerCredentials.ANONYMOUS;
  }

  /// Whether the gateway may log users in by their certificates.
  default boolean mayAuthenticateByCertificate() {
    return false;
  }
}
