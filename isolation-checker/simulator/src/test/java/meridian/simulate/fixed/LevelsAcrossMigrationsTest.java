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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.assembly.ServerNode;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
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
import meridian.paxos.PaxosMessage;
import meridian.program.Program;
import meridian.shard.ShardReplica;
import meridian.shard.Tuning;
import meridian.simulate.kernel.SimNetwork;
import meridian.txn.Attempt;
import meridian.txn.AttemptAbortedException;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.Scan;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Snapshot transactions, session reads, paged scans of a kept snapshot, programs and large
/// transactions run while shards split, merge, change members and dissolve, and machines restart.
class LevelsAcrossMigrationsTest {
  private static final List<String> PREFIXES = List.of("a", "i", "n", "u");
  private static final int ACCOUNTS = 16;
  private static final long TOTAL = 2 * ACCOUNTS;
  private static final TxnOptions OPTIONS = TxnOptions.within(10 * SECONDS);
  private static final Value LARGE = Value.of(new byte[540_000]);

  /// Versions are collected after 25 s, outcomes after 30 s, and a page has three keys.
  private static final Settings SHORT_MEMORY =
      Settings.builder()
          .outcomeMillis(30_000)
          .collectMicros(1_000_000)
          .snapshotMillis(3_000)
          .txnMillisMax(25_000)
          .budgets(new WorkLimits(3, 600))
          .build();

  /// A replica that lags by ten entries needs a state transfer.
  private static final Tuning SHORT_LOGS =
      Tuning.builder()
          .settings(SHORT_MEMORY)
          .flushBytes(1 << 20)
          .flushEntries(20)
          .flushMicros(SECONDS)
          .retainedEntries(10)
          .fastPath(FastPathSettings.NEAREST)
          .build();

  /// Adds 1 to two keys that nothing else writes.
  private record Call(Key first, Key second, TxnResult result) {}

  private final Random random = new Random(7);
  private final ThreeRegions cluster = new ThreeRegions(2, SHORT_LOGS, ClockBound.NONE, true);
  private final List<Call> calls = new ArrayList<>();
  private final Map<String, Integer> done = new TreeMap<>();
  private ShardMap map = LAYOUT.map();
  private long pauseMicros = SECONDS / 2;
  private boolean isRunning = true;
  private int begun;

  private static Key account(int n) {
    return Key.utf8(PREFIXES.get(n % 4) + "/account/" + n);
  }

  private static long number(Optional<Entry> entry) {
    return entry.map(row -> row.value().asNumber().orElseThrow()).orElse(0L);
  }

  /// Returns a callback that runs `then` and commits. An attempt that has timed out skips `then`,
  /// but is also ended by the commit call.
  private static <T> Consumer<CallbackResult<T>> committing(Attempt attempt, Consumer<T> then) {
    return answer -> {
      switch (answer) {
        case CallbackResult.Ok<T>(T value) -> then.accept(value);
        case CallbackResult.Failed<T>(var why) ->
            assertInstanceOf(AttemptAbortedException.class, why);
      }
      attempt.commit();
    };
  }

  private void repeat(
      int place, String name, TxnOptions options, TxnBody body, Runnable committed) {
    cluster.transact(
        place,
        options,
        body,
        result -> {
          if (result.end() instanceof TxnEnd.Committed) {
            done.merge(name, 1, Integer::sum);
            committed.run();
          }
          later(() -> repeat(place, name, options, body, committed));
        });
  }

  private void later(Runnable next) {
    if (isRunning) {
      cluster.world.after(1 + random.nextLong(pauseMicros), next);
    }
  }

  /// Empty accounts are deleted, so that a lost deletion creates money.
  private void transfer(Attempt attempt) {
    int from = random.nextInt(ACCOUNTS);
    List<Key> keys = List.of(account(from), account((from + random.nextInt(1, 8)) % ACCOUNTS));
    attempt.getAll(
        keys,
        committing(
            attempt,
            rows -> {
              attempt.delete(keys.get(0));
              attempt.put(keys.get(1), Value.number(number(rows.get(0)) + number(rows.get(1))));
            }));
  }

