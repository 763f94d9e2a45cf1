package meridian.federation.process;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.federation.config.FederatedConfig;
import meridian.federation.http.FederationRoutes;
import meridian.federation.server.FederatedServer;
import meridian.federation.server.HeapEstimate;
import meridian.net.HostPort;
import meridian.runtime.NodeDriver;
import meridian.runtime.ProcessHalter;
import meridian.runtime.Wan;
import meridian.runtime.grpc.ConnectionBudget;
import meridian.runtime.grpc.NodeServer;
import meridian.server.GatewayCommandLine;
import meridian.server.GatewaySupervisor;
import meridian.server.Logging;
import meridian.server.host.ClockFault;
import meridian.server.http.HttpApi;

/// A process that is one server of a federation.
public record FederatedProcess(NodeConfig config, PrintWriter out) {
  /// Runs until a signal ends the process.
  ///
  /// @throws BadConfig if the heap is too small
  /// @throws IOException if a port is taken
  /// @throws meridian.storage.StoreUnusable if the data directory cannot be used
  public void run() throws BadConfig, IOException, InterruptedException {
    Logging.toStandardError(config.telemetry());
    Vertx vertx = NodeServer.vertx(2, ConnectionBudget.filesMax());
    Wan wan = new Wan();
    config.delays().ifPresent(wan::emulate);
    try (FederatedServer node = FederatedServer.start(vertx, config, wan, NodeDriver.HALT)) {
      refuseSmallHeap(node);
      Optional<HttpApi> health = new FederationRoutes(vertx, node).serve();
      config
          .clockFault()
          .ifPresent(file -> new ClockFault(file, node.server().clock()).startPolling());
      Optional<GatewaySupervisor> gateway =
          config.gateway().map(child -> startGateway(child, node));
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, gateway), "meridian-stop"));
      announce(node, health);
      new CountDownLatch(1).await();
    } finally {
      vertx.close();
    }
  }

  private static void refuseSmallHeap(FederatedServer node) throws BadConfig {
    Optional<String> refusal = HeapEstimate.refusal(node.access().view().configuration(), node);
    if (refusal.isPresent()) {
      throw new BadConfig(List.of(refusal.get()));
    }
  }

  private static HeapEstimate heapEstimate(FederatedServer node) {
    return new HeapEstimate(
        node.access().view().configuration().faultsMax(), node.identity().shards().size());
  }

  private GatewaySupervisor startGateway(GatewayConfig.Child child, FederatedServer node) {
    return new GatewaySupervisor(
        GatewayCommandLine.of(
            child,
            config,
            Optional.of(FederatedConfig.of(config).self().host()),
            node.server().port()),
        Logging::relay,
        node::reportGateway);
  }

  private void announce(FederatedServer node, Optional<HttpApi> health) {
    FederatedConfig own = FederatedConfig.of(config);
    out.printf(
        "meridian: %s of cluster %s listens on %s%s%n",
        config.title(),
        config.cluster().name(),
        new HostPort(config.listen().host(), node.server().port()),
        config.tls().certificates().map(ours -> ", with TLS as " + ours.current()).orElse(""));
    out.printf(
        "meridian: member %s of federation %.16s, peer port %s, data in %s%n",
        own.member().name(), own.first().hash(), own.peerListen(), config.data().orElseThrow());
    health.ifPresent(
        api ->
            out.printf(
                "meridian: health at %s://%s/healthz%n",
                config.tls().health() ? "https" : "http",
                new HostPort(config.health().orElseThrow().host(), api.port())));
    heapEstimate(node)
        .warning(Runtime.getRuntime().maxMemory())
        .ifPresent(warning -> out.println("meridian: warning: " + warning));
    out.flush();
  }

  private void stop(FederatedServer node, Optional<GatewaySupervisor> gateway) {
    gateway.ifPresent(GatewaySupervisor::close);
    node.close();
    Logging.flush();
    ProcessHalter.after(
        () -> {
          out.println("meridian: " + config.title() + " has stopped");
          out.flush();
        },
        ExitCode.OK); // overrides the signal's exit code
  }
}
