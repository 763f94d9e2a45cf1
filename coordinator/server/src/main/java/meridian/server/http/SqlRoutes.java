package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.SqlActivity;
import meridian.admin.SqlRequest;
import meridian.admin.SqlRequest.Question;
import meridian.admin.client.AdminClient;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.PeerStatus;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;
import meridian.server.monitor.PollingGateways;

/// Collects the SQL activity of all gateways, through the servers that they poll.
public final class SqlRoutes {
  private static final long DISCONNECTED_WAIT_MILLIS = 500;

  private final NodeServer server;
  private final PollingGateways gateways;
  private final Supplier<SortedMap<NodeId, HostPort>> servers;
  private final AdminConnections peers;

  SqlRoutes(HostedNode node) {
    this(node.config(), node.server(), node.pollingGateways(), () -> serversOf(node));
  }

  /// @param servers the servers whose gateways may see and cancel each other's sessions
  public SqlRoutes(
      NodeConfig config,
      NodeServer server,
      PollingGateways gateways,
      Supplier<SortedMap<NodeId, HostPort>> servers) {
    this.server = server;
    this.gateways = gateways;
    this.servers = servers;
    this.peers = new AdminConnections(config, PollingGateways.WAIT.plusSeconds(2));
  }

  private static SortedMap<NodeId, HostPort> serversOf(HostedNode node) {
    SortedMap<NodeId, HostPort> addresses = new TreeMap<>();
    node.map().map().nodes().values().stream()
        .filter(each -> each.state() != ClusterMap.State.RETIRED)
        .forEach(each -> addresses.put(each.id(), node.addressOf(each)));
    return addresses;
  }

  public void register(Handlers handlers) {
    handlers.async(Routes.SQL_POLL, (_, poll) -> poll(poll));
    handlers.async(Routes.SQL_CANCEL_KEY, (_, request) -> cancelByKey(request));
    handlers.raw(
        Routes.SQL_ACTIVITY,
        (caller, show, http) ->
            collect(
                new Question(onlyUser(caller), show.statements(), Optional.empty()),
                show.local()
                    ? List.of()
                    : askPeers(
                        Routes.SQL_ACTIVITY,
                        new SqlRequest.Show(show.statements(), true),
                        peers.headersFor(caller, http))));
    handlers.raw(
        Routes.SQL_CANCEL,
        (caller, cancel, http) ->
            collect(
                new Question(onlyUser(caller), false, Optional.of(cancel)),
                cancel.local()
                    ? List.of()
                    : askPeers(
                        Routes.SQL_CANCEL,
                        new SqlRequest.Cancel(cancel.pid(), cancel.terminate(), true),
                        peers.headersFor(caller, http))));
  }

  /// Succeeds once a gateway has recognized the key. The caller has no login, so it learns nothing
  /// else about the session.
  private Future<String> cancelByKey(SqlRequest.CancelKey request) {
    if (request.key() == 0) {
      throw Request.missing("key");
    }
    Future<String> unknown =
        Future.failedFuture(new AdminException(ErrorReason.NOT_FOUND, "no session has this key"));
    List<Future<?>> attempts = new ArrayList<>();
    for (var answer : gateways.ask(Question.ofCancelKey(request.key()))) {
      attempts.add(
          Future.fromCompletionStage(answer).expecting(found -> !found.sessions().isEmpty()));
    }
    if (!request.local()) {
      var local = new SqlRequest.CancelKey(request.key(), true);
      for (NodeId id : otherServers().toList()) {
        attempts.add(
            VirtualThreads.call(
                () -> client(id).sendTo(id.toString(), Routes.SQL_CANCEL_KEY, local, Map.of())));
      }
    }
    return attempts.isEmpty()
        ? unknown
        : Future.any(attempts).map(Handlers.ACCEPTED).recover(_ -> unknown);
  }

  private static Optional<String> onlyUser(Caller caller) {
    return caller.user().isAdmin() ? Optional.empty() : Optional.of(caller.user().name());
  }

  /// A standalone coordinator passes polls to a server, since no other node knows its address.
  private Future<SqlRequest.Next> poll(SqlRequest.Poll poll) {
    if (server.self().isServer()) {
      return Future.fromCompletionStage(gateways.poll(poll));
    }
    return VirtualThreads.call(
        () -> {
          NodeId connected =
              otherServers()
                  .filter(this::isConnected)
                  .findFirst()
                  .orElseThrow(
                      () -> new AdminException(ErrorReason.UNAVAILABLE, "no server is connected"));
          return client(connected).send(Routes.SQL_POLL, poll, Map.of());
        });
  }

  private Stream<NodeId> otherServers() {
    return servers.get().keySet().stream().filter(id -> !id.equals(server.self()));
  }

  private AdminClient client(NodeId id) throws AdminException {
    HostPort address = servers.get().get(id);
    if (address == null) {
      throw new AdminException(ErrorReason.INVALID_ARGUMENT, id + " is unknown or retired");
    }
    return peers.client(address);
  }

  private boolean isConnected(NodeId id) {
    return Optional.ofNullable(server.peers().get(id)).filter(PeerStatus::connected).isPresent();
  }

  private <Q extends SqlRequest> List<Future<SqlActivity>> askPeers(
      Route<Q, SqlActivity> route, Q request, Map<String, String> headers) {
    return otherServers()
        .map(
            id ->
                orWarning(
                    id,
                    isConnected(id),
                    VirtualThreads.call(
                        () -> client(id).sendTo(id.toString(), route, request, headers))))
        .toList();
  }

  /// A server without a peer connection is probably silent, so its answer is awaited only briefly.
  static Future<SqlActivity> orWarning(NodeId id, boolean isConnected, Future<SqlActivity> answer) {
    return (isConnected ? answer : answer.timeout(DISCONNECTED_WAIT_MILLIS, TimeUnit.MILLISECONDS))
        .otherwise(
            why ->
                SqlActivity.warning("any gateways of " + id + " are missing: " + why.getMessage()));
  }

  private Future<SqlActivity> collect(Question question, List<Future<SqlActivity>> ofPeers) {
    var parts = new ArrayList<>(ofPeers);
    gateways.ask(question).forEach(part -> parts.add(Future.fromCompletionStage(part)));
    return question.cancel().isPresent() ? firstWithSession(parts) : merged(parts);
  }

  /// Only one gateway has the session to cancel, so its answer need not wait for silent ones.
  static Future<SqlActivity> firstWithSession(List<Future<SqlActivity>> parts) {
    Promise<SqlActivity> answer = Promise.promise();
    for (Future<SqlActivity> part : parts) {
      part.onSuccess(
          found -> {
            if (!found.sessions().isEmpty()) {
              answer.tryComplete(found);
            }
          });
    }
    merged(parts).onSuccess(answer::tryComplete).onFailure(answer::tryFail);
    return answer.future();
  }

  private static Future<SqlActivity> merged(List<Future<SqlActivity>> parts) {
    return Future.all(parts).map(all -> SqlActivity.merge(all.list()));
  }
}
