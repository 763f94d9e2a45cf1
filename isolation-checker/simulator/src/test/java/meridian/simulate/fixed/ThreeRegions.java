package meridian.simulate.fixed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.assembly.NodeAssembly;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.simulate.cluster.CheckedMessageCodec;
import meridian.simulate.cluster.NodeAssemblyFactory;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.txn.CallbackResult;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import meridian.txn.ProgramResult;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;
import meridian.txn.TxnBody;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;

/// A simulated cluster without random faults. It has three regions with one server each, and two
/// shards led from the second and third. The first region, or each of the first two, has a
/// coordinator and a client.
public final class ThreeRegions {
  public static final long SECONDS = 1_000_000;
  public static final List<NodeId> SERVERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  static final List<NodeId> COORDINATORS = List.of(new NodeId(70_000), new NodeId(70_001));

  /// A key of the first shard, and one of the second.
  public static final Key A = Key.utf8("a");

  static final Key Z = Key.utf8("z");

  static final List<NodeId> CLIENTS = List.of(new NodeId(80_000), new NodeId(80_001));
  private static final long[][] ONE_WAY_MICROS = {
    {100, 40_000, 60_000}, {40_000, 100, 50_000}, {60_000, 50_000, 100}
  };

  public static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(
              1,
              List.of(
                  new ShardMap.Shard(
                      new ShardId(1), KeyRange.of(Key.EMPTY, Key.utf8("m")), 1, rotated(1)),
                  new ShardMap.Shard(new ShardId(2), KeyRange.from(Key.utf8("m")), 1, rotated(2)))),
          SERVERS);

  private static List<NodeId> rotated(int first) {
    return List.of(SERVERS.get(first), SERVERS.get((first + 1) % 3), SERVERS.get((first + 2) % 3));
  }

  public final World world;

  private final SimNetwork.Delays delays;
  private final Tuning tuning;
  private final ClockBound clocks;
  private final boolean serversCoordinate;
  private final List<Client> clients = new ArrayList<>();

  /// Starts the cluster, and waits until it has leaders.
  ///
  /// @param places the number of regions that have a coordinator and a client
  public ThreeRegions(int places, Tuning tuning, ClockBound clocks) {
    this(places, tuning, clocks, false);
  }

  /// @param serversCoordinate whether servers also run coordinators, to which programs can be
  ///   forwarded
  ThreeRegions(int places, Tuning tuning, ClockBound clocks, boolean serversCoordinate) {
    this(places, tuning, clocks, serversCoordinate, ThreeRegions::oneWayMicros);
  }

  /// Starts the cluster with custom network delays.
  ThreeRegions(
      int places,
      Tuning tuning,
      ClockBound clocks,
      boolean serversCoordinate,
      SimNetwork.Delays delays) {
    this.world = new World(1, new CheckedMessageCodec(), delays, Trace.silent());
    this.delays = delays;
    this.serversCoordinate = serversCoordinate;
    this.tuning = tuning;
    this.clocks = clocks;
    // Delivers messages in order, as unbroken streams do.
    world.network().keepOrder();
    SERVERS.forEach(id -> add(id, this::server));
    COORDINATORS.subList(0, places).forEach(id -> add(id, this::coordinator));
    for (int place = 0; place < places; place++) {
      Client client = new Client(place, COORDINATORS.get(place));
      clients.add(client);
      add(CLIENTS.get(place), boot -> client);
    }
    world.machines().forEach(Machine::boot);
    run(5 * SECONDS);
  }

  static int region(NodeId id) {
    return Math.max(
        Math.max(SERVERS.indexOf(id), COORDINATORS.indexOf(id)), Math.max(0, CLIENTS.indexOf(id)));
  }

  static long oneWayMicros(NodeId from, NodeId to) {
    return ONE_WAY_MICROS[region(from)][region(to)];
  }

  private void add(NodeId id, Machine.Program program) {
    world.add(id, new SimClock(0, 0), new SimDisk(new SimStores(true)), program);
  }

  /// Starts a server in the first region that holds no replica yet.
  void addServer(NodeId id) {
    add(id, this::server);
    world.machine(id).boot();
  }

  private Node server(Machine.Boot boot) {
    return serversCoordinate
        ? assembly(boot)
            .server(
                RecoveredStores.of(boot.log(), boot.state()),
                NodeAssemblyFactory.HOST,
                boot.chance(),
                boot.now())
        : NodeAssemblyFactory.shards(assembly(boot), boot);
  }

  private Node coordinator(Machine.Boot boot) {
    return assembly(boot).standalone(SERVERS.size());
  }

  private NodeAssembly assembly(Machine.Boot boot) {
    Map<NodeId, Long> distances = new TreeMap<>();
    SERVERS.forEach(id -> distances.put(id, 2 * delays.oneWayMicros(boot.id(), id)));
    return NodeAssemblyFactory.assembly(
        boot.id(),
        new RegionId("region-" + region(boot.id())),
        LAYOUT,
        tuning.withClockBound(clocks),
        distances,
        clocks);
  }

  public void run(long micros) {
    world.runUntil(world.nowMicros() + micros);
  }

  public Session session(int place) {
    return clients.get(place).session;
  }

  /// Begins a transaction on a client, and passes its result to `done`.
  public void transact(int place, TxnOptions options, TxnBody body, Consumer<TxnResult> done) {
    session(place).transact(options, body, done);
    world.machine(CLIENTS.get(place)).arrive(new Input.Tick());
  }

  /// Returns the sum of all values, which must be numbers.
  long sum() {
    long[] sum = {-1};
    transact(
        0,
        TxnOptions.within(3 * SECONDS),
        tx ->
            tx.rows(
                tx.scan(KeyRange.ALL, 0, false),
                rows -> {
                  sum[0] =
                      ((CallbackResult.Ok<List<Entry>>) rows)
                          .value().stream()
                              .mapToLong(row -> row.value().asNumber().orElseThrow())
                              .sum();
                  tx.commit();
                }),
        _ -> {});
    run(3 * SECONDS);
    return sum[0];
  }

  /// Begins a program on a client, and passes its result to `done`.
  public void execute(int place, Program program, Consumer<ProgramResult> done) {
    session(place)
        .execute(TxnOptions.within(10 * SECONDS), ProgramCall.of(program, Map.of()), done);
    world.machine(CLIENTS.get(place)).arrive(new Input.Tick());
  }

  /// A minimal simulated node around the production client session.
  static final class Client implements Node {
    private final NodeId coordinator;
    final Session session;

    Client(int place, NodeId coordinator) {
      this.coordinator = coordinator;
      this.session =
          new Session(SessionConfig.of(1), CLIENTS.get(place).number(), new Random(place));
    }

    @Override
    public void step(Input input, Now now, Effects out) {
      session.tick(now.monotonicMicros());
      if (input instanceof Input.Deliver deliver
          && deliver.message() instanceof ClientMessage.Reply reply) {
        session.onReply(0, reply);
      }
    }

    @Override
    public void finish(Now now, Effects out) {
      for (List<SessionOutput> outputs = session.takeOutputs();
          !outputs.isEmpty();
          outputs = session.takeOutputs()) {
        for (SessionOutput output : outputs) {
          switch (output) {
            case SessionOutput.Open open -> session.onUp(open.endpoint());
            case SessionOutput.Send send -> out.send(coordinator, send.request());
          }
        }
      }
    }

    @Override
    public Timestamp clock(Now now) {
      return Timestamp.ZERO;
    }
  }
}
