package meridian.simulate;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.codec.MessageCodec;
import meridian.coordinate.Coordinator;
import meridian.coordinate.CoordinatorNode;
import meridian.coordinate.Patience;
import meridian.coordinate.Router;
import meridian.model.Hlc;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.FirstSleep;
import meridian.node.Input;
import meridian.node.Node;
import meridian.sim.Chance;
import meridian.sim.Fault;
import meridian.sim.FaultPlan;
import meridian.sim.Machine;
import meridian.sim.Observer;
import meridian.sim.SimClock;
import meridian.sim.SimDisk;
import meridian.sim.SimNetwork;
import meridian.sim.Wire;
import meridian.sim.World;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.wire.BadMessage;

/// The machines of a run, what runs on them, and the oracles that look on.
final class Cluster {
  /// The production codec. Now and then it is asked to prove that nothing got lost on the way.
  static final class ProductionWire implements Wire {
    private static final long MESSAGES_PER_PROOF = 16;

    private long messages;

    @Override
    public byte[] encode(Message message) {
      byte[] bytes = MessageCodec.encode(message);
      if (messages++ % MESSAGES_PER_PROOF == 0) {
        Message decoded = decode(bytes);
        Invariant.check(decoded.equals(message), "encoded %s, decoded %s", message, decoded);
      }
      return bytes;
    }

    @Override
    public Message decode(byte[] bytes) {
      try {
        return MessageCodec.decode(bytes);
      } catch (BadMessage bad) {
        throw new IllegalStateException("what was encoded cannot be decoded", bad);
      }
    }
  }

  private static final long DRIFT_PPM_MAX = 200;
  private static final long OFFSET_MICROS_MAX = 5_000;
  private static final long MEASURE_MICROS = 500_000;
  private static final long CONNECTED_MICROS_MAX = 1_200_000;
  private static final long LIVES_PER_CLIENT = 1_000_000;

  private final World world;
  private final Plan plan;
  private final List<Workload> workloads;
  private final Stage stage;
  private final Oracles oracles;

  /// What clients tell each other of what they have seen.
  private final SimClient.Tokens tokens = new SimClient.Tokens();

  /// The client process that runs on a machine, or ran there last.
  private final SortedMap<NodeId, SimClient> clients = new TreeMap<>();

  /// The router of the coordinator that runs on a machine, or ran there last.
  private final SortedMap<NodeId, Router> routers = new TreeMap<>();

  /// No record is damaged on two disks: they might hold its only copies.
  private final Set<ByteBuffer> rotten = new HashSet<>();

  Cluster(World world, Plan plan, List<Workload> workloads, Stage stage) {
    this.world = world;
    this.plan = plan;
    this.workloads = workloads;
    this.stage = stage;
    this.oracles = new Oracles(world, plan.layout(), plan.tuning());
    world.observe(new Streams());
    Chance clocks = world.chance("clocks");
    plan.servers().forEach(id -> add(id, clocks, this::server));
    if (!plan.serversCoordinate()) {
      plan.coordinators().forEach(id -> add(id, clocks, this::coordinator));
    }
    plan.clients().forEach(id -> add(id, clocks, this::client));
  }

  /// With a clock bound, clocks are nearly as wrong as it allows: half of it each, less what drift
  /// and steps come to.
  private void add(NodeId id, Chance clocks, Machine.Program program) {
    long bound = plan.clocks().millis();
    boolean isBound = plan.clocks().isKnown();
    long driftMax = isBound ? bound / 2 : DRIFT_PPM_MAX;
    long offsetMax = isBound ? 200 * bound : OFFSET_MICROS_MAX;
    SimClock clock =
        new SimClock(clocks.between(-driftMax, driftMax), clocks.between(-offsetMax, offsetMax));
    boolean isCached = world.chance("cache of " + id).flip();
    Disks disks = new Disks(isCached).limitedFor(plan.tuning(), world, id);
    world.add(id, clock, new SimDisk(disks), program);
  }

  void boot() {
    world.machines().forEach(Machine::boot);
    measure();
  }

  /// Tells nodes how far servers are, as the streams of production do.
  private void measure() {
    for (NodeId node : plan.nodes()) {
      distances(node)
          .forEach(
              (server, micros) -> world.machine(node).arrive(new Input.Measured(server, micros)));
    }
    world.after(MEASURE_MICROS, this::measure);
  }

