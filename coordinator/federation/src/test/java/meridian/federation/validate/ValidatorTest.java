package meridian.federation.validate;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.across;
import static meridian.federation.validate.TestParts.committee;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.local;
import static meridian.federation.validate.TestParts.part;
import static meridian.federation.validate.TestParts.payment;
import static meridian.federation.validate.TestParts.running;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.entry.Decision;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Hash;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import org.junit.jupiter.api.Test;

class ValidatorTest {
  private static final Key A = Key.utf8("a");
  private static final Write PUT = new Write.Put(A, Value.number(7));

  private final TestChain chain = new TestChain(S1);

  @Test
  void aYesForAStaleReadIsRejected() {
    chain.vote(increment(chain.id(1), "a1"));
    TxnPart stale = local(chain.id(2), List.of(new Observed(KeyRange.prefix(A), 0)), PUT);
    chain.assertRejected(signed(stale), new Decision.Commit(stale.ts().next()));
    assertEquals(AbortReason.Kind.READ_CONFLICT, chain.refusal(stale));
  }

  @Test
  void aNoWithoutCauseIsRejected() {
    chain.assertRejected(signed(increment(chain.id(1), "a")), VerdictRules.ORPHANED);
  }

  @Test
  void aReceiptMustMatchItsVote() {
    Block block = chain.build(signed(across(chain.id(1), S1)));
    Value forged = new Receipt(chain.id(2), BOTH, Hash.ZERO, VerdictRules.ORPHANED).encode();
    chain.assertRejected(
        chain.child(
            new BlockContents(
                block.header().settled(),
                List.of(block.entries().getFirst(), forged),
                Optional.empty())));
  }

  @Test
  void theFirstOfTwoSnapshotTransactionsWins() {
    Supplier<TxnPart> next =
        () ->
            TxnPart.of(
                chain.id(1),
                S1,
                chain.time,
                chain.time,
                NodeId.NONE,
                List.of(S1),
                Isolation.SNAPSHOT,
                chain.time,
                List.of(),
                List.of(PUT));
    assertEquals(new Decision.Commit(chain.time.next()), chain.vote(next.get()));
    assertEquals(AbortReason.Kind.WRITE_CONFLICT, chain.refusal(next.get()));
  }

  @Test
  void timestampsFollowTheOrderOfConflicts() {
    chain.vote(increment(chain.id(1), "a1"));
    assertEquals(
        new Decision.Commit(chain.time.next()),
        chain.vote(
            local(chain.id(2), List.of(new Observed(KeyRange.prefix(A), Observed.AT_VOTE)))));
    assertEquals(
        new Decision.Commit(chain.time.next().next()), chain.vote(increment(chain.id(1), "a2")));
  }

  @Test
  void aBlockEndsWhenItsWorkIsSpent() {
    chain.vote(
        local(
            chain.id(1),
            List.of(),
            new Write.Put(A, Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]))));
    TxnPart greedy =
        local(chain.id(2), Collections.nCopies(200, new Observed(KeyRange.prefix(A), 1)));
    chain.assertRejected(signed(greedy), signed(increment(chain.id(1), "a1")));
    assertEquals(AbortReason.Kind.INVALID, chain.refusal(greedy));
  }

  @Test
  void onlyItsMemberMayUseAnId() {
    chain.assertRejected(signed(2, S1, new Request.Cancel(chain.id(1), BOTH)));
    TxnPart batch = running(chain.id(2), S1, payment("org2", 1));
    chain.assertRejected(
        signed(
            batch.running(
                List.of(
                    new BatchedProgram(chain.id(1), BOTH, batch.programs().getFirst().code())))));
  }

  @Test
  void aRequestNeedsItsServersSignature() {
    var request = new Request.Vote(increment(chain.id(1), "a"));
    SignedRequest forged =
        SignedRequest.sign(List.of(request), committee(S1), new NodeId(1), TestFederation.signer(2))
            .getFirst();
    chain.assertRejected(forged);
    SignedRequest.Batch other = signed(increment(chain.id(1), "a")).batch();
    chain.assertRejected(new SignedRequest(request, forged.bytes(), 0, List.of(), other));
  }

  @Test
  void aRequestTakesEffectOnce() {
    for (SignedRequest request :
        List.of(
            signed(increment(chain.id(1), "a")),
            signed(1, S1, new Request.Note(Hash.of())),
            signed(1, S1, new Request.Retain(chain.time, chain.time, false)))) {
      chain.assertRejected(request, request);
      chain.commit(request);
      chain.assertRejected(request);
    }
  }

  @Test
  void theWatermarkStaysTenMinutesBehind() {
    TxnPart first = increment(chain.id(1), "a");
    TxnPart second = increment(chain.id(1), "a");
    chain.after(590_000);
    assertInstanceOf(Decision.Commit.class, chain.vote(first));
    chain.after(10_000);
    chain.assertRejected(signed(second));
  }

  @Test
  void aMemberWritesOnlyItsPrefixes() {
    chain.assertRejected(signed(increment(chain.id(1), "b")));
    chain.assertRejected(
        signed(
            running(
                chain.id(1),
                S1,
                ProgramCall.of(Program.parse("add \"b\" 5; add \"y\" 5"), Map.of()))));
  }

  @Test
  void aProcedureGetsItsTrueCallerAndItsOwnPrefixes() {
    ProgramCall call = payment("org1", 5);
    chain.assertRejected(signed(running(chain.id(2), S1, call)));
    var rights = new WriteRights(CONFIGURATION);
    assertEquals(
        Optional.of(A),
        rights
            .refusal(1, call.touching(call.footprint().with(new ProgramEnd.Strayed(A, true))))
            .orElseThrow()
            .key());
    assertInstanceOf(Decision.Commit.class, chain.vote(running(chain.id(1), S1, call)));
  }

  @Test
  void halfAProgramIsRejected() {
    TxnPart whole = running(chain.id(1), S1, payment("org1", 5));
    chain.assertRejected(
        signed(part(whole.txn(), S1, BOTH, whole.reads(), List.of()).running(whole.programs())));
    assertFalse(
        chain
            .follower
            .admission()
            .admits(
                signed(
                    part(whole.txn(), S1, List.of(S1), whole.reads(), whole.writes())
                        .running(whole.programs()))));
  }

  @Test
  void anEarlyRequestGetsNoVote() {
    SignedRequest request = signed(increment(chain.id(1), "a"));
    chain.time = chain.time.minusMillis(2_001);
    chain.assertRejected(request);
    chain.after(1);
    assertEquals(Eligibility.READY, chain.follower.eligibility(request));
  }

  @Test
  void unsupportedWritesAreRefusedByName() {
    for (Write write :
        List.of(
            new Write.DeleteRange(KeyRange.prefix(A)),
            new Write.Put(A, Value.EMPTY, new Lifetime.Ttl(5)))) {
      String detail =
          chain
              .leader
              .admission()
              .refusal(new NodeId(1), new Request.Vote(local(chain.id(1), List.of(), write)))
              .orElseThrow()
              .detail();
      assertTrue(detail.startsWith("a federation does not support"), detail);
    }
  }

  @Test
  void aClaimHoldsTheHorizonForADayAtMost() {
    Timestamp snapshot = chain.time;
    for (int hour = 0; hour <= 25; hour++) {
      chain.time = snapshot.plusMillis(hour * 3_600_000L);
      chain.commit(signed(1, S1, new Request.Retain(chain.time, Timestamp.ZERO, false)));
      assertEquals(hour == 25, chain.follower.state().horizon().isAfter(snapshot));
    }
  }
}
