package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import meridian.commit.ParticipantMessage;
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
import meridian.shard.TransferFixture.Letter;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.tables.TableOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs two splits and two merges under random writes, losses, delays, restarts and damage, and
/// compares every replica with the committed writes.
@Tag("slow")
class ParcelRandomSchedulesTest {
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final ShardId SECOND = new ShardId(2);
  private static final ShardId THIRD = new ShardId(3);
  private static final List<Migrations.Plan> PLANS =
      List.of(
          new Migrations.Plan(SHARD, SECOND, KeyRange.from(key(6)), ALL),
          new Migrations.Plan(SECOND, THIRD, KeyRange.from(key(12)), ALL),
          new Migrations.Plan(SHARD, SECOND, KeyRange.of(Key.EMPTY, key(6)), List.of()),
          new Migrations.Plan(SECOND, THIRD, KeyRange.of(Key.EMPTY, key(12)), List.of()));
  private static final int KEYS = 18;

  private record Attempt(ShardId shard, Write write) {}

  private record Committed(Timestamp ts, Write write) {}

  private final Map<TxnId, Attempt> undecided = new LinkedHashMap<>();
  private final List<Committed> committed = new ArrayList<>();
  private final List<Letter> delayed = new ArrayList<>();
  private TransferFixture fixture = new TransferFixture();
  private Random random = new Random(0);
  private ShardMap map = TransferFixture.LAYOUT.map();

  static IntStream seeds() {
    return IntStream.rangeClosed(
        Integer.getInteger("meridian.seeds.from", 1), Integer.getInteger("meridian.seeds.to", 20));
  }

