package meridian.federation.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import org.junit.jupiter.api.Test;

class PruningConsentTest {
  private final TestChain chain = new TestChain(TestParts.CONFIGURATION.withRules(2), TestParts.S1);

  private SignedRequest consent(int member, long below) {
    chain.time = chain.time.plusMillis(1);
    return TestParts.signed(member, TestParts.S1, new Request.Prune(chain.time, below));
  }

  @Test
  void aQuorumMustNameTheSameHeight() {
    SignedRequest replaced = consent(1, 9);
    chain.commit(replaced, consent(1, 5), consent(2, 5), consent(2, 5), consent(4, 7));
    assertEquals(1, chain.follower.applied().pruning().firstHeight());
    chain.assertRejected(replaced);
    chain.commit(consent(3, 5));
    assertEquals(5, chain.follower.applied().pruning().firstHeight());
    chain.assertRejected(consent(3, 4));
  }

  @Test
  void theReleasedRulesKnowNoPruning() {
    new TestChain(TestParts.S1).assertRejected(consent(1, 5));
  }
}
