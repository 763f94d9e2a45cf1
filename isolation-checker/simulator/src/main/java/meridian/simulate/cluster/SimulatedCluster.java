package meridian.simulate.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.control.PeriodicTask;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.node.Input;
import meridian.shard.ShardReplica;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.fault.FaultTargets;
import meridian.simulate.fault.MessageFaults;
import meridian.simulate.kernel.CrashNotifier;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.simulate.oracle.Oracles;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.storage.Feature;

/// The servers and coordinators of a run, each a [SimProcess], and the oracles that check them. A
/// subclass adds network delays and clients.
public abstract class SimulatedCluster implements Observer, FaultTargets {
  private static final long MEASURE_MICROS = 500_000;

  private final Set<DisruptionKind> mix;
  private final ClusterProfile profile;
  private final World world;
  private final CheckedMessageCodec codec = new CheckedMessageCodec();

  private final Oracles oracles;
  private final ClusterMapOracle maps = new ClusterMapOracle(this);
  private final PeerNetwork peers;
  private final MessageFaults messageFaults;
  private final SortedMap<NodeId, NodeMachine> machines = new TreeMap<>();
  private final SortedMap<NodeId, SimProcess> processes = new TreeMap<>();

  @SuppressWarnings("this-escape") // Safe: no callback uses `this` before the simulation starts.
  protected SimulatedCluster(
      long seed,
      InitialClusterConfig plan,
      ClusterProfile profile,
      Set<DisruptionKind> mix,
      Trace trace) {
    this.mix = mix;
    this.profile = profile;
    this.world = new World(seed, codec, this::oneWayMicros, trace);

    this.oracles = new Oracles(world, plan.layout(), plan.tuning());
    this.peers = new PeerNetwork(world, this::oneWayMicros, new IdentityChecks(this));
    this.messageFaults = new MessageFaults(world, this);
    world.observe(this);
    if (mix.contains(DisruptionKind.NARROW_LINKS)) {
      world.network().limitBandwidth(world.chance("bandwidth").pick(List.of(250_000L, 2_500_000L)));
    }
    if (mix.contains(DisruptionKind.REFUSED_CONNECTIONS)) {
      world.observe(new CrashNotifier(world));
    }
    world.observe(peers.checks());
    world
        .network()
        .tamper(
            (from, to, message) ->
                carries(from, to) ? messageFaults.delays(from, to, message) : List.of());
  }

  public abstract InitialClusterConfig plan();

  public abstract long oneWayMicros(NodeId from, NodeId to);

  public abstract long oneWayMicros(NodeMachine from, NodeMachine to);

  /// Whether a machine's transport passes messages to and from another.
  public abstract boolean carries(NodeId one, NodeId other);

  /// The round trips to servers that a node knows when it starts.
  public Map<NodeId, Long> knownRoundTrips(NodeId node) {
    return node.isServer() ? Map.of(node, 0L) : Map.of();
  }

  public ClusterProfile profile() {
    return profile;
  }

  /// Returns how long a node waits before it repeats a periodic task.
  public Duration pauseAfter(PeriodicTask task) {
    return task.pause();
  }

  @Override
  public boolean has(DisruptionKind ingredient) {
    return mix.contains(ingredient);
  }

  /// Registers a node's machine, and returns the program that starts its process at each boot.
  public Machine.Program place(NodeMachine site) {
    machines.put(site.id(), site);

    return boot -> {
      SimProcess process = new SimProcess(this, machine(site.id()), boot);
      processes.put(site.id(), process);
      return process;
    };
  }

  /// The newest map that a running node has.
  public ClusterMap map() {
    return processes.values().stream()
        .map(process -> process.local().map())
        .max(Comparator.comparingLong(ClusterMap::changes))
        .orElseGet(plan()::firstMap);
  }

