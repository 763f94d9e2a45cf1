package meridian.dev;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.config.ConfigSources;
import meridian.config.FederationFormat;
import meridian.config.NodeConfig;
import meridian.federation.config.FederationKeys;
import meridian.federation.http.FederationRoutes;
import meridian.federation.node.ByzantineFault;
import meridian.federation.server.FederatedServer;
import meridian.federation.server.MemberFiles;
import meridian.model.NodeId;
import meridian.runtime.Cluster;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.tls.TlsFiles;

/// All servers of a federation in this process, with real files and loopback connections.
public final class DevFederation implements AutoCloseable {
  private static final long READY_SECONDS_MAX = 30;
  private static final long POLL_MILLIS = 20;

  /// Within the servers' period of trust, and too old to affect those that have run recently.
  private static final Duration CHECK_AGE = Duration.ofDays(6);

  private final Path folder;
  private final ClusterFile cluster;
  private final NodeDriver.Fatal fatal;
  private final Vertx vertx;
  private final Wan wan = new Wan();
  private final SortedMap<NodeId, FederatedServer> running = new ConcurrentSkipListMap<>();

  /// Starts the servers in a folder that is laid out as by [FederationPlan].
  public DevFederation(Path folder, NodeDriver.Fatal fatal) throws IOException, BadConfig {
    this.folder = folder;
    this.fatal = fatal;
    this.cluster = ClusterFile.read(folder.resolve(DevOptions.CLUSTER_FILE));
    this.vertx = NodeServer.vertx(cluster.nodes().size());
    try {
      for (Cluster.Member server : cluster.nodes()) {
        // All servers have stopped together, so their keys cannot have changed meanwhile.
        start(
            server.id(),
            Map.of(FederationFormat.CLUSTER_CHECKED, Instant.now().minus(CHECK_AGE).toString()));
      }
    } catch (IOException | BadConfig | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  /// Starts a server from its files, and clears any injected fault.
  public void start(NodeId id) throws IOException, BadConfig {
    start(id, Map.of());
  }

  /// @param overrides options of `meridian server`, such as another data directory
  public void start(NodeId id, Map<String, String> overrides) throws IOException, BadConfig {
    Files.deleteIfExists(faultFile(id));
    Map<String, String> flags = new TreeMap<>();
    flags.put("cluster", folder.resolve(DevOptions.CLUSTER_FILE).toString());
    flags.put("node", Long.toString(id.number()));
    flags.put("data", folder.resolve(id.toString()).toString());
    flags.put(FederationFormat.FAULT, faultFile(id).toString());
    certificates(id).ifPresent(files -> flags.put("tls", files.serverTls(id).toString()));
    flags.putAll(overrides);
    var server =
        FederatedServer.start(
            vertx,
            NodeConfig.server(new ConfigSources(Optional.empty(), flags, Map.of())),
            wan,
            fatal);
    running.put(id, server);
    api(id).serve();
  }

  public void kill(NodeId id) {
    server(id).close();
    running.remove(id);
  }

  public void lie(NodeId id, ByzantineFault fault) throws IOException {
    Files.writeString(faultFile(id), fault.label());
  }

  private Path faultFile(NodeId id) {
    return folder.resolve(id + ".fault");
  }

  /// Waits until every running server applies blocks. Returns empty on success, or after a timeout
  /// the reason why one of the servers is not ready.
  public Optional<String> awaitReady() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS_MAX);
    while (trouble().isPresent() && System.nanoTime() < deadline) {
      Thread.sleep(POLL_MILLIS);
    }
    return trouble();
  }

  private Optional<String> trouble() {
    return running.values().stream()
        .flatMap(server -> server.access().view().trouble().stream())
        .findFirst();
  }

  /// Connects as a client of a server's organization.
  public Database connect(NodeId id, Options options) {
    Cluster.Member server = cluster.node(id).orElseThrow();
    return Meridian.connect(
        server.address().toString(),
        options
            .withRegion(server.region().name())
            .withTls(TlsFiles.parse(clientTls(id), Path.of(""))));
  }

  /// Returns the value of `--tls` for a server's clients, or an empty string without TLS.
  public String clientTls(NodeId id) {
    return certificates(id).map(files -> files.clientTls().toString()).orElse("");
  }

  private Optional<MemberFiles> certificates(NodeId id) {
    return FederationKeys.of(cluster)
        .flatMap(first -> first.memberOf(id))
        .filter(member -> member.authority().size() > 0)
        .map(member -> FederationPlan.filesOf(folder, member.name()));
  }

  /// @throws IllegalArgumentException if the server is down
  public FederatedServer server(NodeId id) {
    return Optional.ofNullable(running.get(id))
        .orElseThrow(() -> new IllegalArgumentException(id + " is down"));
  }

  public FederationRoutes api(NodeId id) {
    return new FederationRoutes(vertx, server(id));
  }

  public List<NodeId> running() {
    return List.copyOf(running.keySet());
  }

  public ClusterFile cluster() {
    return cluster;
  }

  public Wan wan() {
    return wan;
  }

  @Override
  public void close() {
    running().forEach(this::kill);
    vertx.close().await();
  }
}
