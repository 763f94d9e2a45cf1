package meridian.server.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.admin.client.AdminClient;
import meridian.config.TlsConfig;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.grpc.PortGuard;
import meridian.runtime.grpc.TlsPort;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeGroup;
import meridian.vertx.H2cUpgrades;

/// Serves the [meridian.admin.Routes] on a node's health address and client port.
public final class HttpApi {
  /// HTTP/2's own default. With Vert.x's, each connection could queue 16 MiB before it has logged
  /// in.
  private static final int WINDOW_BYTES = 65_535;

  private final HttpServer server;

  private HttpApi(HttpServer server) {
    this.server = server;
  }

  /// Listens on the health address, serving the API but no web pages.
  public static HttpApi start(Vertx vertx, HostPort address, HostedNode node) throws IOException {
    return start(vertx, address, node, _ -> false);
  }

  /// Listens on the health address.
  ///
  /// @param pages answers a request that is not for the API, or returns false
  /// @throws IOException if the address is unavailable
  public static HttpApi start(
      Vertx vertx, HostPort address, HostedNode node, Predicate<HttpServerRequest> pages)
      throws IOException {
    return start(
        vertx,
        address,
        ApiRouter.ofHealthAddress(vertx, node),
        node.config().tls(),
        node.server().self(),
        pages);
  }

  public static HttpApi start(
      Vertx vertx,
      HostPort address,
      ApiRouter router,
      TlsConfig config,
      NodeId self,
      Predicate<HttpServerRequest> pages)
      throws IOException {
    String name = "the health address of " + self;
    Optional<TlsPort> tls =
        config
            .certificates()
            .filter(ours -> config.health())
            .map(ours -> new TlsPort(ours, ClientAuth.REQUEST, name, () -> {}));
    HttpServerOptions plain = new HttpServerOptions().setHttp2ConnectionWindowSize(WINDOW_BYTES);
    plain.getInitialSettings().setInitialWindowSize(WINDOW_BYTES);
    HttpServer server =
        new PortGuard(PortGuard.Bounds.OF_HEALTH, name, () -> {})
            .server(
                vertx,
                tls.map(port -> port.secured(plain)).orElse(plain),
                request -> {
                  if (!pages.test(request)) {
                    router.handle(request);
                  }
                });
    try {
      server
          .listen(address.port(), address.host())
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException failed) {
      throw HostedNode.cannotListen(address, failed);
    }
    tls.ifPresentOrElse(port -> port.follow(vertx, server), () -> H2cUpgrades.ignore(server));
    return new HttpApi(server);
  }

  /// Serves the admin routes on the client port, except to web pages. gRPC gets all other requests.
  public static void serveOnClientPort(Vertx vertx, HostedNode node) {
    Function<HostedNode, ApiRouter> create =
        target -> new ApiRouter(vertx, target, HttpAuthenticator.Port.CLIENT);
    Map<HostedNode, ApiRouter> routers = new HashMap<>(Map.of(node, create.apply(node)));
    StatusRoutes.recordHistory(vertx, node);
    node.server()
        .operators(
            request ->
                !request.headers().contains("origin")
                    && routers
                        .computeIfAbsent(addressee(node.group(), request), create)
                        .tryHandle(request));
  }

  /// Returns the node that the request names, or else the server's first node. The connection
  /// itself may have reached any of them.
  private static HostedNode addressee(NodeGroup group, HttpServerRequest request) {
    return Optional.ofNullable(request.getHeader(AdminClient.NODE_HEADER))
        .flatMap(group::named)
        .orElseGet(group::first);
  }

  public int port() {
    return server.actualPort();
  }
}
