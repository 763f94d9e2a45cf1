package meridian.gateway.kv;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.net.HostPort;
import meridian.runtime.grpc.TlsPort;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;
import meridian.vertx.EventLoops;
import meridian.vertx.H2cUpgrades;

/// The HTTP port of a gateway. Its connections are distributed over all event loops of a Vert.x
/// instance.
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
  private static final int STREAMS_MAX = PortLimits.DEFAULT.connections();

  /// The limit on HTTP/2 stream resets. It is high because a client ends each watch with a reset. A
  /// client cannot use resets to start unbounded work, since a call counts against the limit on
  /// running calls until it has ended, even if its stream was reset.
  private static final int RESETS_PER_SECOND_MAX = 2 * STREAMS_MAX;

  /// The settings of the HTTP port.
  ///
  /// @param origins the web origins that browsers may call it from
  /// @param whyCutOff why the gateway's nodes can serve no shard, if they cannot
  public record Options(
      HostPort listen,
      Optional<Certificates> certificates,
      List<String> origins,
      Supplier<Optional<String>> whyCutOff) {
    public Options(HostPort listen, Optional<Certificates> certificates, List<String> origins) {
      this(listen, certificates, origins, Optional::empty);
    }
  }

  /// Vert.x lets servers share an ephemeral port if they ask for it with the same number.
  private static final AtomicInteger EPHEMERAL_PORT_IDS = new AtomicInteger();

  /// The part of the port that runs on one event loop.
  private record Listener(Context loop, CallExecutor calls, HttpServer server) {
    void listen(SocketAddress address) {
      var bound = new CompletableFuture<HttpServer>();
      loop.runOnContext(
          _ ->
              PortLoop.catching(() -> server.listen(address))
                  .onComplete(bound::complete, bound::completeExceptionally));
      bound.join();
    }

    Future<Void> drain(Duration timeout) {
      loop.runOnContext(_ -> calls.stopLongCalls(CallFailure.shuttingDown()));
      return server.shutdown(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private final Vertx vertx;
  private final CallAdmission admission;
  private final List<Listener> listeners = new ArrayList<>();
  private final Optional<TlsPort> tls;

  private KeyValueServer(
      Vertx vertx,
      Options options,
      CallerConnectionPool callers,
      MessageBudget budget,
      PortLimits limits) {
    this.vertx = vertx;
    this.admission = new CallAdmission(limits.calls(), limits.waiting());
    this.tls =
        options.certificates.map(
            ours -> new TlsPort(ours, ClientAuth.REQUEST, "the gateway", () -> {}));
    HttpServerOptions http =
        tls.map(port -> port.secured(httpOptions())).orElseGet(KeyValueServer::httpOptions);
    var connections = new ConnectionLimiter(limits.connections());
    var browsers = new BrowserPolicy(options.listen, options.origins);
    for (EventLoop thread : EventLoops.all(vertx)) {
      Context loop = EventLoops.newContext(vertx, thread);
      var calls =
          new CallExecutor(
              new PortLoop(loop, limits.transfer()),
              admission,
              new CutOffGuard(options.whyCutOff),
              callers,
              budget,
              limits);
      HttpServer server =
          vertx
              .createHttpServer(http)
              .connectionHandler(connections::admit)
              .requestHandler(new HttpRequestRouter(vertx, browsers, calls)::handle);
      listeners.add(new Listener(loop, calls, server));
    }
  }

  private static HttpServerOptions httpOptions() {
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
    return http;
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
    var started = new KeyValueServer(vertx, options, callers, budget, limits);
    SocketAddress address =
        options.listen.port() == 0
            ? SocketAddress.sharedRandomPort(
                EPHEMERAL_PORT_IDS.incrementAndGet(), options.listen.host())
            : SocketAddress.inetSocketAddress(options.listen.port(), options.listen.host());
    try {
      started.listeners.forEach(listener -> listener.listen(address));
    } catch (CompletionException failure) {
      throw HostedNode.cannotListen(options.listen, failure);
    }
    started.tls.ifPresentOrElse(
        port -> port.follow(vertx, started.socketOwner()),
        () -> H2cUpgrades.ignore(started.socketOwner()));
    return started;
  }

  /// The server that has bound the socket. The others share its socket and its certificates.
  private HttpServer socketOwner() {
    return listeners.getFirst().server;
  }

  public void addTo(Scrape scrape) {
    admission.addTo(scrape);
  }

  public int port() {
    return socketOwner().actualPort();
  }

  /// Stops listening, and waits for running calls.
  public void drain(Duration timeout) {
    admission.stopServing();
    Future.join(listeners.stream().map(listener -> listener.drain(timeout)).toList()).await();
  }

  @Override
  public void close() {
    tls.ifPresent(port -> port.stop(vertx));
    drain(Duration.ZERO);
  }
}
