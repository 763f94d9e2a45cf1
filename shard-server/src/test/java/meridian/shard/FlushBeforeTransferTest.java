package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import org.junit.jupiter.api.Test;

/// A transfer holds up flushes, so a replica flushes before it begins one (rule M7).
class FlushBeforeTransferTest {
  private final TransferFixture fixture =
      new TransferFixture(
          Tuning.builder()
              .flushBytes(1_000)
              .flushEntries(1_000)
              .flushMicros(60_000_000)
              .retainedEntries(0)
              .build());

  /// A cannot send its state before it is repaired, and C's is too old for that.
  @Test
  void aDamagedSenderWaitsForACurrentPeer() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "damaged", 1, A, B, C);
    fixture.run(200_000, A, B, C);
    fixture.run(1_000_000, A, B);
    fixture.write(A, "missed", 2_000, A, B);
    fixture.run(200_000, A, B);
    assertTrue(
        fixture.machines.get(A).disk.corruptVersion(SHARD, Key.utf8("damaged"), new Random(1)));

    fixture.run(5_000_000, A, C);
    assertTrue(fixture.slot(C) < fixture.slot(B), "the transfer has passed the damage");
    fixture.run(5_000_000, A, B, C);

    assertTrue(
        fixture
            .machines
            .get(C)
            .state
            .version(SHARD, Key.utf8("damaged"), Timestamp.MAX)
            .isPresent());
    fixture.catchUp(A);
    assertFalse(fixture.fetches().isEmpty());
  }

  /// C may not flush before it has applied B's barrier (rule N13). No transfer could pass its
  /// damaged version, so it loses nothing by waiting for the repair.
  @Test
  void aReplicaThatMayNotFlushWaitsForItsRepair() {
    Key counter = Key.utf8("counter");
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, new Write.Add(counter, 1), A, B, C);
    fixture.write(A, "big", 2_000, A, B, C);
    fixture.run(200_000, A, B, C);
    fixture.lost = TransferFixture::isRepairRequest;
    assertTrue(fixture.machines.get(C).disk.corruptVersion(SHARD, counter, new Random(1)));
    fixture.write(A, "unflushed", 1, A, B, C);
    fixture.write(A, new Write.Add(counter, 1), A, B, C);
    fixture.run(200_000, A, B, C);
    fixture.step(
        A, new Input.Deliver(A, Timestamp.ZERO, new PaxosMessage.TransferLeader(SHARD, B)));
    fixture.run(1_000_000, A, B);
    fixture.write(B, "missed", 2_000, A, B);
    fixture.run(200_000, A, B);

    fixture.run(2_000_000, A, B, C);

    ShardReplica stalled = fixture.machines.get(C).replica();
    assertTrue(stalled.unflushedBytes() > 0);
    assertTrue(stalled.flusher().bufferedBytes() > 0, "its versions do not count");
    fixture.lost = _ -> false;
    fixture.catchUp(B);
    assertFalse(fixture.fetches().isEmpty());
  }
}
