package meridian.server.host;

import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.config.ChecksummedJson;
import meridian.config.ClusterFile;
import meridian.config.LeaderConfig;
import meridian.config.LiveClockSettings;
import meridian.config.LiveSettings;
import meridian.config.MapFile;
import meridian.config.NodeConfig;
import meridian.control.ControlPlaneHost;
import meridian.control.LocalReplica;
import meridian.control.ReplicaCensus;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryState;
import meridian.directory.SiblingMapOperations;
import meridian.identity.Epoch;
import meridian.identity.Gatekeeper;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.paxos.PaxosMessage;
import meridian.runtime.Cluster;
import meridian.runtime.GatekeeperView;
import meridian.runtime.PeerStatus;
import meridian.runtime.grpc.NodeServer;
import meridian.storage.Feature;
import meridian.storage.lmdb.DataDirectory;

/// Gives the control plane the clock, files and connections of a real process.
final class ProcessControlPlaneHost implements ControlPlaneHost {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// The file that stores the latest map for the next start, when the servers in the cluster file
  /// may all be gone.
  private static final String MAP_FILE = "MAP";

  private static final System.Logger LOG = System.getLogger("meridian.cluster");

  private record Running(
      NodeServer server,
      Supplier<List<NodeView.Replica>> view,
      Consumer<PaxosMessage> tellAll,
      BiConsumer<NodeId, Message> tellOne,
      ReplicaCensus census) {}

  private final NodeConfig config;
  private final GatekeeperView features;
  private final ClusterMap ofFile;
  private final CompletableFuture<Running> running = new CompletableFuture<>();

  ProcessControlPlaneHost(NodeConfig config, GatekeeperView features) {
    this.config = config;
    this.features = features;
    this.ofFile = first(config.cluster());
  }

  private static ClusterMap first(ClusterFile cluster) {
    SortedMap<NodeId, ClusterMap.Node> nodes = new TreeMap<>();
    for (Cluster.Member member : cluster.nodes()) {
      nodes.put(
          member.id(),
          new ClusterMap.Node(
              member.id(), member.region(), member.address(), 0, ClusterMap.State.IN));
    }
    SortedMap<ShardId, ClusterMap.Shard> shards = new TreeMap<>();
    for (ShardMap.Shard shard : cluster.layout().shards()) {
      shards.put(shard.id(), new ClusterMap.Shard(shard, 0));
    }
    return new ClusterMap(0, nodes, shards);
  }

  /// Attaches the running node. Called once it is listening.
  void begin(
      NodeServer server,
      Supplier<List<NodeView.Replica>> view,
      Consumer<PaxosMessage> tellAll,
      BiConsumer<NodeId, Message> tellOne,
      ReplicaCensus census) {
    running.complete(new Running(server, view, tellAll, tellOne, census));
  }

  NodeServer server() {
    return running.join().server();
  }

  /// Returns the map on disk, or else the cluster file's initial map.
  ClusterMap load() {
    return load(config);
  }

  static ClusterMap load(NodeConfig config) {
    ClusterMap ofFile = first(config.cluster());
    return config
        .data()
        .flatMap(
            data ->
                ChecksummedJson.read(
                    data, MAP_FILE, () -> DataDirectory.cipher(data, config.storageKeys())))
        .map(json -> MapFile.read(json, ofFile))
        .orElse(ofFile);
  }

  @Override
  public void store(ClusterMap map) {
    config
        .data()
        .ifPresent(
            data ->
                ChecksummedJson.write(
                    data,
                    MAP_FILE,
                    MapFile.write(map).encodePrettily() + "\n",
                    DataDirectory.cipher(data, config.storageKeys())));
  }

  @Override
  public Optional<NodeId> self() {
    return config.node();
  }

  @Override
  public Optional<HostPort> address() {
    return config
        .enrollment()
        .advertise()
        .or(() -> Optional.of(config.listen()))
        .filter(listen -> !listen.isAnyAddress());
  }

  @Override
  public ClusterMap firstMap() {
    return ofFile;
  }

  @Override
  public ClockBound wantedClocks(ClusterMap map) {
    return new LiveClockSettings(config.cluster(), map).wanted();
  }

  @Override
  public Database directory() {
    return server().directory();
  }

  @Override
  public List<LocalReplica> replicas() {
    return running.join().view().get().stream().map(NodeView.Replica::local).toList();
  }

  @Override
  public boolean isUp(NodeId other) {
    PeerStatus peer = server().peers().get(other);
    return config.node().filter(other::equals).isPresent() || (peer != null && peer.connected());
  }

  @Override
  public SortedMap<NodeId, Long> roundTripMicros() {
    SortedMap<NodeId, Long> all = new TreeMap<>();
    server().peers().values().stream()
        .filter(peer -> peer.node().isServer())
        .forEach(peer -> peer.rttMicros().ifPresent(micros -> all.put(peer.node(), micros)));
    return all;
  }

