package meridian.server.host;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.server.Service;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import meridian.admin.BackupStatus;
import meridian.admin.FailingTask;
import meridian.admin.GatewayStatus;
import meridian.commit.ParticipantMessage;
import meridian.config.LeaderConfig;
import meridian.config.NodeConfig;
import meridian.control.FeedSync;
import meridian.control.PeriodicTask;
import meridian.directory.ClusterMap;
import meridian.directory.SiblingMapOperations;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.participant.group.ProtectedTimestamps;
import meridian.paxos.PaxosMessage;
import meridian.rights.Grant;
import meridian.runtime.Cluster;
import meridian.runtime.DiskStatus;
import meridian.runtime.Meters;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.etcd.LeaseTasks;
import meridian.server.monitor.PollingGateways;
import meridian.server.monitor.SampleHistory;
import meridian.server.monitor.SqlSchemaCache;
import meridian.server.telemetry.Telemetry;
import meridian.shard.ShardLayout;
import meridian.storage.tables.ShardSizeScanner;

/// A running node and its resources: either a server with its data directory, or a stand-alone
/// coordinator, which has none. Thread-safe.
public final class HostedNode {
  private static final long INIT_RETRY_MILLIS = 50;

  private final NodeConfig config;
  private final NodeGroup group;
  private final NodeServer server;
  private final MonitoredNode monitored;
  private final DirectoryServices directory;
  private final ControlPlaneService controlPlane;
  private final Telemetry telemetry;
  private final SqlSchemaCache sqlSchema;
  private final LeaseExpiryTask leaseExpiry;
  private final Optional<PeriodicTaskRunner> taskRunner;
  private final List<AutoCloseable> stores;
  private final List<String> logDamages;
  private final Optional<ShardSizeScanner> sizeScanner;
  private final SampleHistory history = new SampleHistory();
  private final PollingGateways pollingGateways = new PollingGateways();
  private volatile List<Cluster.Member> joined = List.of();
  private volatile boolean isStopped;
  private volatile boolean garblesShares;
  private volatile Optional<GatewayStatus> gateway = Optional.empty();

  HostedNode(
      Vertx vertx,
      NodeConfig config,
      NodeGroup group,
      NodeServer server,
      MonitoredNode monitored,
      DirectoryServices directory,
      ControlPlaneService controlPlane,
      List<AutoCloseable> stores,
      List<String> logDamages,
      Optional<ShardSizeScanner> sizeScanner,
      Telemetry.Sources sources) {
    this.config = config;
    this.group = group;
    this.server = server;
    this.monitored = monitored;
    this.directory = directory;
    directory.begin(
        server, controlPlane, monitored, controlPlane.feedAdmin(), controlPlane.policies());
    this.controlPlane = controlPlane;
    controlPlane.begin(
        server,
        () -> monitored.view().replicas(),
        this::broadcast,
        monitored::enqueueSend,
        monitored.census());
    if (config.node().isPresent()) {
      server.admission(new JoinRequestHandler(vertx, config.cluster(), controlPlane));
    }
    this.stores = stores;
    this.sqlSchema = new SqlSchemaCache(server::reaper);
    this.logDamages = logDamages;
    this.sizeScanner = sizeScanner;
    this.telemetry = new Telemetry(config, server, sources, this::shardBytes);
    this.leaseExpiry = new LeaseExpiryTask(this::ledReplicas, server::reaper);
    PeriodicTask expiry = leaseExpiry.chore();
    var etcdLeases =
        new LeaseTasks(
            key -> LeaseExpiryTask.mayFindExpiring(ledReplicas(), key),
            server::reaper,
            () -> System.nanoTime() / 1_000);
    this.taskRunner =
        sizeScanner.map(
            disk ->
                new PeriodicTaskRunner(
                    Stream.of(
                            controlPlane.controller(disk, monitored.traffic()),
                            etcdLeases.chores(),
                            List.of(
                                expiry,
                                new ProgressRecorder(config.data().orElseThrow(), server).task()))
                        .flatMap(List::stream)
                        .toList(),
                    controlPlane.tasks()));
    taskRunner.ifPresent(PeriodicTaskRunner::start);
  }

