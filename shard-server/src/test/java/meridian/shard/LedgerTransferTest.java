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
import meridian.ledger.LedgerMessage;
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