  @Override
  public OptionalLong spareBytes() {
    return server().driver().diskStatus().stream()
        // Skip the placeholder before the first measurement, which reports enough space but zero
        // free bytes.
        .filter(disk -> disk.room() != DiskSpaceLevel.ENOUGH || disk.freeBytes() > 0)
        .mapToLong(
            disk ->
                disk.room() == DiskSpaceLevel.ENOUGH
                    ? Math.max(0, disk.freeBytes() - config.headroomBytes())
                    : 0)
        .findFirst();
  }

  @Override
  public void broadcast(PaxosMessage message) {
    running.join().tellAll().accept(message);
  }

  @Override
  public ReplicaCensus census() {
    return running.join().census();
  }

  @Override
  public void follow(ClusterMap now) {
    NodeServer server = server();
    List<Cluster.Member> members =
        now.nodes().values().stream()
            .filter(any -> any.state() != ClusterMap.State.RETIRED)
            .map(
                any ->
                    new Cluster.Member(
                        any.id(), any.region(), any.address().host(), any.address().port()))
            .toList();
    // The map lists ephemeral ports as 0. The launcher of such nodes supplies their addresses.
    server.join(new Cluster(members.stream().filter(member -> member.port() != 0).toList()));
    server.retirePeers(
        now.nodes().values().stream()
            .filter(any -> any.state() == ClusterMap.State.RETIRED)
            .map(ClusterMap.Node::id)
            .toList());
    server.followRecovery(
        RecoveryState.finishedEpoch(now),
        RebuildHistory.of(now).serial(),
        now.nodes().values().stream()
            .filter(any -> any.address().port() != 0)
            .collect(Collectors.toMap(ClusterMap.Node::id, ClusterMap.Node::address)));
    LeaderConfig leaders =
        LiveSettings.leaders(config.cluster().leaders(), now.wishes().settings());
    server.learn(
        new Input.Mapped(
            now.shardMap(),
            now.directory(),
            Optional.of(
                new Input.Mapped.Leading(leaders.followLoad(), pinnedMembers(leaders, now))),
            clocksOf(now),
            now.configurations(),
            now.leaderlessShards(),
            now.preferredLeaders()));
  }

  @Override
  public SortedMap<ShardId, NodeId> pinnedLeaders(ClusterMap map) {
    return pinnedMembers(
        LiveSettings.leaders(config.cluster().leaders(), map.wishes().settings()), map);
  }

  /// Resolves each leader pin that names a server to the node on it that holds the replica.
  private static SortedMap<ShardId, NodeId> pinnedMembers(LeaderConfig leaders, ClusterMap map) {
    SortedMap<ShardId, NodeId> pins = new TreeMap<>(leaders.pins());
    pins.replaceAll((shard, name) -> SiblingMapOperations.memberOf(map, shard, name));
    return pins;
  }

  private Optional<Input.Mapped.Clocks> clocksOf(ClusterMap now) {
    ClockRule rule = new LiveClockSettings(config.cluster(), now).rule();
    Settings closing = config.tuning().withClockBound(rule.bound()).settings();
    return Optional.of(
            new Input.Mapped.Clocks(rule, closing.closedLagMillis(), closing.closeMicros()))
        .filter(any -> rule.isChanged());
  }

  @Override
  public boolean isInUse(Feature feature) {
    return features.isInUse(feature);
  }

  @Override
  public void begin(Feature feature, List<NodeId> lost) throws ChangeRefusedException {
    Optional<String> complaint =
        server()
            .askWithAll(gatekeeper -> gatekeeper.enable(feature, lost))
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    if (complaint.isPresent()) {
      throw ChangeRefusedException.temporary(complaint.get());
    }
  }

  @Override
  public Set<NodeId> roster() {
    return askGatekeeper(gatekeeper -> gatekeeper.greeting().identity().roster().disks().keySet());
  }

  @Override
  public void retireInRoster(NodeId server) {
    var _ =
        askGatekeeper(
            gatekeeper -> {
              gatekeeper.retired(List.of(server));
              return true;
            });
  }

  @Override
  public void send(NodeId server, Message message) {
    running.join().tellOne().accept(server, message);
  }

  @Override
  public Epoch epoch() {
    return features.epoch();
  }

  @Override
  public long randomLong() {
    return RANDOM.nextLong();
  }

  @Override
  public int reportedRebuilds() {
    return features.greeting().rebuilds();
  }

  @Override
  public <T> T askGatekeeper(Function<Gatekeeper, T> call) {
    return server().ask(call).toCompletionStage().toCompletableFuture().join();
  }

  @Override
  public void force(Feature feature) {
    server().forceEnable(feature).toCompletionStage().toCompletableFuture().join();
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public Instant wallTime() {
    return Instant.now();
  }

  @Override
  public void sleep(Duration duration) throws ChangeRefusedException {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw ChangeRefusedException.temporary("this node is stopping: ask another");
    }
  }

  @Override
  public boolean isStopping() {
    return Thread.currentThread().isInterrupted();
  }

  @Override
  public void log(Level level, String line) {
    LOG.log(level, "{0}", line);
  }
}
