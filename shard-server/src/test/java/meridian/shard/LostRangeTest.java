package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import meridian.codec.MessageCodec;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.paxos.PaxosMessage;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Feature;
import meridian.storage.StateExtent;
import meridian.storage.Version;
import meridian.wire.BadMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Keys that no replica has any more can be deleted and written again, and an addition to them does
/// not stop their shard (rules M39, M40).
@Tag("slow")
class LostRangeTest {
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final Key LOST = Key.utf8("c");
  private static final KeyRange DELETED = KeyRange.of(Key.utf8("b"), Key.utf8("e"));

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);

  LostRangeTest() {
    fixture.run(1_000_000, A, B, C);
    for (String key : List.of("a", "b", "c", "d", "e")) {
      put(key, 1, A, B, C);
    }
    fixture.run(3_000_000, A, B, C);
  }

  @Test
  void aDeletionClearsTheDamageAndKeepsLaterWrites() throws BadMessage {
    damage(A, B, C);
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    put("d", 2, A, B, C);
    fixture.run(20_000_000, A, B, C);

    assertHealedWith(Map.of("a", 1L, "d", 2L, "e", 1L));
    ALL.forEach(fixture::restart);
    fixture.run(3_000_000, A, B, C);
    assertHealedWith(Map.of("a", 1L, "d", 2L, "e", 1L));
    assertFalse(purges().isEmpty());
    for (PaxosMessage.Accept accept : purges()) {
      assertEquals(accept, MessageCodec.decode(MessageCodec.encode(accept)));
    }
  }

  @Test
  void aReplicaWithAnIntactCopyDropsTheKeysToo() {
    damage(A, B);
    fixture.lost = TransferFixture::isRepairRequest;
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    fixture.run(20_000_000, A, B, C);

    assertHealedWith(Map.of("a", 1L, "e", 1L));
  }

  @Test
  void theKeysStayDeletedWhileTheFlushOfAPurgeIsPending() {
    damage(A, B);
    fixture.lost = TransferFixture::isRepairRequest;
    fixture.machines.get(C).isStuck = true;
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    fixture.run(20_000_000, A, B, C);

    assertFalse(state(C).versions().tombstones().purged().isEmpty());
    assertEquals(Map.of("a", 1L, "e", 1L), content(C));
    fixture.machines.get(C).isStuck = false;
    fixture.run(1_000_000, A, B, C);
    assertHealedWith(Map.of("a", 1L, "e", 1L));
    assertTrue(state(C).versions().tombstones().isEmpty());
  }

  @Test
  void aSnapshotKeepsItsKeysUntilTheHorizonPassesTheDeletion() {
    damage(A, B, C);
    Timestamp before = state(A).ctsMax();
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    for (int step = 0; step < 400 && !before.isBefore(state(A).horizon()); step++) {
      assertTrue(state(A).versions().asOf(Key.utf8("d"), before).isPresent());
      assertEquals(List.of(), purges());
      fixture.run(50_000, A, B, C);
    }
    assertTrue(before.isBefore(state(A).horizon()));
  }

  @Test
  void aPurgeWaitsForTheUpgrade() {
    ALL.forEach(node -> fixture.machines.get(node).host.features = Feature.VERSION_5::equals);
    damage(A, B, C);
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    fixture.run(20_000_000, A, B, C);

    assertEquals(List.of(), purges());
  }

  /// The deletion finds no key, so its sweep would not read the damaged block.
  @Test
  void aSecondDeletionClearsDamageAmongDeletedKeys() {
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    fixture.run(200_000, A, B, C);
    damage(A, B, C);
    fixture.run(3_000_000, A, B, C);
    fixture.write(A, new Write.DeleteRange(DELETED), A, B, C);
    fixture.run(20_000_000, A, B, C);

    assertHealedWith(Map.of("a", 1L, "e", 1L));
  }

  @Test
  void damagedOutcomesExpire() {
    put("f", 1, A, B, C);
    fixture.run(100_000, A, B, C);
    for (NodeId node : ALL) {
      assertTrue(fixture.machines.get(node).disk.corruptOutcome(new Random(1)));
    }
    fixture.run(20_000_000, A, B, C);
    assertTrue(
        fixture.machines.get(A).state.damage(SHARD).getFirst().extent()
            instanceof StateExtent.Outcomes);

    fixture.micros += 3_600_000_000L;
    fixture.run(20_000_000, A, B, C);
    assertHealedWith(Map.of("a", 1L, "b", 1L, "c", 1L, "d", 1L, "e", 1L, "f", 1L));
  }

  @Test
  void theShardContinuesAfterAdditionsToALostKey() {
    addAndThenDamage(20, A, B, C);
    fixture.run(15_000_000, A, B, C);
    put("f", 1, A, B, C);
    fixture.run(1_000_000, A, B, C);

    for (NodeId node : ALL) {
      assertEquals(Optional.of(Value.number(1)), value(node, Key.utf8("f")));
      assertThrows(CorruptRecord.class, () -> value(node, LOST));
    }
    put("c", 7, A, B, C);
    fixture.write(leader(), new Write.Add(LOST, 1), A, B, C);
    fixture.run(1_000_000, A, B, C);
    ALL.forEach(node -> assertEquals(Optional.of(Value.number(8)), value(node, LOST)));

    fixture.write(leader(), new Write.DeleteRange(DELETED), A, B, C);
    fixture.run(20_000_000, A, B, C);
    assertHealedWith(Map.of("a", 1L, "e", 1L, "f", 1L));
  }

  @Test
  void theReplicasRestartBeforeTheyHaveFlushedTheAddition() {
    addAndThenDamage(1, A, B, C);
    ALL.forEach(node -> fixture.machines.get(node).isStuck = true);
    for (int step = 0; step < 400; step++) {
      fixture.run(50_000, A, B, C);
      for (NodeId node : ALL) {
        var machine = fixture.machines.get(node);
        if (machine.state.tables(SHARD).orElseThrow().isComplete()) {
          fixture.endFlush(node);
        }
      }
    }
    for (NodeId node : ALL) {
      var machine = fixture.machines.get(node);
      assertFalse(machine.state.tables(SHARD).orElseThrow().isComplete());
      machine.flushes.clear();
      machine.isStuck = false;
      fixture.restart(node);
    }
    fixture.run(40_000_000, A, B, C);
    put("f", 1, A, B, C);
    fixture.run(1_000_000, A, B, C);

    for (NodeId node : ALL) {
      assertEquals(Optional.of(Value.number(1)), value(node, Key.utf8("f")));
      assertThrows(CorruptRecord.class, () -> value(node, LOST));
    }
  }

  @Test
  void anAdditionWaitsForASilentMember() {
    addAndThenDamage(1, A, C);
    fixture.run(30_000_000, A, C);
    fixture.run(20_000_000, A, B, C);

    ALL.forEach(node -> assertEquals(Optional.of(Value.number(2)), value(node, LOST)));
  }

  /// C can refuse only after a transfer, which needs a gap from a leader that cannot flush.
  @Test
  void aLaggingMemberDoesNotKeepANewLeaderAtAnAddition() {
    put("c", 2, A, B);
    fixture.run(15_000_000, A, B);
    addAndThenDamage(1, A, B);
    fixture.run(500_000, A, B);
    List.of(A, B).forEach(fixture::restart);
    fixture.run(3_000_000, A, B);
    fixture.run(60_000_000, A, B, C);
    put("f", 1, A, B, C);
    fixture.run(1_000_000, A, B, C);

    for (NodeId node : ALL) {
      assertEquals(Optional.of(Value.number(1)), value(node, Key.utf8("f")));
      assertThrows(CorruptRecord.class, () -> value(node, LOST));
    }
  }

  /// The leader reads the key for its vote, but no replica has applied the additions.
  private void addAndThenDamage(int additions, NodeId... nodes) {
    for (int i = 0; i < additions; i++) {
      fixture.write(A, new Write.Add(LOST, 1), A);
    }
    damage(nodes);
  }

  private void damage(NodeId... nodes) {
    for (NodeId node : nodes) {
      assertTrue(fixture.machines.get(node).disk.corruptVersion(SHARD, LOST, new Random(1)));
    }
  }

  private void assertHealedWith(Map<String, Long> expected) {
    for (NodeId node : ALL) {
      assertEquals(List.of(), fixture.machines.get(node).disk.findDamage(), node.toString());
      assertEquals(expected, content(node), node.toString());
      assertEquals(0, state(node).versions().tombstones().stream().count());
    }
  }

  private Map<String, Long> content(NodeId node) {
    Map<String, Long> content = new TreeMap<>();
    state(node)
        .scan(
            KeyRange.ALL,
            false,
            (key, version) -> {
              String name = String.valueOf((char) key.unsafeBytes()[0]);
              version.value().ifPresent(value -> content.put(name, value.asNumber().orElseThrow()));
              return true;
            });
    return content;
  }

  private List<PaxosMessage.Accept> purges() {
    return fixture.delivered.stream()
        .map(TransferFixture.Letter::message)
        .filter(PaxosMessage.Accept.class::isInstance)
        .map(PaxosMessage.Accept.class::cast)
        .filter(
            accept ->
                accept.entries().stream()
                    .anyMatch(entry -> entry.command() instanceof Command.Sweep s && s.purges()))
        .toList();
  }

  private Optional<Value> value(NodeId node, Key key) {
    return state(node).latest(key).flatMap(Version::value);
  }

  private void put(String key, long number, NodeId... alive) {
    fixture.write(leader(), new Write.Put(Key.utf8(key), Value.number(number)), alive);
  }

  private NodeId leader() {
    return ALL.stream().filter(fixture::leads).findFirst().orElseThrow();
  }

  private ShardState state(NodeId node) {
    return fixture.machines.get(node).replica().shardState();
  }
}
