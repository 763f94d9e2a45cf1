package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.ledger.LedgerMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replica derives the blocks of its own log before a state transfer discards it (rule T11).
@Tag("slow")
class LedgerTransferTest {
  private final TransferFixture fixture = new TransferFixture();

  @Test
  void aReceiverKeepsTheBlocksOfEntriesThatItHadNotApplied() {
    assertKeepsBlock(0, true);
  }

  @Test
  void aReceiverKeepsBlocksAfterMissingElections() {
    assertKeepsBlock(2, true);
  }

  @Test
  void aReceiverKeepsTheBlocksOfAnIdleShard() {
    assertKeepsBlock(0, false);
  }

  private void assertKeepsBlock(int elections, boolean hasWrite) {
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    fixture.run(3_000_000, A, B, C);
    fixture.lost = letter -> letter.message() instanceof LedgerMessage; // No backfill.
    fixture.machines.get(B).isStuck = true;
    long height = height();
    if (hasWrite) {
      fixture.write(A, "large", 100_000, A, B);
    } else {
      fixture.run(6_000_000, A, B); // An idle shard's blocks occupy no write buffer.
    }
    assertTrue(height() > height);
    fixture.machines.get(B).flushes.clear();
    fixture.machines.get(B).isStuck = false;
    fixture.restart(B);
    for (int i = 0; i <= elections; i++) {
      if (i > 0) {
        fixture.restart(A);
        fixture.restart(C);
      }
      fixture.run(10_000_000, A, C);
      fixture.write(fixture.leads(A) ? A : C, "later", 100_000, A, C);
    }
    fixture.restart(A); // This ends its archive of the log.
    fixture.run(10_000_000, A, C);
    assertTrue(fixture.machines.get(B).state.chains().block(SHARD, height).isEmpty());
    fixture.delivered.clear();
    // The block must be durable before the transfer can end.
    fixture.lost =
        fixture.lost.or(letter -> letter.message() instanceof StateMessage.SnapshotChunk);

    fixture.run(3_000_000, A, B, C);

    assertFalse(fixture.fetches().isEmpty());
    assertEquals(
        fixture.machines.get(A).state.chains().block(SHARD, height).orElseThrow(),
        fixture.machines.get(B).state.chains().block(SHARD, height).orElseThrow());
  }

  @Test
  void aStateIncludesNoEntryAfterTheLastChosenOneOfItsBallot() {
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    fixture.run(3_000_000, A, B, C);
    fixture.write(A, "lost", 1, A);
    fixture.letters.clear();
    long lost = fixture.machines.get(A).replica().group().log().slotLast();
    Ballot origin = fixture.machines.get(A).replica().group().log().originOf(lost);
    fixture.run(10_000_000, B, C);

    ShardMetadata state = fixture.machines.get(B).replica().shardState().tables();
    assertTrue(state.slot() > lost);
    assertEquals(
        List.of(true, false),
        List.of(state.includes(fixture.slot(A), origin), state.includes(lost, origin)));
  }

  /// C holds an entry that only a third ballot has chosen, and D the log of the second. A rebuild
  /// prefers D's log, so C must not have applied the entry (rule N13).
  @Test
  void anOfferLeavesTwoSurvivorsOfFiveWithOneHistory() {
    NodeId d = new NodeId(4);
    NodeId e = new NodeId(5);
    var shard = new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(A, B, C, d, e));
    var five =
        new TransferFixture(
            TransferFixture.FORGETFUL,
            new ShardLayout(new ShardMap(1, List.of(shard)), List.of(A)));
    List.of(d, e).forEach(node -> five.machines.put(node, five.new Machine(node, five.now())));
    five.machines.values().forEach(machine -> machine.host.features = _ -> true);
    five.run(3_000_000, A, B, C, d, e);
    five.write(A, "late", 1, A, C);
    five.lost = letter -> letter.message() instanceof PaxosMessage.Accept;
    elect(five, d, B, e);
    five.lost = letter -> letter.message() instanceof StateMessage.SnapshotChunk;
    five.restart(A);
    elect(five, A, B, e);
    five.run(3_000_000, A, B, e);
    five.restart(A); // This ends its archive of the log.
    elect(five, A, B, e);
    five.run(3_000_000, A, B, C, e);
    assertFalse(five.fetches().isEmpty());

    var rebuilt = new Configuration(Configuration.REBUILD_STEP, List.of(d, C), List.of());
    var members = new PaxosMessage.Members(SHARD, KeyRange.ALL, 0, rebuilt, PaxosMessage.Wish.KNOW);
    List.of(C, d).forEach(node -> five.step(node, new Input.Deliver(d, Timestamp.ZERO, members)));
    five.run(5_000_000, C, d);

    assertTrue(five.leads(C) || five.leads(d));
    Key late = Key.utf8("late");
    assertEquals(
        five.machines.get(d).replica().shardState().latest(late),
        five.machines.get(C).replica().shardState().latest(late));
  }

  private static void elect(TransferFixture group, NodeId candidate, NodeId one, NodeId other) {
    for (int tick = 0; tick < 100 && !group.leads(candidate); tick++) {
      group.letters.clear();
      group.micros += 50_000;
      group.step(candidate, new Input.Tick());
      group.deliver(TransferFixture.among(candidate, one, other));
    }
    assertTrue(group.leads(candidate));
  }

  private long height() {
    return fixture
        .machines
        .get(A)
        .replica()
        .shardState()
        .tables()
        .chain()
        .orElseThrow()
        .position()
        .height();
  }
}
