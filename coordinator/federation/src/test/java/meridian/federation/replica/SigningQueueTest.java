package meridian.federation.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import meridian.federation.membership.TestFederation;
import meridian.federation.testbed.FederatedDisk;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.simulate.kernel.SimClock;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.storage.records.BufferedRecords;
import org.junit.jupiter.api.Test;

class SigningQueueTest {
  @Test
  void aRestartedReplicaSignsOnlyTheVotesOnItsDisk() {
    var first = TestFederation.configuration(4).withRules(2);
    var shard = new ShardId(1);
    var disk = new FederatedDisk();
    var leader =
        new FederatedReplica(
            TestFederation.domain(first),
            first,
            shard,
            new NodeId(2),
            TestFederation.signer(2),
            new BufferedRecords(disk.openLog()),
            disk.openState(),
            new MemoryBudget(),
            (_, _) -> {});
    var now = new Now(0, SimClock.EPOCH_MICROS);
    leader.signing().follow(RoundPlan.NOTHING);
    leader.endTurn(now, new Effects());
    assertFalse(leader.signing().isEmpty());

    // No peer answers, so the repair and the transfer stall, and the replica starts again from its
    // disk.
    leader.damaged(new CorruptRecord(shard, new StateExtent.Versions(RowSpan.ALL), "a test"));
    leader.endTurn(now, new Effects());
    for (int second = 1; second < 120 && !leader.isAvailable(); second++) {
      leader.endTurn(new Now(second * 1_000_000L, SimClock.EPOCH_MICROS), new Effects());
    }
    assertTrue(leader.isAvailable());
    assertEquals(1, leader.signing().takeDue(RoundPlan.EVERYTHING).size());
  }
}
