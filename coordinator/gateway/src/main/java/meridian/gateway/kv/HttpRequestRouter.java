package meridian.gateway.kv;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Optional;
import meridian.gateway.http.BrowserPolicy;
import meridian.gateway.http.HttpPort;

/// Routes the requests of the HTTP port. Confined to one event loop.
final class HttpRequestRouter implements HttpPort.Handler {
  private final Vertx vertx;
  private final BrowserPolicy browsers;
  private final CallExecutor calls;

  /// The gRPC reflection and health services. Created on first use, so that loading protobuf does
  /// not slow down startup.
  private Optional<StandardServices> standard = Optional.empty();

  HttpRequestRouter(Vertx vertx, BrowserPolicy browsers, CallExecutor calls) {
    this.vertx = vertx;
    this.browsers = browsers;
    this.calls = calls;
  }

  @Override
  public void onShutdown() {
    calls.stopLongCalls(CallFailure.shuttingDown());
  }

  @Override
  public void handle(HttpServerRequest request) {
    try {
      browsers.check(request);
      route(request, Objects.requireNonNullElse(request.path(), ""));
    } catch (RuntimeException failure) {
      Encoding.of(request).fail(request.response(), CallFailure.of(failure, false));
    }
  }

  private void route(HttpServerRequest request, String path) {
    HttpServerResponse response = request.response();
    if (request.method().equals(HttpMethod.OPTIONS)) {
      response.setStatusCode(204).end();
    } else if (path.equals("/healthz")) {
      boolean isServing = calls.isServing();
      new JsonEncoding()
          .finish(
              response.setStatusCode(isServing ? 200 : 503),
              JsonEncoding.line(JsonObject.of("fit", isServing)));
    } else if (path.equals(OpenApi.PATH)) {
      new JsonEncoding().finish(response, JsonEncoding.line(OpenApi.document()));
    } else if (path.startsWith(StandardServices.PATH_PREFIX)) {
      checkForm(request);
      standard = standard.or(() -> Optional.of(new StandardServices(vertx, calls::isServing)));
      standard.orElseThrow().handle(request);
    } else {
      Rpc rpc = Rpc.at(path);
      checkForm(request);
      calls.accept(rpc, request);
    }
  }

  private static boolean isCompressed(HttpServerRequest request, String header) {
    return !request.headers().getAll(header).stream().allMatch("identity"::equals);
  }

  private static void checkForm(HttpServerRequest request) {
    if (!request.method().equals(HttpMethod.POST)) {
      request.response().putHeader("allow", "POST");
      throw new CallFailure(
          FailureReason.METHOD_NOT_ALLOWED, "use POST with a JSON body, as in curl -d '{}'");
    }
    if (request.query() != null) {
      throw CallFailure.invalid("a call takes no query parameters: put them into the JSON body");
    }
    if (isCompressed(request, "content-encoding")) {
      throw CallFailure.invalid("compressed requests are not supported: send the body as it is");
    }
    boolean isGrpcJson =
        Encoding.of(request) instanceof GrpcEncoding
            && request.getHeader("content-type").endsWith("+json");
    if (isGrpcJson || isCompressed(request, "grpc-encoding")) {
      request.response().putHeader("grpc-accept-encoding", "identity");
      throw new CallFailure(
          FailureReason.UNIMPLEMENTED, "gRPC messages must be uncompressed protobuf");
    }
  }
}
