package meridian.federation.agreement;

import static meridian.federation.agreement.Script.COMMITTEE;
import static meridian.federation.agreement.Script.FIRST;
import static meridian.federation.agreement.Script.GENESIS;
import static meridian.federation.agreement.Script.block;
import static meridian.federation.agreement.Script.certificate;
import static meridian.federation.agreement.Script.chain;
import static meridian.federation.agreement.Script.change;
import static meridian.federation.agreement.Script.newViewBlock;
import static meridian.federation.agreement.Script.prepare;
import static meridian.federation.agreement.Script.proposal;
import static meridian.federation.agreement.Script.view;
import static meridian.federation.agreement.Script.vote;
import static meridian.federation.block.Phase.COMMIT;
import static meridian.federation.block.Phase.PREPARE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.federation.agreement.AgreementMessage.Accusation;
import meridian.federation.agreement.AgreementMessage.BlockReply;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.FetchBlock;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.Prepare;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

/// Replica 4 against scripted peers. Replica 1 leads view 0, replica 2 view 1, and so on.
class ReplicaTest {
  private static final Block LEFT = block(GENESIS, "left");
  private static final Block RIGHT = block(GENESIS, "right");
  private static final Block CHILD = block(GENESIS.append(LEFT), "child");

  private long millis;
  private final TestReplica replica =
      new TestReplica(FIRST, 4, TestFederation.signer(4), TestGroup.at(0));

  @Test
  void preparesOneChainPerView() {
    assertTrue(prepares(LEFT));
    assertFalse(prepares(RIGHT));
    assertFalse(prepares(block(GENESIS.append(RIGHT), "child")));
    assertTrue(prepares(CHILD));
  }

  @Test
  void preparesOneChainEvenIfAnotherIsCommitted() {
    assertTrue(prepares(RIGHT));
    receive(1, chain(LEFT, certificate(COMMIT, LEFT, 1, 2, 3)));
    assertFalse(prepares(CHILD));
    restart();
    assertFalse(prepares(CHILD));
    assertTrue(opens(GENESIS.append(LEFT), 1, certificate(COMMIT, LEFT, 1, 2, 3)));
  }

  @Test
  void rejoinsItsViewAfterCatchingUp() {
    assertTrue(prepares(LEFT));
    receive(1, chain(LEFT, certificate(COMMIT, LEFT, 1, 2, 3)));
    receive(1, chain(CHILD, certificate(COMMIT, CHILD, 1, 2, 3)));
    restart();
    assertTrue(prepares(block(GENESIS.append(LEFT).append(CHILD), "next")));
  }

  @Test
  void preparesOneNewViewBlockPerView() {
    assertTrue(prepares(LEFT));
    assertTrue(opens(GENESIS, 1));
    assertFalse(opens(GENESIS.append(LEFT), 1, certificate(PREPARE, LEFT, 1, 2, 3)));
  }

  @Test
  void rejectsAnInvalidBlockAndAsksForAnotherLeader() {
    assertFalse(prepares(block(GENESIS, "invalid")));
    assertEquals(view(1), sent(Status.class).getFirst().requested());
  }

  @Test
  void aBlockFromTheFutureWaitsForTheClock() {
    assertFalse(
        prepares(
            GENESIS.child(
                view(0),
                false,
                Timestamp.ofMicros(TestGroup.at(5_000).wallMicros()),
                LEFT.contents())));
    replica.agreement.tick(TestGroup.at(4_000));
    assertFalse(sent(Prepare.class).isEmpty());
  }

  @Test
  void eachPhaseNeedsAQuorum() {
    assertTrue(prepares(LEFT));
    assertEquals(List.of(), sent(Commit.class));
    receive(2, prepare(2, LEFT));
    Commit own = sent(Commit.class).getFirst();
    receive(1, new Commit(vote(1, COMMIT, LEFT)));
    receive(2, new Commit(vote(2, COMMIT, LEFT)));
    assertEquals(
        0, replica.chain.size(), "its own vote counts only after the disk has released it");
    assertEquals(1, replica.agreement.certifiedHeight());
    receive(4, own);
    assertEquals(1, replica.chain.size());
  }

  @Test
  void forgedVotesDoNotCount() {
    assertTrue(prepares(LEFT));
    var forged = new SignedVote(vote(2, PREPARE, LEFT).vote(), vote(2, COMMIT, LEFT).signature());
    receive(2, new Prepare(forged, proposal(LEFT).signature()));
    assertEquals(List.of(), sent(Commit.class));
  }

  @Test
  void signsNothingInAViewThatItHasLeft() {
    assertTrue(prepares(LEFT));
    enter(1);
    receive(2, prepare(2, LEFT));
    assertEquals(List.of(), sent(Commit.class));
  }

  @Test
  void votesWaitForTheDisk() {
    receive(1, proposal(LEFT));
    assertEquals(List.of(), replica.outbox);
  }