  private void audit(Attempt attempt) {
    List<Key> keys = Stream.iterate(0, n -> n + 1).limit(ACCOUNTS).map(n -> account(n)).toList();
    attempt.getAll(
        keys,
        committing(
            attempt, rows -> assertEquals(TOTAL, rows.stream().mapToLong(r -> number(r)).sum())));
  }

  /// One client increments two keys together. Each session must see them equal, and never lower
  /// than before.
  private void runSessions() {
    List<Key> keys = List.of(Key.utf8("j/session"), Key.utf8("v/session"));
    long[] seen = new long[2];
    repeat(
        0,
        "count",
        OPTIONS.at(Isolation.READ_COMMITTED),
        attempt -> {
          keys.forEach(key -> attempt.addBlind(key, 1));
          attempt.commit();
        },
        () -> seen[0] = Math.max(seen[0], done.getOrDefault("count", 0)));
    for (int place : List.of(0, 1)) {
      TxnBody nearest =
          attempt ->
              attempt.get(
                  keys.get(place),
                  committing(attempt, row -> seen[place] = Math.max(seen[place], number(row))));
      repeat(place, "nearest", OPTIONS.reading(TxnOptions.Reads.NEAREST), nearest, () -> {});
      TxnBody session =
          attempt -> {
            long before = seen[place];
            attempt.getAll(
                keys,
                committing(
                    attempt,
                    rows -> {
                      assertEquals(number(rows.get(0)), number(rows.get(1)));
                      assertTrue(number(rows.get(0)) >= before, "the session went back");
                      seen[place] = Math.max(seen[place], number(rows.get(0)));
                    }));
          };
      repeat(place, "session", OPTIONS.readingAsOf(Moment.OF_LATE), session, () -> {});
    }
  }

  /// Reads one page per transaction, as a backup does (rule S15), and starts again at the end.
  private final class PagedScan implements TxnBody {
    private final boolean reverse;
    private final List<Entry> expected;
    private final List<Entry> found = new ArrayList<>();
    private KeyRange left = KeyRange.ALL;

    PagedScan(List<Entry> rows, boolean reverse) {
      this.reverse = reverse;
      this.expected = reverse ? rows.reversed() : rows;
    }

    @Override
    public void run(Attempt attempt) {
      Scan scan = attempt.scan(left, 2, reverse);
      attempt.step(scan, committing(attempt, rows -> take(rows, scan.left())));
    }

    private void take(List<Entry> rows, KeyRange rest) {
      found.addAll(rows);
      left = rest;
      if (left.isEmpty()) {
        assertEquals(expected, found);
        done.merge("whole scan", 1, Integer::sum);
        found.clear();
        left = KeyRange.ALL;
      }
    }
  }

  /// Starts a large transaction and three programs, which share a key and so a batch.
  private void startCalls() {
    for (int i = 0; i < 4; i++) {
      int n = begun++;
      Key first = Key.utf8(PREFIXES.get(random.nextInt(4)) + "/call/" + n + "/1");
      Key second = Key.utf8(PREFIXES.get(random.nextInt(4)) + "/call/" + n + "/2");
      int place = random.nextInt(2);
      Consumer<TxnResult> ended = result -> calls.add(new Call(first, second, result));
      TxnBody large =
          attempt -> {
            attempt.addBlind(first, 1);
            attempt.addBlind(second, 1);
            attempt.put(Key.utf8("k/large"), LARGE);
            attempt.put(Key.utf8("w/large"), LARGE);
            attempt.commit();
          };
      Program program =
          Program.parse(
              "add \"%s\" 1; add \"%s\" 1; add \"k/count\" 1"
                  .formatted(first.toUtf8(), second.toUtf8()));
      cluster.world.after(
          random.nextLong(SECONDS),
          i == 0
              ? () -> cluster.transact(place, OPTIONS, large, ended)
              : () -> cluster.execute(place, program, end -> ended.accept(end.transaction())));
    }
  }

  private Stream<ShardReplica> replicas(ShardId shard) {
    return SERVERS.stream()
        .map(id -> (ServerNode) cluster.world.machine(id).node().orElseThrow())
        .flatMap(node -> node.shards().replica(shard).stream());
  }

