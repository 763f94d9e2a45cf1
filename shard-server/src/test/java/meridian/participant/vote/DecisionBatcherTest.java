package meridian.participant.vote;

import static meridian.participant.LeaderFixture.ABORT;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.codec.RecordCodec;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.Decided;
import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.paxos.PaxosMessage;
import meridian.shard.Tuning;
import meridian.wire.BadMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The commit decisions of one turn share a log entry (rule G7).
final class DecisionBatcherTest {
  private final LeaderFixture fixture = new LeaderFixture();

  @BeforeEach
  void finishUpgrade() {}

  /// Prepares a write, and returns its commit decision.
  private Decided prepared(Write write) {
    TxnId txn = fixture.prepared(fixture.txn(), List.of(), write).txn();
    return new Decided(SHARD, txn, new Decision.Commit(fixture.ts(txn)));
  }

  private Decided prepared(String key) {
    return prepared(put(key, "v"));
  }

  /// Delivers messages in one turn, and returns the number of commands in each new entry.
  private List<Integer> turn(ParticipantMessage... messages) {
    long before = fixture.log().slotLast();
    fixture.together(messages);
    return LongStream.rangeClosed(before + 1, fixture.log().slotLast())
        .mapToObj(slot -> fixture.log().get(slot).unbatched().size())
        .toList();
  }

  private boolean isVisible(String key) {
    return fixture.shardState().latest(Key.utf8(key)).isPresent();
  }

  @Test
  void commitsOfOneTurnShareAnEntryAndAppearOnceItIsChosen() throws BadMessage {
    Decided a = prepared("a");
    Decided b = prepared("b");
    var unrelated = new PrepareTxn(fixture.part(fixture.txn(), List.of(), put("c", "v")));
    assertEquals(List.of(1, 2), turn(a, unrelated, b));
    LogEntry batch = fixture.log().get(fixture.log().slotLast());
    assertEquals(batch, RecordCodec.decodeEntry(RecordCodec.encode(batch)));
    assertFalse(isVisible("a") || isVisible("b"));
    assertEquals(List.of(), fixture.take(CoordinatorMessage.Status.class));
    fixture.chooseAll();
    assertTrue(isVisible("a") && isVisible("b"));
    assertEquals(
        List.of(acknowledgment(a), acknowledgment(b)),
        fixture.take(CoordinatorMessage.Status.class));
    assertEquals(0, fixture.replica().participant().tailBytes());
  }

  private static CoordinatorMessage.Status acknowledgment(Decided m) {
    return new CoordinatorMessage.Status(SHARD, m.txn(), new TxnStatus.Settled(m.decision()));
  }

  @Test
  void aLoneDecisionIsLoggedInItsOwnTurn() {
    assertEquals(List.of(1), turn(prepared("a")));
    assertInstanceOf(Command.Decide.class, fixture.log().get(fixture.log().slotLast()).command());
  }

  @Test
  void aHeldDecisionMakesNoYoungerTransactionDie() {
    Decided a = prepared("a");
    TxnPart next = fixture.part(fixture.txn(), List.of(), put("a", "w"));
    turn(a, new PrepareTxn(next));
    assertEquals(Optional.empty(), fixture.refusal(next.txn()));
    assertTrue(fixture.isPrepared(next.txn()));
  }

  @Test
  void aWaiterGetsItsVoteInTheTurnOfTheBatch() {
    TxnId older = fixture.txn();
    Decided a = prepared("a");
    Decided b = prepared("b");
    fixture.prepare(fixture.part(older, List.of(), put("b", "w")));
    assertEquals(List.of(2, 1), turn(a, b));
    assertTrue(fixture.isPrepared(older));
  }

  @Test
  void onlySmallPutsAndDeletionsShareASlot() {
    Value large = Value.utf8("v".repeat((int) DecisionBatcher.PART_BYTES_MAX));
    assertEquals(
        List.of(1, 1, 1, 1, 2),
        turn(
            prepared("a"),
            prepared(new Write.Add(Key.utf8("b"), 1)),
            prepared(new Write.Put(Key.utf8("c"), large)),
            new Decided(SHARD, prepared("d").txn(), ABORT),
            prepared(new Write.DeleteRange(KeyRange.of(Key.utf8("e"), Key.utf8("f")))),
            prepared(new Write.Delete(Key.utf8("g")))));
  }

  @Test
  void aBatchIsBounded() {
    Decided[] all =
        IntStream.range(0, DecisionBatcher.COMMITS_MAX + 2)
            .mapToObj(i -> prepared("a" + i))
            .toArray(Decided[]::new);
    assertEquals(List.of(DecisionBatcher.COMMITS_MAX, 2), turn(all));
  }

  @Test
  void aContradictionWithinATurnChangesNothing() {
    Decided a = prepared("a");
    assertEquals(List.of(1), turn(a, a, new Decided(SHARD, a.txn(), ABORT)));
    assertEquals(1, fixture.contradictions.size());
    fixture.chooseAll();
    assertTrue(isVisible("a"));
  }

  private PaxosMessage deposal() {
    return new PaxosMessage.Prepare(SHARD, new Ballot(9, PEER));
  }

  @Test
  void aLeaderThatIsDeposedWithinTheTurnLogsNothingAndKeepsTheLocks() {
    Decided a = prepared("a");
    Decided b = prepared("b");
    long last = fixture.log().slotLast();
    fixture.together(List.of(a, b, deposal()), () -> {});
    assertEquals(last, fixture.log().slotLast());
    fixture.leadAgain();
    assertEquals(2, fixture.replica().participant().undecided());
    assertEquals(List.of(2), turn(a, b));
  }

  @Test
  void damageThatAppearsWhileADecisionIsHeldDoesNotStopTheNode() {
    Decided a = prepared("a");
    fixture.written("b", "v"); // A flushed outcome with a later id makes lookups read the disk.
    fixture.pass(2 * Tuning.DEFAULT.flushMicros());
    fixture.together(List.of(a, deposal()), fixture::damageOutcomes);
    assertEquals(1, fixture.about(a.txn()).size());
  }

  @Test
  void aRestartedLeaderAppliesALoggedBatchWithEachCommitsOwnTimestamp() {
    Decided a = prepared("a");
    fixture.pass(5_000);
    Decided b = prepared("b");
    assertEquals(List.of(2), turn(b, a));
    fixture.restart();
    fixture.leadAgain(PEER, Ballot.ZERO, List.of());
    fixture.chooseAll();
    assertEquals(
        fixture.ts(a.txn()), fixture.shardState().latest(Key.utf8("a")).orElseThrow().ts());
    assertEquals(
        fixture.ts(b.txn()), fixture.shardState().latest(Key.utf8("b")).orElseThrow().ts());
    assertEquals(0, fixture.replica().participant().tailBytes());
  }

  @Test
  void aNewLeaderInheritsAnUnappliedBatch() {
    Decided a = prepared("a");
    Decided b = prepared("b");
    assertEquals(List.of(2), turn(a, b));
    fixture.depose();
    fixture.leadAgain();
    assertEquals(List.of(), turn(a, b));
    assertEquals(0, fixture.replica().participant().undecided());
    fixture.chooseAll();
    assertTrue(isVisible("a") && isVisible("b"));
  }
}
