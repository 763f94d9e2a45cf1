package meridian.federation.validate;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.local;
import static meridian.federation.validate.TestParts.part;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.entry.Decision;
import meridian.federation.block.Block;
import meridian.federation.entry.Request;
import meridian.federation.entry.Submission;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Datum;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.Step;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// Valid requests with which a member tries to take more than its share.
class FaultyMemberTest {
  private static final Key A = Key.utf8("a");
  private static final List<Observed> READ_A =
      List.of(new Observed(KeyRange.point(A), Observed.AT_VOTE));

  private final TestChain one = new TestChain(S1);
  private final TestChain two = new TestChain(S2);

  @Test
  void overlappingShortReadLocksDoNotStarveAWriter() {
    TxnId held = readLock();
    for (int round = 0; round < 5; round++) {
      one.after(700);
      TxnId next = readLock();
      release(held);
      held = next;
      one.vote(increment(one.id(1), "a"));
      LockFairnessTracker locks = one.follower.applied().locks();
      assertEquals(
          locks.barredKeys(4, one.time).all(),
          Decoder.decode(Encoder.encode(locks::write), LockFairnessTracker::read)
              .barredKeys(4, one.time)
              .all());
    }
    assertEquals(2, TestParts.number(one.follower.state(), "a"));
    one.after(3_000);
    assertTrue(isPrepared(readLock()));
  }

  @Test
  void conflictsBetweenSuccessesBarNobody() {
    for (int round = 0; round < 5; round++) {
      one.after(700);
      TxnId held = readLock();
      one.refusal(increment(one.id(1), "a"));
      release(held);
      assertInstanceOf(Decision.Commit.class, one.vote(increment(one.id(1), "a")));
    }
  }

  private TxnId readLock() {
    TxnId txn = one.id(4);
    one.vote(part(txn, S1, BOTH, READ_A, List.of()));
    return txn;
  }

  private boolean isPrepared(TxnId txn) {
    return one.follower.state().prepared().containsKey(txn);
  }

  private void release(TxnId txn) {
    if (isPrepared(txn)) {
      one.commit(
          new Submission.Decide(
              txn, List.of(two.receipt(signed(4, S2, new Request.Cancel(txn, BOTH))))));
    }
  }

  @Test
  void readsAtFutureTimestampsDoNotAccumulate() {
    Timestamp ahead = one.time.plusMillis(1_000);
    List<Observed> reads =
        IntStream.range(0, 300)
            .mapToObj(i -> new Observed(KeyRange.point(Key.utf8("a".repeat(4_000) + i)), 0))
            .toList();
    one.vote(local(new TxnId(ahead, 0, 0, one.id(4).attempt()), reads));
    assertEquals(0, one.follower.state().floorBytes());
    var write =
        (Decision.Commit)
            one.vote(
                local(one.id(1), List.of(), new Write.Delete(reads.getFirst().range().start())));
    assertTrue(write.ts().isAfter(ahead));
  }

  @Test
  void aBatchTakesNoMoreStepsThanASequencerAllows() {
    ProgramCall call = manyResults();
    assertEquals(call.stepsMax(), call.program().stepsMax());
    int allowed = 1_000_000 / call.stepsMax();
    assertTrue(one.follower.admission().admits(signed(batch(call, allowed))));
    assertFalse(one.follower.admission().admits(signed(batch(call, allowed + 1))));
  }

  @Test
  void resultsCountAgainstTheBlock() {
    BlockBuilder block = one.leader.begin(one.time);
    block.add(signed(batch(manyResults(), 30)));
    assertTrue(block.isFull());
  }

  @Test
  void computedValuesCountUntilTheyAreApplied() {
    var doubling = new Step.Let("x", new Datum.Join(new Datum.Name("x"), new Datum.Name("x")));
    Program program =
        Program.of(repeat(20, doubling), new Step.Put(new Datum.Name("key"), new Datum.Name("x")));
    ProgramCall call =
        ProgramCall.of(program, Map.of("x", Value.utf8("x"), "key", Value.utf8("a")));
    Block block =
        one.build(
            signed(local(one.id(4), List.of(), new Write.Computed(A)).running(programs(call, 1))));
    assertTrue(one.leader.computedBytes() >= Limits.PORTABLE_VALUE_BYTES_MAX);
    assertTrue(
        one.leader.apply(one.leader.applied().head().append(block), _ -> {}).computedBytes()
            >= Limits.PORTABLE_VALUE_BYTES_MAX);
    assertEquals(0, one.leader.computedBytes());
  }

  /// Builds a program that returns 2,500 values without a name or content, and needs no rights.
  private static ProgramCall manyResults() {
    Program program =
        Program.of(
            new Step.Let("x", new Datum.Get(new Datum.Name("key"))),
            repeat(
                250,
                Collections.nCopies(10, new Step.Return("", new Datum.Name("x")))
                    .toArray(Step[]::new)));
    return ProgramCall.of(program, Map.of("key", Value.utf8("a"))).inBatches();
  }

  private static Step repeat(int times, Step... body) {
    return new Step.For("i", Collections.nCopies(times, new Datum.Name("key")), List.of(body));
  }

  private TxnPart batch(ProgramCall call, int size) {
    return local(one.id(4), READ_A).running(programs(call, size));
  }

  private List<BatchedProgram> programs(ProgramCall call, int count) {
    Value code = ProgramCodec.encode(call);
    return Stream.generate(() -> new BatchedProgram(one.id(4), List.of(S1), code))
        .limit(count)
        .toList();
  }
}
