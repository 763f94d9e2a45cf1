package meridian.server;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.config.GatewayConfig;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.identity.NodeRejectedException;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.NodeDriver;
import meridian.runtime.PeerStatus;
import meridian.runtime.ProcessHalter;
import meridian.server.console.Console;
import meridian.server.console.FaultControls;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeGroup;
import meridian.server.host.NodeView;
import meridian.server.http.HttpApi;

/// A server or coordinator process. It starts its nodes, prints their addresses, and runs until it
/// is stopped.
public final class NodeRunner {
  private static final long HAND_OVER_MILLIS = 5_000;
  private static final long POLL_MILLIS = 20;
  private static final long REMIND_SECONDS = 10;

  /// The delay before a retired server exits, because the command that retired it may still await
  /// its response.
  private static final long LAST_ANSWER_MILLIS = 1_000;

  private static final System.Logger LOG = System.getLogger("meridian.cluster");

  private final NodeConfig config;
  private final PrintWriter out;
  private final BlockingQueue<NodeRejectedException> dismissals = new LinkedBlockingQueue<>();

  private volatile Optional<GatewaySupervisor> gateway = Optional.empty();

  public NodeRunner(NodeConfig config, PrintWriter out) {
    this.config = config;
    this.out = out;
  }

  /// Runs until a termination signal arrives, then transfers leadership, stops the nodes, and exits
  /// with code 0.
  ///
  /// @throws IOException if an address cannot be bound
  /// @throws meridian.storage.StoreUnusable if the data directory cannot be used
  /// @throws NodeRejectedException if the cluster rejects this node, which has then been stopped
  public void run() throws IOException, InterruptedException {
    Logging.toStandardError(config.telemetry());
    ServerNodes nodes = new ServerNodes(config, this::fatal);
    Vertx vertx = nodes.vertx();
    HostedNode node;
    Optional<HttpApi> health;
    try {
      nodes.start();
      node = nodes.group().first();
      health =
          config.health().isPresent()
              ? Optional.of(
                  HttpApi.start(
                      vertx,
                      config.health().get(),
                      node,
                      new Console(vertx, node, FaultControls.NONE)::tryHandle))
              : Optional.empty();
    } catch (IOException | RuntimeException failure) {
      vertx.close();
      throw failure;
    }
    nodes.join();
    Thread hook = new Thread(() -> stop(nodes), "meridian-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    announce(node, health);
    gateway = config.gateway().map(child -> startGateway(child, node));
    NodeRejectedException dismissal = awaitDismissal(node);
    if (dismissal.reason() == NodeRejectedException.Reason.RETIRED) {
      TimeUnit.MILLISECONDS.sleep(LAST_ANSWER_MILLIS);
    }
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException signalled) {
      hook.join(); // the running hook ends the process
    }
    gateway.ifPresent(GatewaySupervisor::close);
    nodes.close();
    vertx.close().await();
    throw dismissal;
  }

  private static GatewaySupervisor startGateway(GatewayConfig.Child child, HostedNode node) {
    return new GatewaySupervisor(
        GatewayCommandLine.of(child, node), Logging::relay, node::reportGateway);
  }

  private void fatal(Throwable why) {
    if (why instanceof NodeRejectedException dismissal) {
      dismissals.add(dismissal);
    } else {
      NodeDriver.HALT.stopped(why);
    }
  }

  /// Blocks until the cluster rejects or retires this node. Meanwhile it logs why the server's disk
  /// is unconfirmed, whenever the reason changes.
  private NodeRejectedException awaitDismissal(HostedNode node) throws InterruptedException {
    Optional<String> logged = Optional.empty();
    while (true) {
      NodeRejectedException dismissal = dismissals.poll(REMIND_SECONDS, TimeUnit.SECONDS);
      if (dismissal != null) {
        return dismissal;
      }
      Optional<String> obstacle = node.server().features().obstacle();
      if (obstacle.isPresent() && !obstacle.equals(logged)) {
        LOG.log(
            Level.WARNING,
            "the disk of {0} is not confirmed: {1}",
            node.server().self(),
            obstacle.get());
      }
      logged = obstacle;
    }
  }

