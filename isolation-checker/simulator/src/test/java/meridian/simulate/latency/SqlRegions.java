package meridian.simulate.latency;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.assembly.NodeAssembly;
import meridian.latency.LatencyPlan;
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
import meridian.paxos.RoundTripMatrix;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.shard.placement.PlacementPolicy;
import meridian.simulate.cluster.ApplicationThread;
import meridian.simulate.cluster.CheckedMessageCodec;
import meridian.simulate.cluster.NodeAssemblyFactory;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.simulate.workload.SimulatedSql;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.syntax.SqlError;
import meridian.txn.ClientMessage;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;

/// Three regions in virtual time, all equally far apart. Each has three servers, a coordinator and
/// a SQL connection. Oregon leads the shard that spans the regions.
final class SqlRegions {
  static final List<String> NAMES = List.of("oregon", "belgium", "taiwan");

  /// The statements that create the tablespaces for which the shards are laid out.
  static final List<String> TABLESPACES =
      List.of(
          "create tablespace eu with (regions = 'belgium')",
          "create tablespace asia with (regions = 'taiwan')",
          "create tablespace wide with (regions = 'belgium, oregon, taiwan', survive = 'region')");

  static final long ROUND_TRIP_MICROS = 200_000;
  private static final long SECONDS = 1_000_000;
  private static final int SERVERS_EACH = 3;

  /// What some statements have cost.
  ///
  /// @param elapsed their virtual time, in whole round trips
  /// @param reported the round trips that the session has counted
  /// @param rows the first column of all their rows
  record Cost(long elapsed, long reported, List<String> rows) {}

  private final World world;
  private final long roundTripMicros;
  private final ShardLayout layout = layout();
  private final List<SimClock> clocks = new ArrayList<>();
  private final Tuning tuning;
  private final List<Application> applications = new ArrayList<>();

  SqlRegions() {
    this(ROUND_TRIP_MICROS, SessionConfig.of(1).bufferKeysMax());
  }

  SqlRegions(long roundTripMicros, int bufferKeys) {
    this.roundTripMicros = roundTripMicros;
    List<NodeId> servers =
        IntStream.range(0, NAMES.size()).boxed().flatMap(i -> servers(i).stream()).toList();
    var distances = RoundTripMatrix.between(servers, (from, to) -> 2 * oneWayMicros(from, to));
    tuning =
        Tuning.DEFAULT
            .withFastPath(Tuning.DEFAULT.fastPath().withDistances(distances))
            .withPlacement(PlacementPolicy.withDefaults(false, distances, new TreeMap<>()));
    world = new World(1, new CheckedMessageCodec(), this::oneWayMicros, Trace.silent());
    world.network().keepOrder();
    for (NodeId server : servers) {
      add(server, boot -> NodeAssemblyFactory.shards(assembly(server, servers), boot));
    }
    for (int region = 0; region < NAMES.size(); region++) {
      NodeId coordinator = LatencyPlan.coordinator(region);
      add(coordinator, _ -> assembly(coordinator, servers).standalone(servers.size()));
      add(
          LatencyPlan.client(region),
          boot -> {
            var session =
                new Session(
                    SessionConfig.of(1).withBufferKeys(bufferKeys),
                    boot.id().number(),
                    boot.chance());
            applications.add(new Application(session, coordinator));
            return applications.getLast();
          });
    }
    world.machines().forEach(Machine::boot);
    pause(8 * SECONDS);
  }

  private static ShardLayout layout() {
    List<NodeId> everywhere =
        IntStream.range(0, NAMES.size()).mapToObj(region -> servers(region).getFirst()).toList();
    List<NodeId> ledInBelgium = List.of(everywhere.get(1), everywhere.get(0), everywhere.get(2));
    List<List<NodeId>> groups =
        List.of(everywhere, servers(1), servers(2), ledInBelgium, everywhere);
    var shards = new ArrayList<ShardMap.Shard>();
    for (int i = 0; i < groups.size(); i++) {
      var range =
          new KeyRange(
              i == 0 ? Key.EMPTY : SqlKeyLayout.tablespace(i),
              Optional.of(SqlKeyLayout.tablespace(i + 1))
                  .filter(_ -> shards.size() < groups.size() - 1));
      shards.add(new ShardMap.Shard(new ShardId(i + 1), range, 1, groups.get(i)));
    }
    return new ShardLayout(new ShardMap(1, shards), everywhere);
  }

  private static List<NodeId> servers(int region) {
    return IntStream.rangeClosed(1, SERVERS_EACH)
        .mapToObj(i -> new NodeId((long) region * SERVERS_EACH + i))
        .toList();
  }

  private static int region(NodeId node) {
    return (int) (node.isServer() ? (node.number() - 1) / SERVERS_EACH : node.number() % 10);
  }

