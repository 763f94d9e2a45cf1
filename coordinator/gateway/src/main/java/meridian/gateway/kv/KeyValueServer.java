package meridian.gateway.kv;

import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.net.HostPort;
import meridian.runtime.grpc.H2cUpgrades;
import meridian.runtime.grpc.TlsPort;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;

/// The HTTP port of a gateway.
public final class KeyValueServer implements AutoCloseable {
  /// The idle timeout of a connection. It exceeds both the longest call and the interval between a
  /// watch's progress reports.
  private static final int IDLE_SECONDS = 120;

  /// The HTTP/2 flow-control window. With the default of 64 KiB, a large request would take many
  /// round trips.
  private static final int WINDOW_BYTES = 1 << 20;

  /// The limit on concurrent HTTP/2 streams. A client that reaches it queues further calls without
  /// reporting an error. It is therefore higher than the limits on uploads, calls and watches
  /// combined, so that a caller reaches one of those first and gets an error.
  private static final int STREAMS_MAX = 4 * PortLimits.DEFAULT.calls();

  /// The limit on HTTP/2 stream resets. It is high because a client ends each watch with a reset. A
  /// client cannot use resets to start unbounded work, since a call counts against the limit on
  /// running calls until it has ended, even if its stream was reset.
  private static final int RESETS_PER_SECOND_MAX = 2 * STREAMS_MAX;

  /// The settings of the HTTP port.
  ///
  /// @param origins the web origins that browsers may call it from
  public record Options(
      HostPort listen, Optional<Certificates> certificates, List<String> origins) {}

  private final Vertx vertx;
  private final CallExecutor calls;
  private final HttpServer server;
  private final Optional<TlsPort> tls;

  private KeyValueServer(Vertx vertx, Options options, CallExecutor calls, PortLimits limits) {
    this.vertx = vertx;
    this.calls = calls;
    this.tls =
        options.certificates.map(
            ours -> new TlsPort(ours, ClientAuth.REQUEST, "the gateway", () -> {}));
    var http =
        new HttpServerOptions()
            .setIdleTimeout(IDLE_SECONDS)
            .setHandle100ContinueAutomatically(true)
            .setHttp2RstFloodMaxRstFramePerWindow(RESETS_PER_SECOND_MAX)
            .setHttp2RstFloodWindowDuration(1)
            .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS)
            .setHttp2ConnectionWindowSize(WINDOW_BYTES);
    http.getInitialSettings()
        .setInitialWindowSize(WINDOW_BYTES)
        .setMaxConcurrentStreams(STREAMS_MAX);
    this.server =
        vertx
            .createHttpServer(tls.map(port -> port.secured(http)).orElse(http))
            .connectionHandler(new ConnectionLimiter(limits.connections())::admit)
            .requestHandler(
                new HttpRequestRouter(
                        vertx, new BrowserPolicy(options.listen, options.origins), calls)
                    ::handle);
  }

  /// @throws IOException if the address cannot be bound
  public static KeyValueServer start(
      Vertx vertx, Options options, CallerConnectionPool callers, MessageBudget budget)
      throws IOException {
    return start(vertx, options, callers, budget, PortLimits.DEFAULT);
  }

  static KeyValueServer start(
      Vertx vertx,
      Options options,
      CallerConnectionPool callers,
      MessageBudget budget,
      PortLimits limits)
      throws IOException {
    var started =
        new KeyValueServer(
            vertx, options, new CallExecutor(vertx, callers, budget, limits), limits);
    try {
      started
          .server
          .listen(options.listen.port(), options.listen.host())
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException failure) {
      throw HostedNode.cannotListen(options.listen, failure);
    }
    started.tls.ifPresentOrElse(
        port -> port.follow(vertx, started.server), () -> H2cUpgrades.ignore(started.server));
    return started;
  }

  public void addTo(Scrape scrape) {
    calls.addTo(scrape);
  }

  public int port() {
    return server.actualPort();
  }

  /// Stops listening, and waits for running calls.
  public void drain(Duration timeout) {
    calls.stopServing();
    server.shutdown(timeout.toMillis(), TimeUnit.MILLISECONDS).await();
  }

  @Override
  public void close() {
    tls.ifPresent(port -> port.stop(vertx));
    drain(Duration.ZERO);
  }
}
