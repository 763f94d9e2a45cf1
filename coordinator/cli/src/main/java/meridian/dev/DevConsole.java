package meridian.dev;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import meridian.admin.AdminException;
import meridian.model.ErrorReason;
import meridian.net.HostPort;
import meridian.runtime.grpc.NodeServer;
import meridian.runtime.grpc.PortGuard;
import meridian.server.console.Console;
import meridian.server.host.HostedNode;
import meridian.server.http.ApiRouter;
import meridian.vertx.H2cUpgrades;

/// The health address of `dev`, which serves the web console and the admin API. It has a port of
/// its own, so that it outlives any killed node.
final class DevConsole implements AutoCloseable {
  private static final int DEFAULT_PORT = 8100;
  private static final String HOST = "127.0.0.1";

  private record Backend(HostedNode node, Console console, ApiRouter api) {
    void handle(HttpServerRequest request) {
      if (console.tryHandle(request)) {
        return;
      }
      if (node.isStopped()) {
        refuse(request);
      } else {
        api.handle(request);
      }
    }
  }

  private final Vertx vertx = NodeServer.vertx(1);
  private final DevCluster cluster;
  private final SampleWorkload workload;
  private final HttpServer server;

  /// The node that currently serves requests. Confined to the event loop.
  private Optional<Backend> backend = Optional.empty();

  /// @param port the port that the user has chosen, or 0 for any; by default [#DEFAULT_PORT], or
  ///   any if that is taken
  /// @throws IOException if the chosen port is taken
  DevConsole(DevCluster cluster, Optional<Integer> port) throws IOException {
    this.cluster = cluster;
    this.workload = new SampleWorkload(cluster);
    Future<HttpServer> listening =
        port.map(this::listen).orElseGet(() -> listen(DEFAULT_PORT).recover(_ -> listen(0)));
    try {
      this.server = listening.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException taken) {
      vertx.close().await();
      throw HostedNode.cannotListen(new HostPort(HOST, port.orElse(0)), taken);
    }
    H2cUpgrades.ignore(server);
  }

  private Future<HttpServer> listen(int port) {
    return new PortGuard(PortGuard.Bounds.OF_HEALTH, "the console", () -> {})
        .server(vertx, new HttpServerOptions(), this::handle)
        .listen(port, HOST);
  }

  String url() {
    return "http://" + HOST + ":" + server.actualPort() + Console.PATH;
  }

  /// Serves a request through a running node. If all nodes are down, the last one used still serves
  /// the restart buttons.
  private void handle(HttpServerRequest request) {
    if (backend.filter(current -> !current.node().isStopped()).isEmpty()) {
      backend = cluster.nodes().stream().findFirst().map(this::backendOf).or(() -> backend);
    }
    backend.ifPresentOrElse(current -> current.handle(request), () -> refuse(request));
  }

  private Backend backendOf(HostedNode node) {
    return new Backend(
        node,
        new Console(vertx, node, new DevControls(cluster, workload)),
        ApiRouter.ofHealthAddress(vertx, node));
  }

  private static void refuse(HttpServerRequest request) {
    ApiRouter.fail(
        request, new AdminException(ErrorReason.UNAVAILABLE, "no node is up: restart one"));
  }

  @Override
  public void close() {
    workload.stop();
    vertx.close().await();
  }
}
