package meridian.gateway;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.config.HealthToken;
import meridian.exit.ExitCode;
import meridian.runtime.grpc.NodeServer;
import meridian.server.GatewaySupervisor;

/// A process that runs one gateway until it is told to stop or needs a restart.
public final class GatewayProcess {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

  /// The number of event loops. Half of the cores are left for blocking calls, SQL and a server on
  /// the same machine.
  private static final int HTTP_LOOPS =
      Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);

  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  /// Stops when standard input closes, as it does when the parent process dies.
  public void stopWithParent() {
    Thread.ofPlatform()
        .daemon()
        .name("meridian-gateway-parent")
        .start(
            () -> {
              try {
                System.in.transferTo(OutputStream.nullOutputStream());
              } catch (IOException broken) {
                // A read error also means that the parent has exited.
              }
              exitCode.complete(ExitCode.OK);
            });
  }

  /// @return the exit code
  public int run(GatewayConfig.Standalone config, PrintWriter out)
      throws IOException, BadConfig, InterruptedException {
    Vertx vertx =
        NodeServer.vertx(
            config.ports().http().or(config.ports()::etcd).isPresent() ? HTTP_LOOPS : 1);
    try (var gateway =
        new Gateway(config.ports(), config.cluster(), config.region(), this::restart)) {
      String ports = listen(gateway, vertx, config.ports(), config.healthToken());
      Runtime.getRuntime().addShutdownHook(new Thread(this::stopOnSignal, "meridian-stop"));
      out.println(
          GatewaySupervisor.READY
              + ports
              + (config.ports().tls().isNone() ? ", without TLS" : ", with TLS"));
      out.flush();
      int code = exitCode.join();
      if (code == ExitCode.OK) { // A gateway that needs a restart must not take more clients.
        gateway.announceShutdown();
        Thread.sleep(config.shutdownDelay());
      }
      gateway.drain(DRAIN_TIMEOUT);
      return code;
    } finally {
      vertx.close();
      stopped.complete(true);
    }
  }

  private static String listen(
      Gateway gateway, Vertx vertx, GatewayConfig config, Optional<HealthToken> token)
      throws IOException {
    List<String> ports = new ArrayList<>();
    if (config.postgres().isPresent()) {
      ports.add(gateway.listenForPostgres(config.postgres().get()) + " (PostgreSQL)");
    }
    if (config.http().isPresent()) {
      ports.add(gateway.listenForHttp(vertx, config.http().get()) + " (HTTP, gRPC)");
    }
    if (config.etcd().isPresent()) {
      ports.add(gateway.listenForEtcd(vertx, config.etcd().get()) + " (etcd)");
    }
    if (config.health().isPresent()) {
      ports.add(gateway.listenForHealth(vertx, config.health().get(), token) + " (health)");
    }
    return String.join(", ", ports);
  }

  private void restart(String reason) {
    LOG.log(Level.ERROR, "the gateway must be restarted: {0}", reason);
    exitCode.complete(ExitCode.INTERNAL);
  }

  private void stopOnSignal() {
    exitCode.complete(ExitCode.OK);
    stopped.join();
    Runtime.getRuntime()
        .halt(exitCode.join()); // a normal shutdown would exit with the signal's code
  }
}
