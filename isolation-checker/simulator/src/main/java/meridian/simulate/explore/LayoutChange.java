package meridian.simulate.explore;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.Syntax;
import meridian.shard.ShardLayout;
import meridian.txn.ClientMessage;

/// A split, merge or member change that races with one transaction. The transaction adds 1 to two
/// keys. Its client sends it to a coordinator with the newest map, and then again, under the same
/// id, to one that still has the initial map.
///
/// A change depends on timers, so time advances in ticks. The client sends both requests within the
/// first `TICKS_TO_ASK` ticks: before, during or after the change.
///
/// @param order the input that starts the change, which every server receives
/// @param goal the shards and their members when the change is complete
/// @param calmTicks the number of initial ticks without requests or preemptions, which narrows the
///   search
/// @param copies whether a migration copies its keys, instead of passing them by reference
record LayoutChange(Input order, ShardMap goal, int calmTicks, boolean copies) {
  static final long TICK_MICROS = 200_000;
  static final int TICKS_TO_ASK = 8;

  /// During this many initial ticks, a tick may occur while messages are in flight.
  static final int TICKS_TO_PREEMPT = 11;

  /// The tick limit: enough for shards to resolve an orphaned transaction and complete the change.
  static final int TICKS = 19;

  private static final Key A = Key.utf8("a");
  private static final Key Z = Key.utf8("z");

  /// The keys that the transaction adds to.
  static final List<Key> KEYS = List.of(A, Z);

  private static final Key H = Key.utf8("h");
  private static final Key P = Key.utf8("p");
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final ShardId S3 = new ShardId(3);

  /// Returns a scenario in which one shard is split between the two keys. The transaction is a
  /// program, which is sent in a cross-shard batch under the new map, and alone under the old one.
  static Scenario split(String name, boolean copies, Optional<Integer> preemptions) {
    ShardMap first = map(new ShardMap.Shard(S1, KeyRange.ALL, 1, nodes(1, 2, 3)));
    Program add =
        Program.of(Syntax.put(A, Syntax.get(A).plus(1)), Syntax.put(Z, Syntax.get(Z).plus(1)));
    ClientMessage.Commit commit = commit();
    return scenario(
        name,
        first,
        migration(first, new Migrations.Plan(S1, S2, KeyRange.from(H), nodes(2, 3, 1)), copies),
        new ClientMessage.Execute(
            1,
            commit.txn(),
            ProgramCall.of(add, Map.of()),
            Timestamp.ZERO,
            Scenario.TIMEOUT_MICROS),
        preemptions);
  }

  /// Returns a scenario in which the first of three shards is merged into the second. The
  /// transaction's participants are shards 1 and 3 under the old map, and 2 and 3 under the new
  /// one.
  static Scenario merge(String name, boolean copies, Optional<Integer> preemptions) {
    KeyRange low = KeyRange.of(Key.EMPTY, H);
    ShardMap first =
        map(
            new ShardMap.Shard(S1, low, 1, nodes(1, 2, 3)),
            new ShardMap.Shard(S2, KeyRange.of(H, P), 1, nodes(2, 3, 1)),
            new ShardMap.Shard(S3, KeyRange.from(P), 1, nodes(3, 1, 2)));
    LayoutChange change = migration(first, new Migrations.Plan(S1, S2, low, List.of()), copies);
    return scenario(name, first, change, commit(), preemptions);
  }

  /// The first of two shards moves its leader's replica to a fourth server.
  static Scenario members(Optional<Integer> preemptions) {
    ShardMap.Shard moving = new ShardMap.Shard(S1, KeyRange.of(Key.EMPTY, H), 1, nodes(1, 2, 3));
    ShardMap.Shard other = new ShardMap.Shard(S2, KeyRange.from(H), 1, nodes(3, 1, 2));
    List<NodeId> next = nodes(2, 3, 4);
    var order = new PaxosMessage.ChangeMembers(S1, 0, next);
    LayoutChange change =
        new LayoutChange(
            new Input.Deliver(Scenario.ELSEWHERE, Timestamp.ZERO, order),
            map(moving.with(next), other),
            0,
            false);
    return scenario("members", map(moving, other), change, commit(), preemptions);
  }

  private static LayoutChange migration(ShardMap first, Migrations.Plan plan, boolean copies) {
    ShardMap planned = first.planning(plan);
    return new LayoutChange(mapped(planned), planned.ceded(Timestamp.ZERO), 0, copies);
  }

  /// Returns the input that gives a node a shard map.
  static Input mapped(ShardMap map) {
    return new Input.Mapped(map, List.of(Scenario.ELSEWHERE));
  }

  private static ClientMessage.Commit commit() {
    return Scenario.commit(1, List.of(), List.of(new Write.Add(A, 1), new Write.Add(Z, 1)));
  }

  private static Scenario scenario(
      String name,
      ShardMap first,
      LayoutChange change,
      ClientMessage.Request request,
      Optional<Integer> preemptions) {
    Scenario.ClientRequest wish = new Scenario.ClientRequest(request, 0);
    return new Scenario(
        name,
        new ShardLayout(first, List.of(Scenario.ELSEWHERE)),
        List.of(wish, wish),
        0,
        0,
        preemptions,
        false,
        Optional.of(change));
  }

  private static ShardMap map(ShardMap.Shard... shards) {
    return new ShardMap(1, List.of(shards));
  }

  private static List<NodeId> nodes(int... numbers) {
    return IntStream.of(numbers).mapToObj(NodeId::new).toList();
  }
}