  /// Round trips to all servers.
  private Map<NodeId, Long> distances(NodeId from) {
    Map<NodeId, Long> distances = new TreeMap<>();
    SimNetwork.Delays delays = plan.delays();
    plan.servers().forEach(id -> distances.put(id, 2 * delays.oneWayMicros(from, id)));
    return distances;
  }

  FaultPlan.Targets targets() {
    List<NodeId> forgetful = new ArrayList<>(plan.everyone());
    forgetful.removeAll(plan.servers());
    List<ShardId> shards = plan.layout().shards().stream().map(ShardMap.Shard::id).toList();
    return new FaultPlan.Targets(plan.servers(), forgetful, plan.sites(), shards);
  }

  Oracles oracles() {
    return oracles;
  }

  /// How far a clock may be put forward or back at once, if somebody vouches for them.
  OptionalLong clockFaultMicrosMax() {
    return plan.clocks().isKnown()
        ? OptionalLong.of(50 * plan.clocks().millis())
        : OptionalLong.empty();
  }

  /// Damages something on the disk of a machine.
  void rot(Fault.Rot rot) {
    Disks disks = (Disks) world.machine(rot.node()).disk().stores();
    disks.rot(world.chance("rot " + world.nowMicros()), rotten);
  }

  /// The map by which a coordinator routes.
  ShardMap mapAt(NodeId coordinator) {
    return Objects.requireNonNull(routers.get(coordinator)).map();
  }

  boolean clientsIdle() {
    return clients.values().stream().allMatch(SimClient::isIdle);
  }

  private Node server(Machine.Boot boot) {
    Hlc hlc = Nodes.hlc(boot, plan.tuning());
    return sleeping(
        boot, Nodes.server(boot, plan.layout(), plan.tuning(), hlc, coordinator(boot, hlc)));
  }

  /// As in production: streams stand a while after the first start, sooner or later.
  private Node sleeping(Machine.Boot boot, Node node) {
    long after = world.chance("streams of " + boot.id()).between(0, CONNECTED_MICROS_MAX);
    long connectedMicros = world.nowMicros() + after;
    return new FirstSleep(
        node, boot.log().recovered().isEmpty(), () -> world.nowMicros() >= connectedMicros);
  }

  private Node coordinator(Machine.Boot boot) {
    Hlc hlc = Nodes.hlc(boot, plan.tuning());
    return new CoordinatorNode(coordinator(boot, hlc), hlc, plan.servers().size());
  }

  private Coordinator coordinator(Machine.Boot boot, Hlc hlc) {
    // Every other one finds out by itself how far servers are.
    boolean isTold = plan.coordinators().indexOf(boot.id()) % 2 == 0;
    Router router = new Router(plan.layout(), isTold ? distances(boot.id()) : Map.of());
    routers.put(boot.id(), router);
    return new Coordinator(
        boot.id(),
        new RegionId("region-" + plan.region(boot.id())),
        hlc,
        router,
        Patience.DEFAULT,
        plan.clocks());
  }

  /// Frees the threads and connections that clients of SQL have.
  void endClients() {
    clients.values().forEach(SimClient::abandon);
  }

  private Node client(Machine.Boot boot) {
    int number = plan.clients().indexOf(boot.id());
    long name = boot.id().number() * LIVES_PER_CLIENT + boot.life();
    List<NodeId> coordinators = plan.nearestTo(boot.id());
    Session session =
        new Session(SessionConfig.of(coordinators.size()), name, boot.chance().split("session"));
    SimClient client =
        new SimClient(
            session,
            name,
            coordinators,
            workloads.get(number % workloads.size()),
            new SimClient.Setting(
                stage,
                oracles.history(),
                oracles.outcomes(),
                oracles.promises(),
                tokens,
                world::nowMicros,
                plan.thinkMicrosMax(),
                plan.mixesLevels(),
                plan.clocks().isKnown(),
                plan.has(Ingredient.IMPATIENT_CLIENTS)),
            boot.chance().split("client"),
            number == 0);
    clients.put(boot.id(), client);
    return client;
  }

  /// Tells clients when the stream to a coordinator has broken, and the history when a client is
  /// gone.
  private final class Streams implements Observer {
    @Override
    public void crashed(NodeId machine) {
      SimClient client = clients.get(machine);
      if (client != null) {
        client.abandon();
      }
      if (plan.coordinators().contains(machine)) {
        Input lost = new Input.Deliver(machine, Timestamp.ZERO, new SimClient.StreamLost());
        plan.clients().forEach(id -> world.machine(id).arrive(lost));
      }
    }
  }
}
