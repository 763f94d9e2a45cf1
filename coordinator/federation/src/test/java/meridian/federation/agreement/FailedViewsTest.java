package meridian.federation.agreement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.Phase;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class FailedViewsTest {
  @Test
  void theirBlocksStayOnDiskAndHoldUpNoOtherShard() {
    var host = new TestReplica(Script.FIRST, 4, TestFederation.signer(4), TestGroup.at(0));
    var tree = new BlockTree(Script.GENESIS, new ListApplication(), host);
    var contents = ListApplication.contents(Value.wrap(new byte[100_000]));
    var leader = new NodeId(1);
    var other = new ShardId(1);
    var budget = new BlockBudget();
    budget.setAccepted(other, Map.of(leader, BlockBudget.ACCEPTED_BYTES_MAX - 1));
    Block block = Script.GENESIS.child(Script.view(4), true, Timestamp.ZERO, contents);
    tree.store(block);
    tree.charge(budget, Script.COMMITTEE);
    assertTrue(budget.mayPropose(other, leader));
    assertEquals(Optional.of(List.of(block)), tree.branch(block.header()));
  }

  @Test
  void theShardsShareTheMemoryForViewChanges() {
    assertTrue(entersViewWith(96 * 1024));
    assertFalse(entersViewWith(96 * 1024 + 1));
  }

  private static boolean entersViewWith(int attachmentBytes) {
    Configuration first =
        TestFederation.configuration(
            4, IntStream.range(101, 228).mapToObj(i -> Key.utf8("m" + i)).toArray(Key[]::new));
    Agreement replica =
        new TestReplica(first, 4, TestFederation.signer(4), TestGroup.at(0)).agreement;
    Committee committee = replica.committee();
    View view = Script.view(1);
    NodeId leader = committee.leader(view);
    List<ViewChange> changes =
        IntStream.of(1, 2, 3)
            .mapToObj(
                i ->
                    ViewChange.sign(
                        committee,
                        new NodeId(i),
                        TestFederation.signer(i),
                        view,
                        Optional.empty(),
                        Value.wrap(new byte[attachmentBytes])))
            .toList();
    Block block = Script.newViewBlock(replica.applied(), 1);
    var signature =
        BlockVote.of(Phase.PREPARE, view, block.header())
            .sign(committee, leader, TestFederation.signer(leader.number()));
    replica.receive(leader, new PrePrepare(view, block, signature, changes), TestGroup.at(0));
    return replica.view().equals(view);
  }
}
