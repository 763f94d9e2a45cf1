package meridian.federation.validate;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.DOMAIN;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.part;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import meridian.entry.Decision;
import meridian.federation.entry.Approval;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Request;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// Member 4 locks the key `a`, which member 1 wants. Time 0 begins a window. Member 1 has the first
/// and the fourth turn.
class LockScheduleTest {
  private static final long ORIGIN_MILLIS = TestParts.START_MILLIS + 120_000;

  private final TestChain one = new TestChain(S1);
  private final TestChain two = new TestChain(S2);

  @Test
  void anObstructingMemberIsRestrictedUntilItHasRepaid() {
    approveRules();
    obstruct(1, 6);
    assertFalse(mayLock(4, "a1"));
    assertTrue(mayLock(2, "a1"));
    assertInstanceOf(Decision.Commit.class, one.vote(increment(one.id(4), "a1")));
    assertEquals(6_000, one.follower.applied().locks().slowLockMillis(4, one.time));
    assertEquals(0, one.follower.applied().locks().slowLockMillis(1, one.time));
    at(18_999);
    assertFalse(mayLock(4, "a1"));
    at(19_000);
    assertTrue(mayLock(4, "a1"));
  }

  @Test
  void aRestrictedMemberLocksInTheCommonWindow() {
    approveRules();
    obstruct(1, 10);
    at(29_999);
    assertFalse(mayLock(4, "a1"));
    at(30_000);
    assertTrue(mayLock(4, "a1"));
    at(33_000);
    assertFalse(mayLock(4, "a1"));
  }

  @Test
  void aNewViewRepeatsTheFastVoteOfARestrictedMember() {
    approveRules();
    obstruct(1, 6);
    BlockBuilder block = one.leader.beginNewView(one.time);
    block.adopt(signed(locking(4, "a1")));
    assertFalse(block.isEmpty());
  }

  @Test
  void obstructingItselfCostsAMemberNothing() {
    approveRules();
    obstruct(4, 6);
    assertTrue(mayLock(4, "a1"));
  }

  @Test
  void aPauseOfTheShardRestrictsNobody() {
    approveRules();
    one.vote(locking(4, "a"));
    at(9_000);
    assertFalse(mayLock(1, "a"));
    assertFalse(mayLock(2, "a"));
    assertTrue(mayLock(4, "a1"));
  }

  @Test
  void theReleasedRulesKeepTheirVerdictsAndEncoding() {
    obstruct(1, 6);
    assertTrue(mayLock(4, "a1"));
    assertEquals(1, new Decoder(Encoder.encode(one.follower.applied().locks()::write)).i32());
  }

  @Test
  void debtsAndClaimsSurviveARestart() {
    approveRules();
    obstruct(1, 6);
    at(12_000);
    assertFalse(mayLock(1, "a"));
    ValidatorState read =
        Decoder.decode(Encoder.encode(one.follower.applied()::write), ValidatorState::read);
    Configuration rules = read.head().configuration();
    assertTrue(read.locks().isRestricted(4, one.time, rules));
    assertTrue(
        read.locks()
            .claimedKeys(4, one.time, rules)
            .anyMatch(keys -> keys.contains(Key.utf8("a"))));
    assertEquals(1, read.locks().undecided().size());
  }

  @Test
  void aMemberThatNeverCommitsGetsTheKeyInItsTurns() {
    approveRules();
    refuseOnce();
    assertTrue(mayLock(1, "a"));
    at(1_100);
    refuseOnce();
    assertFalse(mayLock(4, "a"));
    at(4_000);
    assertTrue(mayLock(4, "a"));
    at(12_000);
    assertTrue(mayLock(1, "a"));
    assertFalse(mayLock(4, "a"));
    at(13_100);
    assertTrue(mayLock(4, "a"));
  }

  @Test
  void aClaimThatItsWaiterDoesNotUseBarsNobody() {
    approveRules();
    refuseOnce();
    at(1_100);
    refuseOnce();
    at(12_000);
    assertTrue(mayLock(4, "a"));
    refuseOnce();
    assertFalse(mayLock(4, "a"));
  }

  @Test
  void twoClaimantsLeaveAMemberAThirdOfTheTurns() {
    int free = 0;
    for (long turn = 0; turn < 3_000; turn++) {
      Timestamp time = one.time.plusMillis(turn * KeyClaim.TURN_MILLIS);
      if (IntStream.of(2, 4)
          .noneMatch(waiter -> new KeyClaim(waiter, 3, time, time, List.of()).isInForce(time))) {
        free++;
      }
    }
    assertEquals(1_000, free, 60);
  }

  @Test
  void aLockFromBeforeTheNewRulesIsChargedAndReleased() {
    at(0);
    TxnPart held = locking(4, "a");
    one.vote(held);
    approveRules();
    for (long second = 1; second <= 6; second++) {
      at(1_000 * second);
      assertFalse(mayLock(1, "a"));
    }
    abort(held.txn());
    assertTrue(mayLock(1, "a"));
    assertFalse(mayLock(4, "a1"));
  }

  @Test
  void aCommitEndsAWait() {
    approveRules();
    refuseOnce();
    assertInstanceOf(Decision.Commit.class, one.vote(increment(one.id(1), "a")));
    at(1_100);
    refuseOnce();
    assertTrue(mayLock(4, "a"));
  }

  private void approveRules() {
    var directory = new TestChain(ShardId.DIRECTORY);
    Configuration next = CONFIGURATION.successor(CONFIGURATION.members()).withRules(2);
    Submission[] approvals =
        IntStream.of(1, 2, 3)
            .mapToObj(
                member ->
                    Approval.sign(
                        DOMAIN, next, member, directory.time, TestFederation.memberSigner(member)))
            .toArray(Submission[]::new);
    one.commit(ProvenConfiguration.in(directory.commit(approvals)).orElseThrow());
    at(0);
  }

  private void at(long millis) {
    one.time = Timestamp.ofMillis(ORIGIN_MILLIS + millis);
    two.time = one.time;
    one.commit();
  }

  private void obstruct(int waiter, int seconds) {
    at(0);
    one.vote(locking(4, "a"));
    for (long second = 1; second <= seconds; second++) {
      at(1_000 * second);
      assertEquals(AbortReason.Kind.LOCK_CONFLICT, one.refusal(increment(one.id(waiter), "a")));
    }
  }

  private void refuseOnce() {
    TxnPart held = locking(4, "a");
    one.vote(held);
    assertFalse(mayLock(1, "a"));
    abort(held.txn());
  }

  private TxnPart locking(int member, String key) {
    return part(one.id(member), S1, BOTH, List.of(), List.of(new Write.Add(Key.utf8(key), 1)));
  }

  private boolean mayLock(int member, String key) {
    TxnPart part = locking(member, key);
    boolean isYes = one.vote(part) instanceof Decision.Commit;
    if (isYes) {
      abort(part.txn());
    }
    return isYes;
  }

  private void abort(TxnId txn) {
    var cancel = signed(MemberTxnIds.memberOf(txn), S2, new Request.Cancel(txn, BOTH));
    one.commit(new Submission.Decide(txn, List.of(two.receipt(cancel))));
  }
}