  @Test
  void aRestartKeepsVotesBlocksCertificateAndView() {
    assertTrue(prepares(LEFT));
    receive(2, prepare(2, LEFT));
    restart();
    assertFalse(prepares(RIGHT));
    receive(2, new FetchBlock(LEFT.header().hash()));
    assertEquals(List.of(new BlockReply(LEFT)), sent(BlockReply.class));
    enter(1);
    assertEquals(
        Optional.of(LEFT.header()),
        sent(ViewChange.class).getFirst().highest().map(QuorumCertificate::header));
    restart();
    assertEquals(view(1), replica.agreement.view());
  }

  @Test
  void catchingUpNeedsTheCommitVotesOfAQuorum() {
    receive(1, chain(LEFT, certificate(COMMIT, LEFT, 1, 2)));
    receive(1, chain(LEFT, certificate(COMMIT, LEFT, 1, 2, 2)));
    receive(1, chain(LEFT, certificate(COMMIT, LEFT, 1, 2, 5)));
    receive(1, chain(LEFT, certificate(PREPARE, LEFT, 1, 2, 3)));
    receive(
        1,
        new ChainReply(
            List.of(
                new CommittedBlock(
                    RIGHT,
                    new CommitProof(
                        RIGHT.header(),
                        List.of(GENESIS.header().hash()),
                        certificate(COMMIT, CHILD, 1, 2, 3))))));
    assertEquals(0, replica.chain.size());
    receive(1, chain(LEFT, certificate(COMMIT, LEFT, 1, 2, 3)));
    assertEquals(1, replica.chain.size());
  }

  @Test
  void aSignatureHoldsForOneFederationShardAndPurpose() {
    byte[] statement = {1};
    ReplicaSignature signature =
        COMMITTEE.sign(new NodeId(1), TestFederation.signer(1), "one", statement);
    assertTrue(COMMITTEE.verifies("one", statement, signature));
    assertFalse(COMMITTEE.verifies("two", statement, signature));
    assertFalse(
        new Committee(COMMITTEE.domain(), FIRST, new ShardId(1))
            .verifies("one", statement, signature));
    assertFalse(
        new Committee(
                TestFederation.domain(TestFederation.configuration(5)), FIRST, COMMITTEE.shard())
            .verifies("one", statement, signature));
  }

  @Test
  void joinsAViewChangeOfTwoButNotOfOne() {
    receive(1, new Status(new View(0, Long.MAX_VALUE), 0));
    assertEquals(List.of(), sent(Status.class));
    receive(2, new Status(view(1), 0));
    assertEquals(view(1), replica.agreement.view());
  }

  @Test
  void aNewViewNeedsTheViewChangesOfAQuorum() {
    Block block = newViewBlock(GENESIS, 1);
    assertFalse(prepares(block, change(1, 1), change(2, 1)));
    assertFalse(prepares(block, change(1, 1), change(2, 1), change(2, 1)));
    assertFalse(prepares(block, change(1, 1), change(2, 1), change(3, 2)));
    var stripped =
        new ViewChange(
            view(1),
            Optional.empty(),
            Value.EMPTY,
            change(3, 1, certificate(PREPARE, LEFT, 1, 2, 3)).signature());
    assertFalse(prepares(block, change(1, 1), change(2, 1), stripped));
    enter(1);
    assertFalse(prepares(GENESIS.child(view(1), false, Timestamp.ZERO, LEFT.contents())));
    assertTrue(opens(GENESIS, 1));
  }

  @Test
  void aNewViewExtendsTheHighestValidCertificate() {
    assertTrue(prepares(LEFT));
    assertFalse(opens(GENESIS.append(LEFT), 1, certificate(PREPARE, LEFT, 1, 2)));
    assertFalse(opens(GENESIS, 1, certificate(PREPARE, LEFT, 1, 2, 3)));
    assertTrue(opens(GENESIS.append(LEFT), 1, certificate(PREPARE, LEFT, 1, 2, 3)));
  }

  @Test
  void aLaterViewOutranksALongerChain() {
    assertTrue(prepares(LEFT) && prepares(CHILD) && opens(GENESIS, 1));
    Block later = newViewBlock(GENESIS, 1);
    ViewChange[] changes = {
      change(1, 2, certificate(PREPARE, CHILD, 1, 2, 3)),
      change(2, 2, certificate(PREPARE, later, 1, 2, 3)),
      change(3, 2)
    };
    assertFalse(prepares(newViewBlock(GENESIS.append(LEFT).append(CHILD), 2), changes));
    assertTrue(prepares(newViewBlock(GENESIS.append(later), 2), changes));
  }

  @Test
  void onlyTheNewKeysContinueAfterAReconfiguration() {
    Configuration next = TestGroup.rekeyed(FIRST, 3, TestFederation.signer(33));
    Block last =
        GENESIS.child(
            view(0),
            false,
            Timestamp.ZERO,
            new BlockContents(Timestamp.ZERO, List.of(), Optional.of(next)));
    assertTrue(prepares(last));
    assertFalse(prepares(block(GENESIS.append(last), "child")));
    receive(1, chain(last, certificate(COMMIT, last, 1, 2, 3)));
    Block child =
        GENESIS.append(last).child(View.first(next), false, Timestamp.ZERO, LEFT.contents());
    receive(1, chain(child, certificate(COMMIT, child, 1, 2, 3)));
    assertEquals(1, replica.chain.size());
    assertTrue(prepares(child));
  }