  /// Opens the stores, starts listening and runs the node. It connects to other nodes once [#join]
  /// supplies their addresses.
  ///
  /// @param services additional gRPC services on the same port
  /// @param fatal notified if the node stops with an unrecoverable error
  /// @throws meridian.storage.StoreUnusable if the data directory cannot be used
  /// @throws IOException if the address cannot be bound
  public static HostedNode start(
      Vertx vertx, NodeConfig config, Wan wan, List<Service> services, NodeDriver.Fatal fatal)
      throws IOException {
    return start(vertx, config, new NodeGroup(1), wan, services, fatal);
  }

  /// Starts a node as the next member of `group`, the nodes of one process.
  public static HostedNode start(
      Vertx vertx,
      NodeConfig config,
      NodeGroup group,
      Wan wan,
      List<Service> services,
      NodeDriver.Fatal fatal)
      throws IOException {
    return new HostedNodeFactory(vertx, config, group, wan, services, fatal).start();
  }

  /// Returns an exception that names the address that could not be bound, and suggests a remedy.
  public static IOException cannotListen(HostPort address, Throwable why) {
    // Use the root cause, because the libraries' wrappers repeat the address.
    Throwable reason = why;
    while (reason.getCause() != null) {
      reason = reason.getCause();
    }
    BindException explained =
        new BindException(
            "cannot listen on "
                + address
                + " ("
                + reason.getMessage()
                + "): stop the process that uses the port, or choose another address");
    explained.initCause(why);
    return explained;
  }

  static <T> T await(Future<T> future) throws IOException {
    try {
      return future.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof IOException io
          ? io
          : new IOException(String.valueOf(failed.getCause()), failed.getCause());
    }
  }

  /// Dials the other nodes.
  public void join(Cluster cluster) throws IOException {
    joined = cluster.members();
    probeJoinAddresses(); // First, so that greetings report the addresses that have yet to answer.
    await(server.join(cluster));
  }

  /// Creates a new cluster if all servers of the cluster file are connected and empty (rule I7). It
  /// waits a few seconds for them, and changes nothing in a cluster that exists.
  ///
  /// @param ignoresUnreachable whether to proceed although a `--join` address does not answer
  /// @param empty the addresses of further servers, which must have asked to join
  /// @return why there is no cluster yet, or empty if this server belongs to one
  public Future<Optional<String>> initialize(boolean ignoresUnreachable, List<String> empty) {
    probeJoinAddresses(); // The request may arrive before the server has dialled.
    return server.askWithAll(gatekeeper -> gatekeeper.initialize(ignoresUnreachable, empty));
  }

  /// Repeats [#initialize] until the cluster exists or this node stops.
  public Future<Void> createCluster() {
    return initialize(false, List.of())
        .compose(
            obstacle ->
                obstacle.isEmpty() || isStopped()
                    ? Future.succeededFuture()
                    : server.loop().owner().timer(INIT_RETRY_MILLIS).compose(_ -> createCluster()));
  }

  /// Looks for an existing cluster. If all servers of the cluster file are retired, no other server
  /// dials this one (rule I7).
  private void probeJoinAddresses() {
    List<HostPort> founders =
        config().cluster().nodes().stream().map(Cluster.Member::address).toList();
    config().enrollment().contacts().stream()
        .filter(address -> !founders.contains(address))
        .forEach(server::probe);
  }

  /// Returns the address at which this node dials a server. Prefers the one passed to [#join],
  /// since the map lacks ephemeral ports.
  public HostPort addressOf(ClusterMap.Node peer) {
    return joined.stream()
        .filter(member -> member.id().equals(peer.id()))
        .map(Cluster.Member::address)
        .findFirst()
        .orElse(peer.address());
  }

