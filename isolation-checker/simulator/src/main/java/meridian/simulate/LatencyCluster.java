package meridian.simulate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.coordinate.Coordinator;
import meridian.coordinate.CoordinatorLimits;
import meridian.coordinate.CoordinatorNode;
import meridian.coordinate.Router;
import meridian.latency.LatencyPlan;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.node.Node;
import meridian.paxos.FastPath;
import meridian.shard.Layout;
import meridian.shard.PlacementPolicy;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.sim.Machine;
import meridian.sim.SimClock;
import meridian.sim.SimDisk;
import meridian.sim.Trace;
import meridian.sim.World;

/// A server and a coordinator in each region of a [LatencyPlan], without faults.
final class LatencyCluster {
  private final LatencyPlan plan;
  private final Tuning tuning;
  private final World world;

  LatencyCluster(LatencyPlan plan, FastPath fastPath, boolean followsLoad, long seed) {
    this.plan = plan;
    this.tuning =
        Tuning.DEFAULT
            .withFastPath(fastPath.over(plan.distances()))
            .withPlacement(PlacementPolicy.usual(followsLoad, plan.distances(), new TreeMap<>()));
    this.world = new World(seed, new Cluster.ProductionWire(), plan::way, Trace.silent());
    // As streams do: where nothing breaks, what was sent first arrives first.
    world.network().keepOrder();
    for (int region = 0; region < plan.regions.size(); region++) {
      add(LatencyPlan.server(region), this::server);
      add(LatencyPlan.coordinator(region), this::coordinator);
    }
  }

  /// Tells all running nodes that every shard has the leaderless policy.
  static void makeLeaderless(World world, Layout layout) {
    List<ShardId> shards = layout.map().shards().stream().map(ShardMap.Shard::id).toList();
    var mapped =
        new Input.Mapped(
            layout.map(), layout.directory(), Optional.empty(), Optional.empty(), Map.of(), shards);
    world.machines().forEach(machine -> machine.arrive(mapped));
  }

  World world() {
    return world;
  }

  void add(NodeId id, Machine.Program program) {
    world.add(id, new SimClock(0, 0), new SimDisk(new Disks(true)), program);
  }

  private Node server(Machine.Boot boot) {
    return new ShardNode(
        boot.id(),
        plan.layout,
        tuning,
        new Hlc(Timestamp.ZERO, tuning.clockOffsetMillisMax()),
        Timestamp.ZERO,
        boot.log().recovered(),
        boot.state(),
        boot.chance(),
        boot.now());
  }

  private Node coordinator(Machine.Boot boot) {
    Hlc hlc = new Hlc(Timestamp.ZERO, Tuning.DEFAULT.clockOffsetMillisMax());
    Router router = new Router(plan.layout, plan.distances(boot.id()));
    Coordinator coordinator =
        new Coordinator(
            boot.id(),
            plan.regions.get(plan.region(boot.id())),
            hlc,
            router,
            CoordinatorLimits.DEFAULT);
    return new CoordinatorNode(coordinator, hlc, plan.regions.size());
  }
}
