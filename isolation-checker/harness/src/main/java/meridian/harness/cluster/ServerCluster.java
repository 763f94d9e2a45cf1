package meridian.harness.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.federation.config.FederationSection;
import meridian.federation.node.ByzantineFault;
import meridian.files.AtomicFile;
import meridian.files.FileTrees;
import meridian.launch.ClusterLauncher;
import meridian.launch.ClusterSpec;
import meridian.model.Key;

/// Runs servers, and optionally a standalone coordinator, as processes on loopback. By default each
/// server has its own region, and the shards divide the lowercase letters. The servers' wall clocks
/// can be skewed.
///
/// A *slot* is a numbered listening address. Initial server N uses slot N. A joining server takes a
/// spare slot, or that of a removed server.
public final class ServerCluster implements AutoCloseable {
  public static final String COORDINATOR = "coordinator";

  /// The maximum number of servers.
  public static final int NODES_MAX = 6;

  private static final List<String> REGIONS = ClusterSpec.REGIONS;

  /// The first key of each shard but the first, by default.
  public static final List<Key> DEFAULT_SPLITS =
      List.of(Key.utf8("g"), Key.utf8("n"), Key.utf8("t"));

  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /// The startup timeout of a federation, in which up to 16 servers start at once.
  private static final Duration FEDERATION_START_TIMEOUT = Duration.ofMinutes(2);

  private final Path folder;
  private final Processes processes;
  private final List<Integer> ports;
  private final int nodes;
  private final ClusterLauncher launcher;
  private final Optional<PartitionProxy> links;

  /// The health port of each slot; empty if the servers have none.
  private final List<Integer> healthPorts;

  /// How the servers relate to each other.
  public enum Topology {
    DISTANT_REGIONS,

    /// All servers share a region. Leaders move to one server, and clients route their requests to
    /// it.
    ONE_REGION,

    /// Each server belongs to an organization of its own.
    FEDERATION,

    /// A federation that does not use the fast path.
    FEDERATION_IN_ONE_REGION;

    public boolean isFederated() {
      return this == FEDERATION || this == FEDERATION_IN_ONE_REGION;
    }

    private List<String> regions() {
      return this == DISTANT_REGIONS || this == FEDERATION ? REGIONS : REGIONS.subList(0, 1);
    }
  }

  /// An addition to the servers.
  public enum Extra {
    /// Their traffic is proxied by this process, so that it can partition them. Needs all addresses
    /// of 127.0.0.0/16, which Linux has.
    LINKS,

    /// A standalone coordinator, at slot `nodes + 1`.
    COORDINATOR,

    /// Slot `nodes + 1`, for a server that joins.
    SPARE_SLOT,

    /// A health port for each slot.
    HEALTH
  }

  private ServerCluster(
      ClusterLauncher launcher,
      List<Integer> ports,
      Optional<PartitionProxy> links,
      List<Integer> healthPorts) {
    this.healthPorts = healthPorts;
    this.launcher = launcher;
    this.folder = launcher.processes().folder();
    this.processes = new Processes(launcher.processes());
    this.ports = ports;
    this.nodes = launcher.spec().nodes();
    this.links = links;
  }

  /// Writes the files, starts the servers, and creates their cluster.
  ///
  /// @throws IOException if one of them does not start listening
  public static ServerCluster start(Path folder, int nodes, Extra... extras)
      throws IOException, InterruptedException {
    return start(folder, nodes, Topology.DISTANT_REGIONS, DEFAULT_SPLITS, Set.of(extras));
  }

  /// Starts servers in a topology.
  ///
  /// @param splits the first key of each shard but the first
  public static ServerCluster start(
      Path folder, int nodes, Topology topology, List<Key> splits, Set<Extra> extras)
      throws IOException, InterruptedException {
    return start(folder, nodes, topology, splits, extras, UnaryOperator.identity());
  }

