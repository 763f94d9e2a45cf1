package meridian.dev;

import io.vertx.core.Vertx;
import io.vertx.grpc.server.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.config.ClusterFile;
import meridian.config.EnrollmentConfig;
import meridian.config.NodeConfig;
import meridian.config.NodeCount;
import meridian.config.RightsConfig;
import meridian.config.TelemetryConfig;
import meridian.config.TlsConfig;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.directory.ClusterMap;
import meridian.entry.Ballot;
import meridian.identity.NodeRejectedException;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeIdentitySetup;
import meridian.server.host.NodeView;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;

/// A cluster of nodes in this process. Thread-safe.
public final class DevCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final String CREATED = "CREATED";
  private static final long HEADROOM_BYTES = 64L << 20;
  private static final long MICROS_PER_MILLI = 1_000;
  private static final long LOOK_MILLIS = 20;

  private final DevPlan plan;
  private final NodeDriver.Fatal fatal;
  private final Vertx vertx;
  private final Wan wan = new Wan();

  /// The nodes' listen addresses. A restarted node keeps its port.
  private Cluster addresses;

  private Optional<ClusterMap> lastMap = Optional.empty();

  private final NavigableMap<NodeId, HostedNode> running = new TreeMap<>();

  /// Each node's injected clock offset in milliseconds. It survives restarts of the node.
  private final Map<NodeId, Long> clockOffsets = new TreeMap<>();

  private DevCluster(DevPlan plan, NodeDriver.Fatal fatal) {
    this.plan = plan;
    this.fatal = fatal;
    this.vertx = NodeServer.vertx(plan.cluster().nodes().size());
    this.addresses = plan.cluster().cluster();
    plan.delays().ifPresent(wan::emulate);
  }

  /// Starts all nodes of a plan.
  ///
  /// @param fatal notified if a node fails fatally
  /// @throws IOException if a port cannot be bound
  /// @throws StoreUnusable if a data directory cannot be used
  public static DevCluster start(DevPlan plan, NodeDriver.Fatal fatal) throws IOException {
    DevCluster cluster = new DevCluster(plan, fatal);
    try {
      cluster.startAll();
      return cluster;
    } catch (IOException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  private synchronized void startAll() throws IOException {
    refuseLostData();
    List<Cluster.Member> listening = new ArrayList<>();
    for (Cluster.Member member : addresses.members()) {
      HostedNode node = start(member);
      listening.add(
          new Cluster.Member(member.id(), member.region(), host(member), node.server().port()));
    }
    addresses = new Cluster(listening);
    for (HostedNode node : running.values()) {
      node.join(addresses);
    }
    Files.writeString(plan.data().resolve(CREATED), "");
    var _ = running.firstEntry().getValue().createCluster(); // completes in the background
    for (ClusterMap.Node joined : map().nodes().values()) {
      if (joined.disk() != 0
          && joined.state() != ClusterMap.State.RETIRED
          && Files.exists(folder(plan.data(), joined.id()))) {
        add(joined);
      }
    }
  }

  /// Keeps a directory whose nodes have lost their files from starting as a new, empty cluster.
  private void refuseLostData() {
    if (Files.exists(plan.data().resolve(CREATED))
        && addresses.members().stream()
            .allMatch(node -> DataDirectory.cluster(folder(plan.data(), node.id())).isEmpty())) {
      throw new StoreUnusable(
          "%s has held a cluster, but the directories of its nodes are empty. Put them back, or delete the file %s there to create a new cluster."
              .formatted(plan.data(), CREATED));
    }
  }

  /// Starts a node that has joined.
  synchronized void add(ClusterMap.Node joined) throws IOException {
    var member =
        new Cluster.Member(
            joined.id(), joined.region(), joined.address().host(), joined.address().port());
    Optional<DevCredentials> security = DevCredentials.of(plan.data());
    if (security.isPresent()) {
      security.get().sign(member);
    }
    addresses =
        new Cluster(Stream.concat(addresses.members().stream(), Stream.of(member)).toList());
    Path data = folder(plan.data(), joined.id());
    if (Files.notExists(data)) {
      NodeIdentitySetup.enroll(data, joined.id(), joined.disk(), running.firstEntry().getValue());
    }
    start(member).join(addresses);
  }

  /// Returns the newest cluster map observed on any node.
  synchronized ClusterMap map() {
    lastMap =
        Stream.concat(running.values().stream().map(node -> node.map().map()), lastMap.stream())
            .max(Comparator.comparingLong(ClusterMap::changes));
    return lastMap.orElseThrow();
  }

  /// Returns the shard layout of the newest cluster map.
  ShardLayout layout() {
    ClusterMap map = map();
    return new ShardLayout(map.shardMap(), map.directory());
  }

  /// Returns a loopback host for the node, even if the cluster file names another machine.
  private static String host(Cluster.Member member) {
    return member.address().isLoopback() ? member.host() : HOST;
  }

  private HostedNode start(Cluster.Member member) throws IOException {
    int port = member.port() == 0 ? FreePorts.take(1).getFirst() : member.port();
    NodeConfig config =
        new NodeConfig(
            plan.cluster(),
            Optional.of(member.id()),
            member.region(),
            Optional.of(folder(plan.data(), member.id())),
            Optional.empty(),
            new HostPort(host(member), port),
            Optional.empty(),
            DevCredentials.of(plan.data()).map(own -> own.tls(member.id())).orElse(TlsConfig.NONE),
            RightsConfig.NONE,
            plan.delays(),
            Optional.empty(),
            Tuning.DEFAULT.withFastPath(plan.fastPath()),
            CoordinatorLimits.DEFAULT,
            HEADROOM_BYTES,
            TelemetryConfig.DEFAULT,
            Optional.empty(),
            Optional.empty(),
            NodeCount.ONE,
            EnrollmentConfig.DEVELOPMENT,
            "# Started by meridian dev, with this cluster file:\n" + plan.cluster().toYaml());
    List<Service> services = List.of(RemoteCommands.of(this));
    HostedNode node =
        NodeStarter.start(vertx, config, wan, services, why -> stopped(member.id(), why));
    running.put(member.id(), node);
    node.server().clock().setWallOffsetMicros(clockOffset(member.id()) * MICROS_PER_MILLI);
    return node;
  }

  /// Handles a node's fatal error. Retirement stops only that node, not the process.
  private void stopped(NodeId id, Throwable why) {
    if (why instanceof NodeRejectedException dismissal
        && dismissal.reason() == NodeRejectedException.Reason.RETIRED) {
      Thread.startVirtualThread(() -> kill(id)); // kill() waits for this event loop
    } else {
      fatal.stopped(why);
    }
  }

  /// Returns a node's data directory.
  public static Path folder(Path data, NodeId node) {
    return data.resolve(node.toString());
  }

  public DevPlan plan() {
    return plan;
  }

  /// The cluster file with the ports that the nodes listen on.
  public synchronized ClusterFile clusterFile() {
    return plan.cluster()
        .at(new Cluster(addresses.members().subList(0, plan.cluster().nodes().size())));
  }

  /// Returns all nodes, including those that are down.
  public synchronized List<Cluster.Member> members() {
    return addresses.members();
  }

  public synchronized Optional<HostedNode> node(NodeId id) {
    return Optional.ofNullable(running.get(id));
  }

  public synchronized List<HostedNode> nodes() {
    return List.copyOf(running.values());
  }

  public Wan wan() {
    return wan;
  }

  // ---- fault injection

  /// Crashes a node. Unsynced data is lost, but its files remain.
  ///
  /// @return whether it was running
  public synchronized boolean kill(NodeId id) {
    Optional<HostedNode> node = Optional.ofNullable(running.remove(id));
    node.ifPresent(HostedNode::crash);
    return node.isPresent();
  }

  /// Starts a node that was killed, from its files.
  ///
  /// @return whether it was down
  /// @throws IllegalArgumentException if the cluster has no such node
  public synchronized boolean restart(NodeId id) throws IOException {
    Cluster.Member member =
        addresses.members().stream()
            .filter(m -> m.id().equals(id))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("there is no node " + id));
    if (running.containsKey(id)) {
      return false;
    }
    start(member).join(addresses);
    return true;
  }

  public synchronized long clockOffset(NodeId id) {
    return clockOffsets.getOrDefault(id, 0L);
  }

  /// Offsets a node's wall clock by `millis`.
  public synchronized void setClockOffset(NodeId id, long millis) {
    clockOffsets.put(id, millis);
    node(id)
        .ifPresent(node -> node.server().clock().setWallOffsetMicros(millis * MICROS_PER_MILLI));
  }

  // ---- leaders

  /// Returns the shard's serving leader, if any.
  public Optional<NodeId> leader(ShardId shard) {
    Ballot highest = Ballot.ZERO;
    Optional<NodeId> leader = Optional.empty();
    for (HostedNode node : nodes()) {
      Optional<NodeView.Replica> replica = node.view().replica(shard);
      if (replica.isPresent()
          && replica.get().serves()
          && replica.get().ballot().isAbove(highest)) {
        highest = replica.get().ballot();
        leader = Optional.of(node.server().self());
      }
    }
    return leader;
  }

  /// Waits until every shard has a leader.
  ///
  /// @return the shards that still have none after `millis`
  public List<ShardId> awaitLeaders(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    List<ShardId> without = withoutLeader();
    while (!without.isEmpty() && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      without = withoutLeader();
    }
    return without;
  }

  private List<ShardId> withoutLeader() {
    return layout().shards().stream()
        .map(ShardMap.Shard::id)
        .filter(shard -> leader(shard).isEmpty())
        .toList();
  }

  /// Asks a shard's leader to transfer leadership to a node.
  ///
  /// @return whether the shard had a leader
  public boolean transferLeader(ShardId shard, NodeId to) {
    Optional<NodeId> leader = leader(shard);
    leader.flatMap(this::node).ifPresent(node -> node.transferLeader(leader.get(), shard, to));
    return leader.isPresent();
  }

  /// Pins a shard's leader to `node`, or removes the pin if `node` is empty.
  ///
  /// @return an error message on failure
  Optional<String> pinLeader(ShardId shard, Optional<NodeId> node) {
    return nodes().stream()
        .findFirst()
        .map(any -> any.pinLeader(shard, node))
        .orElse(Optional.of("no node is up"));
  }

  /// Stops all nodes and keeps their files.
  @Override
  public synchronized void close() {
    running.values().forEach(HostedNode::stop);
    running.clear();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
