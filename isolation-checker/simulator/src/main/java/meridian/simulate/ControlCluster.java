package meridian.simulate;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.coordinate.Coordinator;
import meridian.coordinate.CoordinatorNode;
import meridian.coordinate.Patience;
import meridian.coordinate.Router;
import meridian.coordinate.ServerNode;
import meridian.directory.ClusterMap;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.FirstSleep;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Room;
import meridian.rights.Gate;
import meridian.server.MapFile;
import meridian.shard.ShardNode;
import meridian.sim.Chance;
import meridian.sim.Machine;
import meridian.sim.Observer;
import meridian.sim.SimClock;
import meridian.sim.SimDisk;
import meridian.sim.SimNetwork.Rule;
import meridian.sim.Trace;
import meridian.sim.World;
import meridian.storage.StoreUnusable;

/// The machines of a run of the control plane: servers that come and go, a standalone coordinator,
/// and a client for each.
final class ControlCluster implements Observer {
  static final NodeId COORDINATOR = new NodeId(70_000);

  /// The number of a client is that of its node, plus this.
  private static final long CLIENTS_FROM = 100_000;

  private static final long NEAR_MICROS = 100;
  private static final long MEASURE_MICROS = 500_000;
  private static final long OFFSET_MICROS_MAX = 2_000;

  /// What outlasts the processes of a node.
  static final class Site {
    private final NodeId id;
    private final RegionId region;
    private Optional<String> mapFile = Optional.empty();
    private boolean isMapFileBroken;
    private Optional<ShardId> withheld = Optional.empty();
    private boolean isFull;
    private boolean isGone;

    private Site(NodeId id, RegionId region) {
      this.id = id;
      this.region = region;
    }

    NodeId id() {
      return id;
    }

    RegionId region() {
      return region;
    }

    ClusterMap load(ClusterMap first) {
      return mapFile.map(text -> MapFile.read(new JsonObject(text), first)).orElse(first);
    }

    void store(ClusterMap map) {
      if (isMapFileBroken) {
        throw new StoreUnusable("MAP cannot be written");
      }
      mapFile = Optional.of(MapFile.write(map).encode()).filter(any -> id.isServer());
    }

    boolean isFull() {
      return isFull;
    }

    void setMapFileBroken(boolean isBroken) {
      isMapFileBroken = isBroken;
    }

    /// The shard whose replica here gets no messages of its group, and so falls behind.
    Optional<ShardId> withheld() {
      return withheld;
    }

    void setWithheld(Optional<ShardId> shard) {
      withheld = shard;
    }
  }

  private final ControlPlan plan;
  private final World world;
  private final Workload workload = new ListAppend();
  private final History history = new History();
  private final MapHistory maps = new MapHistory(this);
  private final SortedMap<NodeId, Site> sites = new TreeMap<>();
  private final SortedMap<NodeId, ControlledNode> processes = new TreeMap<>();
  private final SortedMap<NodeId, ControlClient> clients = new TreeMap<>();

  ControlCluster(long seed, ControlPlan plan, Trace trace) {
    this.plan = plan;
    this.world = new World(seed, new Cluster.ProductionWire(), this::oneWayMicros, trace);
    world.observe(this);
    plan.firstMap().nodes().values().forEach(node -> add(node.id(), node.region()));
    add(COORDINATOR, site(new NodeId(1)).region());
    measure();
  }

  ControlPlan plan() {
    return plan;
  }

  World world() {
    return world;
  }

  Workload workload() {
    return workload;
  }

  History history() {
    return history;
  }

