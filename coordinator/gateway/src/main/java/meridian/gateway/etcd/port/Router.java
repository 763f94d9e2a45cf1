package meridian.gateway.etcd.port;

import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.cluster.ClusterService;
import meridian.gateway.http.HttpPort;
import meridian.gateway.http.PortLoop;
import meridian.gateway.http.RequestBodyReader;
import meridian.model.ErrorReason;
import meridian.txn.InvalidRequest;

/// Admits and starts the calls of one event loop. Confined to that loop.
final class Router implements HttpPort.Handler {
  private static final long CUT_OFF_CHECK_MILLIS = 200;

  private final PortLoop loop;
  private final EtcdPort.Shared shared;
  private final RequestBodyReader uploads;

  /// The streams and waiting calls, and whether each must end when the gateway is cut off.
  private final Map<PortCall, Boolean> longCalls = new HashMap<>();

  private boolean isCheckScheduled;
  private boolean isStopping;

  Router(PortLoop loop, EtcdPort.Shared shared) {
    this.loop = loop;
    this.shared = shared;
    this.uploads = new RequestBodyReader(loop, shared.options().limits());
  }

  @Override
  public void handle(HttpServerRequest request) {
    String path = Objects.requireNonNullElse(request.path(), "");
    try {
      shared.browsers().check(request);
      switch (path) {
        case "/version" ->
            reply(
                request,
                200,
                JsonObject.of(
                    "etcdserver",
                    ClusterService.VERSION,
                    "etcdcluster",
                    ClusterService.CLUSTER_VERSION));
        case "/health" -> replyHealth(request, whyNotReady().orElse(""));
        case "/readyz" -> replyToProbe(request, whyNotReady());
        case "/livez" -> replyToProbe(request, Optional.empty());
        default -> start(request, route(request, path));
      }
    } catch (RuntimeException failure) {
      WireFormat.of(request, false).fail(request.response(), EtcdException.of(failure));
    }
  }

  private Optional<String> whyNotReady() {
    return isStopping
        ? Optional.of("the gateway is shutting down")
        : shared.options().whyNotReady().get();
  }

  /// etcd names the check that has failed. This is the one that fails without a quorum.
  private static void replyToProbe(HttpServerRequest request, Optional<String> failure) {
    request
        .response()
        .setStatusCode(failure.isEmpty() ? 200 : 503)
        .putHeader("content-type", "text/plain; charset=utf-8")
        .end(failure.map(why -> "[-]linearizable_read failed: " + why).orElse("ok") + "\n");
  }

  private static void replyHealth(HttpServerRequest request, String why) {
    reply(
        request,
        why.isEmpty() ? 200 : 503,
        JsonObject.of("health", String.valueOf(why.isEmpty()), "reason", why));
  }

  private static void reply(HttpServerRequest request, int status, JsonObject body) {
    request
        .response()
        .setStatusCode(status)
        .putHeader("content-type", "application/json")
        .end(body.encode());
  }

  private Route route(HttpServerRequest request, String path) {
    Route route = shared.routes().get(path);
    boolean isGrpc = WireFormat.of(request, false) instanceof GrpcFormat;
    if (route == null) {
      throw new EtcdException(
          isGrpc ? GrpcStatus.UNIMPLEMENTED : GrpcStatus.NOT_FOUND,
          "unknown method: this port serves the v3 API of etcd " + ClusterService.VERSION);
    }
    if (!request.method().equals(HttpMethod.POST)
        || (isGrpc && request.version() != HttpVersion.HTTP_2)) {
      throw new EtcdException(
          GrpcStatus.UNIMPLEMENTED, "use POST with a JSON body, or gRPC over HTTP/2");
    }
    return route;
  }

  private void start(HttpServerRequest request, Route route) {
    Methods.Handler handler = route.handler().orElseThrow(route::refusal);
    boolean needsLeader =
        "true".equals(request.getHeader("hasleader"))
            || "true".equals(request.getHeader("grpc-metadata-hasleader"));
    if (isStopping) {
      throw EtcdError.STOPPED.exception();
    }
    if (needsLeader && shared.isCutOff()) {
      throw EtcdError.NO_LEADER.exception();
    }
    WireFormat format = WireFormat.of(request, handler instanceof Methods.Stream);
    var call = new PortCall(request, format, loop, shared);
    switch (handler) {
      case Methods.Unary unary ->
          upload(
              request,
              call,
              body -> {
                admit(call, route, unary.waits(), needsLeader);
                return new UnaryCall(call, loop, unary).run(body);
              });
      case Methods.Stream stream -> {
        var running = new StreamCall(call, loop, stream, shared.options().budget());
        if (format instanceof JsonFormat json) {
          upload(
              request,
              call,
              body -> {
                admit(call, route, true, needsLeader);
                return running.runJson(json, body);
              });
        } else {
          admit(call, route, true, needsLeader);
          running.startGrpc(request);
        }
      }
    }
  }

  private void upload(HttpServerRequest request, PortCall call, Function<byte[], Future<?>> next) {
    call.during(
        uploads
            .read(request, call.memory())
            .recover(Router::refusal)
            .compose(body -> next.apply(body).mapEmpty()));
  }

  private static Future<byte[]> refusal(Throwable failure) {
    boolean isTooLarge =
        failure instanceof InvalidRequest refused && refused.reason() == ErrorReason.LIMIT_EXCEEDED;
    return Future.failedFuture(
        isTooLarge ? GrpcFormat.tooLarge("over " + MessageBudget.MESSAGE_BYTES_MAX) : failure);
  }

  /// Long calls have their own limit, which leaves room for renewals and unlocks.
  private void admit(PortCall call, Route route, boolean isLong, boolean needsLeader) {
    Semaphore slots = isLong ? shared.longCalls() : shared.calls();
    if (!slots.tryAcquire()) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    long startNanos = System.nanoTime();
    if (isLong) {
      longCalls.put(call, needsLeader);
      scheduleCheck();
    }
    call.released()
        .onSuccess(
            isOk -> {
              slots.release();
              longCalls.remove(call);
              shared.durations().record(route.metric(), isOk, startNanos);
            });
  }

  private void scheduleCheck() {
    if (!isCheckScheduled && !longCalls.isEmpty()) {
      isCheckScheduled = true;
      loop.context().owner().setTimer(CUT_OFF_CHECK_MILLIS, _ -> check());
    }
  }

  private void check() {
    isCheckScheduled = false;
    if (shared.isCutOff()) {
      longCalls.forEach(
          (call, needsLeader) -> {
            if (needsLeader) {
              call.fail(EtcdError.NO_LEADER.exception());
            }
          });
    }
    scheduleCheck();
  }

  @Override
  public void onShutdown() {
    isStopping = true;
    longCalls.keySet().forEach(call -> call.fail(EtcdError.STOPPED.exception()));
  }
}
