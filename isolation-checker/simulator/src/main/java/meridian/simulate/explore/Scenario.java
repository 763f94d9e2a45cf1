package meridian.simulate.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.Syntax;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.txn.ClientMessage;

/// The cluster, transactions and fault bounds to explore.
///
/// @param layout the shards, on servers numbered from 1; the directory's node is never started
/// @param wishes the transactions, each with its own coordinator
/// @param leaderChanges the maximum number of election timeouts
/// @param crashes how many times a server may lose its unsynced writes and restart
/// @param preemptions how many times a message may be delayed while others overtake it; empty to
///   explore all interleavings
/// @param slowAnswers whether replies between servers may be delayed too
/// @param change a concurrent change of the layout, if any
record Scenario(
    String name,
    ShardLayout layout,
    List<ClientRequest> wishes,
    int leaderChanges,
    int crashes,
    Optional<Integer> preemptions,
    boolean slowAnswers,
    Optional<LayoutChange> change) {
  /// Whether all interleavings are explored. To keep that feasible, a coordinator then resends only
  /// when no message is in flight.
  boolean isComplete() {
    return preemptions.isEmpty();
  }

  /// Whether the scenario allows one more preemption, that is, one more message that is delayed or
  /// overtaken.
  boolean mayPreempt(FaultCounts spent) {
    return !isCalm(spent) && preemptions.filter(most -> spent.preemptions() < most).isPresent();
  }

  /// Whether a change is still in its initial ticks without requests or preemptions.
  boolean isCalm(FaultCounts spent) {
    return change.filter(any -> spent.ticks() < any.calmTicks()).isPresent();
  }

  /// A transaction to commit, or a program to run.
  ///
  /// @param request the client's request to its coordinator
  /// @param aheadMillis how far the coordinator's clock is ahead of the servers'
  record ClientRequest(ClientMessage.Request request, long aheadMillis) {
    TxnId txn() {
      return switch (request) {
        case ClientMessage.Commit commit -> commit.txn();
        case ClientMessage.Execute execute -> execute.txn();
        default -> throw new IllegalArgumentException("no wish: " + request);
      };
    }

    boolean isProgram() {
      return request instanceof ClientMessage.Execute;
    }

    /// Returns the read set. A transaction reads before it commits, and a program when shards vote.
    List<ClientMessage.ShardRead> reads(ShardMap map) {
      return request instanceof ClientMessage.Execute execute
          ? execute.call().footprint().reads().stream()
              .map(
                  key ->
                      new ClientMessage.ShardRead(
                          map.owner(key).id(),
                          1,
                          new Observed(KeyRange.point(key), Observed.AT_VOTE)))
              .toList()
          : ((ClientMessage.Commit) request).reads();
    }

    List<Key> writes() {
      return request instanceof ClientMessage.Execute execute
          ? List.copyOf(execute.call().footprint().writes())
          : ((ClientMessage.Commit) request).writes().stream().map(Write::key).toList();
    }
  }

  static final String LEADERLESS = "leaderless";
  static final long ROUND_TRIP_MICROS = 100_000;
  static final long TIMEOUT_MICROS = 60_000_000;
  private static final long EVER = Long.MAX_VALUE / 4;
  static final NodeId ELSEWHERE = new NodeId(99);
  private static final long COORDINATORS_FROM = 70_001;
  private static final Key X = Key.utf8("x");
  private static final Key A = Key.utf8("a");

  /// The log slot as of which the scenario's transactions made their reads. It holds the first
  /// entry of a new log, the leader's `Barrier`.
  private static final long BARRIER_SLOT = 1;

  Scenario {
    wishes = List.copyOf(wishes);
  }

  static List<String> names() {
    return List.of(
        "one-shard",
        "two-shards",
        "batch",
        LEADERLESS,
        "split",
        "merge",
        "split-copy",
        "merge-copy",
        "members");
  }

  /// @param preemptions the bound on preemptions; empty for no bound
  static Scenario of(String name, Optional<Integer> preemptions) {
    return switch (name) {
      case "one-shard" -> oneShard(preemptions);
      case "two-shards" -> twoShards(preemptions);
      case "batch" -> batch(preemptions);
      case LEADERLESS -> leaderless(preemptions);
      case "split" -> LayoutChange.split(name, false, preemptions);
      case "merge" -> LayoutChange.merge(name, false, preemptions);
      case "split-copy" -> LayoutChange.split(name, true, preemptions);
      case "merge-copy" -> LayoutChange.merge(name, true, preemptions);
      case "members" -> LayoutChange.members(preemptions);
      default -> throw new IllegalArgumentException("no scenario is called " + name);
    };
  }

  /// One shard of three replicas, two of which vote on the fast path. T1 reads x and writes it, T2
  /// writes it blindly; one leader change, one crash.
  private static Scenario oneShard(Optional<Integer> preemptions) {
    ShardMap map =
        new ShardMap(
            1,
            List.of(new ShardMap.Shard(new ShardId(1), KeyRange.from(Key.EMPTY), 1, servers(1))));
    return new Scenario(
        "one-shard",
        new ShardLayout(map, List.of(ELSEWHERE)),
        List.of(
            new ClientRequest(commit(1, List.of(read(1, X)), List.of(put(X, 1))), 0),
            new ClientRequest(commit(2, List.of(), List.of(put(X, 2))), 20)),
        1,
        1,
        preemptions,
        preemptions.isPresent(),
        Optional.empty());
  }

  /// One shard in a leaderless period. T1 and T2 both read and write x, so only one may commit.
  /// Their proposers are the two followers.
  private static Scenario leaderless(Optional<Integer> preemptions) {
    Scenario base = oneShard(preemptions);
    var rival = new ClientRequest(commit(2, List.of(read(1, X)), List.of(put(X, 2))), 20);
    return new Scenario(
        LEADERLESS,
        base.layout,
        List.of(base.wishes.getFirst(), rival),
        1,
        1,
        preemptions,
        base.slowAnswers,
        Optional.empty());
  }

  boolean isLeaderless() {
    return name.equals(LEADERLESS);
  }

  long roundTripMicros(NodeId coordinator, NodeId server) {
    boolean isProposer =
        isLeaderless() && servers().indexOf(server) == coordinators().indexOf(coordinator) + 1;
    return isProposer ? ROUND_TRIP_MICROS / 2 : ROUND_TRIP_MICROS;
  }

  /// Two shards on the same three servers, led from different ones. T1 reads and writes a key of
  /// each, T2 writes both blindly; one leader change, one crash.
  private static Scenario twoShards(Optional<Integer> preemptions) {
    Key middle = Key.utf8("m");
    ShardMap map =
        new ShardMap(
            1,
            List.of(
                new ShardMap.Shard(new ShardId(1), KeyRange.of(Key.EMPTY, middle), 1, servers(1)),
                new ShardMap.Shard(new ShardId(2), KeyRange.from(middle), 1, servers(2))));
    return new Scenario(
        "two-shards",
        new ShardLayout(map, List.of(ELSEWHERE)),
        List.of(
            new ClientRequest(
                commit(1, List.of(read(1, A), read(2, X)), List.of(put(A, 1), put(X, 1))), 0),
            new ClientRequest(commit(2, List.of(), List.of(put(A, 2), put(X, 2))), 20)),
        1,
        1,
        preemptions,
        preemptions.isPresent(),
        Optional.empty());
  }

  /// Two shards. T1 is a program that reads and writes a key of each, and so is sent as a batch; T2
  /// writes both blindly.
  private static Scenario batch(Optional<Integer> preemptions) {
    Program swap =
        Program.of(
            Syntax.let("a", Syntax.get(A)),
            Syntax.put(A, Syntax.get(X).plus(1)),
            Syntax.put(X, Syntax.name("a").plus(1)));
    TxnId txn = new TxnId(NodeProcess.start().plusMillis(1), 1, 1, 0);
    ProgramCall call = ProgramCall.of(swap, Map.of());
    var execute = new ClientMessage.Execute(1, txn, call, Timestamp.ZERO, TIMEOUT_MICROS);
    Scenario scenario = twoShards(preemptions);
    return new Scenario(
        "batch",
        scenario.layout,
        List.of(new ClientRequest(execute, 0), scenario.wishes.getLast()),
        scenario.leaderChanges,
        scenario.crashes,
        preemptions,
        scenario.slowAnswers,
        Optional.empty());
  }

  /// Returns a copy with other fault bounds.
  Scenario with(int otherLeaderChanges, int otherCrashes) {
    return new Scenario(
        name, layout, wishes, otherLeaderChanges, otherCrashes, preemptions, slowAnswers, change);
  }

  /// Returns a copy in which replies between servers may be delayed.
  Scenario withSlowAnswers() {
    return new Scenario(name, layout, wishes, leaderChanges, crashes, preemptions, true, change);
  }

  /// Returns a copy in which the transaction starts only after the change.
  Scenario afterChange() {
    Optional<LayoutChange> calm =
        change.map(
            any ->
                new LayoutChange(any.order(), any.goal(), LayoutChange.TICKS_TO_ASK, any.copies()));
    return new Scenario(
        name, layout, wishes, leaderChanges, crashes, preemptions, slowAnswers, calm);
  }

  /// Returns a copy with other transactions.
  Scenario withRequests(List<ClientRequest> others) {
    return new Scenario(
        name, layout, others, leaderChanges, crashes, preemptions, slowAnswers, change);
  }

  /// Returns servers 1 to 3, rotated to begin with `first`.
  private static List<NodeId> servers(int first) {
    List<NodeId> servers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      servers.add(new NodeId((first - 1 + i) % 3 + 1));
    }
    return servers;
  }

  private static Write put(Key key, int value) {
    return new Write.Put(key, Value.utf8(String.valueOf(value)));
  }

  private static ClientMessage.ShardRead read(int shard, Key key) {
    return new ClientMessage.ShardRead(
        new ShardId(shard), 1, new Observed(KeyRange.point(key), BARRIER_SLOT));
  }

  /// Returns a commit request. A smaller number makes the transaction older.
  static ClientMessage.Commit commit(
      int number, List<ClientMessage.ShardRead> reads, List<Write> writes) {
    TxnId txn = new TxnId(NodeProcess.start().plusMillis(number), number, number, 0);
    return new ClientMessage.Commit(1, txn, reads, writes, Timestamp.ZERO, TIMEOUT_MICROS);
  }

  /// Returns a tuning without flushes, closed timestamps or garbage collection. The recovery of
  /// orphaned transactions is enabled only in scenarios with a [LayoutChange], because only there
  /// can a coordinator fail.
  Tuning tuning() {
    Settings settings =
        Settings.builder()
            .orphanMicros(change.isPresent() ? LayoutChange.TICK_MICROS : EVER)
            .collectMicros(EVER)
            .closeMicros(EVER)
            .build();
    return Tuning.builder()
        .settings(settings)
        .flushBytes(EVER)
        .flushEntries(EVER)
        .flushMicros(EVER)
        .retainedEntries(EVER)
        .fastPath(FastPathSettings.always(0))
        .build();
  }

  List<NodeId> servers() {
    return allShards().flatMap(shard -> shard.replicas().stream()).distinct().sorted().toList();
  }

  /// Returns the shards before and after the change.
  private Stream<ShardMap.Shard> allShards() {
    return Stream.concat(
        layout.map().all().stream(), change.stream().flatMap(any -> any.goal().all().stream()));
  }

  /// The coordinator of each transaction.
  List<NodeId> coordinators() {
    List<NodeId> coordinators = new ArrayList<>();
    for (int i = 0; i < wishes.size(); i++) {
      coordinators.add(new NodeId(COORDINATORS_FROM + i));
    }
    return coordinators;
  }

  /// Returns the servers, then the coordinators. This order defines the node indexes of a state.
  List<NodeId> nodes() {
    List<NodeId> nodes = new ArrayList<>(servers());
    nodes.addAll(coordinators());
    return nodes;
  }

  List<TxnId> txns() {
    return wishes.stream().map(ClientRequest::txn).toList();
  }

  List<ShardId> shards() {
    return allShards().map(ShardMap.Shard::id).distinct().toList();
  }
}
