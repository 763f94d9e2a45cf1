package meridian.participant.stage;

import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static meridian.participant.stage.StagedTxn.delete;
import static meridian.participant.stage.StagedTxn.deleteRange;
import static meridian.participant.stage.StagedTxn.install;
import static meridian.participant.stage.StagedTxn.isLocked;
import static meridian.participant.stage.StagedTxn.ordinary;
import static meridian.participant.stage.StagedTxn.step;
import static meridian.participant.stage.StagedTxn.values;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.HiddenKeys;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Observed;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.storage.Version;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// The life of a stage at its leader (rules L40 to L48).
class StageTest {
  private final LeaderFixture leader = new LeaderFixture();
  private final TxnId oldest = leader.txn();
  private final StagedTxn stage = new StagedTxn(leader);

  private static AbortReason.Kind refusal(StageAnswer answer) {
    return assertInstanceOf(StageAnswer.Refused.class, answer).reason().kind();
  }

  private void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      leader.pass(1_000_000);
      leader.chooseAll();
    }
  }

  @Test
  void aCommitShowsAllRowsAtOnceAndLogsNone() {
    Timestamp before = leader.written("b", "old");
    stage.write(put("a", "1"), delete("b")).write(put("a", "2"), put("c", "3"));
    assertEquals(Map.of("b", "old"), values(leader));
    assertEquals(List.of(put("a", "2"), delete("b"), put("c", "3")), stage.writes(false));
    long slot = leader.log().slotLast();

    Timestamp ts = stage.commit();

    assertEquals(slot + 2, leader.log().slotLast());
    assertEquals(Map.of("a", "2", "c", "3"), values(leader));
    assertEquals(Map.of("b", "old"), values(leader, before, false));
    Optional<Version> shown = leader.shardState().latest(Key.utf8("a"));
    assertEquals(ts, shown.orElseThrow().ts());
    install(leader);
    assertEquals(shown, leader.shardState().latest(Key.utf8("a")));
    assertEquals(Map.of("a", "2", "c", "3"), values(leader));
  }

  @Test
  void aRepeatedOrOvertakenBlockChangesNothing() {
    var first = stage.block(1, List.of(), List.of(put("a", "1")));
    var second = stage.block(2, List.of(), List.of(put("a", "2")));

    assertInstanceOf(StageAnswer.Retry.class, stage.ask(second));
    stage.ask(first);
    StageAnswer stored = stage.ask(second);

    assertEquals(stored, stage.ask(first));
    assertEquals(List.of(put("a", "2")), stage.writes(false));
  }

  @Test
  void aBlockIsAcknowledgedOnlyOnceItIsChosen() {
    var block = stage.block(1, List.of(), List.of(put("a", "1")));
    stage.send(block);
    stage.send(block);
    stage.send(new StageRequest.Renew());
    assertFalse(stage.answers().stream().anyMatch(StageAnswer.Stored.class::isInstance));
    assertTrue(isLocked(leader, put("a", "x")));
    assertInstanceOf(StageAnswer.Stored.class, stage.answers().getLast());
  }

  @Test
  void aDelayedBlockDoesNotOpenAnEndedStage() {
    var block = stage.block(1, List.of(), List.of(put("a", "1")));
    stage.ask(block);
    stage.send(new StageRequest.Release());
    stage.send(block);
    leader.chooseAll();

    assertInstanceOf(StageAnswer.Gone.class, stage.ask(block));
    assertTrue(leader.shardState().stages().isEmpty());
    var unopened = new StagedTxn(leader);
    assertInstanceOf(StageAnswer.Gone.class, unopened.ask(new StageRequest.Release()));
    assertInstanceOf(StageAnswer.Gone.class, unopened.append(List.of(), put("a", "1")));
  }

  @Test
  void aRollbackRestoresEarlierWritesAndDiscardsADelayedBlock() {
    leader.written("c", "old");
    stage.write(put("a", "1")).write(deleteRange("a", "d"), put("b", "2")).write(put("a", "3"));
    var delayed = stage.block(++stage.number, List.of(), List.of(put("e", "4")));

    stage.rollBackTo(1);
    stage.ask(delayed);

    assertEquals(List.of(put("a", "1")), stage.writes(true));
    stage.commit();
    assertEquals(Map.of("a", "1", "c", "old"), values(leader));
  }

  @Test
  void aMalformedBlockIsRefused() {
    var hidden = new Write.Delete(HiddenKeys.ofWrites(1).hide(Key.utf8("a")));
    for (List<Write> writes :
        List.of(
            List.of(put("b", "1"), put("a", "1")),
            List.of(put("a", "1"), put("a", "2")),
            List.of(put("a", "1"), deleteRange("b", "c")),
            List.<Write>of(new Write.Computed(Key.utf8("a"))),
            List.<Write>of(hidden))) {
      assertEquals(AbortReason.Kind.INVALID, refusal(stage.ask(stage.block(1, List.of(), writes))));
    }
  }

  @Test
  void writersOfStagedKeysAreRefusedAndOthersPass() {
    stage
        .write(put("a", "1"), put("c", "1"), put("l", "1"))
        .hold(leader.sees("e"), leader.sees("g", "i"));
    stage.write(deleteRange("j", "k"));

    for (String key : List.of("a", "c", "e", "h", "jj")) {
      assertTrue(isLocked(leader, put(key, "x")), key);
    }
    assertTrue(isLocked(leader, deleteRange("b", "d")));
    for (String key : List.of("b", "d", "f", "i", "k")) {
      assertFalse(isLocked(leader, put(key, "x")), key);
    }
    assertTrue(leader.refusal(ordinary(leader, oldest, List.of(), put("a", "x"))).isPresent());
    assertTrue(leader.isPrepared(ordinary(leader, leader.txn(), List.of(leader.sees("a", "l")))));
  }

  @Test
  void aBlockIsValidatedLikeAPart() {
    Observed point = leader.sees("a");
    Observed range = leader.sees("a", "c");
    Timestamp snapshot = leader.clock().minusMillis(1);
    leader.written("a", "x");

    assertEquals(AbortReason.Kind.READ_CONFLICT, refusal(stage.append(List.of(point))));
    assertEquals(
        AbortReason.Kind.READ_CONFLICT, refusal(new StagedTxn(leader).append(List.of(range))));
    var isolated = new StagedTxn(leader);
    isolated.isolation = Isolation.SNAPSHOT;
    isolated.snapshot = snapshot;
    assertEquals(
        AbortReason.Kind.WRITE_CONFLICT, refusal(isolated.append(List.of(), put("a", "1"))));
    assertFalse(isLocked(leader, put("a", "y")));
  }

  @Test
  void aBlockAwaitsUndecidedWritersAndKeepsNewOnesOut() {
    Observed read = leader.sees("a");
    leader.prepared(oldest, List.of(), put("a", "x"));

    assertInstanceOf(StageAnswer.Queued.class, stage.append(List.of(read), put("b", "1")));
    assertTrue(isLocked(leader, put("b", "y")));
    leader.commit(oldest, leader.ts(oldest));
    step(leader);

    assertEquals(AbortReason.Kind.READ_CONFLICT, refusal(stage.answers().getLast()));
  }

  @Test
  void ofTwoStagesTheOlderWaitsAndTheYoungerIsRefused() {
    var younger = new StagedTxn(leader);
    stage.write(put("a", "1"));
    younger.hold(leader.sees("b"));

    assertInstanceOf(StageAnswer.Queued.class, stage.append(List.of(), put("b", "1")));
    younger.write(put("b", "2")); // The waiting block does not stop the stage that it waits for.
    assertEquals(
        AbortReason.Kind.LOCK_CONFLICT, refusal(younger.append(List.of(leader.sees("a")))));
    younger.ask(new StageRequest.Release());
    step(leader);

    assertInstanceOf(StageAnswer.Stored.class, stage.answers().getLast());
  }

  @Test
  void nothingWaitsForAStagesVoteAndStagesDoNotWaitForEachOthers() {
    var other = new StagedTxn(leader).write(put("b", "2"), put("d", "2"));
    TxnId first = stage.write(put("a", "1"), put("c", "1")).vote(stage.receipt());

    assertTrue(leader.isPrepared(first));
    assertTrue(leader.isPrepared(other.vote(other.receipt())));
    assertTrue(leader.refusal(ordinary(leader, oldest, List.of(leader.sees("a")))).isPresent());
  }

  @Test
  void theVoteAwaitsReadersAndExceedsTheirTimestamps() {
    stage.write(put("a", "1"), put("b", "1"));
    leader.prepared(oldest, List.of(leader.sees("b")));

    TxnId txn = stage.vote(stage.receipt());
    assertEquals(List.of(), leader.about(txn));
    Timestamp read = leader.clock().plusMillis(300);
    leader.commit(oldest, read);

    assertTrue(leader.ts(txn).isAfter(read));
  }

  @Test
  void aVoteLeavesTheOtherKeysOfItsSpanFree() {
    stage.hold(leader.sees("b")).write(deleteRange("e", "g")).write(put("a", "1"), put("h", "1"));
    TxnId txn = stage.vote(stage.receipt());

    for (String key : List.of("a", "b", "f", "h")) {
      assertTrue(isLocked(leader, put(key, "x")), key);
    }
    for (Observed read : List.of(leader.sees("a"), leader.sees("f"), leader.sees("g", "i"))) {
      assertTrue(leader.refusal(ordinary(leader, leader.txn(), List.of(read))).isPresent());
    }
    TxnId other = ordinary(leader, leader.txn(), List.of(leader.sees("b", "e")), put("c", "2"));
    assertTrue(leader.isPrepared(other));
    leader.commit(txn, leader.ts(txn));
    leader.commit(other, leader.ts(other));
    install(leader);
    assertEquals(Map.of("a", "1", "c", "2", "h", "1"), values(leader));
  }

  @Test
  void aVoteAwaitsNoOtherKeyOfItsSpan() {
    stage.write(put("a", "1"), put("d", "1"));
    leader.prepared(oldest, List.of(leader.sees("b")), put("c", "2"));

    assertTrue(leader.isPrepared(stage.vote(stage.receipt())));
  }

  @Test
  void aWaitingVoteLeavesTheOtherKeysOfItsSpanFree() {
    stage.write(put("a", "1"), put("c", "1"));
    leader.prepared(oldest, List.of(leader.sees("a")));
    assertEquals(List.of(), leader.about(stage.vote(stage.receipt())));

    assertFalse(isLocked(leader, put("b", "x")));
  }

  @Test
  void aKeyExpiresWithinTheSpanOfAVote() {
    var expiring = new Write.Put(Key.utf8("b"), Value.utf8("x"), new Lifetime.Ttl(1_000));
    ordinary(leader, oldest, List.of(), expiring);
    leader.commit(oldest, leader.ts(oldest));
    stage.write(put("a", "1"), put("c", "1")).vote(stage.receipt());

    passSeconds(3);

    assertEquals(Map.of(), values(leader));
  }

  @Test
  void aStrictReadAwaitsOnlyTheWritesOfAVote() {
    stage.hold(leader.sees("b")).write(put("a", "1"), put("c", "1")).vote(stage.receipt());

    assertTrue(isReadAtOnce(1, "b"));
    assertFalse(isReadAtOnce(2, "c"));
  }

  private boolean isReadAtOnce(long id, String key) {
    List<Reading.Range> ranges = List.of(Reading.Range.point(Key.utf8(key)));
    leader.ask(
        new ParticipantMessage.ReadRequest(
            SHARD, 3, id, ranges, Reading.Mode.STRICT, Timestamp.ZERO, false));
    leader.confirm();
    return !leader.take(CoordinatorMessage.ReadReply.class).isEmpty();
  }

  @Test
  void aBlockAwaitsOnlyTheKeysOfAnotherStagesVote() {
    stage.hold(leader.sees("c")).write(put("a", "1"), put("d", "1"));
    TxnId txn = stage.vote(stage.receipt());
    var other = new StagedTxn(leader).hold(leader.sees("c")).write(put("b", "2"));

    assertInstanceOf(StageAnswer.Queued.class, other.append(List.of(), put("c", "2")));
    leader.commit(txn, leader.ts(txn));
    step(leader);

    assertInstanceOf(StageAnswer.Stored.class, other.answers().getLast());
  }

  @Test
  void laterWritersExceedTheCommitOfAHeldRead() {
    TxnId txn = stage.hold(leader.sees("a", "c")).vote(stage.receipt());
    Timestamp ts = leader.clock().plusMillis(300);
    leader.commit(txn, ts);

    assertTrue(leader.written("b", "x").isAfter(ts));
  }

  @Test
  void aVoteNeedsTheLastReceipt() {
    Write.Staged early = stage.write(put("a", "1")).receipt();
    stage.write(put("a", "2"));

    assertTrue(leader.refusal(stage.vote(early)).isPresent());
    assertTrue(leader.isPrepared(stage.vote(stage.receipt())));
  }

  @Test
  void aStageIsConsumedOnceAndAnAbortOpensItAgain() {
    Write.Staged receipt = stage.write(put("a", "1")).receipt();
    TxnId first = stage.vote(receipt);

    assertTrue(leader.refusal(stage.vote(receipt)).isPresent());
    assertInstanceOf(StageAnswer.Retry.class, stage.append(List.of(), put("b", "1")));
    assertInstanceOf(StageAnswer.Retry.class, stage.ask(new StageRequest.Release()));
    leader.decide(first, LeaderFixture.ABORT);
    leader.chooseAll();
    assertEquals(Map.of(), values(leader));
    stage.commit();
    assertTrue(leader.refusal(stage.vote(receipt)).isPresent());
    assertEquals(Map.of("a", "1"), values(leader));
  }

  @Test
  void aSilentClientLosesItsStageUnlessTheShardHasVoted() {
    var renewed = new StagedTxn(leader).write(put("b", "1"));
    var voted = new StagedTxn(leader).write(put("c", "1"));
    Write.Staged receipt = stage.write(put("a", "1")).receipt();
    TxnId txn = voted.vote(voted.receipt());

    passSeconds(6);
    renewed.receipt();
    passSeconds(5);

    assertFalse(isLocked(leader, put("a", "x")));
    assertTrue(isLocked(leader, put("b", "x")));
    assertTrue(leader.refusal(stage.vote(receipt)).isPresent());
    leader.commit(txn, leader.ts(txn));
    assertEquals(Map.of("c", "1"), values(leader));
  }

  @Test
  void aVoteLosesAgainstADropThatIsNotChosenYet() {
    Write.Staged receipt = stage.write(put("a", "1")).receipt();
    leader.pass(11_000_000);
    assertFalse(leader.shardState().stages().isEmpty());

    assertTrue(leader.refusal(stage.vote(receipt)).isPresent());
  }

  @Test
  void aKeyIsInstalledBeforeItIsWrittenAgain() {
    Timestamp ts = stage.write(put("a", "1"), put("b", "5"), put("c", "1")).commit();

    leader.written("a", "2");
    TxnId adder = ordinary(leader, leader.txn(), List.of(), new Write.Add(Key.utf8("b"), 1));
    leader.commit(adder, leader.ts(adder));
    new StagedTxn(leader).write(delete("c")).commit();
    install(leader);

    assertEquals(Map.of("a", "2", "b", "6"), values(leader));
    assertEquals(Map.of("a", "1", "b", "5", "c", "1"), values(leader, ts, false));
  }

  /// X19: forty tombstones with long bounds take more than half of the limit.
  @Test
  void aVoteAwaitsTheSweepOfItsKeysIfManyTombstonesAreRetained() {
    List<String> keys = IntStream.range(10, 50).mapToObj(i -> "b" + i + "z".repeat(4_000)).toList();
    keys.forEach(key -> leader.written(key, "hidden"));
    leader.inherited(keys.stream().map(key -> deleteRange(key, key + "z")).toArray(Write[]::new));
    leader.inherited(keys.stream().map(key -> put(key, "not swept")).toArray(Write[]::new));
    for (int step = 0; step < 4; step++) {
      leader.pass(60_000);
      leader.chooseAll();
    }
    leader.prepare(
        leader.part(leader.txn(), List.of(LeaderFixture.SHARD), List.of(), deleteRange("a", "b")));
    leader.chooseAll();
    stage.write(put("a", "1"));
    assertEquals(List.of(), leader.about(stage.vote(stage.receipt())));

    leader.pass(60_000);
    leader.chooseAll();

    assertTrue(leader.isPrepared(stage.vote(stage.receipt())));
  }

  @Test
  void aRangeDeletionAwaitsTheInstallation() {
    stage.write(put("a", "1")).commit();
    TxnId txn = ordinary(leader, leader.txn(), List.of(), deleteRange("a", "b"));
    assertEquals(List.of(), leader.about(txn));

    install(leader);

    assertTrue(leader.isPrepared(ordinary(leader, txn, List.of(), deleteRange("a", "b"))));
  }

  @Test
  void aCommitInvalidatesEarlierReadsBeforeItIsAppliedAndNoLaterOnes() {
    Observed early = leader.sees("a");
    TxnId txn = stage.write(put("a", "1")).vote(stage.receipt());
    leader.decide(txn, new Decision.Commit(leader.ts(txn)));

    TxnId stale = ordinary(leader, leader.txn(), List.of(early));
    assertFalse(leader.isPrepared(stale));
    ordinary(leader, stale, List.of(early));
    assertEquals(AbortReason.Kind.READ_CONFLICT, leader.refusal(stale).orElseThrow().kind());
    Observed late = leader.sees("a", "b");
    install(leader);
    assertTrue(leader.isPrepared(ordinary(leader, leader.txn(), List.of(late))));
  }

  @Test
  void readsWaitBetweenTheVoteAndTheDecision() {
    TxnId txn = stage.write(put("a", "1"), put("b", "1")).vote(stage.receipt());
    passSeconds(1);
    leader.pass(500_000);
    leader.chooseAll();
    List<Reading.Range> ranges = List.of(Reading.Range.point(Key.utf8("b")));

    leader.ask(
        new ParticipantMessage.ReadRequest(
            SHARD, 3, 1, ranges, Reading.Mode.NEAREST, leader.ts(txn), false));
    assertEquals(List.of(), leader.take(CoordinatorMessage.ReadReply.class));
    leader.commit(txn, leader.ts(txn));

    assertEquals(
        1, leader.takeOne(CoordinatorMessage.ReadReply.class).pages().getFirst().rows().size());
  }

  @Test
  void additionsSeeTheStagesOwnWritesAndLifetimesBeginAtTheCommit() {
    leader.written("a", "10");
    leader.written("b", "10");
    Key a = Key.utf8("a");
    var expiring = new Write.Put(Key.utf8("c"), Value.utf8("x"), new Lifetime.Ttl(1_000));
    stage.write(new Write.Add(a, 1)).write(deleteRange("b", "c"), new Write.Add(a, 2), expiring);
    stage.write(new Write.Add(Key.utf8("b"), 4));
    passSeconds(2);

    Timestamp ts = stage.commit();

    assertEquals(Map.of("a", "13", "b", "4", "c", "x"), values(leader));
    assertEquals(
        new Lifetime.Deadline(ts.plusMillis(1_000)),
        leader.shardState().latest(expiring.key()).orElseThrow().lifetime());
    passSeconds(4);
    assertEquals(Map.of("a", "13", "b", "4"), values(leader));
  }

  @Test
  void aStagedKeyDoesNotExpire() {
    var expiring = new Write.Put(Key.utf8("a"), Value.utf8("x"), new Lifetime.Ttl(1_000));
    ordinary(leader, oldest, List.of(), expiring);
    leader.commit(oldest, leader.ts(oldest));
    stage.hold(leader.sees("a"));

    passSeconds(3);
    assertEquals(Map.of("a", "x"), values(leader));
    stage.ask(new StageRequest.Release());
    passSeconds(1);
    assertEquals(Map.of(), values(leader));
  }
}
