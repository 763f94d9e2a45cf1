package meridian.simulate.fixed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.TreeMap;
import meridian.control.PeriodicTask;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Node;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.FaultPlan;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.Trace;
import meridian.simulate.workload.SimClient;
import meridian.simulate.workload.SimClients;
import meridian.simulate.workload.SimWatcher;
import meridian.simulate.workload.Workload;

/// The machines of a run with a fixed set of nodes, and their clients.
final class FixedCluster extends SimulatedCluster {

  private static final long DRIFT_PPM_MAX = 200;
  private static final long OFFSET_MICROS_MAX = 5_000;

  private final SimulationPlan plan;
  private final List<Workload> workloads;
  private final SimClients clients;

  /// The records corrupted so far. None is corrupted on two disks, which might hold its only
  /// copies.
  private final SequencedSet<SimStores> rotten = new LinkedHashSet<>();

  private int watchersPerClient;

  FixedCluster(
      long seed,
      SimulationPlan plan,
      ClusterProfile profile,
      List<Workload> workloads,
      Trace trace) {
    super(seed, plan, profile, plan.mix(), trace);
    this.plan = plan;
    this.workloads = workloads;
    var context =
        SimClient.SharedContext.of(this, workloads, plan.thinkMicrosMax(), plan.mixesLevels());
    this.clients = new SimClients(world(), context, plan.coordinators()::contains);
    SeededRandom clocks = world().chance("clocks");
    for (NodeId id : plan.nodes()) {
      NodeMachine site = newSite(id);
      world().add(id, clock(clocks), new SimDisk(site), place(site));
    }
    for (NodeId id : plan.clients()) {
      world().add(id, clock(clocks), new SimDisk(new SimStores(false)), this::client);
    }
  }

  private NodeMachine newSite(NodeId id) {
    boolean isCached = world().chance("cache of " + id).flip();
    SimDataDirectory volume = SimDataDirectory.initial(id, plan.founders(), profile(), isCached);
    volume.stores().limitFor(plan.tuning(), world(), id);
    RegionId region =
        plan.firstMap().node(plan.servers().get(plan.region(id))).orElseThrow().region();
    return new NodeMachine(id, region, InitialClusterConfig.address(id.number()), volume);
  }

  /// Draws a skewed clock. Under a clock bound, each clock's error is up to half of the bound,
  /// including drift and injected steps.
  private SimClock clock(SeededRandom clocks) {
    long bound = plan.clocks().millis();
    boolean isBound = plan.clocks().isKnown();
    long driftMax = isBound ? bound / 2 : DRIFT_PPM_MAX;
    long offsetMax = isBound ? 200 * bound : OFFSET_MICROS_MAX;
    return new SimClock(clocks.between(-driftMax, driftMax), clocks.between(-offsetMax, offsetMax));
  }

  /// Gives each client watchers, which may share a stream at their coordinator.
  void addWatchers(int perClient) {
    watchersPerClient = perClient;
  }

  void boot() {
    world().machines().forEach(Machine::boot);
    measure();
  }

  @Override
  public SimulationPlan plan() {
    return plan;
  }

  /// See [Workload#splitKeyNear].
  Key splitKeyNear(Key drawn) {
    return workloads.getFirst().splitKeyNear(drawn);
  }

  @Override
  public List<NodeId> coordinators() {
    return plan.coordinators();
  }

  @Override
  public List<NodeId> everyone() {
    return plan.everyone();
  }

  @Override
  public boolean isSwarm() {
    return plan.isSwarm();
  }

  @Override
  public long oneWayMicros(NodeId from, NodeId to) {
    return plan.delays().oneWayMicros(from, to);
  }

  @Override
  public long oneWayMicros(NodeMachine from, NodeMachine to) {
    return oneWayMicros(from.id(), to.id());
  }

  /// Always true: messages need no open stream here, so that they can outlive their sender and
  /// cross one-way partitions.
  @Override
  public boolean carries(NodeId one, NodeId other) {
    return true;
  }

  /// Gives half of the coordinators their round-trip times; the rest must measure them.
  @Override
  public Map<NodeId, Long> knownRoundTrips(NodeId node) {
    Map<NodeId, Long> known = new TreeMap<>();
    if (plan.coordinators().indexOf(node) % 2 == 0) {
      plan.servers().forEach(server -> known.put(server, 2 * oneWayMicros(node, server)));
    }
    return known;
  }

  /// Adjusts the intervals of periodic tasks in a swarm run. Nodes fetch the map more often,
  /// because the run has only seconds for its changes. Servers write their reports to the directory
  /// shard less often, because a state transfer of that shard, with the run's tiny chunks, could
  /// not keep up with production's write rate.
  @Override
  public Duration pauseAfter(PeriodicTask task) {
    if (!plan.isSwarm()) {
      return task.pause();
    }
    return switch (task.name()) {
      case "map-sync" -> task.pause().dividedBy(3);
      case "survey" -> task.pause().multipliedBy(10);
      default -> task.pause();
    };
  }

  FaultPlan.Targets targets() {
    List<NodeId> forgetful = new ArrayList<>(plan.everyone());
    forgetful.removeAll(plan.servers());
    List<ShardId> shards = plan.layout().shards().stream().map(ShardMap.Shard::id).toList();
    return new FaultPlan.Targets(plan.servers(), forgetful, plan.sites(), shards);
  }

  /// Returns the largest clock step that a fault may inject, if the run has a clock bound.
  OptionalLong clockFaultMicrosMax() {
    return plan.clocks().isKnown()
        ? OptionalLong.of(50 * plan.clocks().millis())
        : OptionalLong.empty();
  }

  /// Damages a table on a machine's disk.
  void rot(Fault.Rot rot) {
    SimStores disks = machine(rot.node()).volume().stores();
    disks
        .rot(world().chance("rot " + world().nowMicros()), rotten)
        .ifPresent(
            fault ->
                world()
                    .tally()
                    .count(
                        "fault: "
                            + fault.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                            + " in a table"));
  }

  SimClients clients() {
    return clients;
  }

  @Override
  public void close() {
    super.close();
    clients.close();
  }

  private Node client(Machine.Boot boot) {
    int number = plan.clients().indexOf(boot.id());
    Workload workload = workloads.get(number % workloads.size());
    SimClient client = clients.start(boot, plan.nearestTo(boot.id()), workload, number == 0);
    for (int i = 0; i < watchersPerClient; i++) {
      client.add(new SimWatcher(client.session(), this, boot.chance().split("watcher " + i)));
    }
    workload.tasks(client.session(), this, boot.chance().split("tasks")).forEach(client::add);
    return client;
  }
}
