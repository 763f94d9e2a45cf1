package meridian.gateway;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.admin.Routes;
import meridian.config.HealthToken;
import meridian.net.HostPort;
import meridian.runtime.grpc.PortGuard;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.Scrape;

/// A gateway's probes and metrics. They reveal no user, key or statement, and so need no login. The
/// metrics can require a token.
final class HealthPort implements AutoCloseable {
  private final Vertx vertx;
  private final Optional<HealthToken> token;
  private final Supplier<Optional<String>> whyNotReady;
  private final Consumer<Scrape> metrics;
  private final HttpServer server;

  HealthPort(
      Vertx vertx,
      HostPort address,
      Optional<HealthToken> token,
      Supplier<Optional<String>> whyNotReady,
      Consumer<Scrape> metrics)
      throws IOException {
    this.vertx = vertx;
    this.token = token;
    this.whyNotReady = whyNotReady;
    this.metrics = metrics;
    this.server =
        new PortGuard(PortGuard.Bounds.OF_HEALTH, "the gateway's health address", () -> {})
            .server(vertx, new HttpServerOptions().setHttp2ClearTextEnabled(false), this::handle);
    try {
      server
          .listen(address.port(), address.host())
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException failure) {
      throw HostedNode.cannotListen(address, failure);
    }
  }

  int port() {
    return server.actualPort();
  }

  private void handle(HttpServerRequest request) {
    HttpServerResponse response = request.response().putHeader("content-type", "text/plain");
    switch (String.valueOf(request.path())) {
      case "/healthz" -> response.end("running\n");
      case "/readyz" ->
          whyNotReady
              .get()
              .ifPresentOrElse(
                  why -> response.setStatusCode(503).end(why + "\n"),
                  () -> response.end("ready\n"));
      case String path when path.equals("/metrics") && lacksToken(request) ->
          response
              .setStatusCode(401)
              .putHeader("www-authenticate", "Bearer")
              .end("the metrics require a token: send 'Authorization: Bearer TOKEN'\n");
      case "/metrics" ->
          vertx
              .executeBlocking(this::scrape)
              .onSuccess(
                  text ->
                      response
                          .putHeader("content-type", Routes.METRICS.answer().contentType())
                          .end(text))
              .onFailure(why -> response.setStatusCode(500).end(why + "\n"));
      default ->
          response.setStatusCode(404).end("unknown path: try /healthz, /readyz or /metrics\n");
    }
  }

  private boolean lacksToken(HttpServerRequest request) {
    return token.filter(required -> !required.isPresentedBy(request)).isPresent();
  }

  private String scrape() {
    try (var scrape = new Scrape()) {
      metrics.accept(scrape);
      return scrape.finish();
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
