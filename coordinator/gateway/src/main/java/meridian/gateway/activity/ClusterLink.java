package meridian.gateway.activity;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import meridian.admin.AdminException;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;
import meridian.admin.client.AdminClient;
import meridian.client.Endpoint;
import meridian.model.ErrorReason;
import meridian.net.HostPort;
import meridian.server.monitor.PollingGateways;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// A gateway's own connection to one node, over which it polls for questions about its sessions. It
/// moves to the next node after a failure.
public final class ClusterLink implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private record Connection(Optional<Credentials> credentials, AdminClient client) {}

  private final String id = UUID.randomUUID().toString();
  private final List<Endpoint> nodes;
  private final Optional<Certificates> certificates;
  private final GatewayActivity activity;
  private final Thread poller =
      Thread.ofPlatform().daemon().name("meridian-gateway-link").unstarted(this::pollUntilClosed);
  private final Map<Endpoint, Connection> connections = new HashMap<>();
  private volatile Optional<AdminClient> attached = Optional.empty();
  private volatile boolean reachesCluster;

  private ClusterLink(
      List<Endpoint> nodes, Optional<Certificates> certificates, GatewayActivity activity) {
    this.nodes = List.copyOf(nodes);
    this.certificates = certificates;
    this.activity = activity;
  }

  public static ClusterLink start(
      List<Endpoint> nodes, Optional<Certificates> certificates, GatewayActivity activity) {
    var link = new ClusterLink(nodes, certificates, activity);
    if (!nodes.isEmpty()) {
      link.poller.start();
    }
    return link;
  }

  public GatewayActivity activity() {
    return activity;
  }

  /// Whether any node has accepted its last request.
  public boolean reachesCluster() {
    return reachesCluster;
  }

  private void pollUntilClosed() {
    var reachable = new HashSet<>(nodes);
    try {
      for (int i = 0; ; i = (i + 1) % nodes.size()) {
        try {
          poll(nodes.get(i), () -> reachable.addAll(nodes));
        } catch (AdminException failure) {
          attached = Optional.empty();
          // Earlier releases, learners and federations lack the route, but serve clients.
          if (failure.reason() == ErrorReason.NOT_FOUND
              || failure.reason() == ErrorReason.INVALID_ARGUMENT) {
            reachable.addAll(nodes);
            reachesCluster = true;
            Thread.sleep(PollingGateways.WAIT);
          } else if (reachable.remove(nodes.get(i)) && reachable.isEmpty()) {
            reachesCluster = false;
          }
          Thread.sleep(PAUSE);
        }
      }
    } catch (InterruptedException closed) {
      connections.values().forEach(connection -> connection.client.close());
    }
  }

  /// Answers one node's questions until a request fails.
  private void poll(Endpoint node, Runnable onReply) throws AdminException, InterruptedException {
    for (var next = SqlRequest.Next.NOTHING; ; ) {
      AdminClient client = client(node);
      next =
          client.send(
              Routes.SQL_POLL,
              new SqlRequest.Poll(
                  id, activity.name(), next.number(), next.question().map(activity::answer)),
              Map.of());
      attached = Optional.of(client);
      reachesCluster = true;
      onReply.run();
    }
  }

  /// Returns a client with the current certificate. The JDK releases one that is replaced.
  private AdminClient client(Endpoint node) {
    certificates.ifPresent(Certificates::look);
    Optional<Credentials> credentials = certificates.map(Certificates::current);
    connections.values().removeIf(old -> !old.credentials.equals(credentials));
    return connections.computeIfAbsent(
            node,
            _ ->
                new Connection(
                    credentials,
                    new AdminClient(
                        new HostPort(node.host(), node.port()),
                        credentials,
                        Optional.empty(),
                        TIMEOUT)))
        .client;
  }

  <Q extends SqlRequest, A> A send(Route<Q, A> route, Q request, Map<String, String> headers)
      throws AdminException, InterruptedException {
    return attached
        .orElseThrow(
            () -> new AdminException(ErrorReason.UNAVAILABLE, "no server collects its sessions"))
        .send(route, request, headers);
  }

  @Override
  public void close() {
    poller.interrupt();
  }
}
