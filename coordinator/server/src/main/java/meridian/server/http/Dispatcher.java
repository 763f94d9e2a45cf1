package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.lang.System.Logger.Level;
import java.util.function.Supplier;
import meridian.admin.AdminException;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.RouteAccess;
import meridian.client.MeridianException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.directory.ChangeRefusedException;
import meridian.model.ErrorReason;
import meridian.server.auth.AuditLog;
import meridian.server.auth.Caller;

/// Authorizes an authenticated request, runs its handler and audits the outcome.
final class Dispatcher {
  private static final System.Logger LOG = System.getLogger("meridian.http");

  private final AuditLog audit;

  Dispatcher(AuditLog audit) {
    this.audit = audit;
  }

  /// @throws IllegalArgumentException if the request is malformed
  <Q extends Request, A> Future<A> dispatch(
      Handlers.Bound<Q, A> bound, Caller caller, HttpServerRequest http, String body) {
    Route<Q, A> route = bound.route();
    Supplier<Q> decoded = () -> route.parse(http.path(), query(route, http), body);
    if (!Permissions.allows(route.access(), caller.user(), decoded)) {
      String why =
          caller.user().name()
              + (route.access() == RouteAccess.PEER_READER
                  ? " lacks the right to read all keys"
                  : " is not an administrator");
      auditRequest("refused", caller, http, JsonObject.of("why", why));
      return Future.failedFuture(new AdminException(ErrorReason.PERMISSION_DENIED, why));
    }
    Q request = decoded.get();
    boolean isChange = route.isChange(request);
    JsonObject fields = route.parseBody(body);
    fields.remove("password");
    return Future.succeededFuture(request)
        .compose(sent -> bound.handler().handle(caller, sent, http))
        .transform(
            result -> {
              if (result.succeeded()) {
                if (isChange) {
                  auditRequest("change", caller, http, JsonObject.of("with", fields));
                }
                return Future.succeededFuture(result.result());
              }
              AdminException failure = classify(result.cause(), isChange);
              if (failure.reason() == ErrorReason.OUTCOME_UNKNOWN) {
                auditRequest("change-unknown", caller, http, JsonObject.of("with", fields));
              } else if (failure.reason() == ErrorReason.PERMISSION_DENIED) {
                auditRequest("refused", caller, http, JsonObject.of("why", failure.getMessage()));
              }
              return Future.failedFuture(failure);
            });
  }

  /// Returns the query parameters. The query of a monitoring route is not parsed, because a health
  /// probe may send one that is not correctly URL-encoded.
  private static MultiMap query(Route<?, ?> route, HttpServerRequest http) {
    return route.access().isMonitoring() ? MultiMap.caseInsensitiveMultiMap() : http.params();
  }

  /// Maps a failure to an error reason. If a change fails unexpectedly, its outcome is reported as
  /// unknown, because it may already have committed. A client that resent it automatically could
  /// undo a later change (rule C12).
  static AdminException classify(Throwable failure, boolean isChange) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case AdminException classified -> classified;
      case ChangeRefusedException refused -> new AdminException(refused.reason(), message, refused);
      case IllegalArgumentException invalid ->
          new AdminException(ErrorReason.INVALID_ARGUMENT, message, invalid);
      case UnknownOutcomeException unknown ->
          AdminException.unconfirmed(isChange, "the directory cannot be reached");
      // Whatever aborted the directory transaction, the request can be repeated.
      case RetriableException failed ->
          new AdminException(
              ErrorReason.UNAVAILABLE, "the directory cannot be reached: " + message, failed);
      case MeridianException failed -> new AdminException(failed.errorReason(), message, failed);
      default -> {
        LOG.log(Level.WARNING, "an HTTP request failed", failure);
        yield AdminException.unconfirmed(isChange, "internal error: " + failure);
      }
    };
  }

  private void auditRequest(
      String event, Caller caller, HttpServerRequest http, JsonObject details) {
    audit.logEvent(
        event,
        caller.user().name(),
        http.remoteAddress().hostAddress(),
        JsonObject.of("request", http.uri()).mergeIn(details));
  }
}
