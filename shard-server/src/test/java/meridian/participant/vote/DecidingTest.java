package meridian.participant.vote;

import static meridian.participant.LeaderFixture.ABORT;
import static meridian.participant.LeaderFixture.COORDINATOR;
import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.codec.MessageCodec;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.TxnStatus;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.participant.LeaderFixture;
import meridian.participant.recovery.CommitRule;
import meridian.program.Inputs;
import meridian.simulate.kernel.ExhaustiveChoices;
import meridian.wire.BadMessage;
import org.junit.jupiter.api.Test;

/// Tests decisions and the recovery of abandoned transactions (rules C3, G1, G2, G4, R1, R2).
/// [OutcomePrunerTest] covers the removal of old outcomes.
class DecidingTest {
  private static final List<ShardId> BOTH = List.of(SHARD, ELSEWHERE);

  private final LeaderFixture fixture = new LeaderFixture();

  private Optional<Value> value(String key) {
    return fixture.shardState().latest(Key.utf8(key)).flatMap(v -> v.value());
  }

  // ---- G1, G2: logging decisions

  @Test
  void versionsAppearOnlyOnceTheDecisionIsChosen() {
    TxnId txn = fixture.txn();
    fixture.prepared(txn, List.of(), put("a", "1"));
    fixture.decide(txn, new Decision.Commit(fixture.ts(txn)));
    assertEquals(Optional.empty(), value("a"));
    fixture.chooseAll();
    assertEquals(Optional.of(Value.utf8("1")), value("a"));
  }

  @Test
  void aDecisionIsAcknowledgedOnlyOnceItIsChosenAndAgainWheneverItIsTold() {
    TxnId txn = fixture.txn();
    fixture.prepared(txn, List.of(), put("a", "1"));
    Decision commit = new Decision.Commit(fixture.ts(txn));
    fixture.decide(txn, commit);
    fixture.decide(txn, commit);
    assertTrue(fixture.take(CoordinatorMessage.Status.class).isEmpty());
    fixture.chooseAll();
    assertEquals(
        new TxnStatus.Settled(commit), fixture.takeOne(CoordinatorMessage.Status.class).status());
    fixture.decide(txn, commit);
    fixture.takeOne(CoordinatorMessage.Status.class);
    assertEquals(2, fixture.about(txn).size(), "one prepare and one decision");
  }

  /// G2: the leader may have been deposed without knowing, so an unknown commit must not stop it.
  @Test
  void aCommitOfATransactionThatTheLogLacksIsIgnored() {
    TxnId txn = fixture.txn();
    fixture.commit(txn, fixture.clock());
    assertTrue(fixture.about(txn).isEmpty());
    fixture.prepared(txn, List.of(), put("a", "1"));
  }

  /// G2: a deposed leader's unchosen entries may contradict the real outcome, which is no error. It
  /// may have refused a transaction that its successor committed, or committed in one phase one
  /// that ended differently.
  @Test
  void aVoteThatWasNeverChosenIsNothingForADecisionToContradict() {
    TxnId old = fixture.txn();
    TxnId refused = fixture.txn();
    fixture.prepared(old, List.of(), put("a", "1"));
    fixture.prepare(fixture.part(refused, List.of(), put("a", "2")));
    assertTrue(fixture.refusal(refused).isPresent());
    fixture.decide(refused, new Decision.Commit(fixture.clock()));

    TxnId alone = fixture.txn();
    fixture.prepare(fixture.part(alone, List.of(SHARD), List.of(), put("b", "1")));
    fixture.decide(alone, ABORT);
    fixture.decide(alone, new Decision.Commit(fixture.clock().plusMillis(9)));

    assertEquals(1, fixture.about(refused).size());
    assertEquals(1, fixture.about(alone).size());
    assertEquals(List.of(), fixture.contradictions);
  }

