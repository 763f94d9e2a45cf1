package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.storage.tables.TableOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Random splits, merges and withdrawals while one replica lags, one is down and one is damaged
/// (rules H16, M32).
@Tag("slow")
class GapMigrationTest {
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final int KEYS = 16;
  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);
  private final Map<TxnId, Write> undecided = new LinkedHashMap<>();
  private final List<Committed> committed = new ArrayList<>();
  private final SortedSet<NodeId> down = new TreeSet<>();
  private Random random = new Random(0);
  private ShardMap map = TransferFixture.LAYOUT.map();
  private int reads;
  private int ticks;

  private record Committed(Timestamp ts, Write write) {}

  /// In the last four, a parcel that a lagging member lacked once destroyed the last intact copy.
  static IntStream seeds() {
    return IntStream.concat(
        IntStream.rangeClosed(101, 100 + Integer.getInteger("meridian.seeds", 2)),
        IntStream.of(3, 15, 35, 41));
  }

  private static Key key(int number) {
    return Key.utf8("k" + (char) ('a' + number));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noReadIsWrongAndTheReturningReplicaHealsAllDamage(int seed) {
    random = new Random(seed * 7_919L);
    for (NodeId node : ALL) {
      fixture
          .machines
          .get(node)
          .disk
          .configure(new TableOptions(seed % 3 == 0 ? 64 : 1, 256, 0.01), random::nextBoolean);
      if (seed % 4 == 0) {
        fixture.machines.get(node).host.features = f -> true;
      }
      restart(node);
    }
    run(100);
    for (int episode = 0; episode < 4; episode++) {
      ShardMap.Shard victim = pick(map.shards());
      Optional<NodeId> leader = leader(victim.id());
      if (leader.isEmpty()) {
        run(40);
        continue;
      }
      List<NodeId> followers = new ArrayList<>(ALL);
      followers.remove(leader.get());
      down.add(followers.remove(random.nextInt(2)));
      run(60);
      boolean early = random.nextBoolean();
      if (early) {
        plan();
        run(random.nextInt(6));
      }
      down.clear();
      down.addAll(followers);
      for (int i = 0; i < 3; i++) {
        Key key = key(random.nextInt(KEYS));
        fixture.machines.get(leader.get()).disk.corruptVersion(map.owner(key).id(), key, random);
      }
      if (!early) {
        plan();
      }
      for (int round = 0; round < 3; round++) {
        run(100);
        switch (random.nextInt(4)) {
          case 0 -> restart(pick(ALL));
          case 1 -> handOver();
          default -> {}
        }
      }
      NodeId slow = pick(ALL);
      fixture.lost = l -> l.from().equals(slow) && TransferFixture.isRepairRequest(l);
      down.clear();
      run(80);
      plan();
      run(80);
      handOver();
      run(30);
      fixture.lost = _ -> false;
      for (int i = 0; i < 1500 && !healed(); i++) {
        step();
      }
      assertTrue(healed(), this::describe);
    }
    assertTrue(reads > 1_000 && map.migrations().count() > 0, this::describe);
  }

  private void handOver() {
    ShardId shard = pick(map.shards()).id();
    leader(shard)
        .ifPresent(
            to ->
                fixture.step(
                    to,
                    new Input.Deliver(
                        to, Timestamp.ZERO, new PaxosMessage.TransferLeader(shard, pick(ALL)))));
  }

  private boolean healed() {
    return map.migrations().plan().isEmpty()
        && map.shards().stream()
            .allMatch(
                shard ->
                    leader(shard.id()).isPresent()
                        && ALL.stream()
                            .allMatch(
                                member ->
                                    replica(member, shard.id())
                                            .filter(
                                                replica ->
                                                    replica.shardState().isComplete()
                                                        && replica.lag() == 0
                                                        && replica
                                                            .shard()
                                                            .range()
                                                            .equals(shard.range()))
                                            .isPresent()
                                        && fixture
                                            .machines
                                            .get(member)
                                            .state
                                            .damage(shard.id())
                                            .isEmpty()));
  }

  private void plan() {
    if (map.migrations().plan().isPresent()) {
      return;
    }
    if (!map.shards().stream()
        .allMatch(
            shard ->
                ALL.stream()
                    .anyMatch(
                        member ->
                            replica(member, shard.id())
                                .filter(replica -> replica.shard().range().equals(shard.range()))
                                .isPresent()))) {
      return;
    }
    Key key = key(1 + random.nextInt(KEYS - 1));
    ShardMap.Shard from = map.owner(key);
    Optional<ShardId> next =
        from.range()
            .end()
            .map(e -> map.owner(e).id())
            .filter(id -> id.compareTo(from.id()) > 0 && !map.mayHoldStaleCopies(id));
    Migrations.Plan plan;
    if (next.isPresent() && random.nextInt(4) > 0) {
      plan = new Migrations.Plan(from.id(), next.get(), from.range(), List.of());
    } else {
      plan =
          new Migrations.Plan(from.id(), map.nextId(), new KeyRange(key, from.range().end()), ALL);
    }
    if (random.nextInt(3) == 0) {
      plan =
          new Migrations.Plan(
              plan.from(),
              plan.target(),
              plan.keys(),
              plan.founders(),
              Migrations.Withdrawal.IF_STALLED,
              0);
    }
    map = map.planning(plan);
    announce();
  }

  private void announce() {
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    for (NodeId member : alive()) {
      fixture.step(member, mapped);
    }
  }

  private void restart(NodeId node) {
    fixture.machines.get(node).flushes.clear();
    fixture.restart(node);
    announce();
  }

  private void run(int steps) {
    for (int step = 0; step < steps; step++) {
      if (random.nextInt(3) == 0) {
        Key key = key(random.nextInt(KEYS));
        ShardId shard = map.owner(key).id();
        Write write =
            random.nextInt(3) == 0
                ? new Write.Delete(key)
                : new Write.Put(key, Value.number(random.nextInt(1_000_000)));
        leader(shard)
            .ifPresent(l -> undecided.put(fixture.vote(l, write, List.of(shard), alive()), write));
        record();
      }
      step();
    }
  }

  private void step() {
    fixture.run(50_000, alive());
    fixture.delivered.clear();
    record();
    for (NodeId member : ALL) {
      for (ShardMap.Shard shard : map.all()) {
        replica(member, shard.id())
            .flatMap(replica -> replica.shardState().map())
            .filter(m -> m.migrations().stage() > map.migrations().stage())
            .ifPresent(m -> map = m);
      }
    }
    if (++ticks % 10 == 0) {
      announce();
    }
    checkReads(pick(ALL));
  }

  /// Compares each readable key of a node with the commits so far.
  private void checkReads(NodeId node) {
    for (ShardMap.Shard shard : map.all()) {
      replica(node, shard.id())
          .ifPresent(
              replica -> {
                ShardState state = replica.shardState();
                Timestamp at = state.closedThrough();
                if (!state.isComplete() || at.isBefore(state.horizon())) {
                  return;
                }
                Map<Key, Optional<Value>> expected = new TreeMap<>();
                for (Committed commit : committed) {
                  if (!commit.ts().isAfter(at)) {
                    expected.put(
                        commit.write().key(), ShardState.result(commit.write(), Optional.empty()));
                  }
                }
                for (int i = 0; i < KEYS; i++) {
                  Key key = key(i);
                  if (!replica.shard().range().contains(key)) {
                    continue;
                  }
                  try {
                    assertEquals(
                        expected.getOrDefault(key, Optional.empty()),
                        state.versions().asOf(key, at).flatMap(Version::value),
                        () -> key + " on " + node + shard + describe());
                    reads++;
                  } catch (CorruptRecord refused) {
                    // A damaged replica may refuse a read, but must not answer it wrongly.
                  }
                }
              });
    }
  }

  private void record() {
    for (NodeId node : ALL) {
      for (ShardMap.Shard shard : map.all()) {
        for (TxnId txn : List.copyOf(undecided.keySet())) {
          try {
            replica(node, shard.id())
                .flatMap(replica -> replica.shardState().versions().outcome(txn))
                .ifPresent(
                    outcome -> {
                      Write write = undecided.remove(txn);
                      if (outcome.decision() instanceof Decision.Commit commit) {
                        committed.add(new Committed(commit.ts(), write));
                        committed.sort(Comparator.comparing(Committed::ts));
                      }
                    });
          } catch (CorruptRecord damaged) {
            // Another replica has the outcome.
          }
        }
      }
    }
  }

  private String describe() {
    var text =
        new StringBuilder(
            " plan " + map.migrations().plan() + " count " + map.migrations().count());
    for (ShardMap.Shard shard : map.all()) {
      for (NodeId member : ALL) {
        replica(member, shard.id())
            .ifPresent(
                replica ->
                    text.append(
                        "\n"
                            + shard.id()
                            + member
                            + " lead "
                            + replica.group().leading().isPresent()
                            + replica.shard().range()
                            + " slot "
                            + replica.shardState().slot()
                            + "/"
                            + replica.shardState().wholeFromSlot()
                            + " lag "
                            + replica.lag()
                            + fixture.machines.get(member).state.damage(shard.id()).stream()
                                .map(CorruptRecord::extent)
                                .toList()
                            + " gaps "
                            + fixture.machines.get(member).state.gaps(shard.id()).stream()
                                .map(gap -> gap.bound().slot())
                                .toList()));
      }
    }
    return text.toString();
  }

  private Optional<ShardReplica> replica(NodeId node, ShardId shard) {
    return fixture.machines.get(node).node.replica(shard);
  }

  private NodeId[] alive() {
    return ALL.stream().filter(node -> !down.contains(node)).toArray(NodeId[]::new);
  }

  private Optional<NodeId> leader(ShardId shard) {
    return ALL.stream()
        .filter(
            member ->
                !down.contains(member)
                    && replica(member, shard)
                        .filter(replica -> replica.group().leading().isPresent())
                        .isPresent())
        .findFirst();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
