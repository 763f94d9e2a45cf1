package meridian.federation.validate;

import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.DOMAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Phase;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

class ReconfigurationStateTest {
  private final TestChain chain = new TestChain(ShardId.DIRECTORY);
  private final Configuration replacement = proposal(1, 2, 3, 5);

  private static Configuration proposal(int... members) {
    return CONFIGURATION.successor(IntStream.of(members).mapToObj(TestFederation::member).toList());
  }

  private Approval approval(int member, Configuration proposal) {
    chain.time = chain.time.plusMillis(1);
    return Approval.sign(DOMAIN, proposal, member, chain.time, memberSigner(member));
  }

  private CommittedBlock approve(Configuration proposal, int... members) {
    return chain.commit(
        IntStream.of(members)
            .mapToObj(member -> approval(member, proposal))
            .toArray(Submission[]::new));
  }

  private Rekey rekey(int server, int key) {
    return Rekey.sign(DOMAIN, new NodeId(server), signer(key), chain.time, memberSigner(server));
  }

  private Configuration current() {
    return chain.follower.applied().head().configuration();
  }

  private boolean admits(Submission submission) {
    return chain.follower.admission().admits(submission);
  }

  @Test
  void aQuorumMustApproveTheSameProposal() {
    approve(replacement, 1, 2, 2);
    approve(proposal(1, 2, 3, 4, 5), 4);
    assertEquals(CONFIGURATION, current());
    approve(replacement, 3);
    assertEquals(replacement, current());
  }

  @Test
  void aQuorumRaisesTheRulesToAKnownVersionForGood() {
    Configuration same = CONFIGURATION.successor(CONFIGURATION.members());
    assertFalse(admits(approval(1, same.withRules(Configuration.RULES_LATEST + 1))));
    approve(same.withRules(2), 1, 2);
    assertEquals(1, current().rulesVersion());
    approve(same.withRules(2), 3);
    assertEquals(2, current().rulesVersion());
    assertFalse(admits(approval(1, current().successor(current().members()).withRules(1))));
  }

  @Test
  void anApprovalNeedsItsMembersKey() {
    chain.assertRejected(Approval.sign(DOMAIN, replacement, 1, chain.time, signer(1)));
    chain.assertRejected(approval(5, replacement));
    Approval other = approval(1, proposal(1, 2, 3, 4));
    chain.assertRejected(new Approval(replacement, 1, other.issued(), other.signature()));
    new TestChain(TestParts.S1).assertRejected(other);
  }

  @Test
  void oldApprovalsCannotBeReplayed() {
    Approval withdrawn = approval(1, replacement);
    chain.commit(withdrawn);
    approve(CONFIGURATION.successor(CONFIGURATION.members()), 1, 2, 3);
    assertEquals(CONFIGURATION, current());
    chain.assertRejected(withdrawn);
    approve(proposal(1, 2, 3, 4), 1, 2, 3);
    chain.assertRejected(withdrawn);
  }

  @Test
  void keyChangesNeitherVoidApprovalsNorAreUndone() {
    approve(replacement, 1, 2);
    chain.commit(rekey(4, 14));
    chain.commit(rekey(1, 11));
    approve(replacement, 3);
    assertEquals(Optional.empty(), current().member(4));
    assertTrue(current().hasVoter(new NodeId(1), signer(11).publicKey()));
  }

  @Test
  void aChangeReplacesOneMemberAtMost() {
    chain.assertRejected(approval(1, proposal(1, 2, 5, 6)));
    chain.assertRejected(approval(1, proposal(1, 2, 3, 4, 5, 6)));
    for (Member last :
        List.of(
            member(4).withServers(member(5).servers()),
            member(5).withServers(member(4).servers()),
            member(5).withNumber(4))) {
      assertFalse(
          admits(
              approval(
                  1, CONFIGURATION.successor(List.of(member(1), member(2), member(3), last)))));
    }
  }

