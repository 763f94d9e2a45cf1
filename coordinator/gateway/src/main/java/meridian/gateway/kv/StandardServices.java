package meridian.gateway.kv;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.WriteStream;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.health.HealthService;
import io.vertx.grpc.health.handler.GrpcHealthWatchV1Handler;
import io.vertx.grpc.health.v1.HealthCheckResponse;
import io.vertx.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.vertx.grpc.reflection.ReflectionService;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.Service;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.gateway.http.ConnectionLimiter;
import meridian.vertx.ForwardingRequest;

/// gRPC's reflection and health services. They need no login.
final class StandardServices {
  static final String PATH_PREFIX = "/grpc.";

  private static final int MESSAGE_BYTES_MAX = 1_024;
  private static final long REPORT_MILLIS = 2_500;

  private final GrpcServer server;

  StandardServices(Vertx vertx, BooleanSupplier isServing) {
    ServiceName name = ServiceName.create(Rpc.service().getFullName());
    Supplier<Future<Boolean>> check = () -> Future.succeededFuture(isServing.getAsBoolean());
    server =
        GrpcServer.server(vertx, new GrpcServerOptions().setMaxMessageSize(MESSAGE_BYTES_MAX))
            .addService(Service.service(name, Rpc.service()).build())
            .addService(HealthService.create(vertx).register("", check).register(name, check))
            .addService(ReflectionService.v1());
    // Replace the library's health watch handler. It never removes closed watches, and a single
    // closed watch keeps it from reporting to the open ones.
    server.callHandler(GrpcHealthWatchV1Handler.SERVICE_METHOD, null);
    server.callHandler(
        GrpcHealthWatchV1Handler.SERVICE_METHOD,
        call ->
            call.last()
                .onSuccess(
                    request -> {
                      boolean isKnown =
                          List.of("", name.fullyQualifiedName()).contains(request.getService());
                      report(
                          vertx,
                          call.response(),
                          () -> isKnown ? status(isServing) : ServingStatus.SERVICE_UNKNOWN);
                    }));
  }

  private static ServingStatus status(BooleanSupplier isServing) {
    return isServing.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  /// Repeats the status, which keeps the connection from idling, until a write fails or throws.
  private static void report(
      Vertx vertx, WriteStream<HealthCheckResponse> watch, Supplier<ServingStatus> status) {
    Future.succeededFuture(HealthCheckResponse.newBuilder().setStatus(status.get()).build())
        .compose(watch::write)
        .onSuccess(_ -> vertx.setTimer(REPORT_MILLIS, _ -> report(vertx, watch, status)));
  }

  void handle(HttpServerRequest request) {
    server.handle(
        new ForwardingRequest(request) {
          // Maps the `v1alpha` reflection path, the only one that many tools know, to `v1`. The
          // messages are the same.
          @Override
          public String path() {
            return super.path().replace(".reflection.v1alpha.", ".reflection.v1.");
          }

          // Disconnects a caller that does not read its responses, which the library would queue
          // without limit.
          @Override
          public HttpServerRequest handler(Handler<Buffer> next) {
            return super.handler(
                chunk -> {
                  if (!response().ended() && response().writeQueueFull()) {
                    ConnectionLimiter.abort(connection());
                  } else {
                    next.handle(chunk);
                  }
                });
          }
        });
  }
}