  private void announce(HostedNode node, Optional<HttpApi> health) {
    out.println(
        "meridian: "
            + config.title()
            + " of cluster "
            + config.cluster().name()
            + " listens on "
            + new HostPort(config.listen().host(), node.server().port())
            + protection());
    TreeSet<String> regions = new TreeSet<>();
    config.cluster().nodes().forEach(member -> regions.add(member.region().name()));
    if (config.data().isEmpty() && !regions.contains(config.region().name())) {
      // Only a warning: a coordinator may be in a region without servers, but the name may be
      // misspelt.
      out.println(
          "meridian: there is no server in region '%s', only in %s: is the name right?"
              .formatted(config.region(), String.join(", ", regions)));
    }
    config
        .data()
        .ifPresent(
            data ->
                out.println(
                    "meridian: %d shards here, data in %s"
                        .formatted(replicaCount(node.group()) - hostsDirectory(node), data)));
    if (config.data().isPresent() && !node.server().features().isConfirmed()) {
      out.println(
          "meridian: its disk is empty, so it waits for its cluster. To create a new cluster, start"
              + " all servers of the cluster file and run `%s`".formatted(initCommand(node)));
    } else if (node.view().replicas().stream().anyMatch(NodeView.Replica::isNewcomer)) {
      out.println("meridian: its disk is new: it takes part once all other servers have answered");
    }
    for (String finding : node.logDamages()) {
      String remedy =
          config.holdsSoleReplica()
              ? "a shard without another replica stays unavailable: put a complete copy of the"
                  + " data directory in its place, or restore a backup"
              : "it is fetched from the other replicas";
      out.println("meridian: in its log " + finding + "; " + remedy);
    }
    if (config.data().isPresent()) {
      EnvironmentCheck.ofProcess()
          .warnings()
          .forEach(warning -> out.println("meridian: warning: " + warning));
    }
    health.ifPresent(
        h ->
            out.println(
                "meridian: health at %s://".formatted(config.tls().health() ? "https" : "http")
                    + new HostPort(config.health().orElseThrow().host(), h.port())
                    + "/healthz"));
    out.flush();
  }

  private String initCommand(HostedNode node) {
    String host =
        config
            .node()
            .flatMap(config.cluster()::node)
            .map(Cluster.Member::host)
            .orElse(config.listen().host());
    return "meridian init --at "
        + new HostPort(host, node.server().port())
        + (config.tls().certificates().isPresent() ? " --tls CERTIFICATE" : "");
  }

  private String protection() {
    return config
        .tls()
        .certificates()
        .map(ours -> ", with TLS as " + ours.current())
        .orElse(
            config.listen().isLoopback()
                ? ""
                : ", without TLS: any client that reaches it can use it");
  }

  private static int replicaCount(NodeGroup group) {
    return group.all().stream().mapToInt(node -> node.view().replicas().size()).sum();
  }

  private static int hostsDirectory(HostedNode node) {
    return node.view().replica(meridian.model.ShardId.DIRECTORY).isPresent() ? 1 : 0;
  }

  /// Transfers leadership before stopping, so that clients need not wait for an election.
  private void stop(ServerNodes nodes) {
    gateway.ifPresent(GatewaySupervisor::close);
    try {
      handOver(nodes.group());
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
    nodes.close();
    Logging.flush();
    ProcessHalter.after(
        () -> {
          out.println("meridian: " + config.title() + " has stopped");
          out.flush();
        },
        ExitCode.OK); // overrides the signal's exit code
  }

  private static void handOver(NodeGroup group) throws InterruptedException {
    Map<HostedNode, ShutdownHandover> handovers = new LinkedHashMap<>();
    for (HostedNode node : group.all()) {
      NodeId self = node.server().self();
      handovers.put(
          node, new ShutdownHandover(self, (shard, to) -> node.transferLeader(self, shard, to)));
    }
    long beganNanos = System.nanoTime();
    long millis = 0;
    while (millis < HAND_OVER_MILLIS && advance(handovers, millis)) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }
  }

  private static boolean advance(Map<HostedNode, ShutdownHandover> handovers, long nowMillis) {
    boolean isWaiting = false;
    for (var handover : handovers.entrySet()) {
      HostedNode node = handover.getKey();
      Map<NodeId, PeerStatus> peers = node.server().peers();
      isWaiting |=
          handover
              .getValue()
              .advance(
                  node.view().replicas(),
                  member -> peers.containsKey(member) && peers.get(member).connected(),
                  nowMillis);
    }
    return isWaiting;
  }
}
