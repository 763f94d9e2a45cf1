package meridian.federation.validate;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.across;
import static meridian.federation.validate.TestParts.committee;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.number;
import static meridian.federation.validate.TestParts.part;
import static meridian.federation.validate.TestParts.payment;
import static meridian.federation.validate.TestParts.running;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.entry.Decision;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Phase;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Hash;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Observed;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

class CrossShardTest {
  private final TestChain one = new TestChain(S1);
  private final TestChain two = new TestChain(S2);
  private final TxnId txn = one.id(1);

  private Submission decide(ProvenReceipt... votes) {
    return new Submission.Decide(txn, List.of(votes));
  }

  @Test
  void aDecisionNeedsTheOtherVotes() {
    ProvenReceipt own = one.receipt(signed(across(txn, S1)));
    ProvenReceipt yes = two.receipt(signed(across(txn, S2)));
    one.assertRejected(decide());
    one.assertRejected(decide(own));
    one.assertRejected(decide(two.receipt(signed(across(two.id(2), S2)))));
    one.assertRejected(
        decide(
            new ProvenReceipt(
                new Receipt(txn, BOTH, Hash.ZERO, VerdictRules.ORPHANED),
                yes.index(),
                yes.path(),
                yes.proof())));
    one.assertRejected(decide(yes), VerdictRules.ORPHANED);
    one.commit(decide(yes));
    assertEquals(1, number(one.follower.state(), "a"));
  }

  @Test
  void aPrepareCertificateProvesNoVote() {
    one.vote(across(txn, S1));
    ProvenReceipt yes = two.receipt(signed(across(txn, S2)));
    CommitProof prepared =
        CommitProof.of(TestFederation.certify(committee(S2), Phase.PREPARE, yes.proof().header()));
    one.assertRejected(decide(new ProvenReceipt(yes.receipt(), yes.index(), yes.path(), prepared)));
  }

  @Test
  void aCertificateExpiresWithTheSecondChangeOfConfiguration() {
    var head = new Submission.Settled(two.commit().proof());
    Configuration second = TestParts.CONFIGURATION.successor(TestParts.CONFIGURATION.members());
    SubmissionVerifier admission = one.follower.admission().succeededBy(second);
    assertTrue(admission.admits(head));
    assertFalse(admission.succeededBy(second.successor(second.members())).admits(head));
  }

  @Test
  void aYesForAnotherPlanAborts() {
    ProvenReceipt debit = one.receipt(signed(running(txn, S1, payment("org1", 1))));
    two.vote(running(txn, S2, payment("org1", 1_000)));
    two.commit(decide(debit));
    assertEquals(0, number(two.follower.state(), "y"));
  }

  @Test
  void aFenceNeedsAnOldYes() {
    var fence = new Submission.Fence(one.receipt(signed(across(txn, S1))));
    var onNo = new Submission.Fence(one.receipt(signed(across(one.id(2), S1))));
    two.assertRejected(fence);
    two.after(5_001);
    two.assertRejected(onNo);
    two.commit(fence);
    two.assertRejected(signed(across(txn, S2)));
  }

  @Test
  void anIdThatWasUsedLocallyIsFencedWithoutChangingItsOutcome() {
    Decision local = one.vote(increment(txn, "a"));
    var fence = new Submission.Fence(two.receipt(signed(across(txn, S2))));
    one.after(5_001);
    two.commit(decide(one.receipt(fence)));
    assertEquals(0, number(two.follower.state(), "z"));
    assertEquals(local, one.follower.state().versions().outcome(txn).orElseThrow().decision());
  }

  @Test
  void anIdThatWasFencedInABatchGetsNoSecondReceipt() {
    TxnId program = txn.nextAttempt();
    one.vote(running(txn, S1, payment("org1", 1)));
    one.after(5_001);
    one.commit(new Submission.Fence(two.receipt(signed(across(program, S2)))));
    one.commit(decide(two.receipt(signed(1, S2, new Request.Cancel(txn, BOTH)))));
    one.assertRejected(signed(across(program, S1)));
  }

