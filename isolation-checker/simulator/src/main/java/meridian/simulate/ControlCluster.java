package meridian.simulate;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.node.Input;
import meridian.node.Room;
import meridian.shard.ShardReplica;
import meridian.sim.Chance;
import meridian.sim.Machine;
import meridian.sim.Observer;
import meridian.sim.SimClock;
import meridian.sim.SimDisk;
import meridian.sim.Trace;
import meridian.sim.World;

/// The machines of a run of the control plane: servers that come and go, a standalone coordinator,
/// and their clients.
final class ControlCluster implements Observer, Topology {
  static final NodeId COORDINATOR = new NodeId(70_000);

  private static final long NEAR_MICROS = 100;
  private static final long MEASURE_MICROS = 500_000;
  private static final long OFFSET_MICROS_MAX = 2_000;

  private final ControlPlan plan;
  private final World world;
  private final Oracles oracles;
  private final MapHistory maps = new MapHistory(this);
  private final PeerNetwork peers;
  private final Interference interference;
  private final ControlClients clients;
  private final SortedMap<NodeId, Site> sites = new TreeMap<>();
  private final SortedMap<NodeId, ControlledNode> processes = new TreeMap<>();

  ControlCluster(long seed, ControlPlan plan, Trace trace) {
    this.plan = plan;
    this.world = new World(seed, new Cluster.ProductionWire(), this::oneWayMicros, trace);
    this.oracles = new Oracles(world, plan.layout(), plan.tuning());
    this.peers = new PeerNetwork(world, this::oneWayMicros, new IdentityChecks(this));
    this.interference = new Interference(world, this);
    this.clients = new ControlClients(this);
    world.observe(this);
    world.observe(peers.checks());
    world
        .network()
        .tamper(
            (from, to, message) ->
                admits(from, to) ? interference.delays(from, to, message) : List.of());
    for (ClusterMap.Node node : plan.firstMap().nodes().values()) {
      Volume volume = plan.isOfEarlierRelease() ? Volume.ofEarlierRelease() : new Volume();
      add(new Site(node.id(), node.region(), node.address(), volume));
    }
    RegionId region = site(plan.founders().first()).region();
    add(new Site(COORDINATOR, region, ControlPlan.address(COORDINATOR.number()), new Volume()));
    clients.reconnect();
    measure();
  }

  ControlPlan plan() {
    return plan;
  }

  World world() {
    return world;
  }

  Oracles oracles() {
    return oracles;
  }

  MapHistory maps() {
    return maps;
  }

  PeerNetwork peers() {
    return peers;
  }

  Interference interference() {
    return interference;
  }

  ControlClients clients() {
    return clients;
  }

  boolean exists(NodeId id) {
    return sites.containsKey(id);
  }

  Site site(NodeId id) {
    return Optional.ofNullable(sites.get(id)).orElseThrow();
  }

  Optional<ControlledNode> process(NodeId id) {
    return Optional.ofNullable(processes.get(id));
  }

  /// The servers and the coordinator, without those that are gone for good.
  List<NodeId> nodes() {
    return sites.keySet().stream().filter(id -> !world.machine(id).isDestroyed()).toList();
  }

  @Override
  public List<NodeId> servers() {
    return nodes().stream().filter(NodeId::isServer).toList();
  }

  @Override
  public List<NodeId> coordinators() {
    return nodes();
  }

  @Override
  public List<NodeId> everyone() {
    return Stream.concat(nodes().stream(), clients.machines().stream()).toList();
  }

  @Override
  public boolean has(Ingredient ingredient) {
    return plan.mix().contains(ingredient);
  }

  @Override
  public boolean isSwarm() {
    return true;
  }

  /// The replicas of all running servers.
  Stream<ShardReplica> replicas() {
    return processes.values().stream().flatMap(process -> Replicas.shards(process).stream());
  }

  void trace(String kind, NodeId node, String line) {
    world.trace().event(world.nowMicros(), kind, node, 0, () -> line);
  }

  void count(String fault) {
    world.tally().count("fault: " + fault);
  }

  /// Starts a node on a new machine, and its client.
  void add(Site site) {
    sites.put(site.id(), site);
    addMachine(
            site.id(),
            site,
            boot -> {
              ControlledNode process = new ControlledNode(this, site(site.id()), boot);
              processes.put(site.id(), process);
              return process;
            })
        .boot();
    clients.added(site.id());
  }

  /// A server that has joined listens at another address from its next start on.
  void readdress(NodeId id, HostPort address) {
    sites.put(id, new Site(id, site(id).region(), address, site(id).volume()));
  }

  /// A node is gone for good.
  void remove(NodeId id) {
    world.machine(id).destroy();
    clients.removed(id);
  }

  /// Fills the disk of a server into its headroom, or frees it.
  void setFull(NodeId id, boolean isFull) {
    site(id).setScarce(isFull);
    world.machine(id).disk().room(isFull ? Room.SCARCE : Room.ENOUGH);
  }

  /// Frees the threads of all processes.
  void close() {
    processes.values().forEach(ControlledNode::kill);
  }

  Machine addMachine(NodeId id, SimDisk.Stores stores, Machine.Program program) {
    Chance chance = world.chance("clock of " + id);
    SimClock clock = new SimClock(0, chance.between(-OFFSET_MICROS_MAX, OFFSET_MICROS_MAX));
    return world.add(id, clock, new SimDisk(stores), program);
  }

  @Override
  public void crashed(NodeId machine) {
    Optional.ofNullable(processes.remove(machine)).ifPresent(ControlledNode::kill);
  }

  private long oneWayMicros(NodeId from, NodeId to) {
    NodeId there = ControlClients.home(to);
    return exists(there) ? oneWayMicros(site(ControlClients.home(from)), site(there)) : NEAR_MICROS;
  }

  private long oneWayMicros(Site from, Site to) {
    return from.region().equals(to.region()) ? NEAR_MICROS : plan.farMicros();
  }

  /// Whether a machine exchanges messages with another. Clients need no greeting.
  boolean admits(NodeId one, NodeId other) {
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

  private void measure() {
    for (NodeId node : nodes()) {
      roundTrips(node)
          .forEach(
              (server, micros) -> world.machine(node).arrive(new Input.Measured(server, micros)));
    }
    world.after(MEASURE_MICROS, this::measure);
  }
}
