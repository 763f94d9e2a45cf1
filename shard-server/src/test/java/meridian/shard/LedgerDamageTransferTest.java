package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.function.Predicate;
import meridian.ledger.LedgerMessage;
import meridian.model.Key;
import meridian.model.Value;
import meridian.model.Write;
import meridian.shard.TransferFixture.Letter;
import org.junit.jupiter.api.Test;

/// B needs a transfer, and an unapplied entry of its log meets a damaged row (rule T11).
class LedgerDamageTransferTest {
  private static final Key KEY = Key.utf8("counter");
  private final TransferFixture fixture = new TransferFixture();
  private long height;

  @Test
  void blocksAreKeptIfTheFirstEntryMeetsDamage() {
    leaveBehind(false);
    assertKeepsBlock();
  }

  @Test
  void blocksAreKeptIfALaterEntryMeetsDamage() {
    leaveBehind(true);
    assertKeepsBlock();
  }

  /// C is down, so the shard needs B for a majority.
  @Test
  void sharedDamageDoesNotStopATransfer() {
    assertCatchesUpWithoutC(true);
  }

  @Test
  void sharedDamageInTheFirstEntryDoesNotStopATransfer() {
    assertCatchesUpWithoutC(false);
  }

  private void assertCatchesUpWithoutC(boolean hasEarlierWrite) {
    leaveBehind(hasEarlierWrite);
    for (int seed = 0; seed < 10; seed++) {
      fixture.machines.get(A).disk.corruptVersion(SHARD, KEY, new Random(seed));
    }
    long slot = fixture.slot(A);
    fixture.run(30_000_000, A, B);
    assertTrue(fixture.slot(B) >= slot, fixture.slot(B) + " of " + slot);
  }

  private void assertKeepsBlock() {
    Predicate<Letter> usual = fixture.lost;
    fixture.lost = usual.or(TransferFixture::isRepairRequest);
    fixture.run(500_000, A, B, C);
    fixture.lost = usual;
    fixture.run(5_000_000, A, B, C);
    assertTrue(fixture.slot(B) > fixture.slot(A) - 3);
    assertEquals(
        fixture.machines.get(A).state.chains().block(SHARD, height).orElseThrow(),
        fixture.machines.get(B).state.chains().block(SHARD, height).orElseThrow());
  }

  private void leaveBehind(boolean hasEarlierWrite) {
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    fixture.run(3_000_000, A, B, C);
    fixture.write(A, new Write.Put(KEY, Value.number(1)), A, B, C);
    fixture.run(200_000, A, B, C);
    fixture.lost = letter -> letter.message() instanceof LedgerMessage; // No backfill.
    TransferFixture.Machine b = fixture.machines.get(B);
    b.isStuck = true;
    if (hasEarlierWrite) {
      fixture.write(A, "earlier", 1, A, B);
    }
    fixture.write(A, new Write.Add(KEY, 1), A, B);
    var before = fixture.machines.get(A).replica().shardState().tables();
    height = before.chain().orElseThrow().position().height();
    fixture.write(A, "large", 100_000, A, B);
    b.flushes.clear();
    b.isStuck = false;
    fixture.restart(B);
    assertTrue(b.disk.corruptVersion(SHARD, KEY, new Random(1)));
    fixture.machines.get(A).disk.limitArchive(0);
    fixture.run(30_000_000, A, C);
  }
}
