package meridian.participant.stage;

import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage.ReadQueued;
import meridian.commit.CoordinatorMessage.ReadReply;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.participant.LeaderFixture;
import meridian.txn.Reading;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

/// Row locks on the keys of a stage (rule L59).
class StageTurnsTest {
  private static final List<Key> KEYS = List.of(Key.utf8("a"));

  private final LeaderFixture leader = new LeaderFixture();
  private final StagedTxn stage = new StagedTxn(leader).write(put("a", "staged"));
  private final TxnId waiter = leader.txn();

  private void claim(TxnId txn, Turns.Terms terms, boolean holdsTurns) {
    var claim = new Turns.Claim(txn, 1, KEYS, terms, holdsTurns);
    List<Reading.Range> ranges = List.of(Reading.Range.point(KEYS.getFirst()));
    leader.ask(
        new ParticipantMessage.ReadRequest(
            SHARD, 3, 1, ranges, Reading.Mode.LEADER, Timestamp.ZERO, false, Optional.of(claim)));
  }

  private void waitSeconds(int seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      var renewal = new Turns.Renewal(waiter, 1, List.of(), KEYS, true, List.of(), List.of());
      leader.ask(new ParticipantMessage.RenewTurns(SHARD, renewal));
      leader.pass(500_000);
      stage.receipt();
    }
  }

  @Test
  void aLockWaitsForTheCommitAndReadsItsRow() {
    claim(waiter, Turns.Terms.FIRM, false);
    waitSeconds(8);
    assertEquals(List.of(), leader.take(ReadReply.class));
    assertEquals(
        List.of(stage.owner), leader.take(ReadQueued.class).getLast().waiting().blockers());

    stage.commit();
    StagedTxn.step(leader);

    ReadReply reply = leader.takeOne(ReadReply.class);
    assertEquals(KEYS, reply.turns().granted());
    assertEquals(Value.utf8("staged"), reply.pages().getFirst().rows().getFirst().value());
  }

  @Test
  void aWaiterWithOtherLocksPassesTheStageAfterFiveSeconds() {
    claim(waiter, Turns.Terms.FIRM, true);
    waitSeconds(4);
    assertEquals(List.of(), leader.take(ReadReply.class));

    waitSeconds(2);

    assertEquals(KEYS, leader.takeOne(ReadReply.class).turns().granted());
  }

  @Test
  void aLockWithATimeoutFailsAndOneThatDoesNotWaitSkipsTheKey() {
    claim(leader.txn(), Turns.Terms.FIRM.takingFree(1), false);
    assertEquals(KEYS, leader.takeOne(ReadReply.class).turns().busy());

    claim(waiter, Turns.Terms.FIRM.withPatience(700_000), false);
    waitSeconds(1);

    assertEquals(KEYS, leader.takeOne(ReadReply.class).turns().busy());
  }

  @Test
  void aTransactionDoesNotWaitForItsOwnStage() {
    claim(stage.owner, Turns.Terms.FIRM, false);

    assertEquals(KEYS, leader.takeOne(ReadReply.class).turns().granted());
  }
}
