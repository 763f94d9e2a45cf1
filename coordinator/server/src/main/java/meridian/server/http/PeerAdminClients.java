package meridian.server.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeReport;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.config.HealthToken;
import meridian.directory.ClusterMap;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Sends admin requests to other servers for a caller of this node.
///
/// With TLS, this node's certificate vouches for the caller. Without it, servers cannot identify
/// each other, so the caller's own credentials are forwarded.
final class PeerAdminClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// The cache key of a client. It includes the credentials, so that a certificate rotation creates
  /// a new client.
  private record Target(HostPort address, Optional<Credentials> credentials) {}

  private final HostedNode node;
  private final Duration timeout;

  /// The cached clients. Evicted ones are not closed, since the JDK releases an unreferenced HTTP
  /// client.
  private final Cache<Target, AdminClient> clients =
      Caffeine.newBuilder().expireAfterAccess(Duration.ofMinutes(1)).build();

  PeerAdminClients(HostedNode node) {
    this(node, TIMEOUT);
  }

  PeerAdminClients(HostedNode node, Duration timeout) {
    this.timeout = timeout;
    this.node = node;
  }

  /// Returns the headers that identify the caller to a route with `PEER` access.
  Map<String, String> headersFor(Caller caller, HttpServerRequest request) {
    if (node.config().tls().certificates().isPresent()) {
      return Map.of(HttpAuthenticator.USER_HEADER, caller.user().name());
    }
    return Stream.of("authorization", HealthToken.HEADER)
        .filter(request.headers()::contains)
        .collect(Collectors.toMap(name -> name, request::getHeader));
  }

  /// Fetches a server's report. Fails if another node has taken the server's address.
  Future<NodeReport> report(
      ClusterMap.Node server, HistoryRequest request, Map<String, String> headers) {
    return VirtualThreads.call(
        () -> {
          NodeReport report =
              client(node.addressOf(server))
                  .sendTo(server.id().toString(), Routes.REPORT, request, headers);
          if (!report.isFrom(node.config().cluster().name(), server.id().toString())) {
            throw new AdminException(
                ErrorReason.UNAVAILABLE,
                "%s of cluster %s answers at its address"
                    .formatted(report.stats().node(), report.health().cluster().orElse("")));
          }
          return report;
        });
  }

  AdminClient client(NodeId id) throws AdminException {
    ClusterMap.Node server =
        node.map()
            .map()
            .node(id)
            .filter(known -> known.state() != ClusterMap.State.RETIRED)
            .orElseThrow(
                () ->
                    new AdminException(
                        ErrorReason.INVALID_ARGUMENT, id + " is unknown or retired"));
    return client(node.addressOf(server));
  }

  AdminClient client(HostPort address) {
    Optional<Credentials> credentials =
        node.config().tls().certificates().map(Certificates::current);
    return clients.get(
        new Target(address, credentials),
        _ -> new AdminClient(address, credentials, Optional.empty(), timeout));
  }

  Stream<NodeId> otherServers() {
    return node.map().map().nodes().values().stream()
        .filter(each -> each.state() != ClusterMap.State.RETIRED)
        .map(ClusterMap.Node::id)
        .filter(id -> !id.equals(node.server().self()));
  }
}
