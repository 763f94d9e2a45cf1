package meridian.gateway.http;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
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
import java.util.function.Function;
import meridian.net.HostPort;
import meridian.runtime.grpc.TlsPort;
import meridian.server.host.HostedNode;
import meridian.tls.Certificates;
import meridian.vertx.EventLoops;
import meridian.vertx.H2cUpgrades;
import meridian.vertx.UrlAuthorities;

/// A port for HTTP and gRPC. Its connections are distributed over all event loops of a Vert.x
/// instance.
public final class HttpPort implements AutoCloseable {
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

  /// Vert.x lets servers share an ephemeral port if they ask for it with the same number.
  private static final AtomicInteger EPHEMERAL_PORT_IDS = new AtomicInteger();

  /// Serves the requests of one event loop, and is only called on that loop.
  public interface Handler {
    void handle(HttpServerRequest request);

    /// Ends the calls that would not end by themselves.
    void onShutdown();
  }

  /// The part of the port that runs on one event loop.
  private record Listener(Context loop, Handler handler, HttpServer server) {
    void listen(SocketAddress address) {
      var bound = new CompletableFuture<HttpServer>();
      loop.runOnContext(
          _ ->
              PortLoop.catching(() -> server.listen(address))
                  .onComplete(bound::complete, bound::completeExceptionally));
      bound.join();
    }

    Future<Void> drain(Duration timeout) {
      loop.runOnContext(_ -> handler.onShutdown());
      return server.shutdown(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private final Vertx vertx;
  private final List<Listener> listeners = new ArrayList<>();
  private final Optional<TlsPort> tls;

  /// @param idle the time after which a silent connection is closed; zero for never
  public HttpPort(
      Vertx vertx,
      Optional<Certificates> certificates,
      PortLimits limits,
      Duration idle,
      Function<PortLoop, Handler> handlers) {
    this.vertx = vertx;
    this.tls =
        certificates.map(ours -> new TlsPort(ours, ClientAuth.REQUEST, "the gateway", () -> {}));
    HttpServerOptions http =
        tls.map(port -> port.secured(httpOptions(idle))).orElseGet(() -> httpOptions(idle));
    var connections = new ConnectionLimiter(limits.connections());
    for (EventLoop thread : EventLoops.all(vertx)) {
      Context loop = EventLoops.newContext(vertx, thread);
      Handler handler = handlers.apply(new PortLoop(loop, limits.transfer()));
      HttpServer server =
          vertx
              .createHttpServer(http)
              .connectionHandler(
                  connection -> {
                    UrlAuthorities.accept(connection);
                    connections.admit(connection);
                  })
              .requestHandler(handler::handle);
      listeners.add(new Listener(loop, handler, server));
    }
  }

  private static HttpServerOptions httpOptions(Duration idle) {
    var http =
        new HttpServerOptions()
            .setIdleTimeout(Math.toIntExact(idle.toSeconds()))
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
  public void listen(HostPort at) throws IOException {
    SocketAddress address =
        at.port() == 0
            ? SocketAddress.sharedRandomPort(EPHEMERAL_PORT_IDS.incrementAndGet(), at.host())
            : SocketAddress.inetSocketAddress(at.port(), at.host());
    try {
      listeners.forEach(listener -> listener.listen(address));
    } catch (CompletionException failure) {
      throw HostedNode.cannotListen(at, failure);
    }
    tls.ifPresentOrElse(
        port -> port.follow(vertx, socketOwner()), () -> H2cUpgrades.ignore(socketOwner()));
  }

  /// The server that has bound the socket. The others share its socket and its certificates.
  private HttpServer socketOwner() {
    return listeners.getFirst().server;
  }

  public int port() {
    return socketOwner().actualPort();
  }

  /// Stops listening, and waits for running calls.
  public void drain(Duration timeout) {
    Future.join(listeners.stream().map(listener -> listener.drain(timeout)).toList()).await();
  }

  @Override
  public void close() {
    tls.ifPresent(port -> port.stop(vertx));
    drain(Duration.ZERO);
  }
}