  private long oneWayMicros(NodeId from, NodeId to) {
    return region(from) == region(to) ? 50 : roundTripMicros / 2;
  }

  private void add(NodeId id, Machine.Program program) {
    clocks.add(new SimClock(0, 0));
    world.add(id, clocks.getLast(), new SimDisk(new SimStores(true)), program);
  }

  private NodeAssembly assembly(NodeId id, List<NodeId> servers) {
    SortedMap<NodeId, Long> distances = new TreeMap<>();
    servers.forEach(server -> distances.put(server, 2 * oneWayMicros(id, server)));
    return NodeAssemblyFactory.assembly(
        id, new RegionId(NAMES.get(region(id))), layout, tuning, distances, ClockBound.NONE);
  }

  /// Sets the clocks of all machines forward.
  void stepClocks(long micros) {
    clocks.forEach(clock -> clock.step(micros));
  }

  void reconnect() {
    List.copyOf(world.network().rules()).forEach(world.network()::remove);
  }

  /// Separates a region from the others.
  void cutOff(String region) {
    Map<Boolean, List<NodeId>> sides =
        world.machines().stream()
            .map(Machine::id)
            .collect(Collectors.partitioningBy(node -> region(node) == NAMES.indexOf(region)));
    world.network().add(SimNetwork.Rule.apart(sides.get(true), sides.get(false), 0));
  }

  void pause(long micros) {
    world.runUntil(world.nowMicros() + micros);
  }

  /// Runs statements on a region's connection.
  Cost run(String region, String... statements) {
    start(region, statements);
    return await(region);
  }

  void start(String region, String... statements) {
    Application application = applications.get(NAMES.indexOf(region));
    application.next = List.of(statements);
    application.cost = Optional.empty();
    application.failure = Optional.empty();
  }

  boolean isRunning(String region) {
    Application application = applications.get(NAMES.indexOf(region));
    return application.cost.isEmpty() && application.failure.isEmpty();
  }

  Cost await(String region) {
    Application application = applications.get(NAMES.indexOf(region));
    long limit = world.nowMicros() + 120 * SECONDS;
    while (isRunning(region)) {
      assertTrue(world.nowMicros() < limit, "still running in " + region);
      pause(1_000);
    }
    if (application.failure.isPresent()) {
      throw application.failure.get();
    }
    return application.cost.get();
  }

  private final class Application implements Node {
    private final Session session;
    private final NodeId coordinator;
    private final ApplicationThread thread;
    private Optional<SimulatedSql> connection = Optional.empty();
    private List<String> next = List.of();
    private Optional<Cost> cost = Optional.empty();
    private Optional<SqlError> failure = Optional.empty();

    Application(Session session, NodeId coordinator) {
      this.session = session;
      this.coordinator = coordinator;
      this.thread = new ApplicationThread(session);
    }

    @Override
    public void step(Input input, Now now, Effects out) {
      session.tick(now.monotonicMicros());
      if (input instanceof Input.Deliver deliver
          && deliver.message() instanceof ClientMessage.Reply reply) {
        session.onReply(0, reply);
      }
      thread.proceed();
      if (!next.isEmpty()) {
        List<String> statements = next;
        next = List.of();
        thread.start(() -> execute(statements));
      }
    }

    private void execute(List<String> statements) {
      if (connection.isEmpty()) {
        connection = Optional.of(new SimulatedSql(thread, world::nowMicros));
        // A replay would hide the conflicts that these tests look for.
        connection.get().execute("set meridian.replay = off");
      }
      SimulatedSql sql = connection.get();
      long startMicros = world.nowMicros();
      long before = sql.session().wideAreaRoundTrips();
      var rows = new ArrayList<String>();
      try {
        for (String text : statements) {
          sql.execute(text).forEach(row -> rows.add(row.getFirst()));
        }
        long elapsed = Math.round((double) (world.nowMicros() - startMicros) / ROUND_TRIP_MICROS);
        cost = Optional.of(new Cost(elapsed, sql.session().wideAreaRoundTrips() - before, rows));
      } catch (SqlError failed) {
        failure = Optional.of(failed);
      }
    }

    @Override
    public Timestamp clock(Now now) {
      return Timestamp.ZERO;
    }

    @Override
    public void finish(Now now, Effects out) {
      for (List<SessionOutput> outputs = session.takeOutputs();
          !outputs.isEmpty();
          outputs = session.takeOutputs()) {
        for (SessionOutput output : outputs) {
          if (output instanceof SessionOutput.Open open) {
            session.onUp(open.endpoint());
          } else if (output instanceof SessionOutput.Send send) {
            out.send(coordinator, send.request());
          }
        }
      }
    }
  }
}