  public SampleHistory history() {
    return history;
  }

  public PollingGateways pollingGateways() {
    return pollingGateways;
  }

  public SqlSchemaCache sqlSchema() {
    return sqlSchema;
  }

  public boolean isStopped() {
    return isStopped;
  }

  /// The state of this node's gateway process, if it has one.
  public Optional<GatewayStatus> gateway() {
    return gateway;
  }

  public void reportGateway(GatewayStatus status) {
    gateway = Optional.of(status);
  }

  public NodeGroup group() {
    return group;
  }

  public NodeConfig config() {
    return config;
  }

  public NodeServer server() {
    return server;
  }

  /// Returns the latest status of the node's disk, if it has one.
  public Optional<DiskStatus> disk() {
    return server.driver().diskStatus();
  }

  /// Describes the parts of the log that were unreadable at startup. They are recovered from peers.
  public List<String> logDamages() {
    return logDamages;
  }

  /// Returns the latest snapshot of the node's status.
  public NodeView view() {
    return monitored.view();
  }

  /// Estimates the size of a shard's local replica, if there is one. It scans while `hasTime` is
  /// true, so it must not be called on an event loop.
  public Optional<ShardSizeScanner.Amount> storedSize(ShardId shard, BooleanSupplier hasTime) {
    return sizeScanner.flatMap(
        disk ->
            view()
                .replica(shard)
                .map(
                    replica ->
                        new ShardSizeScanner.Amount(
                            disk.of(shard) + replica.unflushedBytes(), true)));
  }

  /// Measures the live keys of a range in the shards that this node leads, without the writes that
  /// are not flushed yet. It scans while `hasTime` is true.
  public SortedMap<String, Long> ledBytes(KeyRange keys, BooleanSupplier hasTime) {
    var bytes = new TreeMap<String, Long>();
    for (NodeView.Replica replica : ledReplicas()) {
      if (!replica.shard().equals(ShardId.DIRECTORY) && replica.range().overlaps(keys)) {
        bytes.put(
            replica.shard().toString(),
            sizeScanner
                .orElseThrow()
                .live(
                    replica.shard(),
                    replica.range().intersect(keys),
                    () -> !isStopped && hasTime.getAsBoolean())
                .bytes());
      }
    }
    return bytes;
  }

  private long shardBytes(ShardId shard, BooleanSupplier hasTime) {
    return storedSize(shard, hasTime).map(ShardSizeScanner.Amount::bytes).orElse(0L);
  }

  /// The leases in the shards that this server leads, as last counted.
  public int leaseCount() {
    return leaseExpiry.leases();
  }

  /// The background tasks that keep failing.
  public List<FailingTask> failingTasks() {
    return Stream.of(controlPlane.tasks(), directory.tasks())
        .flatMap(tasks -> tasks.failing(System.nanoTime()).stream())
        .toList();
  }

  /// The continuous backups; empty on a coordinator, and until a server has read the feeds.
  public Optional<List<BackupStatus>> backups() {
    FeedSync feeds = controlPlane.feeds();
    return config.node().isEmpty() || feeds.current().equals(ProtectedTimestamps.UNKNOWN)
        ? Optional.empty()
        : Optional.of(BackupStatus.of(feeds.all(), feeds.estimatedNow()));
  }

  public Telemetry telemetry() {
    return telemetry;
  }

  /// Injects a fault for `meridian dev`: learners get random bytes instead of erasure-coded ledger
  /// shares.
  public void garbleShares(boolean on) {
    garblesShares = on;
  }

  public boolean garblesShares() {
    return garblesShares;
  }

  public DamageTotals.Counts damageTotals() {
    return monitored.damageTotals();
  }

  public ReplicaInspector inspections() {
    return monitored.inspections();
  }

