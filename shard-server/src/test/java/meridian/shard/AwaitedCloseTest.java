package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.commit.ParticipantMessage;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.node.Input;
import org.junit.jupiter.api.Test;

/// Tests that a watch at a follower does not wait for the leader's next tick (rule W8).
class AwaitedCloseTest {
  @Test
  void aFollowerLearnsAnAwaitedTimestampBeforeTimePasses() {
    var fixture = new TransferFixture(Tuning.DEFAULT);
    fixture.run(1_000_000, A, B, C);
    Timestamp awaited = Timestamp.ofMillis(fixture.now().wallMicros() / 1_000);

    var request = new ParticipantMessage.CloseWanted(SHARD, KeyRange.ALL, awaited);
    fixture.step(A, new Input.Deliver(B, Timestamp.ZERO, request));
    fixture.deliver(_ -> true);

    assertEquals(awaited, fixture.machines.get(B).replica().shardState().closedTimestamp());
  }
}