  private void publish(List<ShardMap.Shard> shards, Migrations migrations) {
    map = ShardMap.of(map.epoch() + 1, shards, migrations);
    tellServers(new Input.Mapped(map, SERVERS));
  }

  private void tellServers(Input input) {
    SERVERS.forEach(id -> cluster.world.machine(id).arrive(input));
  }

  private void await(String what, BooleanSupplier condition) {
    for (int step = 0; !condition.getAsBoolean(); step++) {
      assertTrue(step < 600, what + " does not end");
      cluster.run(SECONDS / 10);
    }
  }

  private void restartSome() {
    for (List<NodeId> group : List.of(COORDINATORS, SERVERS)) {
      cluster.run(random.nextLong(700_000));
      var machine = cluster.world.machine(group.get(random.nextInt(group.size())));
      machine.crash();
      machine.boot();
      tellServers(new Input.Mapped(map, SERVERS));
    }
  }

  /// Cuts a server off from the others for some seconds. Coordinators still read its old state, and
  /// it needs a state transfer afterwards.
  private void isolateOne() {
    NodeId one = SERVERS.get(random.nextInt(2));
    List<NodeId> others = SERVERS.stream().filter(id -> !id.equals(one)).toList();
    SimNetwork network = cluster.world.network();
    List.copyOf(network.rules()).forEach(network::remove);
    SimNetwork.Rule apart = SimNetwork.Rule.apart(List.of(one), others, 0);
    network.add(apart);
    cluster.world.after(random.nextLong(2 * SECONDS, 6 * SECONDS), () -> network.remove(apart));
  }

  /// Drives a migration in place of the directory, while injecting faults.
  private void cede(int from, int target, KeyRange keys) {
    ShardId to = new ShardId(target);
    List<NodeId> founders = map.find(to).isPresent() ? List.of() : SERVERS;
    ShardMap planned = map.planning(new Migrations.Plan(new ShardId(from), to, keys, founders));
    isolateOne();
    startCalls();
    publish(planned.all(), planned.migrations());
    restartSome();
    startCalls();
    await(
        "the migration to " + to,
        () -> loggedBy(to).migrations().stage() > map.migrations().stage());
    ShardMap ceded = loggedBy(to);
    publish(map.and(ceded).all(), ceded.migrations());
  }

  private ShardMap loggedBy(ShardId shard) {
    return replicas(shard)
        .flatMap(replica -> replica.shardState().map().stream())
        .max(Comparator.comparingLong(logged -> logged.migrations().stage()))
        .orElse(map);
  }

  private void changeMembers(int number, int present, List<NodeId> members) {
    ShardId shard = new ShardId(number);
    var order = new PaxosMessage.ChangeMembers(shard, present, members);
    startCalls();
    tellServers(new Input.Deliver(SERVERS.getFirst(), Timestamp.ZERO, order));
    restartSome();
    await(
        "the member change of " + shard,
        () -> {
          tellServers(new Input.Deliver(SERVERS.getFirst(), Timestamp.ZERO, order));
          return replicas(shard)
              .anyMatch(one -> one.shardState().barrier().configuration() > present);
        });
    publish(
        map.all().stream().map(one -> one.id().equals(shard) ? one.with(members) : one).toList(),
        map.migrations());
  }

  private void dissolve(int number) {
    ShardId shard = new ShardId(number);
    await(
        "dissolving " + shard, () -> replicas(shard).anyMatch(r -> r.participant().mayDissolve()));
    startCalls();
    publish(map.all().stream().filter(one -> !one.id().equals(shard)).toList(), map.migrations());
    restartSome();
    assertEquals(0, replicas(shard).count());
  }