  /// Asks a server to enable a feature once all servers support it. The request does not survive a
  /// restart.
  public void request(Feature feature) {
    processes.values().stream()
        .filter(process -> process.self().isPresent() && !process.isInUse(feature))
        .findFirst()
        .ifPresent(
            process -> process.spawn(() -> process.peer().tell(gate -> gate.request(feature))));
  }

  /// In half of the runs of a current cluster, converts the shard map to pages within a time, as if
  /// it had grown large.
  public void mayConvertMapWithin(long micros) {
    SeededRandom chance = world.chance("map pages");
    if (profile == ClusterProfile.CURRENT && chance.flip()) {
      world.after(chance.skewed(micros), () -> request(Feature.MAP_PAGES));
    }
  }

  public World world() {
    return world;
  }

  public Oracles oracles() {
    return oracles;
  }

  public ClusterMapOracle maps() {
    return maps;
  }

  public PeerNetwork peers() {
    return peers;
  }

  public MessageFaults messageFaults() {
    return messageFaults;
  }

  public boolean exists(NodeId id) {
    return machines.containsKey(id);
  }

  public NodeMachine machine(NodeId id) {
    return Optional.ofNullable(machines.get(id)).orElseThrow();
  }

  public Optional<SimProcess> process(NodeId id) {
    return Optional.ofNullable(processes.get(id));
  }

  /// Returns the servers and standalone coordinators that have not been destroyed.
  public List<NodeId> nodes() {
    return machines.keySet().stream().filter(id -> !world.machine(id).isDestroyed()).toList();
  }

  @Override
  public List<NodeId> servers() {
    return nodes().stream().filter(NodeId::isServer).toList();
  }

  /// The replicas of all running servers.
  public Stream<ShardReplica> replicas() {
    return processes.values().stream()
        .flatMap(process -> ReplicaStateOracle.shards(process).stream());
  }

  public void trace(String kind, NodeId node, String line) {

    world.trace().event(world.nowMicros(), kind, node, 0, () -> line);
  }

  public void count(String fault) {
    world.tally().count("fault: " + fault);
  }

  /// Changes the address of a server that has joined, from its next start on.
  public void readdress(NodeId id, HostPort address) {
    machines.put(id, new NodeMachine(id, machine(id).region(), address, machine(id).volume()));
  }

  /// Frees the threads of all processes.
  public void close() {
    processes.values().forEach(SimProcess::kill);
  }

  @Override
  public void crashed(NodeId machine) {
    Optional.ofNullable(processes.remove(machine)).ifPresent(SimProcess::kill);
  }

  /// Whether a machine exchanges messages with another. Clients always do, since they need no
  /// handshake.
  public boolean admits(NodeId one, NodeId other) {
    return !exists(one)
        || !exists(other)
        || process(one).filter(process -> process.isUp(other)).isPresent();
  }

  SortedMap<NodeId, Long> roundTrips(NodeId from) {
    SortedMap<NodeId, Long> all = new TreeMap<>();
    servers().stream()
        .filter(server -> !server.equals(from) && admits(from, server))
        .forEach(server -> all.put(server, 2 * oneWayMicros(from, server)));
    return all;
  }

  protected boolean answersPings(NodeId from, NodeId to) {
    return world.network().connects(from, to);
  }

  /// Delivers round-trip measurements to all nodes, now and periodically, as production streams do.
  public void measure() {
    for (NodeId node : nodes()) {
      roundTrips(node)
          .forEach(
              (server, micros) -> {
                if (world.machine(server).isRunning() && answersPings(node, server)) {
                  world.machine(node).arrive(new Input.Measured(server, micros));
                }
              });
    }
    world.after(MEASURE_MICROS, this::measure);
  }

  /// Returns the server that hosts a node; by default, the node itself. In production, each
  /// additional node of a multi-node server tells its peers which server hosts it when it connects.
  public NodeId serverOf(NodeId node) {
    return node;
  }

  public CheckedMessageCodec codec() {
    return codec;
  }
}
