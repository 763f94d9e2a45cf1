package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.node.Input;
import meridian.state.StateMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests reads while a leader's state is partial: a repair has brought rows of a later slot, which
/// other damage keeps it from applying (rule M5).
class ReadDuringRepairTest {
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final Key COUNTER = Key.utf8("counter");

  private final TransferFixture fixture = new TransferFixture();

  @Test
  void aWaitingReadShowsNoStateInPieces() {
    stallLeader();
    fixture.write(A, "a", 1, A, B, C);
    fixture.write(A, "b", 1, A, B, C);
    var ranges = List.of(Reading.Range.point(Key.utf8("a")), Reading.Range.point(Key.utf8("b")));
    tell(
        COORDINATOR,
        A,
        new ParticipantMessage.ReadRequest(SHARD, 0, 1, ranges, Reading.Mode.STRICT));
    fixture.run(200_000, A, B, C);
    // The chunk ends before the counter, which stays damaged.
    StateMessage.SnapshotChunk all = fixture.askForRepair(A, B, Key.utf8("b"));
    var end = new StateMessage.Cursor.Keys(Key.utf8("b").next());
    tell(
        B,
        A,
        new StateMessage.SnapshotChunk(
            SHARD,
            all.ballot(),
            all.slot(),
            all.after(),
            all.sentAtSlot(),
            all.rows().subList(0, 1),
            List.of(),
            Optional.of(end)));
    fixture.run(1_200_000, A, B, C);
    assertFalse(fixture.machines.get(A).replica().shardState().isComplete());
    assertEquals(List.of(), replies());

    fixture.lost = _ -> false;
    fixture.run(1_500_000, A, B, C);
    assertTrue(replies().getFirst().pages().stream().allMatch(page -> page.rows().size() == 1));
  }

  /// The counter is damaged between the vote on an addition and its commit.
  private void stallLeader() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, new Write.Add(COUNTER, 1), A, B, C);
    fixture.run(200_000, A, B, C);
    TxnId txn = fixture.vote(A, new Write.Add(COUNTER, 1), List.of(SHARD, new ShardId(2)), A, B, C);
    assertTrue(fixture.machines.get(A).disk.corruptVersion(SHARD, COUNTER, new Random(1)));
    fixture.lost = TransferFixture::isRepairRequest;
    var commit = new Decision.Commit(Timestamp.ofMicros(fixture.now().wallMicros()));
    tell(COORDINATOR, A, new ParticipantMessage.Decided(SHARD, txn, commit));
  }

  private List<CoordinatorMessage.ReadReply> replies() {
    return fixture.delivered.stream()
        .map(TransferFixture.Letter::message)
        .filter(CoordinatorMessage.ReadReply.class::isInstance)
        .map(CoordinatorMessage.ReadReply.class::cast)
        .toList();
  }

  private void tell(NodeId from, NodeId to, Message message) {
    fixture.step(to, new Input.Deliver(from, Timestamp.ZERO, message));
  }
}