  MapHistory maps() {
    return maps;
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

  ControlClient client(NodeId node) {
    return Optional.ofNullable(clients.get(node)).orElseThrow();
  }

  List<ControlClient> clients() {
    return List.copyOf(clients.values());
  }

  /// The servers and the coordinator, without those that are gone for good.
  List<NodeId> nodes() {
    return sites.values().stream().filter(site -> !site.isGone).map(Site::id).toList();
  }

  List<NodeId> servers() {
    return nodes().stream().filter(NodeId::isServer).toList();
  }

  void trace(String kind, NodeId node, String line) {
    world.trace().event(world.nowMicros(), kind, node, 0, () -> line);
  }

  /// Starts a node on a new machine, and its client.
  void add(NodeId id, RegionId region) {
    Site site = new Site(id, region);
    sites.put(id, site);
    machine(id, boot -> start(site, boot)).boot();
    machine(new NodeId(CLIENTS_FROM + id.number()), boot -> startClient(id, boot)).boot();
  }

  /// A server is gone for good.
  void remove(NodeId id) {
    site(id).isGone = true;
    client(id).setWorking(false);
    world.machine(id).crash();
  }

  /// Fills the disk of a server into its headroom, or frees it.
  void setFull(NodeId id, boolean isFull) {
    site(id).isFull = isFull;
    world.machine(id).disk().room(isFull ? Room.SCARCE : Room.ENOUGH);
  }

  /// Frees the threads of all processes.
  void close() {
    processes.values().forEach(ControlledNode::kill);
  }

  private Machine machine(NodeId id, Machine.Program program) {
    Chance chance = world.chance("clock of " + id);
    SimClock clock = new SimClock(0, chance.between(-OFFSET_MICROS_MAX, OFFSET_MICROS_MAX));
    return world.add(id, clock, new SimDisk(new Disks(false)), program);
  }

  private Node startClient(NodeId node, Machine.Boot boot) {
    ControlClient client = new ControlClient(boot, node, workload, history, world::nowMicros);
    clients.put(node, client);
    return client;
  }

  private Node start(Site site, Machine.Boot boot) {
    Timestamp bound = site.id.isServer() ? boot.log().recoveredClockBound() : Timestamp.ZERO;
    Hlc hlc = new Hlc(bound, plan.tuning().clockOffsetMillisMax());
    Coordinator coordinator =
        new Coordinator(
            site.id,
            site.region,
            hlc,
            new Router(plan.layout(), Map.of()),
            Patience.DEFAULT,
            ControlPlan.rule(site.load(plan.firstMap())),
            feature -> true,
            Gate.OPEN,
            (request, client) -> Optional.empty());
    Node node =
        site.id.isServer()
            ? server(boot, hlc, coordinator)
            : new CoordinatorNode(coordinator, hlc, plan.firstMap().nodes().size());
    ControlledNode process = new ControlledNode(this, site, boot, node);
    processes.put(site.id, process);
    return process;
  }

  private Node server(Machine.Boot boot, Hlc hlc, Coordinator coordinator) {
    ShardNode shards =
        new ShardNode(
            boot.id(),
            plan.layout(),
            plan.tuning(),
            hlc,
            boot.log().recoveredClockBound(),
            boot.log().recovered(),
            boot.state(),
            boot.chance(),
            boot.now());
    long connectedMicros = world.nowMicros() + boot.chance().split("streams").between(0, 1_200_000);
    return new FirstSleep(
        new ServerNode(shards, coordinator),
        boot.log().recovered().isEmpty(),
        () -> world.nowMicros() >= connectedMicros);
  }

  @Override
  public void crashed(NodeId machine) {
    Optional.ofNullable(processes.remove(machine)).ifPresent(ControlledNode::kill);
    client(machine).disconnect();
  }

  private long oneWayMicros(NodeId from, NodeId to) {
    return region(from).equals(region(to)) ? NEAR_MICROS : plan.farMicros();
  }

  private RegionId region(NodeId machine) {
    return site(new NodeId(machine.number() % CLIENTS_FROM)).region();
  }

  /// Whether one of two nodes has the other in its map, and neither has it as retired. A client
  /// always reaches its node.
  boolean areDialled(NodeId one, NodeId other) {
    if (one.equals(other) || !exists(other)) {
      return true;
    }
    Optional<ClusterMap.State> there = state(one, other);
    Optional<ClusterMap.State> back = state(other, one);
    Optional<ClusterMap.State> retired = Optional.of(ClusterMap.State.RETIRED);
    return (there.isPresent() || back.isPresent())
        && !there.equals(retired)
        && !back.equals(retired);
  }

  private Optional<ClusterMap.State> state(NodeId at, NodeId of) {
    return process(at).flatMap(process -> process.followed().node(of)).map(ClusterMap.Node::state);
  }

  /// Whether a node has a working stream to another.
  boolean areConnected(NodeId one, NodeId other) {
    return one.equals(other)
        || (exists(other)
            && world.machine(other).isRunning()
            && areDialled(one, other)
            && world.network().rules().stream().noneMatch(rule -> cuts(rule, one, other)));
  }

  private static boolean cuts(Rule rule, NodeId one, NodeId other) {
    return rule.lossPpm() == Rule.ALL
        && ((rule.from().contains(one) && rule.to().contains(other))
            || (rule.from().contains(other) && rule.to().contains(one)));
  }

  SortedMap<NodeId, Long> roundTrips(NodeId from) {
    SortedMap<NodeId, Long> all = new TreeMap<>();
    servers().stream()
        .filter(server -> !server.equals(from) && areConnected(from, server))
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
