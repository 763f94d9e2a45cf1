package meridian.federation.validate;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.across;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.federation.entry.Approval;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Quotas;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// Rule J10: only member 1 has a quota.
class QuotaRulesTest {
  private static final int QUOTA = 8_192;
  private static final Configuration LIMITED =
      CONFIGURATION
          .withRules(2)
          .withQuotas(new Quotas(new TreeMap<>(Map.of("org1", (long) QUOTA))));

  private final TestChain chain = new TestChain(LIMITED, S1);

  private TxnPart large(String key) {
    return TestParts.local(
        chain.id(1), List.of(), new Write.Put(Key.utf8(key), Value.wrap(new byte[QUOTA])));
  }

  private long used() {
    return chain.follower.applied().usage().bytesOf(1, chain.time);
  }

  @Test
  void aRefusedRequestUsesTheQuotaUntilTheNextDay() {
    chain.vote(across(chain.id(2), S1));
    assertEquals(AbortReason.Kind.LOCK_CONFLICT, chain.refusal(large("a")));
    chain.assertRejected(signed(increment(chain.id(1), "a1")));
    chain.assertRejected(signed(1, S1, new Request.Note(Hash.ZERO)));
    assertInstanceOf(Decision.Commit.class, chain.vote(increment(chain.id(2), "a1")));
    chain.after(24 * 3_600_000);
    assertInstanceOf(Decision.Commit.class, chain.vote(increment(chain.id(1), "a1")));
  }

  @Test
  void transactionsStillEnd() {
    TxnId txn = chain.id(1);
    chain.vote(across(txn, S1));
    chain.vote(large("a1"));
    long before = used();
    chain.commit(
        new Submission.Decide(
            txn, List.of(new TestChain(LIMITED, S2).receipt(signed(across(txn, S2))))));
    assertTrue(used() > before);
    chain.commit(signed(1, S1, new Request.Cancel(chain.id(1), List.of(S1))));
  }

  @Test
  void aNewViewAdoptsAFastVoteBeyondTheQuota() {
    chain.vote(large("a1"));
    BlockBuilder block = chain.leader.beginNewView(chain.time);
    block.adopt(signed(increment(chain.id(1), "a")));
    assertFalse(block.isEmpty());
  }

  @Test
  void approvalsAndCancellationsHaveALimitedReserve() {
    var approval =
        Approval.sign(
            TestParts.DOMAIN,
            LIMITED.successor(LIMITED.members()),
            1,
            chain.time,
            TestFederation.memberSigner(1));
    var cancel = signed(1, S1, new Request.Cancel(chain.id(1), List.of(S1)));
    var rules = new QuotaRules(LIMITED, S1, new QuotaUsage(), chain.time);
    rules.charge(approval, QUOTA);
    assertTrue(rules.allows(approval) && rules.allows(cancel));
    rules.charge(cancel, QuotaRules.RESERVE_BYTES);
    assertFalse(rules.allows(approval) || rules.allows(cancel));
  }

  /// Returns a chain in which member 1 has spent its quota and its reserve.
  private static TestChain withoutReserve(int rules) {
    var spent = new TestChain(LIMITED.withRules(rules), S1);
    for (Validator validator : List.of(spent.leader, spent.follower)) {
      validator.applied().usage().charge(1, QUOTA + QuotaRules.RESERVE_BYTES, spent.time);
      validator.rewind();
    }
    return spent;
  }

  private static SignedRequest consent(Timestamp issued) {
    return signed(1, S1, new Request.Prune(issued, 2));
  }

  @Test
  void aMemberWithoutReserveConsentsToPruningOnceAMinute() {
    TestChain spent = withoutReserve(3);
    spent.assertRejected(consent(spent.time.minusMillis(61_000)));
    spent.commit(consent(spent.time));
    spent.after(59_000);
    spent.assertRejected(consent(spent.time));
    spent.after(2_000);
    spent.commit(consent(spent.time));
  }

  @Test
  void underEarlierRulesAConsentNeedsTheReserve() {
    TestChain spent = withoutReserve(2);
    spent.assertRejected(consent(spent.time));
  }

  @Test
  void undecidedProgramsCannotOvercommitTheQuota() {
    var call = TestParts.payment("org1", 1);
    assertInstanceOf(Decision.Commit.class, chain.vote(TestParts.running(chain.id(1), S1, call)));
    assertTrue(
        chain
            .vote(TestParts.running(chain.id(1), S1, call))
            .toString()
            .contains("rest of its quota"));
  }

  @Test
  void quotasAndUsageSurviveEncoding() {
    chain.vote(large("a"));
    ValidatorState copy =
        Decoder.decode(Encoder.encode(chain.follower.applied()::write), ValidatorState::read);
    assertEquals(LIMITED, copy.head().configuration());
    assertTrue(copy.quotas().isExhausted(new NodeId(1)));
    assertTrue(
        ConfigurationProposals.refusal(CONFIGURATION, LIMITED).orElseThrow().contains("in force"));
    assertEquals(
        LIMITED.quotas(),
        ConfigurationProposals.enact(CONFIGURATION.withRules(2), LIMITED).quotas());
  }
}