  private List<Entry> scan(TxnOptions options) {
    List<List<Entry>> answers = new ArrayList<>();
    cluster.transact(
        0,
        options,
        attempt ->
            attempt.rows(attempt.scan(KeyRange.ALL, 0, false), committing(attempt, answers::add)),
        ended -> {});
    await("a scan", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.of(Key.utf8(start), Key.utf8(end));
  }

  private void checkCalls() {
    assertEquals(begun, calls.size());
    Map<Key, Value> rows = new TreeMap<>();
    scan(OPTIONS.readingAsOf(Moment.OF_LATE)).forEach(row -> rows.put(row.key(), row.value()));
    Map<Key, Outcome> outcomes = new TreeMap<>();
    for (Call call : calls) {
      var token = new Outcome.Token(call.result().txn(), call.result().shards(), call.first());
      cluster.session(1).resolve(token, 2 * SECONDS, end -> outcomes.put(call.first(), end));
    }
    await("the outcome queries", () -> outcomes.size() == calls.size());
    for (Call call : calls) {
      boolean happened = rows.containsKey(call.first());
      Optional<Value> expected = Optional.of(Value.number(1)).filter(any -> happened);
      assertEquals(expected, Optional.ofNullable(rows.get(call.first())), call::toString);
      assertEquals(expected, Optional.ofNullable(rows.get(call.second())), call::toString);
      if (!(call.result().end() instanceof TxnEnd.Unknown)) {
        assertEquals(happened, call.result().end() instanceof TxnEnd.Committed, call::toString);
      }
      Outcome outcome = outcomes.get(call.first());
      if (!(outcome instanceof Outcome.Unknown)) {
        assertEquals(happened, outcome instanceof Outcome.Committed, call::toString);
      }
    }
  }

  @Test
  @Tag("slow")
  void everyLevelKeepsItsPromiseAndAKeptSnapshotStays() {
    TxnBody fill =
        attempt -> {
          for (int n = 0; n < ACCOUNTS; n++) {
            attempt.put(account(n), Value.number(TOTAL / ACCOUNTS));
          }
          attempt.commit();
        };
    cluster.transact(0, OPTIONS, fill, ended -> {});
    cluster.run(2 * SECONDS);
    repeat(0, "snapshot", OPTIONS.at(Isolation.SNAPSHOT), this::transfer, () -> {});
    repeat(1, "parallel", OPTIONS.at(Isolation.PARALLEL_SNAPSHOT), this::transfer, () -> {});
    repeat(1, "serializable", OPTIONS.at(Isolation.SERIALIZABLE), this::transfer, () -> {});
    repeat(1, "audit", OPTIONS.at(Isolation.PARALLEL_SNAPSHOT), this::audit, () -> {});
    runSessions();
    cluster.run(3 * SECONDS);
    pauseMicros = 4 * SECONDS;
    cluster.run(22 * SECONDS);
    pauseMicros = SECONDS / 2;
    assertTrue(replicas(new ShardId(1)).allMatch(one -> one.shardState().horizonSlot() > 0));

    Timestamp then = cluster.session(0).seen();
    cluster.session(0).keep(then);
    TxnOptions kept = OPTIONS.readingAsOf(new Moment.Exactly(then));
    List<Entry> snapshot = scan(kept);
    assertFalse(snapshot.isEmpty());
    repeat(0, "page", kept, new PagedScan(snapshot, false), () -> {});
    repeat(1, "page", kept, new PagedScan(snapshot, true), () -> {});

    cede(1, 3, range("h", "m"));
    cede(2, 4, KeyRange.from(Key.utf8("m")));
    changeMembers(3, 1, SERVERS.subList(1, 3));
    cede(3, 4, range("h", "m"));
    changeMembers(3, 2, SERVERS);
    pauseMicros = 4 * SECONDS;
    dissolve(2);
    dissolve(3);
    pauseMicros = SECONDS / 2;
    cede(1, 4, range("", "h"));
    cede(4, 5, KeyRange.from(Key.utf8("j")));

    // Each of the nine kinds of work must succeed again. The `count` total is kept, since a check
    // uses it.
    done.keySet().retainAll(List.of("count"));
    await("the workload", () -> done.size() == 9);
    isRunning = false;
    await("the calls", () -> calls.size() == begun);
    cluster.run(2 * SECONDS);
    checkCalls();
    assertEquals(snapshot, scan(kept));
  }
}
