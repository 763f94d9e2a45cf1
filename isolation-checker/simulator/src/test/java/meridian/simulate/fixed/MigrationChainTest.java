package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.COORDINATORS;
import static meridian.simulate.fixed.ThreeRegions.LAYOUT;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.Migrations.Withdrawal;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.program.Program;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.kernel.Machine;
import meridian.storage.tables.TableOptions;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seven migrations in a row, two of them withdrawn. During each, a server restarts, and so does a
/// coordinator, which comes back with the first map and gets its client's requests again.
class MigrationChainTest {
  private static final long CRASH_MICROS = 350_000;
  private static final List<String> PREFIXES = List.of("a", "h", "k", "z");
  private static final Settings SHORT_MEMORY =
      Settings.builder()
          .outcomeMillis(40_000)
          .collectMicros(2_000_000)
          .snapshotMillis(1_000)
          .build();

  /// Adds 1 to two keys that nothing else writes, and to a counter beside the first of them.
  private record Call(Key first, Key second, Key counter, TxnResult result) {}

  private final ThreeRegions cluster =
      new ThreeRegions(
          2,
          Tuning.DEFAULT.with(SHORT_MEMORY).withFastPath(FastPathSettings.NEAREST),
          ClockBound.NONE);
  private final List<Call> calls = new ArrayList<>();
  private ShardMap map = LAYOUT.map();
  private int begun;
  private boolean goesOn = true;

  private void call(int place) {
    int n = begun++;
    String one = PREFIXES.get(n % 4);
    String first = one + "/" + n + "/1";
    String second = PREFIXES.get(n / 4 % 4) + "/" + n + "/2";
    String counter = one + "/count";
    List<Key> keys = List.of(Key.utf8(first), Key.utf8(second), Key.utf8(counter));
    if (n / 16 % 2 == 0) {
      cluster.execute(
          place,
          Program.parse(
              "add \"%s\" 1; add \"%s\" 1; add \"%s\" 1".formatted(first, second, counter)),
          result -> ended(place, keys, result.transaction()));
    } else {
      cluster.transact(
          place,
          TxnOptions.within(10 * SECONDS),
          attempt -> {
            keys.forEach(key -> attempt.addBlind(key, 1));
            attempt.commit();
          },
          result -> ended(place, keys, result));
    }
  }

  private void ended(int place, List<Key> keys, TxnResult result) {
    calls.add(new Call(keys.get(0), keys.get(1), keys.get(2), result));
    if (goesOn) {
      call(place);
    }
  }

  private ShardMap split(int shard, String at) {
    ShardMap.Shard from = map.find(new ShardId(shard)).orElseThrow();
    var keys = new KeyRange(Key.utf8(at), from.range().end());
    return map.planning(new Migrations.Plan(from.id(), map.nextId(), keys, SERVERS));
  }

  private ShardMap merge(int shard, int target) {
    ShardMap.Shard from = map.find(new ShardId(shard)).orElseThrow();
    return map.planning(
        new Migrations.Plan(from.id(), new ShardId(target), from.range(), List.of()));
  }

  private static ShardMap withdrawing(ShardMap plan) {
    return ShardMap.of(
        plan.epoch(), plan.all(), plan.migrations().withdrawableMerge().with(Withdrawal.REQUESTED));
  }

  private void publish(ShardMap next) {
    map = ShardMap.of(map.epoch() + 1, next.all(), next.migrations());
    SERVERS.forEach(id -> cluster.world.machine(id).arrive(new Input.Mapped(map, SERVERS)));
  }

  private void restart(NodeId id) {
    Machine machine = cluster.world.machine(id);
    machine.crash();
    machine.boot();
  }

  private ShardMap loggedBy(ShardId shard) {
    var node = (ShardNode) cluster.world.machine(SERVERS.getFirst()).node().orElseThrow();
    return node.replica(shard).flatMap(replica -> replica.shardState().map()).orElse(map);
  }

  /// Drives a planned migration in place of the directory, restarting a coordinator and a server
  /// meanwhile.
  private void carryOut(ShardMap planned) {
    Migrations.Plan plan = planned.migrations().plan().orElseThrow();
    int count = planned.migrations().count();
    publish(planned);
    cluster.run(CRASH_MICROS);
    restart(COORDINATORS.get(count % 2));
    restart(SERVERS.get(count % 3));
    publish(map);
    ShardId witness = plan.withdrawal() == Withdrawal.NEVER ? plan.target() : plan.from();
    for (int step = 0; loggedBy(witness).migrations().count() <= count; step++) {
      assertTrue(step < 300, "it does not end: " + plan);
      cluster.run(SECONDS / 10);
    }
    publish(loggedBy(witness));
  }

