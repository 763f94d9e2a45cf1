package meridian.gateway.activity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import meridian.admin.AdminException;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.Serving;
import meridian.admin.SqlRequest;
import meridian.admin.client.AdminClient;
import meridian.client.Endpoint;
import meridian.model.ErrorReason;
import meridian.model.Loops;
import meridian.net.HostPort;
import meridian.server.monitor.PollingGateways;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// A gateway's own connections. It asks every node whether it can serve. It also polls one node for
/// questions about its sessions, and moves to the next after a failure.
public final class ClusterLink implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final String id = UUID.randomUUID().toString();
  private final List<Endpoint> nodes;
  private final Optional<Certificates> certificates;
  private final GatewayActivity activity;
  private final List<Thread> threads = new ArrayList<>();
  private volatile Optional<AdminClient> attached = Optional.empty();

  /// The answers of the nodes that have answered their last probe.
  private final Map<Endpoint, Serving> answers = new ConcurrentHashMap<>();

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
      link.spawn(link::pollUntilClosed);
    }
    nodes.forEach(node -> link.spawn(() -> link.probeUntilClosed(node)));
    return link;
  }

  private void spawn(Runnable task) {
    threads.add(Thread.ofPlatform().daemon().name("meridian-gateway-link").start(task));
  }

  public GatewayActivity activity() {
    return activity;
  }

  /// Why no node serves this gateway, if none does.
  public Optional<String> whyNotReady() {
    String unreachable =
        "no node accepts this gateway: check --connect, the network and the certificates";
    return isServed() ? Optional.empty() : Optional.of(whyCutOff().orElse(unreachable));
  }

  /// Returns a node's report that it is cut off, unless another node serves (rule C22). A node that
  /// merely does not answer may be busy, so that alone is no reason to refuse a request.
  public Optional<String> whyCutOff() {
    return isServed()
        ? Optional.empty()
        : answers.values().stream().flatMap(answer -> answer.whyCutOff().stream()).findFirst();
  }

  private boolean isServed() {
    return Loops.anyValue(answers, answer -> answer.whyCutOff().isEmpty());
  }

  private void probeUntilClosed(Endpoint node) {
    try (var connection = new Connection(node, PROBE_TIMEOUT)) {
      while (true) {
        try {
          answers.put(node, connection.client().send(Routes.SERVING, new Request.None(), Map.of()));
        } catch (AdminException failure) {
          if (lacksRoute(failure)) {
            answers.put(node, new Serving(Optional.empty()));
          } else {
            answers.remove(node);
          }
        }
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException closed) {
      answers.remove(node);
    }
  }

  /// Learners and federations lack some routes, but serve clients.
  private static boolean lacksRoute(AdminException failure) {
    return failure.reason() == ErrorReason.NOT_FOUND
        || failure.reason() == ErrorReason.INVALID_ARGUMENT;
  }

  private void pollUntilClosed() {
    List<Connection> connections = Loops.map(nodes, node -> new Connection(node, TIMEOUT));
    try {
      for (int i = 0; ; i = (i + 1) % nodes.size()) {
        try {
          poll(connections.get(i));
        } catch (AdminException failure) {
          attached = Optional.empty();
          Thread.sleep(lacksRoute(failure) ? PollingGateways.WAIT.plus(PAUSE) : PAUSE);
        }
      }
    } catch (InterruptedException closed) {
      connections.forEach(Connection::close);
    }
  }

  /// Answers one node's questions until a request fails.
  private void poll(Connection connection) throws AdminException, InterruptedException {
    for (var next = SqlRequest.Next.NOTHING; ; ) {
      AdminClient client = connection.client();
      next =
          client.send(
              Routes.SQL_POLL,
              new SqlRequest.Poll(
                  id, activity.name(), next.number(), next.question().map(activity::answer)),
              Map.of());
      attached = Optional.of(client);
    }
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
    threads.forEach(Thread::interrupt);
  }

  /// One thread's connection to a node.
  private final class Connection implements AutoCloseable {
    private final Endpoint node;
    private final Duration timeout;
    private Optional<Credentials> credentials = Optional.empty();
    private Optional<AdminClient> client = Optional.empty();

    Connection(Endpoint node, Duration timeout) {
      this.node = node;
      this.timeout = timeout;
    }

    /// Returns a client with the current certificate. The JDK releases one that is replaced.
    AdminClient client() {
      certificates.ifPresent(Certificates::look);
      Optional<Credentials> current = certificates.map(Certificates::current);
      if (client.isEmpty() || !current.equals(credentials)) {
        credentials = current;
        var address = new HostPort(node.host(), node.port());
        client = Optional.of(new AdminClient(address, current, Optional.empty(), timeout));
      }
      return client.get();
    }

    @Override
    public void close() {
      client.ifPresent(AdminClient::close);
    }
  }
}
