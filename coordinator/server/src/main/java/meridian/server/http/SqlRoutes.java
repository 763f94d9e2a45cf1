package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.SqlActivity;
import meridian.admin.SqlRequest;
import meridian.admin.SqlRequest.Question;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.runtime.PeerStatus;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;
import meridian.server.monitor.PollingGateways;

/// Collects the SQL activity of all gateways, through the servers that they poll.
final class SqlRoutes {
  private static final long DISCONNECTED_WAIT_MILLIS = 500;

  private final HostedNode node;
  private final PeerAdminClients peers;

  SqlRoutes(HostedNode node) {
    this.node = node;
    this.peers = new PeerAdminClients(node, PollingGateways.WAIT.plusSeconds(2));
  }

  void register(Handlers handlers) {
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
    for (var answer : node.pollingGateways().ask(Question.ofCancelKey(request.key()))) {
      attempts.add(
          Future.fromCompletionStage(answer).expecting(found -> !found.sessions().isEmpty()));
    }
    if (!request.local()) {
      var local = new SqlRequest.CancelKey(request.key(), true);
      for (NodeId id : peers.otherServers().toList()) {
        attempts.add(
            VirtualThreads.call(
                () ->
                    peers
                        .client(id)
                        .sendTo(id.toString(), Routes.SQL_CANCEL_KEY, local, Map.of())));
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
    if (node.server().self().isServer()) {
      return Future.fromCompletionStage(node.pollingGateways().poll(poll));
    }
    return VirtualThreads.call(
        () -> {
          NodeId server =
              peers
                  .otherServers()
                  .filter(this::isConnected)
                  .findFirst()
                  .orElseThrow(
                      () -> new AdminException(ErrorReason.UNAVAILABLE, "no server is connected"));
          return peers.client(server).send(Routes.SQL_POLL, poll, Map.of());
        });
  }

  private boolean isConnected(NodeId id) {
    return Optional.ofNullable(node.server().peers().get(id))
        .filter(PeerStatus::connected)
        .isPresent();
  }

  private <Q extends SqlRequest> List<Future<SqlActivity>> askPeers(
      Route<Q, SqlActivity> route, Q request, Map<String, String> headers) {
    return peers
        .otherServers()
        .map(
            id ->
                orWarning(
                    id,
                    isConnected(id),
                    VirtualThreads.call(
                        () -> peers.client(id).sendTo(id.toString(), route, request, headers))))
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
    node.pollingGateways()
        .ask(question)
        .forEach(part -> parts.add(Future.fromCompletionStage(part)));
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