  /// Starts servers with a changed cluster file.
  ///
  /// @param edit receives the text of the usual file
  public static ServerCluster start(
      Path folder,
      int nodes,
      Topology topology,
      List<Key> splits,
      Set<Extra> extras,
      UnaryOperator<String> edit)
      throws IOException, InterruptedException {
    boolean withLinks = extras.contains(Extra.LINKS);
    boolean withCoordinator = extras.contains(Extra.COORDINATOR);
    if (nodes < 1 || (nodes > NODES_MAX && !topology.isFederated())) {
      throw new IllegalArgumentException("expected 1 to " + NODES_MAX + " servers, not " + nodes);
    }
    var launcher =
        new ClusterLauncher(
            folder,
            new ClusterSpec(
                "e2e",
                nodes,
                topology.regions(),
                withLinks ? PartitionProxy.HOST : ClusterSpec.LOOPBACK,
                splits.stream()
                    .map(key -> "0x" + HexFormat.of().formatHex(key.toByteArray()))
                    .toList(),
                topology.isFederated()));
    Files.writeString(launcher.clusterFile(), edit.apply(Files.readString(launcher.clusterFile())));
    List<Integer> ports = new ArrayList<>(launcher.ports());
    if ((withCoordinator || extras.contains(Extra.SPARE_SLOT)) && !topology.isFederated()) {
      ports.addAll(Processes.freePorts(1));
    }
    int peerOffset = topology.isFederated() ? FederationSection.PEER_PORT_OFFSET : 0;
    Optional<PartitionProxy> links =
        withLinks
            ? Optional.of(
                PartitionProxy.open(ports.stream().map(port -> port + peerOffset).toList()))
            : Optional.empty();
    ServerCluster cluster =
        new ServerCluster(
            launcher,
            ports,
            links,
            extras.contains(Extra.HEALTH) ? Processes.freePorts(ports.size()) : List.of());
    try {
      cluster.startAll(withCoordinator);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  // Released programs call the next four methods.

  public static ServerCluster start(Path folder, int nodes)
      throws IOException, InterruptedException {
    return start(folder, nodes, new Extra[0]);
  }

  /// @param splits the first key of each shard but the first; empty for the default
  public static ServerCluster start(
      Path folder, int nodes, boolean withLinks, Optional<List<Key>> splits)
      throws IOException, InterruptedException {
    Set<Extra> extras = withLinks ? Set.of(Extra.LINKS) : Set.of();
    return start(folder, nodes, Topology.DISTANT_REGIONS, splits.orElse(DEFAULT_SPLITS), extras);
  }

  public static ServerCluster startWithLinks(Path folder, int nodes)
      throws IOException, InterruptedException {
    return start(folder, nodes, Extra.LINKS);
  }

  public static ServerCluster startWithCoordinator(Path folder, int nodes)
      throws IOException, InterruptedException {
    return start(folder, nodes, Extra.COORDINATOR);
  }

  private void startAll(boolean withCoordinator) throws IOException, InterruptedException {
    for (int slot = 1; links.isPresent() && slot <= ports.size(); slot++) {
      Files.writeString(folder.resolve(hosts(slot)), PartitionProxy.hosts(slot));
    }
    for (int node = 1; node <= nodes; node++) {
      startNode(node);
    }
    if (withCoordinator) {
      startCoordinator();
      processes.awaitSaid(COORDINATOR, ClusterLauncher.LISTENING);
    }
    launcher.awaitListening(
        launcher.spec().isFederated() ? FEDERATION_START_TIMEOUT : START_TIMEOUT);
    launcher.createCluster(address(1), "", START_TIMEOUT);
  }

  /// The number of initial servers, running or not.
  public int nodes() {
    return nodes;
  }

  /// The process name of a server; servers are numbered from 1.
  public static String name(int node) {
    return ClusterLauncher.name(node);
  }

  public Processes processes() {
    return processes;
  }

  /// The region of an initial server.
  public String regionOf(int node) {
    return launcher.spec().region(node);
  }

  private static String hosts(int node) {
    return "hosts-" + node;
  }

  /// Starts a server, or restarts it from its files.
  ///
  /// @param more additional command-line arguments
  public void startNode(int node, String... more) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("--cluster", "cluster.yaml", "--listen", address(node)));
    arguments.addAll(List.of(more));
    if (launcher.spec().isFederated()) {
      arguments.addAll(List.of("--byzantine-fault", faultFile(node)));
    }
    startServer(node, node, arguments);
  }

