package meridian.simulate.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import meridian.assembly.NodeAssembly;
import meridian.coordinate.Coordinator;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.paxos.Acceptor;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardNode;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.NodeAssemblyFactory;
import meridian.simulate.kernel.DurableLogs;
import meridian.simulate.kernel.StaticShardHost;
import meridian.state.ShardState;
import meridian.storage.LogArchive;
import meridian.storage.Version;
import meridian.txn.ClientMessage;

/// A running node: the production classes on a simulated disk.
///
/// A node's time depends only on its phase, and messages take no time, so timers fire only when the
/// explorer advances the phase.
abstract sealed class NodeProcess {
  /// The start time of every run, on the wall clock and all monotonic clocks.
  private static final long START_MICROS = 1_000_000_000_000L;

  /// The time by which a node's clock advances per phase: longer than all election and retry
  /// timeouts, but shorter than a transaction's timeout.
  private static final long PHASE_MICROS = 5_000_000;

  private static final long HOUR_MILLIS = 3_600_000;
  private static final Timestamp START = Timestamp.ofMicros(START_MICROS);

  /// Makes migrations copy and delete their keys one by one, as they do beside a ledger.
  private static final StaticShardHost COPYING_HOST =
      new StaticShardHost() {
        @Override
        public boolean allowsReferences() {
          return false;
        }
      };

  /// A random generator that always returns zero.
  static final class ZeroRandom implements RandomGenerator {
    @Override
    public long nextLong() {
      return 0;
    }
  }

  /// A generator that returns 0, 1, 2 and so on. Values must be distinct, because a leader matches
  /// a migration target's replies by a random number.
  static final class SequentialRandom implements RandomGenerator {
    private long next;

    @Override
    public long nextLong() {
      return next++;
    }
  }

  static Timestamp start() {
    return START;
  }

  final Scenario scenario;

  NodeProcess(Scenario scenario) {
    this.scenario = scenario;
  }

  final NodeAssembly assembly(NodeId self, Map<NodeId, Long> roundTripMicros) {
    return NodeAssemblyFactory.assembly(
        self,
        new RegionId("afar"),
        scenario.layout(),
        scenario.tuning(),
        roundTripMicros,
        ClockBound.NONE);
  }

  final Now at(int phase) {
    long micros =
        START_MICROS
            + phase * (scenario.change().isPresent() ? LayoutChange.TICK_MICROS : PHASE_MICROS);
    return new Now(micros, micros);
  }

  final Fingerprint fingerprintOf(Object... roots) {
    return scenario.change().isPresent() ? Fingerprint.ofChanging(roots) : Fingerprint.of(roots);
  }

  /// Processes an event.
  ///
  /// @return the messages that the node sends, in order
  final List<Effects.Send> handle(NodeEvent happening, int phase) {
    return handle(happening, at(phase));
  }

  abstract List<Effects.Send> handle(NodeEvent happening, Now now);

  /// Returns a hash of all state that affects the node's future behaviour.
  abstract Fingerprint fingerprint();

  /// Returns a view of each replica on this node; empty for a coordinator.
  abstract List<ReplicaView> replicaViews();

  /// Whether the node has finished or failed permanently.
  abstract boolean isDone();

  /// A server.
  static final class Server extends NodeProcess {
    private final NodeId self;
    private final DurableLogs disk = new DurableLogs();
    private final ExploredStore store = new ExploredStore();
    private ShardNode node;
    private boolean stalled;

    Server(NodeId self, Scenario scenario) {
      super(scenario);
      this.self = self;
      // Create the logs in advance, so that replicas start as established members.
      scenario.layout().shards().forEach(shard -> disk.of(shard.id()));
      this.node = boot(at(0));
    }

    /// Recovers the node from its disk. The stored upper limit of its clock is an hour ahead, so
    /// that the node never has to write a new one.
    private ShardNode boot(Now now) {
      NodeAssembly assembly = assembly(self, Map.of());
      return assembly.shards(
          assembly.clock(START),
          new RecoveredStores(
              START.plusMillis(HOUR_MILLIS), disk.recovered(), LogArchive.NONE, store.reader()),
          scenario.change().filter(LayoutChange::copies).isPresent()
              ? COPYING_HOST
              : NodeAssemblyFactory.HOST,
          scenario.change().isPresent() ? new SequentialRandom() : new ZeroRandom(),
          now);
    }