  /// Returns the age of [#view], which is large only if the node is stalled.
  public long viewAgeMicros() {
    return server.clock().now().monotonicMicros() - monitored.viewTakenMicros();
  }

  /// Returns the node's counters since startup.
  public Meters.Snapshot counters() {
    return view().addTo(server.counters());
  }

  /// Asks `leader`, the presumed leader of a shard, to transfer leadership to another replica.
  public void transferLeader(NodeId leader, ShardId shard, NodeId to) {
    monitored.enqueueSend(leader, new PaxosMessage.TransferLeader(shard, to));
  }

  /// Pins a shard's leader to a node regardless of load, until the replicas' processes restart. An
  /// empty name removes the pin.
  ///
  /// @return the error message if the pin is invalid
  public Optional<String> pinLeader(ShardId shard, Optional<NodeId> name) {
    Optional<NodeId> node =
        name.map(id -> SiblingMapOperations.memberOf(controlPlane.map(), shard, id));
    ShardLayout layout =
        new ShardLayout(controlPlane.map().shardMap(), controlPlane.map().directory());
    Optional<String> complaint = LeaderConfig.complaint(layout, shard, node);
    if (complaint.isPresent()) {
      return complaint;
    }
    ParticipantMessage pin = new ParticipantMessage.PinLeader(shard, node.orElse(NodeId.NONE));
    layout.shards().stream()
        .filter(s -> s.id().equals(shard))
        .flatMap(s -> s.replicas().stream())
        .forEach(replica -> monitored.enqueueSend(replica, pin));
    return Optional.empty();
  }

  /// Sends an operator's command to every server.
  public void broadcast(PaxosMessage wanted) {
    controlPlane.servers().forEach(server -> monitored.enqueueSend(server, wanted));
  }

  /// Returns the control plane, which holds this node's copy of the cluster map.
  public ControlPlaneService map() {
    return controlPlane;
  }

  /// Returns the labels of the features in use.
  public SortedSet<String> featuresInUse() {
    return server.features().greeting().inUse();
  }

  /// Enables all features that the cluster's servers support.
  ///
  /// @return the reason if the upgrade cannot be finished yet
  public Future<Optional<String>> finishUpgrade() {
    return server.finishUpgrade();
  }

  /// Returns the directory-backed services, including the cluster's users and this node's logins.
  public DirectoryServices directory() {
    return directory;
  }

  /// Adds a user unless the name exists, and requires authentication from then on. Waits for a
  /// majority of the directory.
  ///
  /// @throws IOException if the change is refused
  public void addUser(String name, String password, boolean isAdmin, Collection<Grant> grants)
      throws IOException {
    directory.add(name, password, isAdmin, grants);
  }

  /// Which shards this node leads now.
  public List<NodeView.Replica> ledReplicas() {
    return view().replicas().stream()
        .filter(replica -> replica.ballot().leader().equals(server.self()) && replica.serves())
        .toList();
  }

  public RegionId region() {
    return config.region();
  }

  /// Stops, so that the next start is not reported as following a crash.
  public void stop() {
    stores.stream()
        .filter(RestartReporter.class::isInstance)
        .map(RestartReporter.class::cast)
        .forEach(RestartReporter::markOrderlyStop);
    crash();
  }

  /// Stops at once, as a crash would, and closes the files.
  public void crash() {
    isStopped = true;
    taskRunner.ifPresent(PeriodicTaskRunner::close);
    directory.close();
    controlPlane.close();
    try {
      await(server.close());
    } catch (IOException ignored) {
      // The node stops even if closing fails.
    }
    telemetry.close();
    close(stores);
  }

  static void close(List<AutoCloseable> stores) {
    List<AutoCloseable> lastFirst = new ArrayList<>(stores);
    Collections.reverse(lastFirst);
    for (AutoCloseable store : lastFirst) {
      try {
        store.close();
      } catch (Exception ignored) {
        // Safe to ignore: all data that must be durable has been synced.
      }
    }
  }
}