  /// Starts or restarts a server that joins the cluster through any of the other servers'
  /// addresses.
  ///
  /// @param more additional command-line arguments
  public void startJoiner(int node, int slot, String region, List<String> more) throws IOException {
    String others =
        IntStream.rangeClosed(1, ports.size())
            .filter(other -> other != slot)
            .mapToObj(this::advertised)
            .collect(Collectors.joining(","));
    List<String> arguments =
        new ArrayList<>(
            List.of("--join", others, "--region", region, "--listen", advertised(slot)));
    arguments.addAll(more);
    startServer(node, slot, arguments);
  }

  private String advertised(int slot) {
    return launcher.spec().host() + ":" + ports.get(slot - 1);
  }

  private void startServer(int node, int slot, List<String> more) throws IOException {
    // Use the JDK's resolver instead of Netty's, because it accepts a custom hosts file.
    Map<String, String> environment =
        links.isPresent()
            ? Map.of(
                "JDK_JAVA_OPTIONS",
                "-Dvertx.disableDnsResolver=true -Djdk.net.hosts.file=" + hosts(slot))
            : Map.of();
    List<String> arguments = new ArrayList<>(List.of("--clock-fault", clock(node)));
    if (!healthPorts.isEmpty()) {
      arguments.addAll(List.of("--health", health(slot)));
    }
    arguments.addAll(more);
    launcher.startWithOptions(node, processes.thisRelease(environment), arguments);
  }

  /// The health address of a slot, if the cluster was started with them.
  public String health(int slot) {
    return ClusterSpec.LOOPBACK + ":" + healthPorts.get(slot - 1);
  }

  /// The data directory of a server.
  public Path data(int node) {
    return launcher.data(node);
  }

  /// Deletes the data directory of a server that is not running.
  public void deleteData(int node) throws IOException {
    FileTrees.delete(launcher.data(node));
  }

  private static String clock(int node) {
    return "clock-" + node;
  }

  /// Sets a server's wall clock offset, asynchronously. The offset survives restarts.
  public void setClockOffset(int node, long millis) throws IOException {
    replace(clock(node), String.valueOf(millis));
  }

  /// Makes a server of a federation misbehave, asynchronously. The fault survives restarts.
  public void setFault(int node, ByzantineFault fault) throws IOException {
    replace(faultFile(node), fault.label());
  }

  private static String faultFile(int node) {
    return "fault-" + node;
  }

  private void replace(String file, String text) throws IOException {
    AtomicFile.replace(folder.resolve(file), text.getBytes(StandardCharsets.UTF_8));
  }

  /// Partitions the server at an address slot from all other servers; clients still reach it.
  ///
  /// @throws IllegalStateException if the cluster was started without the partition proxy
  public void cut(int slot) {
    links.orElseThrow(() -> new IllegalStateException("there are no links to cut")).cut(slot);
  }

  /// Heals all partitions.
  public void heal() {
    links.ifPresent(PartitionProxy::heal);
  }

  public void startCoordinator() throws IOException {
    processes.start(
        COORDINATOR,
        "coordinator",
        "--cluster",
        "cluster.yaml",
        "--region",
        REGIONS.getFirst(),
        "--listen",
        address(nodes + 1));
  }

  /// The address of a server; number `nodes + 1` is the coordinator.
  public String address(int number) {
    return (links.isPresent() ? PartitionProxy.address(number) : "127.0.0.1")
        + ":"
        + ports.get(number - 1);
  }

  /// All addresses, starting with that of `first`.
  public String addresses(int first) {
    int count = ports.size();
    return IntStream.range(0, count)
        .mapToObj(i -> address((first - 1 + i) % count + 1))
        .collect(Collectors.joining(","));
  }

  @Override
  public void close() {
    processes.close();
    links.ifPresent(PartitionProxy::close);
  }
}
