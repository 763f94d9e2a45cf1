package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.SnapshotRow;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whatever transfers and repairs a replica goes through, it shows the committed writes at every
/// timestamp that it lets clients read (rules M3, M5).
class ConvergenceTest {
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final List<Key> KEYS = List.of(Key.utf8("a"), Key.utf8("b"), Key.utf8("c"));
  private static final Key K = KEYS.getFirst();

  private TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);
  private final Map<TxnId, Write> sent = new LinkedHashMap<>();
  private final NavigableMap<Timestamp, Write> committed = new TreeMap<>();

  @Test
  void aKeyThatWasDeletedAndWrittenAgainDuringAnAbsenceIsAbsentInBetween() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, new Write.Put(K, Value.utf8("old")), A, B, C);
    fixture.run(500_000, A, B, C);
    fixture.write(A, new Write.Delete(K), A, B);
    fixture.run(4_000_000, A, B);
    assertEquals(Optional.empty(), shardState(A).latest(K), "the deletion is not collected");
    Timestamp between = Timestamp.ofMicros(fixture.now().wallMicros());
    fixture.run(50_000, A, B);
    fixture.write(A, new Write.Put(K, Value.utf8("new")), A, B);
    fixture.run(50_000, A, B);
    fixture.run(300_000, A, B, C);

    assertTrue(shardState(C).isComplete() && !fixture.fetches().isEmpty());
    assertFalse(shardState(C).horizon().isAfter(between));
    assertEquals(Optional.empty(), valueAt(C, K, between));
    assertEquals(Optional.of(Value.utf8("new")), valueAt(C, K, Timestamp.MAX));
  }

  /// B's horizon is above the logged one, since it has repaired a key from a peer that has
  /// collected more. C gets its shard metadata from A, and its chunks from B.
  @Test
  void aHorizonThatARepairHasRaisedComesWithThePieces() {
    fixture =
        new TransferFixture(
            Tuning.builder()
                .flushBytes(1 << 20)
                .flushEntries(1)
                .flushMicros(1)
                .retainedEntries(5)
                .build());
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "a", 10, A, B);
    fixture.run(500_000, A, B);
    Timestamp early = Timestamp.ofMicros(fixture.now().wallMicros());
    fixture.run(500_000, A, B);
    for (int i = 0; i < 6; i++) {
      fixture.write(A, "a", 1_000_000, A, B);
    }
    fixture.run(500_000, A, B);
    StateMessage.SnapshotChunk first = fixture.askForRepair(B, A, K);
    Version newest = first.rows().getFirst().versions().getFirst();
    var onlyNewest =
        new StateMessage.SnapshotChunk(
            SHARD,
            first.ballot(),
            first.slot(),
            first.after(),
            first.sentAtSlot(),
            List.of(new SnapshotRow(K, List.of(newest))),
            List.of(),
            Optional.of(StateMessage.Cursor.Outcomes.ALL),
            newest.ts());
    fixture.step(B, new Input.Deliver(A, Timestamp.ZERO, onlyNewest));
    fixture.run(5_000_000, A, B);
    assertTrue(shardState(B).horizon().isAfter(early) && !shardState(A).horizon().isAfter(early));

    fixture.machines.get(A).isStuck = true; // So that B has flushed what A offers.
    fixture.run(100_000, A, B);
    fixture.step(C, new Input.Measured(A, 100_000));
    fixture.step(C, new Input.Measured(B, 500));
    fixture.run(3_000_000, A, B, C);
    assertTrue(shardState(C).isComplete());
    assertEquals(Optional.empty(), valueAt(C, K, early), "the pieces did not come from B");
    assertTrue(shardState(C).horizon().isAfter(early));
    fixture.restart(C);
    assertTrue(shardState(C).horizon().isAfter(early));
  }

  @Test
  @Tag("slow")
  void replicasShowTheCommittedWritesThroughAbsencesRestartsAndDamage() {
    long pieces = 0;
    long repairs = 0;
    for (long seed = 1; seed <= Integer.getInteger("convergence.seeds", 31); seed++) {
      run(seed);
      pieces +=
          fixture.delivered.stream()
              .filter(letter -> letter.message() instanceof StateMessage.SnapshotChunk)
              .count();
      repairs +=
          fixture.machines.values().stream()
              .mapToLong(m -> m.replica().damage().repairsStored())
              .sum();
    }
    assertTrue(pieces > 100 && repairs > 10, pieces + " pieces, " + repairs + " repairs");
  }

  private void run(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    fixture = new TransferFixture(TransferFixture.FORGETFUL);
    sent.clear();
    committed.clear();
    fixture.run(1_000_000, A, B, C);
    NodeId rotting = ALL.get(random.nextInt(3));

    for (int phase = 0; phase < 10; phase++) {
      NodeId absent = random.nextBoolean() ? ALL.get(random.nextInt(3)) : NodeId.NONE;
      NodeId[] present = ALL.stream().filter(id -> !id.equals(absent)).toArray(NodeId[]::new);
      int writePercent = random.nextBoolean() ? 5 : 70;
      for (int turn = random.nextInt(3, 70); turn > 0; turn--) {
        if (random.nextInt(100) < writePercent) {
          write(random, present);
        }
        disturb(random, rotting);
        turn(random, present);
        check(seed);
      }
    }
    fixture.machines.values().forEach(machine -> machine.isSlow = false);
    fixture.run(8_000_000, A, B, C);
    assertEquals(3, check(seed), () -> "seed " + seed + ": not recovered: " + positions());
  }

  private void write(RandomGenerator random, NodeId... present) {
    Key key = KEYS.get(random.nextInt(KEYS.size()));
    Write write =
        switch (random.nextInt(4)) {
          case 0 -> new Write.Delete(key);
          case 1 -> new Write.Put(key, Value.number(random.nextInt(1_000_000)));
          default -> new Write.Add(key, random.nextInt(1, 100));
        };
    // The write is delivered in the next turn.
    List.of(present).stream()
        .filter(fixture::leads)
        .findFirst()
        .ifPresent(leader -> sent.put(fixture.write(leader, write), write));
  }

  private void disturb(RandomGenerator random, NodeId rotting) {
    NodeId node = ALL.get(random.nextInt(3));
    switch (random.nextInt(80)) {
      case 0 -> {
        fixture.machines.get(node).flushes.clear();
        fixture.restart(node);
      }
      case 1, 2 -> fixture.machines.get(rotting).disk.corruptVersion(random);
      case 3, 4, 5 -> fixture.machines.get(node).isSlow = random.nextBoolean();
      case 6, 7, 8, 9, 10, 11 ->
          fixture.step(node, new Input.Measured(ALL.get(random.nextInt(3)), random.nextInt(1_000)));
      default -> {}
    }
  }

  /// Runs one turn. Most chunks are delayed to a later turn, so that the source's state changes
  /// between them.
  private void turn(RandomGenerator random, NodeId... present) {
    fixture.micros += 50_000;
    List.of(present).forEach(node -> fixture.step(node, new Input.Tick()));
    fixture.letters.removeIf(TransferFixture.among(present).negate());
    fixture.deliver(
        TransferFixture.among(present)
            .and(l -> !(l.message() instanceof StateMessage) || random.nextInt(4) == 0));
  }

  /// @return how many replicas could be read
  private int check(long seed) {
    ALL.forEach(node -> sent.entrySet().removeIf(txn -> isSettled(node, txn)));
    int readable = 0;
    for (NodeId node : ALL) {
      try {
        readable += check(node, "seed " + seed + ", " + node) ? 1 : 0;
      } catch (CorruptRecord damaged) {
        // The replica refuses reads of damaged data.
      }
    }
    return readable;
  }

  private boolean isSettled(NodeId node, Map.Entry<TxnId, Write> txn) {
    Optional<Decision> known =
        shardState(node).versions().outcome(txn.getKey()).map(TxnRecord::decision);
    if (known.isPresent() && known.get() instanceof Decision.Commit commit) {
      assertEquals(null, committed.put(commit.ts(), txn.getValue()));
    }
    return known.isPresent();
  }

  private boolean check(NodeId node, String where) {
    ShardState shardState = shardState(node);
    if (!shardState.isComplete() || shardState.horizon().isAfter(shardState.closedTimestamp())) {
      return false;
    }
    Map<Key, Optional<Value>> expected = new TreeMap<>();
    KEYS.forEach(key -> expected.put(key, Optional.empty()));
    Timestamp at = shardState.horizon();
    for (var write : committed.headMap(shardState.closedTimestamp(), true).entrySet()) {
      if (write.getKey().isAfter(at)) {
        check(node, at, expected, where);
        at = write.getKey();
      }
      expected.compute(
          write.getValue().key(), (_, old) -> ShardState.result(write.getValue(), old));
    }
    check(node, at, expected, where);
    return true;
  }

  private void check(NodeId node, Timestamp at, Map<Key, Optional<Value>> expected, String where) {
    expected.forEach(
        (key, value) ->
            assertEquals(value, valueAt(node, key, at), () -> where + ", " + key + " at " + at));
  }

  private Optional<Value> valueAt(NodeId node, Key key, Timestamp at) {
    return shardState(node).versions().asOf(key, at).flatMap(Version::value);
  }

  private ShardState shardState(NodeId node) {
    return fixture.machines.get(node).node.replica(SHARD).orElseThrow().shardState();
  }

  private List<String> positions() {
    return ALL.stream()
        .map(this::shardState)
        .map(
            shardState ->
                "slot " + shardState.slot() + ", whole from " + shardState.wholeFromSlot())
        .toList();
  }
}