  @Test
  void aPrepareExposesALeaderThatEquivocates() {
    assertTrue(prepares(LEFT));
    receive(2, prepare(2, RIGHT));
    replica.agreement.tick(TestGroup.at(millis));
    assertEquals(view(1), sent(Status.class).getLast().requested());
    Evidence evidence = replica.evidence.getFirst();
    assertEquals(new NodeId(1), evidence.culprit());
    assertTrue(evidence.isValid(COMMITTEE.domain(), FIRST));
  }

  @Test
  void aVoteForALaterViewHidesNoEquivocation() {
    Prepare decoy = prepare(1, newViewBlock(GENESIS, 100));
    receive(1, decoy);
    assertTrue(prepares(LEFT));
    receive(1, decoy);
    receive(2, prepare(2, RIGHT));
    assertEquals(List.of(new NodeId(1)), replica.evidence.stream().map(Evidence::culprit).toList());
  }

  @Test
  void honestVotesAreNoEvidence() {
    SignedVote honest = vote(1, PREPARE, LEFT);
    for (SignedVote other :
        List.of(
            vote(1, COMMIT, LEFT),
            vote(1, PREPARE, CHILD),
            vote(1, PREPARE, newViewBlock(GENESIS, 1)),
            vote(2, PREPARE, RIGHT),
            new SignedVote(vote(1, PREPARE, RIGHT).vote(), honest.signature()))) {
      receive(2, new Accusation(new Evidence(TestReplica.SHARD, honest, other)));
    }
    assertEquals(List.of(), replica.evidence);
  }

  @Test
  void aLeaderCannotGrowTheUncommittedBranchWithoutBound() {
    ChainHead head = GENESIS;
    for (int height = 1; height <= 100; height++) {
      Block block = block(head, "entry " + height);
      assertEquals(height <= 16, prepares(block));
      head = head.append(block);
    }
  }

  @Test
  void fetchesAreRateLimited() {
    assertTrue(prepares(LEFT));
    for (int i = 0; i < 3_000; i++) {
      replica.agreement.receive(
          new NodeId(2), new FetchBlock(LEFT.header().hash()), TestGroup.at(millis));
    }
    assertEquals(1_000, sent(BlockReply.class).size(), 20);
  }

  /// Delivers a message one second later, so that the sender's penalty for an invalid message does
  /// not suppress the next one.
  private void receive(long from, AgreementMessage message) {
    millis += 1_000;
    replica.sync();
    replica.outbox.clear();
    replica.agreement.receive(new NodeId(from), message, TestGroup.at(millis));
  }

  private <T> List<T> sent(Class<T> type) {
    replica.sync();
    return replica.outbox.stream()
        .map(TestReplica.Sent::message)
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  private boolean prepares(Block block, ViewChange... changes) {
    PrePrepare proposal = proposal(block, changes);
    receive(proposal.signature().server().number(), proposal);
    return !sent(Prepare.class).isEmpty();
  }

  private boolean opens(ChainHead parent, int round, QuorumCertificate... highest) {
    return prepares(
        newViewBlock(parent, round), change(1, round, highest), change(2, round), change(3, round));
  }

  private void enter(int round) {
    receive(1, new Status(view(round), 0));
    receive(2, new Status(view(round), 0));
  }

  private void restart() {
    replica.sync();
    replica.restart(TestGroup.at(millis));
  }

  @Test
  void aForgedEarlyVoteHidesNoEquivocation() {
    Block first = newViewBlock(GENESIS, 1);
    Block second = GENESIS.child(view(1), true, Timestamp.ZERO, LEFT.contents());
    Block decoy = GENESIS.child(view(1), true, Timestamp.ZERO, RIGHT.contents());
    var forged = new SignedVote(vote(2, PREPARE, decoy).vote(), vote(2, PREPARE, LEFT).signature());
    receive(2, new Prepare(forged, forged.signature()));
    receive(2, proposal(first, change(1, 1), change(2, 1), change(3, 1)));
    receive(3, prepare(3, second));
    assertEquals(List.of(new NodeId(2)), replica.evidence.stream().map(Evidence::culprit).toList());
  }

  @Test
  void repeatedFetchesOfALargeBlockGetOneReply() {
    Block large = block(GENESIS, "x".repeat(500_000));
    assertTrue(prepares(large));
    fetchTwice(new AgreementMessage.FetchBlock(large.header().hash()));
    assertEquals(1, sent(AgreementMessage.BlockReply.class).size());
    receive(1, Script.chain(large, certificate(COMMIT, large, 1, 2, 3)));
    fetchTwice(new AgreementMessage.FetchChain(1));
    assertEquals(1, sent(AgreementMessage.ChainReply.class).size());
  }

  private void fetchTwice(AgreementMessage fetch) {
    replica.agreement.receive(new NodeId(2), fetch, TestGroup.at(millis));
    replica.agreement.receive(new NodeId(2), fetch, TestGroup.at(millis + 400));
  }
}