  @Test
  void aKeyChangeNeedsBothKeys() {
    var server = new NodeId(1);
    chain.assertRejected(Rekey.sign(DOMAIN, server, signer(11), chain.time, memberSigner(2)));
    Rekey valid = rekey(1, 11);
    chain.assertRejected(
        new Rekey(server, valid.key(), valid.issued(), valid.signature(), valid.signature()));
    assertFalse(admits(rekey(1, 2)));
    assertFalse(admits(rekey(9, 19)));
  }

  @Test
  void keyChangesAreTenMinutesApartAndNeverReplayed() {
    Rekey first = rekey(1, 11);
    chain.commit(first);
    chain.after(599_999);
    chain.assertRejected(rekey(1, 21));
    chain.after(1);
    chain.commit(rekey(1, 21));
    chain.after(600_000);
    chain.assertRejected(first);
  }

  @Test
  void aKeyChangeNeedsRecentBlocksOfTheCurrentKeys() {
    Configuration rules = CONFIGURATION.withRules(3);
    var directory = new TestChain(rules, ShardId.DIRECTORY);
    var one = new TestChain(rules, TestParts.S1);
    var two = new TestChain(rules, TestParts.S2);
    directory.commit(new Submission.Settled(one.commit().proof()));
    directory.assertRejected(rekey(1, 11));
    directory.commit(new Submission.Settled(two.commit().proof()));
    directory.after(30_000);
    directory.assertRejected(rekey(1, 11));

    directory.commit(new Submission.Settled(one.after(30_000).proof()));
    directory.assertRejected(new Submission.Settled(one.after(1).proof()));
    directory.commit(new Submission.Settled(two.after(30_000).proof()));
    ValidatorState stored = directory.follower.applied();
    assertTrue(
        Decoder.decode(Encoder.encode(stored::write), ValidatorState::read)
            .governance()
            .accepts(rekey(1, 11), rules, directory.time));
    directory.commit(rekey(1, 11));
    directory.assertRejected(rekey(2, 12));
    directory.assertRejected(new Submission.Settled(one.after(0).proof()));
  }

  @Test
  void aChangeEndsItsBlock() {
    chain.assertRejected(rekey(1, 11), rekey(2, 12));
  }

  @Test
  void otherShardsTakeOnlyWhatShardZeroHasCommitted() {
    ProvenConfiguration proven =
        ProvenConfiguration.in(approve(replacement, 1, 2, 3)).orElseThrow();
    var shard = new TestChain(TestParts.S1);
    shard.assertRejected(rekey(1, 11));
    shard.assertRejected(new ProvenConfiguration(proposal(1, 2, 3, 6), proven.proof()));
    shard.assertRejected(
        new ProvenConfiguration(
            replacement,
            CommitProof.of(
                TestFederation.certify(
                    TestParts.committee(ShardId.DIRECTORY),
                    Phase.PREPARE,
                    proven.proof().header()))));
    assertEquals(Optional.of(proven), ProvenConfiguration.in(shard.commit(proven)));
    shard.assertRejected(proven);
  }

  @Test
  void damagedChangesAreRejectedCleanly() {
    Submission proven =
        ProvenConfiguration.in(new TestChain(ShardId.DIRECTORY).commit(rekey(2, 12))).orElseThrow();
    SubmissionVerifier other = TestChain.validator(TestParts.S1).admission();
    var random = new SplittableRandom(1);
    for (Submission change : List.of(approval(1, replacement), rekey(1, 11), proven)) {
      byte[] bytes = Encoder.encode(change::write);
      for (int i = 0; i < bytes.length; i++) {
        byte[] damaged = bytes.clone();
        damaged[i] ^= (byte) (1 << random.nextInt(8));
        decoded(damaged).ifPresent(forged -> assertFalse(admits(forged) || other.admits(forged)));
      }
    }
  }

  private static Optional<Submission> decoded(byte[] bytes) {
    try {
      return Optional.of(Decoder.decode(bytes, Submission::read));
    } catch (InvalidChain malformed) {
      return Optional.empty();
    }
  }
}