  @Test
  void aCommitIsNeverFencedBeforeOrAfterItIsForgotten() {
    ProvenReceipt own = one.receipt(signed(across(txn, S1)));
    ProvenReceipt other = two.receipt(signed(across(txn, S2)));
    one.commit(decide(other));
    learnWhatIsSettled();
    assertTrue(one.follower.index().get(ChainIndex.receipt(txn)).isPresent());
    one.assertRejected(new Submission.Fence(other));

    two.commit(decide(own));
    learnWhatIsSettled();
    assertEquals(Optional.empty(), one.follower.index().get(ChainIndex.receipt(txn)));
    one.assertRejected(new Submission.Fence(other));
  }

  @Test
  void anUndecidedYesOutlivesTheWatermark() {
    ProvenReceipt own = one.receipt(signed(across(txn, S1)));
    learnWhatIsSettled();
    assertTrue(one.follower.index().get(ChainIndex.receipt(txn)).isPresent());

    // Like a restart, this derives the settlement from the applied state.
    one.follower.rewind();
    one.commit();
    assertEquals(one.leader.settlement(), one.follower.settlement());

    one.commit(decide(two.receipt(new Submission.Fence(own))));
    assertTrue(one.follower.locks().isEmpty());
    one.follower.index().forget(one.follower.settlement());
    assertEquals(Optional.empty(), one.follower.index().get(ChainIndex.receipt(txn)));
  }

  private void learnWhatIsSettled() {
    one.commit(new Submission.Settled(two.after(700_000).proof()));
    one.after(700_000);
    one.follower.index().forget(one.follower.settlement());
  }

  @Test
  void aMemberThatHeldAKeyForLongLeavesItToOthers() {
    one.vote(across(txn, S1));
    one.after(3_000);
    one.commit(decide(two.receipt(signed(across(txn, S2)))));
    assertEquals(AbortReason.Kind.LOCK_CONFLICT, one.refusal(across(one.id(1), S1)));
    TxnId other = one.id(2);
    assertInstanceOf(Decision.Commit.class, one.vote(across(other, S1)));
    one.after(3_000);
    assertEquals(
        new Decision.Abort(AbortReason.heldBy(Key.utf8("a"), other)),
        one.vote(across(one.id(1), S1)));
  }

  /// Rule Z14. Under earlier rules, the work of a block must stay as it was.
  @Test
  void slowLocksDoNotFillABlockWithWork() {
    for (int rules = 2; rules <= 3; rules++) {
      var chain = new TestChain(TestParts.CONFIGURATION.withRules(rules), S1);
      List<Write> many =
          IntStream.range(1_000, 3_000)
              .<Write>mapToObj(i -> new Write.Add(Key.utf8("a" + i), 1))
              .toList();
      chain.vote(part(chain.id(1), S1, BOTH, List.of(), many));
      chain.after(1_100);
      BlockBuilder block = chain.leader.begin(chain.time);
      for (int i = 0; i < 100; i++) {
        Write write = new Write.Add(Key.utf8("ab" + i), 1);
        block.add(signed(part(chain.id(1), S1, BOTH, List.of(), List.of(write))));
      }
      assertEquals(rules == 2, block.isFull());
    }
  }

  @Test
  void aBarredKeyCannotBeLockedAsPartOfARange() {
    one.vote(across(txn, S1));
    one.after(3_000);
    one.commit(decide(two.receipt(signed(across(txn, S2)))));
    List<Observed> range =
        List.of(new Observed(KeyRange.prefix(Key.utf8("a")), one.leader.state().slot()));
    assertEquals(
        AbortReason.Kind.LOCK_CONFLICT, one.refusal(part(one.id(1), S1, BOTH, range, List.of())));
    one.after(3_000);
    assertInstanceOf(Decision.Commit.class, one.vote(part(one.id(1), S1, BOTH, range, List.of())));
  }

  @Test
  void eachMemberHasItsOwnShareOfUndecidedParts() {
    Value large = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
    List<Write> writes =
        Stream.of("a1", "a2", "a3").<Write>map(key -> new Write.Put(Key.utf8(key), large)).toList();
    one.vote(part(txn, S1, BOTH, List.of(), writes));
    assertEquals(AbortReason.Kind.OVERLOADED, one.refusal(across(one.id(1), S1)));
    assertInstanceOf(Decision.Commit.class, one.vote(across(one.id(2), S1)));
  }
}
