package meridian.federation.fast;

import static meridian.federation.fast.ScriptedShard.FIRST;
import static meridian.federation.fast.ScriptedShard.certified;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.federation.block.BlockContents;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.RoundPath;
import meridian.federation.membership.View;
import meridian.federation.validate.TestParts;
import meridian.federation.validate.Validator;
import meridian.fuzz.Fuzzer;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class FastVoteRecoveryTest {
  private final ScriptedShard shard = new ScriptedShard();
  private final SignedRequest request = shard.increment("a");
  private final FastPathCandidate fast = certified(FIRST, request, 2, 3, 4);

  @Test
  void aFollowerRejectsANewViewThatDropsAFastVote() {
    Value attached = FastVoteRecovery.encode(List.of(fast));
    assertFalse(shard.opensView(attached, Value.EMPTY));
    shard.pass(1_000);
    assertTrue(shard.opensView(attached, attached));
    shard.commitOldest();
    assertEquals(1, TestParts.number(shard.replica().state(), "a"));
  }

  @Test
  void onlyAQuorumOfTheCertifiedViewCounts() {
    assertEquals(List.of(), adopted(shard.time(), FIRST.next(), fast));
    assertEquals(
        List.of(request),
        adopted(shard.time(), FIRST, certified(FIRST, shard.increment("a"), 3, 4), fast, fast));
  }

  @Test
  void aCopyWithAForgedSignatureDoesNotDisplaceTheRequest() {
    var copy =
        new SignedRequest(
            request.request(), request.bytes(), 0, List.of(), shard.increment("a").batch());
    assertEquals(
        List.of(request),
        adopted(shard.time(), FIRST, new FastPathCandidate(FIRST, copy, fast.quorum()), fast));
  }

  @Test
  void underTheFirstRulesASharedSignatureSpoilsItsWholeAttachment() {
    var path = new RoundPath(Value.wrap(new byte[16]), 0, 2, List.of());
    var shared = new ReplicaSignature(new NodeId(2), Value.wrap(new byte[64]), Optional.of(path));
    assertEquals(
        List.of(),
        adopted(shard.time(), FIRST, fast, new FastPathCandidate(FIRST, request, List.of(shared))));
  }

  @Test
  void anIdBelowTheWatermarkIsNotAdopted() {
    TxnId old = shard.id();
    shard.pass(700_000);
    shard.commit();
    TxnPart part =
        TxnPart.of(
            old,
            TestParts.S1,
            shard.time(),
            shard.time(),
            NodeId.NONE,
            List.of(TestParts.S1),
            List.of(),
            fast.part().writes());
    assertEquals(
        List.of(), adopted(shard.time(), FIRST, certified(FIRST, TestParts.signed(part), 2, 3, 4)));
  }

  @Test
  void aLeaderCannotDropAFastVoteByChoosingAnEarlyTime() {
    assertEquals(List.of(request), adopted(shard.time().minusMillis(10_000), FIRST, fast));
  }

  @Test
  void coolingOffDoesNotApply() {
    TxnId slow = shard.id();
    shard.commit(TestParts.signed(TestParts.across(slow, TestParts.S1)));
    shard.pass(1_500);
    shard.commit(shard.abort(slow));
    Timestamp cooling = shard.time();
    shard.pass(1_600);
    SignedRequest next = TestParts.signed(TestParts.across(shard.id(), TestParts.S1));
    assertEquals(List.of(next), adopted(cooling, FIRST, certified(FIRST, next, 2, 3, 4)));
  }

  @Test
  void aDamagedAttachmentIsIgnored() {
    Fuzzer.Decoder adopter =
        bytes -> {
          shard.leader.rewind();
          BlockContents block =
              assertDoesNotThrow(
                  () ->
                      FastVoteRecovery.newViewBlock(
                          shard.leader, shard.time(), FIRST, List.of(Value.wrap(bytes))));
          block.entries().forEach(leaf -> assertEquals(request, Entry.decode(leaf).submission()));
        };
    Fuzzer.run(
        _ ->
            List.of(
                new Fuzzer.Target(
                    "attachment",
                    FastVoteRecovery.encode(List.of(fast)),
                    adopter,
                    InvalidChain.class)));
  }

  /// Returns the submissions that a new view adopts. Also validates their block without the view
  /// changes, as an auditor would.
  private List<Submission> adopted(
      Timestamp time, View certifiedIn, FastPathCandidate... attached) {
    Validator validator = shard.leader;
    BlockContents contents =
        FastVoteRecovery.newViewBlock(
            validator, time, certifiedIn, List.of(FastVoteRecovery.encode(List.of(attached))));
    validator.rewind();
    validator.validate(validator.applied().head().child(certifiedIn.next(), true, time, contents));
    validator.rewind();
    return contents.entries().stream()
        .filter(leaf -> !Receipt.isReceipt(leaf))
        .map(leaf -> Entry.decode(leaf).submission())
        .toList();
  }
}
