package meridian.simulate.control;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.node.DiskSpaceLevel;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.Trace;

/// The machines of a control-plane run: a changing set of servers, a standalone coordinator, and
/// their clients.
public final class ControlCluster extends SimulatedCluster {
  public static final NodeId COORDINATOR = new NodeId(70_000);

  private static final long NEAR_MICROS = 100;
  private static final long OFFSET_MICROS_MAX = 2_000;
  private static final long BUNCH_MICROS = 500_000;

  private final ControlPlan plan;
  private final ControlClients clients;
  private final Map<NodeId, NodeId> serverOfSibling = new TreeMap<>();
  private long bunchMicros;

  public ControlCluster(long seed, ControlPlan plan, Trace trace) {
    super(seed, plan, plan.profile(), plan.mix(), trace);
    this.plan = plan;
    this.clients = new ControlClients(this);
    for (ClusterMap.Node node : plan.firstMap().nodes().values()) {
      SimDataDirectory volume =
          SimDataDirectory.initial(node.id(), plan.founders(), plan.profile(), false);
      add(new NodeMachine(node.id(), node.region(), node.address(), volume));
    }
    RegionId region = machine(plan.founders().first()).region();
    add(
        new NodeMachine(
            COORDINATOR,
            region,
            InitialClusterConfig.address(COORDINATOR.number()),
            new SimDataDirectory()));
    clients.reconnect();
    measure();
  }

  @Override
  public ControlPlan plan() {
    return plan;
  }

  ControlClients clients() {
    return clients;
  }

  @Override
  public List<NodeId> coordinators() {
    return nodes();
  }

  @Override
  public List<NodeId> everyone() {
    return Stream.concat(nodes().stream(), clients.running().machines().stream()).toList();
  }

  @Override
  public boolean isSwarm() {
    return true;
  }

  /// Starts a node on a new machine, and its client.
  void add(NodeMachine machine) {
    Machine added = addMachine(machine.id(), machine, place(machine));
    added.bunchRequests(bunchMicros);
    added.boot();
    clients.added(machine.id());
  }

  /// Makes requests reach all present and future nodes in bunches, so that they form groups.
  void bunchRequests() {
    bunchMicros = BUNCH_MICROS;
    nodes().forEach(node -> world().machine(node).bunchRequests(bunchMicros));
  }

  void addSibling(NodeId server, NodeMachine machine) {
    serverOfSibling.put(machine.id(), server);
    add(machine);
  }

  @Override
  public NodeId serverOf(NodeId node) {
    return serverOfSibling.getOrDefault(node, node);
  }

  /// The nodes in the same process as a node, including itself.
  List<NodeId> colocated(NodeId node) {
    NodeId server = serverOf(node);
    return nodes().stream().filter(any -> serverOf(any).equals(server)).toList();
  }

  /// Destroys a node permanently, with its dedicated client.
  void remove(NodeId id) {
    world().machine(id).destroy();
    clients.removed(id);
  }

  /// Sets whether a server's free disk space is below its configured headroom.
  void setFull(NodeId id, boolean isFull) {
    machine(id).setScarce(isFull);
    world().machine(id).disk().room(isFull ? DiskSpaceLevel.SCARCE : DiskSpaceLevel.ENOUGH);
  }

  Machine addMachine(NodeId id, SimDisk.Stores stores, Machine.Program program) {
    SeededRandom chance = world().chance("clock of " + id);
    SimClock clock = new SimClock(0, chance.between(-OFFSET_MICROS_MAX, OFFSET_MICROS_MAX));
    return world().add(id, clock, new SimDisk(stores), program);
  }

  @Override
  public long oneWayMicros(NodeId from, NodeId to) {
    NodeId there = ControlClients.home(to);
    return exists(there)
        ? oneWayMicros(machine(ControlClients.home(from)), machine(there))
        : NEAR_MICROS;
  }

  @Override
  public long oneWayMicros(NodeMachine from, NodeMachine to) {
    return from.region().equals(to.region()) ? NEAR_MICROS : plan.farMicros();
  }

  @Override
  public boolean carries(NodeId one, NodeId other) {
    return admits(one, other);
  }
}