  /// G4: the abort is logged as a NO, or a late prepare request would lock the keys permanently.
  @Test
  void anAbortOfATransactionThatTheLogLacksKeepsItOutForGood() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.decide(part.txn(), ABORT);
    assertEquals(1, fixture.about(part.txn()).size());
    fixture.prepare(part);
    fixture.chooseAll();
    fixture.prepare(part);
    assertFalse(fixture.isPrepared(part.txn()));
    assertEquals(1, fixture.about(part.txn()).size());
  }

  @Test
  void theKeyOfAnotherShardsRefusalIsNotLogged() {
    TxnId prepared = fixture.txn();
    fixture.prepared(prepared, List.of(), put("a", "1"));
    for (TxnId txn : List.of(prepared, fixture.txn())) {
      var conflict = AbortReason.Kind.READ_CONFLICT;
      fixture.decide(txn, new Decision.Abort(AbortReason.at(conflict, Key.utf8("far"), "")));
      fixture.chooseAll();
      assertEquals(
          new Decision.Abort(AbortReason.of(conflict, "")),
          fixture.shardState().versions().outcome(txn).orElseThrow().decision());
    }
  }

  @Test
  void onlyAnActiveLeaderLogsADecision() {
    TxnId txn = fixture.txn();
    fixture.prepared(txn, List.of(), put("a", "1"));
    Timestamp ts = fixture.ts(txn);
    fixture.depose();
    fixture.decide(txn, new Decision.Commit(ts));
    fixture.decide(fixture.txn(), ABORT);
    assertEquals(1, fixture.about(txn).size());
    assertEquals(2, fixture.log().slotLast());
  }

  /// The first outcome and its timestamp are final, whether that decision is chosen or only logged.
  @Test
  void aDecisionThatContradictsTheOneKnownIsReportedAndChangesNothing() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          LeaderFixture fixture = new LeaderFixture();
          TxnId txn = fixture.txn();
          fixture.prepared(txn, List.of(), put("a", "1"));
          Timestamp ts = fixture.ts(txn);
          List<Decision> all =
              List.of(
                  new Decision.Commit(ts),
                  new Decision.Commit(ts.next()),
                  ABORT,
                  new Decision.Abort(AbortReason.of(AbortReason.Kind.DEADLINE, "other words")));
          Decision first = given.pick(all);
          Decision second = given.pick(all);
          fixture.decide(txn, first);
          if (given.flip()) {
            fixture.chooseAll();
          }
          boolean agree =
              first instanceof Decision.Abort
                  ? second instanceof Decision.Abort
                  : first.equals(second);
          fixture.decide(txn, second);
          assertEquals(agree ? 0 : 1, fixture.contradictions.size());
          for (String report : fixture.contradictions) {
            assertTrue(report.contains(first.toString()), report);
            assertTrue(report.contains(second.toString()), report);
          }
          fixture.chooseAll();
          assertEquals(
              first, fixture.shardState().versions().outcome(txn).orElseThrow().decision());
        });
  }

  // ---- C3, R2: computing the outcome

  /// C3: no transaction commits partially. Tries every combination of votes of up to three
  /// participants, except the impossible ones: a commit beside a refusal, or beside a participant
  /// that has forgotten the transaction while another holds it.
  @Test
  void aTransactionIsCommittedIffAllArePreparedAndAbortedIffOneHasRefused() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          List<ShardId> participants = new ArrayList<>();
          Map<ShardId, TxnStatus> votes = new TreeMap<>();
          int count = 1 + given.index(3);
          boolean refused = false;
          long prepared = 0;
          Timestamp max = Timestamp.ZERO;
          for (int i = 1; i <= count; i++) {
            ShardId shard = new ShardId(i);
            participants.add(shard);
            switch (given.index(4)) {
              case 0 -> {}
              case 1 -> {
                Timestamp ts = new Timestamp(given.pick(5L, 9L));
                max = Timestamp.max(max, ts);
                prepared++;
                votes.put(shard, new TxnStatus.Prepared(ts));
              }
              case 2 -> {
                refused = true;
                votes.put(shard, new TxnStatus.Settled(ABORT));
              }
              default -> {
                refused = true;
                votes.put(shard, new TxnStatus.Forgotten());
              }
            }
          }
          Optional<Decision> decision = CommitRule.decide(participants, votes);
          if (refused) {
            assertTrue(decision.orElseThrow() instanceof Decision.Abort);
          } else if (prepared == count) {
            assertEquals(Optional.of(new Decision.Commit(max)), decision);
          } else {
            assertEquals(Optional.empty(), decision);
          }
        });
  }

  @Test
  void aParticipantThatRemembersACommitHasTheLastWord() {
    Decision commit = new Decision.Commit(new Timestamp(9));
    for (ShardId who : BOTH) {
      Map<ShardId, TxnStatus> votes = new TreeMap<>();
      BOTH.forEach(shard -> votes.put(shard, new TxnStatus.Prepared(new Timestamp(5))));
      votes.put(who, new TxnStatus.Settled(commit));
      assertEquals(Optional.of(commit), CommitRule.decide(BOTH, votes));
    }
  }

  // ---- R1: outcome queries

  private void query(TxnId txn) {
    fixture.ask(new ParticipantMessage.QueryOrFence(SHARD, txn, BOTH, QueryOrFence.COORDINATOR));
  }

  private List<TxnStatus> answers() {
    return fixture.take(CoordinatorMessage.Status.class).stream()
        .map(CoordinatorMessage.Status::status)
        .toList();
  }

  /// R1: an unchosen entry could still be lost, so the shard must not report it.
  @Test
  void aQuestionAboutAnEntryThatIsNotChosenIsAnsweredOnceItIs() {
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(), put("a", "1")));
    query(txn);
    query(txn);
    assertEquals(List.of(), answers());
    fixture.chooseAll();
    assertEquals(List.of(fixture.preparedStatus(txn, Inputs.NONE)), answers());
  }

  /// R1: the shard first gets a NO chosen, or it could report an abort and commit later.
  @Test
  void anUnknownTransactionIsFencedFirstAndOnlyThenReportedAborted() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    query(part.txn());
    assertTrue(fixture.refusal(part.txn()).isPresent());
    assertEquals(List.of(), answers());
    fixture.prepare(part);
    assertFalse(fixture.isPrepared(part.txn()));
    fixture.chooseAll();
    assertTrue(
        answers().getFirst() instanceof TxnStatus.Settled s
            && s.decision() instanceof Decision.Abort);
  }

  @Test
  void anUnchosenFenceOfADeposedLeaderIsReportedToNobody() {
    TxnId txn = fixture.txn();
    query(txn);
    fixture.depose();
    query(txn);
    assertEquals(List.of(), answers());
    fixture.takeOne(CoordinatorMessage.NotLeader.class);
  }

  @Test
  void whateverIsChosenIsAnsweredByAnyReplica() {
    TxnId txn = fixture.txn();
    fixture.prepared(txn, List.of(), put("a", "1"));
    fixture.depose();
    query(txn);
    assertEquals(List.of(fixture.preparedStatus(txn, Inputs.NONE)), answers());
  }

  // ---- R3: orphans

  private TxnId orphan() {
    TxnId txn = fixture.txn();
    fixture.prepared(txn, List.of(), put("a", "1"));
    fixture.sent.clear();
    fixture.pass(2_000_000);
    fixture.takeOne(CoordinatorMessage.WhatBecameOf.class);
    fixture.pass(2_000_000);
    return txn;
  }

  private void report(TxnId txn, TxnStatus status) {
    fixture.from(PEER, new ParticipantMessage.StatusReport(SHARD, ELSEWHERE, txn, status));
  }

  @Test
  void anOrphansCoordinatorIsAskedFirstAndThenEveryReplicaOfEveryOtherParticipant() {
    TxnId txn = orphan();
    var asked =
        fixture.sent.stream()
            .filter(s -> s.message() instanceof ParticipantMessage.QueryOrFence)
            .toList();
    assertTrue(asked.size() >= 2, asked::toString);
    for (var send : asked) {
      var question = (ParticipantMessage.QueryOrFence) send.message();
      assertEquals(new ParticipantMessage.QueryOrFence(ELSEWHERE, txn, BOTH, SHARD), question);
    }
  }

  /// The part of another participant is large, and still in transit.
  @Test
  void aCoordinatorThatRepeatsThePartWithoutContentPostponesTheEnquiry() throws BadMessage {
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), put("a", "1"));
    byte[] reminder = MessageCodec.encode(new ParticipantMessage.PrepareTxn(part.bare()));
    for (int i = 0; i < 50; i++) {
      fixture.pass(100_000);
      if (!fixture.take(CoordinatorMessage.WhatBecameOf.class).isEmpty()) {
        fixture.from(LeaderFixture.COORDINATOR, MessageCodec.decode(reminder));
      }
    }
    assertEquals(List.of(), fixture.take(ParticipantMessage.QueryOrFence.class));
    assertEquals(List.of(), fixture.take(CoordinatorMessage.Busy.class));
    fixture.pass(3_000_000);
    assertFalse(fixture.take(ParticipantMessage.QueryOrFence.class).isEmpty());
  }

  /// The coordinator's answer may be queued behind the other part, which is no larger than this
  /// one.
  @Test
  void aLargeOrphanWaitsForAsLongAsTheOtherPartsMayTake() {
    String value = "v".repeat(1_000_000);
    fixture.prepared(
        fixture.txn(),
        List.of(),
        put("a", value),
        put("b", value),
        put("c", value),
        put("d", value));
    for (int i = 0; i < 34; i++) {
      fixture.pass(100_000);
    }
    assertEquals(1, fixture.take(CoordinatorMessage.WhatBecameOf.class).size());
    assertEquals(List.of(), fixture.take(ParticipantMessage.QueryOrFence.class));
    fixture.pass(1_500_000);
    assertFalse(fixture.take(ParticipantMessage.QueryOrFence.class).isEmpty());
  }

  @Test
  void anOrphanIsCommittedAtTheLargestTimestampOnceAllAreKnownToBePrepared() {
    TxnId txn = orphan();
    Timestamp later = fixture.ts(txn).plusMillis(50);
    report(txn, new TxnStatus.Prepared(later));
    assertEquals(new Command.Decide(txn, new Decision.Commit(later)), fixture.about(txn).getLast());
  }

  @Test
  void anOrphanIsAbortedOnceOneParticipantHasRefusedOrForgottenIt() {
    for (TxnStatus status : List.of(new TxnStatus.Settled(ABORT), new TxnStatus.Forgotten())) {
      DecidingTest test = new DecidingTest();
      TxnId txn = test.orphan();
      test.report(txn, status);
      var decide = (Command.Decide) test.fixture.about(txn).getLast();
      assertTrue(decide.decision() instanceof Decision.Abort);
    }
  }

  /// No entry can be logged during a handover. If the handover fails, the leader must still log the
  /// decision.
  @Test
  void anAnswerThatComesWhileLeadershipIsHandedOverIsNotLost() {
    TxnId txn = orphan();
    fixture.from(PEER, new meridian.paxos.PaxosMessage.TransferLeader(SHARD, PEER));
    assertFalse(fixture.replica().group().mayPropose());
    report(txn, new TxnStatus.Prepared(fixture.ts(txn)));
    fixture.pass(1_000_000);
    assertTrue(fixture.replica().group().mayPropose(), "the successor did not come");

    fixture.take(ParticipantMessage.QueryOrFence.class);
    fixture.pass(3_000_000);
    if (!fixture.take(ParticipantMessage.QueryOrFence.class).isEmpty()) {
      report(txn, new TxnStatus.Prepared(fixture.ts(txn)));
    }
    assertEquals(2, fixture.about(txn).size(), "undecided for as long as this leader leads");
  }

  // ---- reporting votes

  @Test
  void whateverIsAcceptedIsReportedToTheCoordinatorOncePerBallot() {
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(), put("a", "1")));
    var voted =
        fixture.sent.stream().filter(s -> s.message() instanceof CoordinatorMessage.Voted).toList();
    assertEquals(1, voted.size());
    assertEquals(COORDINATOR, voted.getFirst().to());
    fixture.sent.clear();
    fixture.depose();
    fixture.leadAgain();

    var again = fixture.takeOne(CoordinatorMessage.Voted.class);
    assertEquals(fixture.ballot(), again.ballot());
    assertEquals(txn, again.votes().getFirst().txn());
  }
}
