package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import meridian.admin.AdminException;
import meridian.admin.HealthReport;
import meridian.admin.Request;
import meridian.admin.ResponseFormat;
import meridian.admin.Route;
import meridian.admin.RouteAccess;
import meridian.model.ErrorReason;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;

/// Routes a request, authenticates it, reads its body, and sends the answer of the [Dispatcher].
///
/// The route is selected by the raw request path alone. The path is not normalized, because a path
/// such as `/a/../b` could then reach a route that a proxy blocks. The `Host` header plays no part,
/// because some load balancers send health checks without a valid one.
public final class ApiRouter {
  private record Entry(Pattern path, Handlers.Bound<?, ?> bound) {}

  private static final int BODY_BYTES_MAX = 256 * 1024;
  private static final int GATEWAY_BODY_BYTES_MAX = 8 * 1024 * 1024;

  private final Handlers handlers;
  private final HttpAuthenticator gate;
  private final BiFunction<Route<?, ?>, HttpServerRequest, Future<Void>> firstContact;
  private final Dispatcher dispatcher;
  private final List<Entry> table;

  ApiRouter(Vertx vertx, HostedNode node, HttpAuthenticator.Port port) {
    this(handlers(vertx, node), ApiHost.of(node), port, new AuthDiscoveryBarrier(node)::await);
  }

  public ApiRouter(Handlers handlers, ApiHost node, HttpAuthenticator.Port port) {
    this(handlers, node, port, (_, _) -> Future.succeededFuture());
  }

  private ApiRouter(
      Handlers handlers,
      ApiHost node,
      HttpAuthenticator.Port port,
      BiFunction<Route<?, ?>, HttpServerRequest, Future<Void>> firstContact) {
    this.firstContact = firstContact;
    this.handlers = handlers;
    this.gate = new HttpAuthenticator(node, port);
    this.dispatcher = new Dispatcher(node.audit());
    this.table =
        port.routes().stream()
            .map(route -> new Entry(Pattern.compile(route.pathRegex()), handlers.of(route)))
            .toList();
  }

  private static Handlers handlers(Vertx vertx, HostedNode node) {
    var handlers = new Handlers(vertx);
    HealthRoutes.register(handlers, vertx, node);
    // Monitoring has its own thread, so it works while all workers wait for the directory.
    WorkerExecutor monitoring = vertx.createSharedWorkerExecutor("meridian-monitoring", 1);
    MetricsRoutes.register(handlers, monitoring, node);
    StatsRoutes.register(handlers, monitoring, node);
    NodeRoutes.register(handlers, node);
    new DiagnosticRoutes(node).register(handlers);
    new CompactionRoutes(node).register(handlers);
    new LedgerRoutes(node).register(handlers);
    new SqlRoutes(node).register(handlers);
    new TableRoutes(node).register(handlers, vertx);
    new StatusRoutes(vertx, node).register(handlers);
    new MapRoutes(node.map()).register(handlers);
    new ReplicaRoutes(node.map()).register(handlers);
    new ShardRoutes(node).register(handlers);
    new RecoveryRoute(node).register(handlers);
    new FeedRoutes(node.map().feedAdmin()).register(handlers);
    new UserRoutes(node.directory()).register(handlers);

    handlers.refuseUnhandled(
        "/federation", "this cluster is not a federation: see `meridian admin --help`");
    return handlers;
  }

  public static ApiRouter ofHealthAddress(Vertx vertx, HostedNode node) {
    return new ApiRouter(vertx, node, HttpAuthenticator.Port.HEALTH);
  }

  /// Answers a request, with 404 if no route matches.
  public void handle(HttpServerRequest http) {
    if (!tryHandle(http)) {
      notFound(http);
    }
  }

  /// Answers a request if its path has a route, and returns whether it has one.
  public boolean tryHandle(HttpServerRequest http) {
    String path = String.valueOf(http.path());
    for (Entry entry : table) {
      if (entry.path().matcher(path).matches()) {
        serve(entry.bound(), http);
        return true;
      }
    }
    return false;
  }

  /// Answers with a route of the table, whatever the path of the request.
  public void serve(Route<?, ?> route, HttpServerRequest http) {
    serve(handlers.of(route), http);
  }

