package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The replica with the last copy of a gap lacks the parcel of a merge (rules H18, M32).
@Tag("slow")
class LastCopyTest {
  private static final ShardId TARGET = new ShardId(2);
  private static final Key SPLIT = Key.utf8("m");
  private static final Key DAMAGED = Key.utf8("p");
  private static final List<NodeId> ALL = List.of(A, B, C);

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);

  @Test
  void itFetchesTheParcelBeforeItTakesASnapshot() {
    fixture.run(1_000_000, A, B, C);
    put(SHARD, Key.utf8("a"), A, B, C);
    announce(
        TransferFixture.LAYOUT
            .map()
            .planning(new Migrations.Plan(SHARD, TARGET, KeyRange.from(SPLIT), ALL)));
    fixture.run(5_000_000, A, B, C);
    put(TARGET, DAMAGED, A, B, C);
    fixture.run(1_000_000, A, B, C);

    // C loses the parcel of the merge, and fails before it has fetched the keys.
    Predicate<TransferFixture.Letter> slowFetch =
        letter -> letter.from().equals(C) && TransferFixture.isRepairRequest(letter);
    fixture.lost = slowFetch.or(fixture.losingParcel(C)).or(LastCopyTest::isStateOfSourceOnC);
    var merge = new Migrations.Plan(SHARD, TARGET, KeyRange.of(Key.EMPTY, SPLIT), List.of());
    announce(target(A).shardState().map().orElseThrow().planning(merge));
    fixture.run(5_000_000, A, B, C);
    assertEquals(KeyRange.ALL, target(A).shard().range());
    fixture.run(5_000_000, A, C);

    // B needs a snapshot, so A declares a gap in a new ballot.
    assertTrue(fixture.machines.get(A).disk.corruptVersion(TARGET, DAMAGED, new Random(1)));
    fixture.restart(A);
    fixture.run(60_000_000, A, B);
    assertFalse(fixture.machines.get(A).state.gaps(TARGET).isEmpty());

    fixture.run(3_000_000, A, B, C);
    fixture.lost = _ -> false;
    fixture.run(60_000_000, A, B, C);
    for (NodeId node : ALL) {
      assertTrue(target(node).shardState().latest(DAMAGED).isPresent());
    }
  }

  private static boolean isStateOfSourceOnC(TransferFixture.Letter letter) {
    return (letter.to().equals(C) || letter.from().equals(C))
        && letter.message() instanceof StateMessage s
        && s.shard().equals(SHARD);
  }

  private void put(ShardId shard, Key key, NodeId... alive) {
    fixture.vote(A, new Write.Put(key, Value.number(1)), List.of(shard), alive);
  }

  private void announce(ShardMap map) {
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    ALL.forEach(node -> fixture.step(node, mapped));
  }

  private ShardReplica target(NodeId node) {
    return fixture.machines.get(node).node.replica(TARGET).orElseThrow();
  }
}
