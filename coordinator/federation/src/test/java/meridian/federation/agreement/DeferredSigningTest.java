package meridian.federation.agreement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.block.Block;
import meridian.federation.membership.TestFederation;
import meridian.model.NodeId;
import meridian.node.Now;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Rule A8: votes whose signatures are made in a later step. Replica 1 leads.
class DeferredSigningTest {
  private static final Now NOW = new Now(0, 0);
  private static final Block BLOCK = Script.block(Script.GENESIS, "a");

  private final TestReplica replica =
      new TestReplica(Script.FIRST, 2, TestFederation.signer(2), NOW);
  private final List<Runnable> unsigned = new ArrayList<>();

  @BeforeEach
  void prepareWithoutSigning() {
    replica.signing = unsigned::add;
    receive(1, Script.proposal(BLOCK));
  }

  private void receive(int from, AgreementMessage message) {
    replica.agreement.receive(new NodeId(from), message, NOW);
  }

  private long signNext() {
    replica.sync();
    replica.outbox.clear();
    unsigned.removeFirst().run();
    replica.sync();
    return replica.outbox.size();
  }

  @Test
  void anUnsignedVoteAlreadyBindsTheReplica() {
    receive(1, Script.proposal(Script.block(Script.GENESIS, "b")));
    assertEquals(1, unsigned.size());
    assertEquals(List.of(BLOCK), replica.agreement.prepared());
  }

  @Test
  void aCertificateCallsForOneCommitVote() {
    receive(3, Script.prepare(3, BLOCK));
    assertEquals(3, signNext());
    receive(4, Script.prepare(4, BLOCK));
    assertEquals(4, signNext());
    assertEquals(List.of(), unsigned);
  }

  @Test
  void aPrepareVoteEndsWithItsView() {
    receive(3, new AgreementMessage.Status(Script.view(1), 0));
    receive(4, new AgreementMessage.Status(Script.view(1), 0));
    assertEquals(0, signNext());
  }
}
