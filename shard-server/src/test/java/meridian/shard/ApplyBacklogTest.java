package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import meridian.commit.CoordinatorMessage;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.paxos.PaxosMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that unapplied entries take bounded memory while a replica waits for a repair or a
/// majority (rule M7).
@Tag("slow")
class ApplyBacklogTest {
  private static final long MIB = 1 << 20;
  private static final Value LARGE = Value.wrap(new byte[(int) MIB]);
  private static final Key COUNTER = Key.utf8("counter");

  private final TransferFixture fixture = new TransferFixture();

  ApplyBacklogTest() {
    fixture.run(1_000_000, A, B, C);
    assertTrue(fixture.leads(A));
    fixture.write(A, new Write.Add(COUNTER, 1), A, B, C);
    fixture.run(500_000, A, B, C);
  }

  @Test
  void aFollowerThatWaitsForARepairStopsTakingEntries() {
    stall(C);
    write(40);
    assertEquals(0, refusals());
    assertEquals(33, backlog(C) / MIB, "32, and what it had accepted by then");

    fixture.lost = _ -> false;
    fixture.run(5_000_000, A, B, C);
    fixture.catchUp(A);
    assertEquals(0, backlog(C));
  }

  @Test
  void aLeaderThatWaitsForARepairRefusesWrites() {
    stall(A);
    write(40);
    assertEquals(32, backlog(A) / MIB);
    assertEquals(8, refusals());
    fixture.delete(A, "k0", A, B, C);
    assertEquals(9, refusals());

    fixture.lost = _ -> false;
    fixture.run(2_000_000, A, B, C);
    write(1);
    assertEquals(9, refusals());
  }

  /// Both followers answer, so the leader does not stand down.
  @Test
  void aLeaderWhoseMajorityTakesNoEntriesRefusesWrites() {
    stall(B, C);
    write(70);

    assertTrue(fixture.leads(A));
    assertEquals(32, backlog(A) / MIB);
    assertTrue(refusals() > 0);
  }

  /// M14: the leader resends dropped entries promptly, since waiting for a timeout would stall the
  /// shard.
  @Test
  void aShardContinuesSoonAfterItsFollowersTakeEntriesAgain() {
    stall(B, C);
    write(70);
    long written = fixture.machines.get(A).replica().group().log().slotLast();

    fixture.lost = _ -> false;
    fixture.run(2_000_000, A, B, C);

    assertTrue(fixture.slot(A) >= written, "A has applied " + fixture.slot(A) + " of " + written);
  }

  /// M14: the leader resends one message at a time, so that duplicates cannot fill a slow link.
  @Test
  void aFollowerThatDropsEntriesIsSentLittle() {
    stall(C);
    write(50);
    fixture.delivered.clear();

    fixture.run(2_000_000, A, B, C);

    long sent =
        fixture.delivered.stream()
            .filter(letter -> letter.to().equals(C))
            .map(TransferFixture.Letter::message)
            .filter(PaxosMessage.Accept.class::isInstance)
            .flatMap(accept -> ((PaxosMessage.Accept) accept).entries().stream())
            .mapToLong(LogEntry::sizeBytes)
            .sum();
    assertTrue(sent / MIB <= 5, sent / MIB + " MiB in two seconds");
  }

  /// Damages the counter on these nodes and drops the repairs, so that they cannot apply an
  /// addition to it.
  private void stall(NodeId... nodes) {
    fixture.lost = TransferFixture::isRepairRequest;
    // The leader reads the counter when it votes, so the damage comes after the vote.
    fixture.write(A, new Write.Add(COUNTER, 1));
    for (NodeId node : nodes) {
      assertTrue(fixture.machines.get(node).disk.corruptVersion(SHARD, COUNTER, new Random(1)));
    }
    fixture.run(50_000, A, B, C);
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      fixture.write(A, new Write.Put(Key.utf8("k" + i), LARGE), A, B, C);
      fixture.run(50_000, A, B, C);
    }
  }

  private long backlog(NodeId node) {
    return fixture.machines.get(node).replica().backlogBytes();
  }

  private long refusals() {
    return fixture.delivered.stream()
        .filter(letter -> letter.message() instanceof CoordinatorMessage.Busy)
        .count();
  }
}
