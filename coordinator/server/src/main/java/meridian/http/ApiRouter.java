package meridian.http;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import meridian.admin.Access;
import meridian.admin.AdminException;
import meridian.admin.Format;
import meridian.admin.HealthReport;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.host.HostedNode;
import meridian.login.Caller;
import meridian.model.ErrorReason;

/// Routes a request, authenticates it, reads its body, and sends the answer of the [Dispatcher].
final class ApiRouter {
  private static final int BODY_BYTES_MAX = 256 * 1024;

  private final Gate gate;
  private final Dispatcher dispatcher;

  private ApiRouter(Gate gate, Dispatcher dispatcher) {
    this.gate = gate;
    this.dispatcher = dispatcher;
  }

  static Router create(Vertx vertx, HostedNode node, Gate.Port port) {
    Handlers handlers = new Handlers(vertx);
    HealthRoutes.register(handlers, vertx, node);
    MetricsRoutes.register(handlers, node);
    NodeRoutes.register(handlers, node);
    new MapRoutes(node.map()).register(handlers);
    new ReplicaRoutes(node.map()).register(handlers);
    new ShardRoutes(node).register(handlers);
    new UserRoutes(node.directory()).register(handlers);

    ApiRouter api = new ApiRouter(new Gate(node, port), new Dispatcher(node.directory().audit()));
    Router router = Router.router(vertx);
    for (Route<?, ?> route : port.routes()) {
      Handlers.Bound<?, ?> bound = handlers.of(route);
      // Normalization would change names such as "..", and bypass a proxy's path rules.
      router
          .routeWithRegex(route.pathRegex())
          .useNormalizedPath(false)
          .handler(context -> api.serve(bound, context.request()));
    }
    router.route().handler(context -> api.notFound(context.request()));
    // Without these, the router logs every malformed request as an error.
    router.errorHandler(
        HttpURLConnection.HTTP_NOT_FOUND, context -> api.notFound(context.request()));
    router.errorHandler(
        HttpURLConnection.HTTP_BAD_REQUEST,
        context ->
            fail(context.request(), new IllegalArgumentException("malformed URI or Host header")));
    return router;
  }

  private <Q extends Request, A> void serve(Handlers.Bound<Q, A> bound, HttpServerRequest http) {
    Route<Q, A> route = bound.route();
    if (!acceptsMethod(route, http)) {
      http.response()
          .setStatusCode(HttpURLConnection.HTTP_BAD_METHOD)
          .putHeader("allow", route.method())
          .putHeader(AdminException.HEADER, ErrorReason.INVALID_ARGUMENT.name())
          .end();
      return;
    }
    Future<Caller> admitted = gate.admit(route.access(), http);
    Future<String> body =
        admitted.failed() || route.access().isMonitoring()
            ? Future.succeededFuture("")
            : body(http);
    admitted
        .compose(caller -> body.compose(text -> dispatcher.dispatch(bound, caller, http, text)))
        .onSuccess(answer -> succeed(http, route.answer(), answer))
        .onFailure(failure -> fail(http, failure));
  }

  /// Changes require POST. Admin reads and a load balancer's check without the token accept any
  /// method.
  private boolean acceptsMethod(Route<?, ?> route, HttpServerRequest http) {
    if (route.isAudited()) {
      return http.method().name().equals(route.method());
    }
    return !route.access().isMonitoring()
        || http.method().equals(HttpMethod.GET)
        || http.method().equals(HttpMethod.HEAD)
        || (route.access() == Access.PUBLIC && gate.lacksToken(http));
  }

  private void notFound(HttpServerRequest http) {
    gate.admit(Access.MONITOR, http)
        .onSuccess(
            _ ->
                fail(
                    http,
                    new AdminException(
                        ErrorReason.NOT_FOUND, "unknown path: try /healthz, /metrics or /shards")))
        .onFailure(failure -> fail(http, failure));
  }

  /// Reads a bounded body, because it arrives before the login completes.
  private static Future<String> body(HttpServerRequest http) {
    Promise<String> whole = Promise.promise();
    Buffer read = Buffer.buffer();
    http.exceptionHandler(
        _ -> whole.tryFail(new IllegalArgumentException("the request body is incomplete")));
    http.handler(
        part -> {
          if (read.length() + part.length() <= BODY_BYTES_MAX) {
            read.appendBuffer(part);
          } else {
            whole.tryFail(
                new AdminException(
                    ErrorReason.LIMIT_EXCEEDED,
                    "the request exceeds " + BODY_BYTES_MAX + " bytes: send less at a time"));
          }
        });
    http.endHandler(
        _ -> {
          try {
            whole.tryComplete(
                StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(read.getBytes()))
                    .toString());
          } catch (CharacterCodingException malformed) {
            whole.tryFail(new IllegalArgumentException("the body is not valid UTF-8", malformed));
          }
        });
    return whole.future();
  }

  private static <A> void succeed(HttpServerRequest http, Format<A> format, A answer) {
    boolean isUnhealthy = answer instanceof HealthReport report && !report.healthy();
    http.response()
        .setStatusCode(isUnhealthy ? HttpURLConnection.HTTP_UNAVAILABLE : HttpURLConnection.HTTP_OK)
        .putHeader("content-type", format.contentType())
        .end(format.writer().apply(answer) + "\n");
  }

  private static void fail(HttpServerRequest http, Throwable cause) {
    AdminException failure = Dispatcher.classify(cause, false);
    http.response()
        .setStatusCode(failure.status())
        .putHeader(AdminException.HEADER, failure.reason().name())
        .putHeader("content-type", Format.TEXT.contentType())
        .end(failure.getMessage() + "\n");
  }
}