  private static Key key(int number) {
    return Key.utf8("k%02d".formatted(number));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyReplicaEndsWithTheCommittedValues(int seed) {
    random = new Random(seed * 7_919L);
    fixture =
        switch (seed % 3) {
          case 0 -> new TransferFixture();
          case 1 -> new TransferFixture(Tuning.DEFAULT);
          default -> new TransferFixture(TransferFixture.FORGETFUL);
        };
    for (NodeId node : ALL) {
      fixture
          .machines
          .get(node)
          .disk
          .configure(new TableOptions(1, 256, 0.01), random::nextBoolean);
      fixture.restart(node);
    }
    fixture.run(1_000_000, A, B, C);
    for (int step = 0; step < 800 && map.migrations().count() < PLANS.size(); step++) {
      if (random.nextInt(8) == 0) {
        injectFault(seed % 2 == 0 ? Optional.of(ALL.get(seed / 6 % 3)) : Optional.empty());
      }
      write();
      step();
    }
    heal();
    for (int step = 0; step < 1_200 && !isSettled(); step++) {
      step();
    }
    // A restart makes the simulated disk scrub the tables that were damaged while in a parcel.
    for (NodeId node : ALL) {
      fixture.machines.get(node).flushes.clear();
      fixture.restart(node);
    }
    for (int step = 0; step < 100 || (step < 1_200 && !isSettled()); step++) {
      step();
    }
    committed.sort(Comparator.comparing(Committed::ts));
    for (NodeId node : ALL) {
      ShardState state = replica(node, THIRD).orElseThrow().shardState();
      assertEquals(Optional.of(KeyRange.ALL), state.ownership().keys(), node + " " + map);
      assertEquals(expected(Timestamp.MAX), values(state, Timestamp.MAX), node.toString());
      for (Committed one : committed) {
        if (!one.ts().isBefore(state.horizon())) {
          assertEquals(expected(one.ts()), values(state, one.ts()), node + " at " + one);
        }
      }
    }
  }

  private boolean isSettled() {
    return map.migrations().count() == PLANS.size()
        && ALL.stream()
            .allMatch(
                node ->
                    replica(node, THIRD)
                            .filter(one -> one.shard().range().equals(KeyRange.ALL))
                            .isPresent()
                        && fixture.machines.get(node).state.damage(THIRD).isEmpty());
  }

  private Optional<ShardReplica> replica(NodeId node, ShardId shard) {
    return fixture.machines.get(node).node.replica(shard);
  }

  private void step() {
    fixture.run(50_000, A, B, C);
    fixture.delivered.stream()
        .filter(
            letter ->
                letter.message() instanceof ParticipantMessage.ToTarget
                    || letter.message() instanceof StateMessage)
        .forEach(delayed::add);
    fixture.delivered.clear();
    recordOutcomes();
    direct();
  }

  /// Acts as the directory, which records a migration and then plans the next.
  private void direct() {
    if (map.migrations().plan().isPresent()) {
      ShardId target = map.migrations().plan().orElseThrow().target();
      for (NodeId node : ALL) {
        map =
            replica(node, target)
                .flatMap(one -> one.shardState().map())
                .filter(logged -> logged.migrations().count() > map.migrations().count())
                .orElse(map);
      }
    } else if (map.migrations().count() < PLANS.size() && random.nextInt(15) == 0) {
      map = map.planning(PLANS.get(map.migrations().count()));
    }
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    ALL.stream().filter(_ -> random.nextBoolean()).forEach(node -> fixture.step(node, mapped));
  }

  private void write() {
    int first = random.nextInt(KEYS);
    for (NodeId node : ALL) {
      for (ShardReplica replica : List.copyOf(fixture.machines.get(node).node.replicas())) {
        KeyRange own = replica.shard().range();
        if (!replica.id().equals(ShardId.DIRECTORY)
            && replica.group().leading().isPresent()
            && own.contains(key(first))) {
          Write write =
              switch (random.nextInt(8)) {
                case 0 -> new Write.Delete(key(first));
                case 1 ->
                    new Write.DeleteRange(
                        own.intersect(KeyRange.of(key(first), key(first + 1 + random.nextInt(5)))));
                case 2, 3 -> new Write.Add(key(first), 1);
                default -> new Write.Put(key(first), Value.number(random.nextInt(1_000_000)));
              };
          TxnId txn = fixture.vote(node, write, List.of(replica.id()), A, B, C);
          undecided.put(txn, new Attempt(replica.id(), write));
          recordOutcomes();
          return;
        }
      }
    }
  }

  private void recordOutcomes() {
    for (var attempt : List.copyOf(undecided.entrySet())) {
      ALL.stream()
          .flatMap(node -> outcome(node, attempt.getValue().shard(), attempt.getKey()).stream())
          .findFirst()
          .ifPresent(
              outcome -> {
                if (outcome.decision() instanceof Decision.Commit commit) {
                  committed.add(new Committed(commit.ts(), attempt.getValue().write()));
                }
                undecided.remove(attempt.getKey());
              });
    }
  }

  private Optional<TxnRecord> outcome(NodeId node, ShardId shard, TxnId txn) {
    try {
      return replica(node, shard).flatMap(one -> one.shardState().versions().outcome(txn));
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  /// @param failing the only node whose disk damages blocks
  private void injectFault(Optional<NodeId> failing) {
    NodeId node = ALL.get(random.nextInt(ALL.size()));
    TransferFixture.Machine machine = fixture.machines.get(node);
    ShardId shard = new ShardId(1 + random.nextInt(3));
    Predicate<Letter> lost = fixture.lost;
    switch (random.nextInt(13)) {
      case 0 -> {
        machine.flushes.clear();
        fixture.restart(node);
      }
      case 1 -> machine.isStuck = !machine.isStuck;
      case 2 -> machine.isSlow = !machine.isSlow;
      case 3, 4 ->
          fixture.lost =
              letter ->
                  letter.to().equals(node)
                      && letter.message() instanceof PaxosMessage m
                      && m.shard().equals(shard);
      case 5 ->
          fixture.lost =
              lost.or(
                  letter -> letter.from().equals(node) && letter.message() instanceof StateMessage);
      case 6 ->
          fixture.lost =
              lost.or(letter -> letter.message() instanceof ParticipantMessage.TargetReply);
      case 7 -> {
        for (int i = 0; i < 5 && !delayed.isEmpty(); i++) {
          fixture.letters.add(delayed.get(random.nextInt(delayed.size())));
        }
      }
      case 8, 9 -> failing.ifPresent(one -> fixture.machines.get(one).disk.corruptVersion(random));
      case 10 -> fixture.lost = letter -> letter.from().equals(node) != letter.to().equals(node);
      default -> heal();
    }
  }

  private void heal() {
    fixture.lost = _ -> false;
    fixture.machines.values().forEach(machine -> machine.isStuck = false);
  }

  private SortedMap<Key, Value> expected(Timestamp at) {
    SortedMap<Key, Value> values = new TreeMap<>();
    for (Committed one : committed.stream().filter(any -> !any.ts().isAfter(at)).toList()) {
      Write write = one.write();
      if (write instanceof Write.DeleteRange) {
        values.keySet().removeIf(write.keys()::contains);
      } else {
        Optional<Value> before = Optional.ofNullable(values.remove(write.key()));
        ShardState.result(write, before).ifPresent(value -> values.put(write.key(), value));
      }
    }
    return values;
  }

  private static SortedMap<Key, Value> values(ShardState state, Timestamp at) {
    SortedMap<Key, Value> values = new TreeMap<>();
    state.scanAsOf(
        KeyRange.ALL,
        false,
        at,
        (key, then, _) -> {
          then.flatMap(Version::value).ifPresent(value -> values.put(key, value));
          return true;
        });
    return values;
  }
}