    @Override
    List<Effects.Send> handle(NodeEvent happening, Now now) {
      Effects out = new Effects();
      switch (happening) {
        case NodeEvent.Arrives m when m.message() instanceof ExploredStore.FlushEnds ->
            node.stepAt(store.end(), now, out);
        case NodeEvent.Arrives m ->
            node.stepAt(new Input.Deliver(m.from(), Timestamp.ZERO, m.message()), now, out);
        case NodeEvent.Waits waits -> node.stepAt(new Input.Tick(), now, out);
        case NodeEvent.Gets gets -> node.stepAt(gets.input(), now, out);
        case NodeEvent.Dies dies -> throw new IllegalStateException("a server starts again");
        case NodeEvent.Stalls stalls -> {
          stalled = true;
          return new ArrayList<>();
        }
        case NodeEvent.Restarts restarts -> {
          stalled = false;
          node = boot(now);
          return new ArrayList<>();
        }
      }
      node.finish(now, out);
      Invariant.check(out.contradictions().isEmpty(), "%s", out.contradictions());
      // A crash would drop the message that ends a flush, and scenarios with a change have none.
      Invariant.check(
          scenario.change().isPresent() || out.flushes().isEmpty(),
          "%s flushes %s",
          self,
          out.flushes());
      List<Effects.Send> leaving = new ArrayList<>(out.sendsAhead());
      if (!stalled) {
        out.writes().forEach(disk::apply);
        leaving.addAll(out.sends());
        out.flushes().forEach(flush -> leaving.add(new Effects.Send(self, store.begin(flush))));
      }
      return leaving;
    }

    /// Hashes the disk only if it has stalled; otherwise it matches the state in memory.
    @Override
    Fingerprint fingerprint() {
      return stalled ? fingerprintOf(node, disk) : fingerprintOf(node, store.content());
    }

    @Override
    List<ReplicaView> replicaViews() {
      return node.replicas().stream().map(this::held).toList();
    }

    private ReplicaView held(ShardReplica replica) {
      Acceptor acceptor = replica.replica().acceptor();
      List<LogEntry> entries =
          acceptor.log().from(acceptor.log().slotFirst(), Integer.MAX_VALUE, Long.MAX_VALUE);
      return new ReplicaView(
          replica.shard().id(),
          acceptor.promised(),
          acceptor.logBallot(),
          replica.replica().leader().isPresent(),
          entries,
          replica.replica().applied(),
          Stream.concat(replica.tentatives().stream(), leaderlessVotes(replica)).toList(),
          applied(replica.shardState(), replica.replica().membership().newest()));
    }

    private Stream<Tentative> leaderlessVotes(ShardReplica replica) {
      return scenario.isLeaderless()
          ? disk.of(replica.shard().id()).votes().stream()
              .filter(vote -> vote.proposal().isPresent())
          : Stream.empty();
    }

    private static ReplicaView.Applied applied(ShardState shardState, Configuration configuration) {
      return new ReplicaView.Applied(
          LayoutChange.KEYS.stream()
              .map(
                  key ->
                      ShardState.sum(shardState.latest(key).flatMap(Version::value), 0)
                          .orElseThrow())
              .toList(),
          shardState.prepared().size(),
          shardState.map(),
          configuration.number(),
          configuration.members());
    }

    @Override
    boolean isDone() {
      return false;
    }
  }

  /// A coordinator.
  static final class CoordinatorProcess extends NodeProcess {
    private static final Fingerprint DONE = Fingerprint.of("done");

    private final Coordinator coordinator;
    private boolean asked;
    private boolean isDead;

    /// @param aheadMillis how far its clock is ahead of the servers' clocks
    CoordinatorProcess(NodeId self, Scenario scenario, long aheadMillis) {
      super(scenario);
      Timestamp floor = START.plusMillis(aheadMillis);
      TreeMap<NodeId, Long> distances = new TreeMap<>();
      scenario
          .servers()
          .forEach(server -> distances.put(server, scenario.roundTripMicros(self, server)));
      NodeAssembly assembly = assembly(self, distances);
      this.coordinator = assembly.coordinator(assembly.clock(floor));
    }

    @Override
    List<Effects.Send> handle(NodeEvent happening, Now now) {
      Effects out = new Effects();
      switch (happening) {
        case NodeEvent.Arrives m -> {
          asked |= m.message() instanceof ClientMessage.Request;
          coordinator.step(new Input.Deliver(m.from(), Timestamp.ZERO, m.message()), now, out);
        }
        case NodeEvent.Waits waits -> coordinator.step(new Input.Tick(), now, out);
        case NodeEvent.Gets gets -> coordinator.step(gets.input(), now, out);
        case NodeEvent.Dies dies -> {
          isDead = true;
          return new ArrayList<>();
        }
        case NodeEvent.Stalls stalls -> throw new IllegalStateException("it has no disk");
        case NodeEvent.Restarts restarts -> throw new IllegalStateException("it stays dead");
      }
      coordinator.finish(now, out);
      Invariant.check(out.contradictions().isEmpty(), "%s", out.contradictions());
      Invariant.check(out.writes().isEmpty(), "a coordinator writes %s", out.writes());
      List<Effects.Send> leaving = new ArrayList<>(out.sendsAhead());
      leaving.addAll(out.sends());
      return leaving;
    }

    @Override
    Fingerprint fingerprint() {
      return isDone() ? DONE : fingerprintOf(coordinator);
    }

    @Override
    List<ReplicaView> replicaViews() {
      return List.of();
    }

    @Override
    boolean isDone() {
      return isDead || (asked && coordinator.isIdle());
    }
  }
}
