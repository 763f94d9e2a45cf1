package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import meridian.commit.CoordinatorMessage;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.Log;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that unflushed writes take bounded memory, however slow the state store is (rule M7).
@Tag("slow")
class WriteBufferTest {
  private static final long MIB = 1 << 20;
  private static final Value LARGE = Value.wrap(new byte[(int) MIB]);

  private final TransferFixture fixture = new TransferFixture();

  WriteBufferTest() {
    fixture.run(1_000_000, A, B, C);
    assertTrue(fixture.leads(A));
  }

  @Test
  void aLeaderWhoseFlushesDoNotEndTakesOnlyDeletionsUntilTheyDo() {
    fixture.machines.get(A).isStuck = true;
    write(70);
    assertEquals(64, buffered(A) / MIB);
    assertEquals(6, refusals());

    fixture.delete(A, "k0", A, B, C);
    assertEquals(6, refusals());

    fixture.machines.get(A).isStuck = false;
    fixture.run(200_000, A, B, C);
    write(1);
    assertEquals(6, refusals());
  }

  /// Memory is counted only at ticks, so all these writes are accepted.
  @Test
  void withTwiceAsMuchWaitingItTakesNoDeletionsEither() {
    fixture.machines.get(A).isStuck = true;
    for (int i = 0; i < 129; i++) {
      fixture.write(A, new Write.Put(Key.utf8("k" + i), LARGE), A, B, C);
    }
    fixture.run(50_000, A, B, C);
    assertEquals(0, refusals());

    fixture.delete(A, "k0", A, B, C);

    assertEquals(1, refusals());
  }

  @Test
  void aFollowerWhoseFlushesDoNotEndFallsBehindAndCatchesUpLater() {
    fixture.machines.get(C).isStuck = true;
    write(135);
    assertEquals(0, refusals());
    assertEquals(129, buffered(C) / MIB, "128, and what it had accepted by then");
    assertTrue(fixture.leads(A));

    fixture.machines.get(C).isStuck = false;
    fixture.catchUp(A);
  }

  /// The log is truncated only after a flush, and a follower can receive minutes of archived
  /// entries at once.
  @Test
  void entriesThatWriteNothingAreFlushedEarlyToo() {
    var defaults = new TransferFixture(Tuning.DEFAULT);
    defaults.run(1_000_000, A, B, C);
    Log log = defaults.machines.get(C).replica().group().log();
    for (int i = 0; log.slotFirst() == 1; i++) {
      assertTrue(i < 36, "the whole log is in memory");
      defaults.abort(A, new Write.Put(Key.utf8("k" + i), LARGE), A, B, C);
      defaults.run(50_000, A, B, C);
    }

    assertEquals(0, defaults.machines.get(C).replica().flusher().bufferedBytes() / MIB);
  }

  /// The transfer cannot be abandoned until its chunk is stored, and log entries keep arriving
  /// meanwhile.
  @Test
  void aTransferThatTheLogHasOvertakenHidesNothing() {
    TransferFixture.Machine c = fixture.machines.get(C);
    fixture.write(A, "missed", 1, A, B);
    fixture.run(50_000, A, B);
    c.isStuck = true;
    ShardMetadata newer = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    var offer = new StateMessage.SnapshotOffer(SHARD, c.replica().replica().ballot(), newer);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    fixture.deliver(TransferFixture.among(A, B, C));
    assertEquals(1, c.flushes.size());
    write(3);

    assertEquals(3, buffered(C) / MIB);
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      fixture.write(A, new Write.Put(Key.utf8("k" + i), LARGE), A, B, C);
      fixture.run(50_000, A, B, C);
    }
  }

  private long buffered(NodeId node) {
    return fixture.machines.get(node).replica().flusher().bufferedBytes();
  }

  private long refusals() {
    return fixture.delivered.stream()
        .filter(letter -> letter.message() instanceof CoordinatorMessage.Busy)
        .count();
  }
}