  private Map<Key, Value> scan(TxnOptions options) {
    List<CallbackResult<List<Entry>>> answers = new ArrayList<>();
    cluster.transact(
        0,
        options,
        attempt ->
            attempt.rows(
                attempt.scan(KeyRange.ALL, 0, false),
                answer -> {
                  answers.add(answer);
                  attempt.rollback();
                }),
        ended -> {});
    cluster.run(5 * SECONDS);
    Map<Key, Value> rows = new TreeMap<>();
    switch (answers.getFirst()) {
      case CallbackResult.Ok<List<Entry>>(var all) ->
          all.forEach(row -> rows.put(row.key(), row.value()));
      case CallbackResult.Failed<List<Entry>>(var why) -> throw why;
    }
    return rows;
  }

  private Map<Key, Value> scanAt(Timestamp at) {
    return scan(TxnOptions.within(5 * SECONDS).readingAsOf(new Moment.Exactly(at)));
  }

  /// Asks a restarted coordinator about every call, by a token that names no participants.
  ///
  /// @return how many outcomes are unknown
  private long checkOutcomes(Map<Key, Value> rows) {
    restart(COORDINATORS.get(1));
    Map<Key, Outcome> outcomes = new TreeMap<>();
    for (Call call : calls) {
      var token = new Outcome.Token(call.result().txn(), List.of(), call.second());
      cluster.session(1).resolve(token, 6 * SECONDS, end -> outcomes.put(call.first(), end));
    }
    cluster.run(7 * SECONDS);
    assertEquals(calls.size(), outcomes.size());
    outcomes.forEach(
        (key, outcome) -> {
          if (!(outcome instanceof Outcome.Unknown)) {
            assertEquals(rows.containsKey(key), outcome instanceof Outcome.Committed, key + "");
          }
        });
    return outcomes.values().stream().filter(Outcome.Unknown.class::isInstance).count();
  }

  @Test
  @Tag("slow")
  void eachCallHappensOnceAndAKeptSnapshotStays() {
    // With the simulator's tiny tables, a merge that has kept outcomes delays the next by dozens of
    // flushes. Each server gets the shipped sizes at its restart.
    for (NodeId id : SERVERS) {
      var stores = (SimStores) cluster.world.machine(id).disk().stores();
      stores.disk().configure(TableOptions.DEFAULT, () -> false);
    }
    for (int client = 0; client < 8; client++) {
      call(client % 2);
    }
    cluster.run(2 * SECONDS);
    Timestamp then = cluster.session(0).seen();
    cluster.session(0).keep(then);
    Map<Key, Value> snapshot = scanAt(then);
    assertFalse(snapshot.isEmpty());

    carryOut(split(1, "h"));
    carryOut(withdrawing(split(3, "j")));
    carryOut(split(3, "j"));
    carryOut(merge(3, 5));
    carryOut(merge(1, 5));
    carryOut(split(5, "h"));
    carryOut(withdrawing(merge(5, 6)));
    goesOn = false;
    cluster.run(12 * SECONDS);
    assertEquals(begun, calls.size());

    Map<Key, Value> rows = scanAt(cluster.session(0).now().minusMillis(900));
    Map<Key, Long> expected = new TreeMap<>();
    for (Call call : calls) {
      boolean hasHappened = rows.containsKey(call.first());
      if (hasHappened) {
        List.of(call.first(), call.second(), call.counter())
            .forEach(key -> expected.merge(key, 1L, Long::sum));
      }
      if (!(call.result().end() instanceof TxnEnd.Unknown)) {
        Class<? extends TxnEnd> end = hasHappened ? TxnEnd.Committed.class : TxnEnd.Aborted.class;
        assertInstanceOf(end, call.result().end(), call::toString);
      }
    }
    Map<Key, Long> found = new TreeMap<>();
    rows.forEach((key, value) -> found.put(key, value.asNumber().orElseThrow()));
    assertEquals(expected, found);

    long unknown = checkOutcomes(rows);
    assertTrue(unknown < calls.size(), "the last outcomes are still known");
    // Outcomes are forgotten during flushes, and an idle shard flushes every 100 s.
    cluster.run(150 * SECONDS);
    assertEquals(calls.size(), checkOutcomes(rows), "all outcomes are forgotten");
    assertEquals(snapshot, scanAt(then));
  }
}
