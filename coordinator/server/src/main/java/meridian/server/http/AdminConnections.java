package meridian.server.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.client.AdminClient;
import meridian.config.HealthToken;
import meridian.config.NodeConfig;
import meridian.net.HostPort;
import meridian.server.auth.Caller;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Connects to the admin API of other servers for a caller of this node.
///
/// With TLS, this node's certificate vouches for the caller. Without it, servers cannot identify
/// each other, so the caller's own credentials are forwarded.
final class AdminConnections {
  /// The cache key of a client. It includes the credentials, so that a certificate rotation creates
  /// a new client.
  private record Target(HostPort address, Optional<Credentials> credentials) {}

  private final NodeConfig config;
  private final Duration timeout;

  /// The cached clients. Evicted ones are not closed, since the JDK releases an unreferenced HTTP
  /// client.
  private final Cache<Target, AdminClient> clients =
      Caffeine.newBuilder().expireAfterAccess(Duration.ofMinutes(1)).build();

  AdminConnections(NodeConfig config, Duration timeout) {
    this.config = config;
    this.timeout = timeout;
  }

  /// Returns the headers that identify the caller to a route with `PEER` access.
  Map<String, String> headersFor(Caller caller, HttpServerRequest request) {
    if (config.tls().certificates().isPresent()) {
      return Map.of(HttpAuthenticator.USER_HEADER, caller.user().name());
    }
    return Stream.of("authorization", HealthToken.HEADER)
        .filter(request.headers()::contains)
        .collect(Collectors.toMap(name -> name, request::getHeader));
  }

  AdminClient client(HostPort address) {
    Optional<Credentials> credentials = config.tls().certificates().map(Certificates::current);
    return clients.get(
        new Target(address, credentials),
        _ -> new AdminClient(address, credentials, Optional.empty(), timeout));
  }
}
