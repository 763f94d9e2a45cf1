package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.model.AbortReason;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

/// Tests commits that get no reply. An unknown outcome must never be treated as an abort.
class SessionDoubtTest extends SessionFixture {
  /// C7: a new attempt starts only once the previous one's outcome is known, or both could commit.
  @Test
  void asksHowAnAttemptEndedBeforeItRunsAgain() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.worsen(new SessionWorld.Faults(0, 0, 0, 0, 1_000, 0));
    transact(write(A));
    world.run(20_000);
    assertTrue(ends.isEmpty(), "all it knows by now is that nobody knows");
    assertEquals(1, attempts.size());
    world.worsen(SessionWorld.Faults.NONE);
    world.run(5 * SECOND);

    assertTrue(
        client.sent().stream().anyMatch(send -> send.request() instanceof ClientMessage.Resolve));
    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(ONE, store.value(A).orElseThrow());
  }

  /// C6: after the deadline, the outcome is reported as unknown, with a token. Reporting an abort
  /// could make the application repeat a committed transaction.
  @Test
  void saysUnknownWhereNobodyAnsweredACommitAndFindsOutLater() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).mute(true);
    world.coordinator(1).mute(true);
    transact(write(A));
    world.run(12 * SECOND);

    var unknown = assertInstanceOf(TxnEnd.Unknown.class, result().end());
    assertEquals(A, unknown.token().anchor());
    assertEquals(List.of(), unknown.token().participants(), "nobody told");

    world.coordinator(0).mute(false);
    List<Outcome> outcomes = new ArrayList<>();
    session.resolve(unknown.token(), 10 * SECOND, outcomes::add);
    world.run(10 * SECOND);
    assertInstanceOf(Outcome.Aborted.class, outcomes.getFirst(), "it never arrived anywhere");
    assertTrue(store.value(A).isEmpty());
  }

  /// C13: each request expires before it would be resent. Its silence must still count, or the
  /// client would stay with a dead coordinator.
  @Test
  void leavesASilentCoordinatorDespiteShortTimeouts() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).mute(true);
    for (int i = 0; i < 30; i++) {
      transact(TxnOptions.within(SECOND), attempt -> attempt.get(A, row -> attempt.commit()));
      world.run(2 * SECOND);
      assertTrue(i < 10 || result().end() instanceof TxnEnd.Committed, "read " + i + " fails");
    }
  }

  /// C13: probes do not reveal a coordinator that answers nothing else.
  @Test
  void triesAnotherCoordinatorIfOnlyProbesAreAnswered() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).busy(true);
    int committed = 0;
    for (int i = 0; i < 30; i++) {
      transact(TxnOptions.within(SECOND), attempt -> attempt.get(A, row -> attempt.commit()));
      world.run(2 * SECOND);
      committed += result().end() instanceof TxnEnd.Committed ? 1 : 0;
    }
    assertTrue(committed >= 24, "only " + committed + " of 30 reads have committed");

    world.coordinator(0).busy(false);
    world.run(60 * SECOND);
    transact(TxnOptions.within(SECOND), attempt -> attempt.get(A, row -> attempt.commit()));
    world.run(2 * SECOND);
    assertEquals(0, client.sent().getLast().endpoint(), "the client has not returned");
  }

  /// C6: if the deadline passes before anything was sent, the transaction is certainly aborted.
  @Test
  void saysAbortedWhereNobodyCouldEvenBeAsked() {
    world.coordinator(0).crash();
    world.coordinator(1).crash();
    transact(write(A));
    world.run(12 * SECOND);

    assertEquals(AbortReason.Kind.DEADLINE, abortKind());
    assertEquals(0, result().attempts());
  }

  /// A refusal proves an abort only if the commit was sent nowhere else. After a permanent refusal
  /// the commit is not resent, so the client must query its outcome.
  @Test
  void doesNotTakeARefusalForAnAbortWhereAnotherMayHaveCommitted() {
    for (ClientMessage.Code code :
        List.of(
            ClientMessage.Code.INVALID_ARGUMENT,
            ClientMessage.Code.DEADLINE_EXCEEDED,
            ClientMessage.Code.CLOCK_SKEW)) {
      SessionDoubtTest test = new SessionDoubtTest();
      test.refuseACommitWhoseFirstAnswerWasLost(code);
      assertInstanceOf(TxnEnd.Committed.class, test.result().end(), code.name());
      assertEquals(1, test.result().attempts(), "it happened twice");
      List<ClientMessage.Commit> sent = test.client.commitsSent();
      assertEquals(2, sent.size(), "one that committed and one that was refused");
      assertEquals(sent.get(0).txn(), sent.get(1).txn());
      assertEquals(0, test.world.coordinator(1).refusalsToCome(), "nobody refused");
    }
  }

  private void refuseACommitWhoseFirstAnswerWasLost(ClientMessage.Code code) {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    var noAnswers = new SessionWorld.Faults(0, 0, 1_000, 0, 0, 0);
    world.worsen(noAnswers);
    transact(write(A));
    while (store.value(A).isEmpty()) {
      world.run(10);
    }
    world.worsen(SessionWorld.Faults.NONE);
    world.coordinator(0).crash();
    world.coordinator(1).refuseNext(1, code);
    world.run(5 * SECOND);
  }

  @Test
  void doesNotTakeWhatIsSaidOfAnotherForAnAnswer() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).mute(true);
    world.coordinator(1).mute(true);
    transact(write(A));
    world.run(10_000);
    ClientMessage.Commit sent = client.commitsSent().getFirst();
    var committed = new Outcome.Committed(new Timestamp(1));
    session.onReply(
        0,
        new ClientMessage.Ended(
            sent.id(), sent.txn().nextAttempt(), committed, List.of(), Timestamp.ZERO));
    world.run(12 * SECOND);

    assertInstanceOf(TxnEnd.Unknown.class, result().end());
  }
}