  /// Answers with a route that is not in the table, under the same access rules.
  public <Q extends Request, A> void serve(
      Route<Q, A> route, HttpServerRequest http, BiFunction<Caller, Q, Future<A>> handler) {
    serve(
        new Handlers.Bound<>(route, (caller, request, _) -> handler.apply(caller, request)), http);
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
    if (route.isAudited() && http.headers().contains("origin")) {
      fail(
          http,
          new AdminException(
              ErrorReason.PERMISSION_DENIED,
              "web pages cannot change the cluster: send no Origin header"));
      return;
    }
    Future<Caller> admitted =
        AuthDiscoveryBarrier.mustPrecede(route)
            ? firstContact.apply(route, http).compose(_ -> gate.admit(route.access(), http))
            : gate.admit(route.access(), http);
    Future<String> body =
        admitted.failed() || route.access().isMonitoring()
            ? Future.succeededFuture("")
            : body(
                http,
                route.access() == RouteAccess.GATEWAY ? GATEWAY_BODY_BYTES_MAX : BODY_BYTES_MAX);
    admitted
        .compose(caller -> body.compose(text -> dispatcher.dispatch(bound, caller, http, text)))
        .onSuccess(answer -> succeed(http, route.answer(), answer))
        .onFailure(failure -> fail(http, failure));
  }

  /// Whether a route accepts the request's HTTP method. Changes require POST. Admin reads, and a
  /// load balancer's health check without the token, accept any method.
  private boolean acceptsMethod(Route<?, ?> route, HttpServerRequest http) {
    if (route.isAudited()) {
      return http.method().name().equals(route.method());
    }
    return !route.access().isMonitoring()
        || http.method().equals(HttpMethod.GET)
        || http.method().equals(HttpMethod.HEAD)
        || (route.access() == RouteAccess.PUBLIC && gate.lacksToken(http));
  }

  private void notFound(HttpServerRequest http) {
    gate.admit(RouteAccess.MONITOR, http)
        .onSuccess(
            _ ->
                fail(
                    http,
                    new AdminException(
                        ErrorReason.NOT_FOUND, "unknown path: try /healthz, /metrics or /shards")))
        .onFailure(failure -> fail(http, failure));
  }

  /// Reads the request body up to a size limit, since the caller is not authenticated yet.
  private static Future<String> body(HttpServerRequest http, int bytesMax) {
    Promise<String> whole = Promise.promise();
    Buffer read = Buffer.buffer();
    http.exceptionHandler(
        _ -> whole.tryFail(new IllegalArgumentException("the request body is incomplete")));
    http.handler(
        part -> {
          if (read.length() + part.length() <= bytesMax) {
            read.appendBuffer(part);
          } else {
            whole.tryFail(
                new AdminException(
                    ErrorReason.LIMIT_EXCEEDED,
                    "the request exceeds " + bytesMax + " bytes: send less at a time"));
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

  private static <A> void succeed(HttpServerRequest http, ResponseFormat<A> format, A answer) {
    boolean isUnhealthy = answer instanceof HealthReport report && !report.healthy();
    http.response()
        .setStatusCode(isUnhealthy ? HttpURLConnection.HTTP_UNAVAILABLE : HttpURLConnection.HTTP_OK)
        .putHeader("content-type", format.contentType())
        .end(
            answer instanceof byte[] bytes && ResponseFormat.BINARY.equals(format)
                ? Buffer.buffer(bytes)
                : Buffer.buffer(format.writer().apply(answer) + "\n"));
  }

  public static void fail(HttpServerRequest http, Throwable cause) {
    AdminException failure = Dispatcher.classify(cause, false);
    if (failure.needsToken()) {
      http.response().putHeader(AdminException.CHALLENGE_HEADER, AdminException.TOKEN_CHALLENGE);
    }
    http.response()
        .setStatusCode(failure.status())
        .putHeader(AdminException.HEADER, failure.reason().name())
        .putHeader("content-type", ResponseFormat.TEXT.contentType())
        .end(failure.getMessage() + "\n");
  }
}
