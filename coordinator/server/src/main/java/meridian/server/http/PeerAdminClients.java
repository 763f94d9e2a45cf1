package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeReport;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.directory.ClusterMap;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;

/// Sends admin requests to the other servers in the shard map, for a caller of this node.
final class PeerAdminClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final HostedNode node;
  private final AdminConnections connections;

  PeerAdminClients(HostedNode node) {
    this(node, TIMEOUT);
  }

  PeerAdminClients(HostedNode node, Duration timeout) {
    this.connections = new AdminConnections(node.config(), timeout);
    this.node = node;
  }

  /// Returns the headers that identify the caller to a route with `PEER` access.
  Map<String, String> headersFor(Caller caller, HttpServerRequest request) {
    return connections.headersFor(caller, request);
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
    return connections.client(address);
  }

  Stream<NodeId> otherServers() {
    return node.map().map().nodes().values().stream()
        .filter(each -> each.state() != ClusterMap.State.RETIRED)
        .map(ClusterMap.Node::id)
        .filter(id -> !id.equals(node.server().self()));
  }
}
