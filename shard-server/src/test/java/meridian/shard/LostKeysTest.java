package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Splits, merges and additions whose keys have unrepairable damage (rules H18, M32, M33).
@Tag("slow")
class LostKeysTest {
  private static final ShardId TARGET = new ShardId(2);
  private static final KeyRange MOVED = KeyRange.from(Key.utf8("m"));
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final Migrations.Plan SPLIT = new Migrations.Plan(SHARD, TARGET, MOVED, ALL);

  private final TransferFixture fixture = new TransferFixture(Tuning.DEFAULT);

  LostKeysTest() {
    fixture.run(1_000_000, A, B, C);
    for (String key : List.of("a", "b", "c", "d", "m", "n", "o", "p")) {
      put(SHARD, key);
    }
    fixture.run(11_000_000, A, B, C);
  }

  @Test
  void aSourceDiscardsDamageInTheKeysThatItHasHandedOff() {
    damage("m", A, B, C);
    announce(TransferFixture.LAYOUT.map().planning(SPLIT));
    fixture.run(20_000_000, A, B, C);
    assertEquals(MOVED, target(A).shard().range());
    assertEquals(List.of(), fixture.machines.get(A).state.damage(SHARD));
  }

  @Test
  void aReplicaThatMissedASplitPassesOverDamageInTheMovedKeys() {
    damage("n", A, B);
    isolateSourceOnC();
    announce(TransferFixture.LAYOUT.map().planning(SPLIT));
    fixture.run(60_000_000, A, B, C);
    assertEquals(MOVED, target(C).shard().range());
    assertTrue(target(C).shardState().latest(Key.utf8("p")).isPresent());
    assertThrows(CorruptRecord.class, () -> target(C).shardState().latest(Key.utf8("n")));
  }

  /// C cannot flush its writes, since it has not applied the new leader's first entry.
  @Test
  void aReplicaThatMissedAMergeAndAnElectionPassesOverDamage() {
    announce(TransferFixture.LAYOUT.map().planning(SPLIT));
    fixture.run(5_000_000, A, B, C);
    damage("b", A, B);
    isolateSourceOnC();
    fixture.machines.get(C).isStuck = true;
    while (!target(C).flusher().isFlushing()) {
      fixture.run(50_000, A, B, C);
    }
    put(TARGET, "q");
    var merge =
        new Migrations.Plan(SHARD, TARGET, KeyRange.of(Key.EMPTY, MOVED.start()), List.of());
    announce(target(A).shardState().map().orElseThrow().planning(merge));
    fixture.run(5_000_000, A, B, C);
    fixture.restart(A);
    fixture.run(5_000_000, A, B, C);
    fixture.machines.get(C).isStuck = false;
    fixture.run(60_000_000, A, B, C);
    assertEquals(KeyRange.ALL, target(C).shard().range());
    for (String key : List.of("d", "q")) {
      assertTrue(target(C).shardState().latest(Key.utf8(key)).isPresent());
    }
  }

  @Test
  void aFollowerPassesAnAdditionToAKeyThatAllHaveLost() {
    passAnAdditionToALostKey();
  }

  private void passAnAdditionToALostKey() {
    addWithoutC();
    damage("b", A, B, C);
    put(SHARD, "e");
    fixture.run(60_000_000, A, B, C);
    assertTrue(source(C).latest(Key.utf8("e")).isPresent());
  }

  @Test
  void aFollowerWaitsWithAnAdditionForAnAbsentPeer() {
    addWithoutC();
    damage("b", A, C);
    fixture.run(20_000_000, A, C);
    assertEquals(List.of(), fixture.machines.get(A).state.gaps(SHARD));
    fixture.run(20_000_000, A, B, C);
    assertEquals(
        Optional.of(Value.number(2)), source(C).latest(Key.utf8("b")).orElseThrow().value());
  }

  /// The gap is declared after the addition, in the same ballot, so C's log reaches its bound.
  @Test
  void aFollowerPassesAnAdditionWithoutAnElection() {
    fixture.lost = letter -> letter.message() instanceof PaxosMessage.TakeOver;
    passAnAdditionToALostKey();
    assertTrue(fixture.leads(A));
  }

  private void addWithoutC() {
    fixture.write(A, new Write.Add(Key.utf8("b"), 1), A, B);
    fixture.run(11_000_000, A, B);
  }

  private ShardState source(NodeId node) {
    return fixture.machines.get(node).replica().shardState();
  }

  private void put(ShardId shard, String key) {
    fixture.vote(A, new Write.Put(Key.utf8(key), Value.number(1)), List.of(shard), A, B, C);
  }

  private void damage(String key, NodeId... nodes) {
    for (NodeId node : nodes) {
      assertTrue(
          fixture.machines.get(node).disk.corruptVersion(SHARD, Key.utf8(key), new Random(1)));
    }
  }

  private void isolateSourceOnC() {
    fixture.lost =
        fixture
            .losingParcel(C)
            .or(
                letter ->
                    (letter.to().equals(C) || letter.from().equals(C))
                        && letter.message() instanceof StateMessage s
                        && s.shard().equals(SHARD));
  }

  private void announce(ShardMap map) {
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    ALL.forEach(node -> fixture.step(node, mapped));
  }

  private ShardReplica target(NodeId node) {
    return fixture.machines.get(node).node.replica(TARGET).orElseThrow();
  }
}
