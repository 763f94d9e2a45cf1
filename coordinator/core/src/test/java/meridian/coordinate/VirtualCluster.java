package meridian.coordinate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.assembly.NodeAssembly;
import meridian.assembly.ServerNode;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.SessionHost;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.participant.group.ProtectedTimestamps;
import meridian.rights.RequestAuthorizer;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.simulate.kernel.StaticShardHost;
import meridian.state.ShardState;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogOptions;
import meridian.txn.ClientMessage;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;

/// Three servers with the default tuning and blocking clients, in virtual time. A round trip
/// between servers takes 140 ms. The first server leads the keys before `r`, and the second the
/// rest.
final class VirtualCluster {
  static final ShardId LOW = new ShardId(1);
  static final List<NodeId> SERVERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  private static final List<NodeId> ROTATED =
      List.of(SERVERS.get(1), SERVERS.get(2), SERVERS.get(0));
  private static final Key CUT = Key.utf8("r");
  private static final long ONE_WAY_MICROS = 70_000;
  private static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(
              1,
              List.of(
                  new ShardMap.Shard(LOW, KeyRange.of(Key.EMPTY, CUT), 1, SERVERS),
                  new ShardMap.Shard(new ShardId(2), KeyRange.from(CUT), 1, ROTATED))),
          SERVERS);

  private record Event(long dueMicros, long number, Runnable action) {}

  private record Server(ServerNode node, LogStore log, StateStore state, MemoryDisk disk) {}

  private final Map<NodeId, Server> servers = new TreeMap<>();
  private final Map<NodeId, Client> clients = new TreeMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::dueMicros).thenComparingLong(Event::number));
  private final List<ChangeFeed> feeds = new ArrayList<>();
  private long micros = 1;
  private long numbers;
  private boolean isLowCutOff;

  VirtualCluster() {
    SERVERS.forEach(id -> servers.put(id, start(id)));
    every(
        10,
        () -> {
          SERVERS.forEach(id -> turn(id, new Input.Tick()));
          clients.values().forEach(client -> client.step(_ -> {}));
        });
    pass(4_000);
  }

  private Server start(NodeId id) {
    var host =
        new StaticShardHost() {
          @Override
          public ProtectedTimestamps protectedTimestamps() {
            return new ProtectedTimestamps(clock(), feeds, false);
          }
        };
    Map<NodeId, Long> distances = new TreeMap<>();
    SERVERS.forEach(other -> distances.put(other, other.equals(id) ? 0 : 2 * ONE_WAY_MICROS));
    var assembly =
        new NodeAssembly(
            id,
            new RegionId("r" + id),
            LAYOUT,
            Tuning.DEFAULT,
            CoordinatorLimits.DEFAULT,
            distances,
            ClockRule.ofFile(ClockBound.NONE),
            new CoordinatorHost(
                host::isInUse,
                host::serverOf,
                () -> 0,
                RequestAuthorizer.OPEN,
                (_, _) -> Optional.empty()));
    var disk = new MemoryDisk(new WireRecordFormat());
    LogStore log =
        new MemoryLogFiles(new Random(0))
            .openLog(
                new LogOptions(
                    new WireRecordFormat(),
                    16 << 10,
                    1 << 20,
                    disk::archiveBytesMax,
                    new Random(0)));
    StateStore state = disk.openState();
    return new Server(
        assembly.server(
            RecoveredStores.of(log, state), host, new SplittableRandom(id.number()), now()),
        log,
        state,
        disk);
  }

  long millis() {
    return micros / 1_000;
  }

  void pass(long millis) {
    long end = micros + 1_000 * millis;
    runUntil(() -> micros >= end);
  }

  /// Repeats an action that does not block.
  void every(long millis, Runnable action) {
    action.run();
    after(1_000 * millis, () -> every(millis, action));
  }

  Client connect(NodeId server) {
    return connect(server, SessionConfig.of(1).bufferKeysMax());
  }

  Client connect(NodeId server, int bufferKeys) {
    var client = new Client(server, bufferKeys);
    clients.put(client.id, client);
    return client;
  }

  ShardState state(NodeId server) {
    return servers.get(server).node.shards().replica(LOW).orElseThrow().shardState();
  }

  MemoryDisk disk(NodeId server) {
    return servers.get(server).disk;
  }

  /// Creates a change feed whose position never advances, and returns that position.
  Timestamp addFeed(KeyRange keys) {
    feeds.add(new ChangeFeed("feed", keys, clock(), ChangeFeed.KEEP_MILLIS_MAX));
    pass(100);
    return feeds.getLast().position();
  }

  /// Sets whether [#LOW] loses all requests of coordinators.
  void cutOffLow(boolean isCutOff) {
    isLowCutOff = isCutOff;
  }

  void planSplit(Key at) {
    ShardMap map =
        LAYOUT
            .map()
            .planning(
                new Migrations.Plan(
                    LOW,
                    new ShardId(3),
                    KeyRange.of(at, CUT),
                    ROTATED,
                    Migrations.Withdrawal.IF_STALLED));
    SERVERS.forEach(
        id -> turn(id, new Input.Mapped(ShardMap.of(2, map.all(), map.migrations()), SERVERS)));
  }

  private Now now() {
    return new Now(micros, 1_700_000_000_000_000L + micros);
  }

  private Timestamp clock() {
    return Timestamp.ofMicros(now().wallMicros());
  }

  void after(long delayMicros, Runnable action) {
    events.add(new Event(micros + delayMicros, numbers++, action));
  }

  private void runUntil(BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      Event next = events.remove();
      micros = next.dueMicros;
      next.action.run();
    }
  }

  private void turn(NodeId id, Input input) {
    Server server = servers.get(id);
    var out = new Effects();
    server.node.step(input, now(), out);
    server.node.finish(now(), out);
    if (!out.writes().isEmpty()) {
      server.log.commit(out.writes());
    }
    for (LogWrite write : out.writes()) {
      if (write instanceof LogWrite.ClockBound(Timestamp bound)) {
        server.node.clockBounded(bound);
      }
    }
    ClockStamp stamp = ClockStamp.of(server.node, now());
    Stream.concat(out.sendsAhead().stream(), out.sends().stream())
        .forEach(send -> deliver(send.to(), new Input.Deliver(id, stamp, send.message())));
    for (StateFlush flush : out.flushes()) {
      server.state.flush(flush);
      after(10, () -> turn(id, new Input.Flushed(flush.shard(), flush.tables().slot())));
    }
  }

  private void deliver(NodeId to, Input.Deliver input) {
    if (isLowCutOff && input.message() instanceof ParticipantMessage m && m.shard().equals(LOW)) {
      return;
    }
    Client client = clients.get(to);
    if (client != null) {
      after(
          100,
          () ->
              client.step(
                  session ->
                      session.onReply(
                          0, client.replies.apply((ClientMessage.Reply) input.message()))));
    } else if (servers.containsKey(to)) {
      after(to.equals(input.from()) ? 10 : ONE_WAY_MICROS, () -> turn(to, input));
    }
  }

  /// A client colocated with a server. Closing it simulates a crash.
  final class Client implements SessionHost {
    private final NodeId id = new NodeId(80_000 + numbers++);
    private final Session session;
    private final NodeId server;
    private Predicate<ClientMessage.Request> isDropped = _ -> false;
    private UnaryOperator<ClientMessage.Request> requests = UnaryOperator.identity();
    private UnaryOperator<ClientMessage.Reply> replies = UnaryOperator.identity();

    private Client(NodeId server, int bufferKeys) {
      this.server = server;
      this.session =
          new Session(
              SessionConfig.of(1).withBufferKeys(bufferKeys), id.number(), new Random(id.number()));
    }

    void dropRequests(Predicate<ClientMessage.Request> selected) {
      isDropped = selected;
    }

    void editRequests(UnaryOperator<ClientMessage.Request> edit) {
      requests = edit;
    }

    void editReplies(UnaryOperator<ClientMessage.Reply> edit) {
      replies = edit;
    }

    Database database() {
      return Meridian.over(this, Options.defaults());
    }

    @Override
    public void step(Consumer<Session> action) {
      session.tick(micros);
      action.accept(session);
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Send send when isDropped.test(send.request()) -> {}
          case SessionOutput.Send send ->
              after(
                  100,
                  () ->
                      turn(
                          server,
                          new Input.Deliver(id, ClockStamp.NONE, requests.apply(send.request()))));
          case SessionOutput.Open _ -> after(100, () -> step(any -> any.onUp(0)));
        }
      }
    }

    @Override
    public void beforeWaiting(BooleanSupplier hasCome) {
      runUntil(hasCome);
    }

    @Override
    public boolean isClosed() {
      return !clients.containsKey(id);
    }

    @Override
    public void close() {
      clients.remove(id);
    }
  }
}
