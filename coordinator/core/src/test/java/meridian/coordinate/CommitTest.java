package meridian.coordinate;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.HIGH;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.MIDDLE;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static meridian.coordinate.CoordinatorFixture.yes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.TxnStatus;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.simulate.kernel.ExhaustiveChoices;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Tests the coordinator's side of two-phase commit (rules C1 to C7, R1, R2, G3).
class CommitTest {
  private static final AbortReason REASON = AbortReason.of(AbortReason.Kind.LOCK_CONFLICT, "test");
  private static final Decision ABORT = new Decision.Abort(REASON);
  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private static CoordinatorMessage.Vote no(TxnId txn, long slot) {
    return new CoordinatorMessage.Vote(slot, txn, 0, new CoordinatorMessage.Choice.No(REASON));
  }

  // ---- C2, C3: votes and outcomes

  /// C3: no transaction commits partially. Tries every state of two participants' votes, in either
  /// order.
  @Test
  void aTransactionIsCommittedIffAllArePreparedAndAbortedIffOneHasRefused() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          CoordinatorFixture fixture = new CoordinatorFixture();
          TxnId txn = fixture.commit(put("a"), put("i"));
          int prepared = 0;
          boolean refused = false;
          for (ShardId shard : given.anyOrderOf(List.of(LOW, MIDDLE))) {
            TxnPart part = fixture.part(shard);
            long ts = shard.equals(LOW) ? 70 : 60;
            switch (given.index(7)) {
              case 0 -> {}
              case 1 -> fixture.voted(shard, A, new Ballot(1, A), yes(part, 4, ts));
              case 2 -> fixture.voted(shard, A, new Ballot(1, A), no(txn, 4));
              case 3 -> {
                fixture.chosen(shard, yes(part, 4, ts));
                prepared++;
              }
              case 4 -> {
                fixture.status(shard, txn, new TxnStatus.Prepared(new Timestamp(ts)));
                prepared++;
              }
              case 5 -> {
                fixture.chosen(shard, no(txn, 4));
                refused = true;
              }
              default -> {
                fixture.status(shard, txn, new TxnStatus.Settled(ABORT));
                refused = true;
              }
            }
          }
          List<Outcome> expected =
              refused
                  ? List.of(new Outcome.Aborted(REASON))
                  : prepared == 2 ? List.of(new Outcome.Committed(new Timestamp(70))) : List.of();
          assertEquals(expected, fixture.outcomes());
        });
  }

  /// C2: a vote is chosen when a majority of the replicas hold it in one slot of one ballot.
  @Test
  void votesOfDifferentBallotsSlotsOrContentAreNeverAddedUp() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          CoordinatorFixture fixture = new CoordinatorFixture();
          fixture.commit(put("a"));
          TxnPart part = fixture.part(LOW);
          Map<String, Integer> counted = new TreeMap<>();
          List<NodeId> voters = List.of(A, B, C);
          int enough = 0;
          boolean[] spoken = new boolean[voters.size()];
          for (int i = 0; i < 3; i++) {
            int voter = given.index(voters.size());
            if (spoken[voter]) {
              return;
            }
            spoken[voter] = true;
            Ballot ballot = given.pick(new Ballot(1, A), new Ballot(2, B));
            long slot = given.pick(4L, 5L);
            boolean same = given.flip();
            CoordinatorMessage.Vote vote = yes(part, slot, 60);
            fixture.voted(
                LOW,
                voters.get(voter),
                ballot,
                same
                    ? vote
                    : new CoordinatorMessage.Vote(
                        slot, part.txn(), part.hash() + 1, vote.choice()));
            if (same) {
              int votes = counted.merge(ballot + "/" + slot, 1, Integer::sum);
              enough = Math.max(enough, votes);
            }
          }
          assertEquals(enough >= 2 ? 1 : 0, fixture.outcomes().size());
        });
  }

  /// N5: the size of a majority comes from the vote's ballot, since the coordinator's map may be
  /// older or newer. Otherwise two of five could count as a majority.
  @Test
  void votesAreCountedByAsManyMembersAsTheBallotHas() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          CoordinatorFixture fixture = new CoordinatorFixture();
          fixture.commit(put("a"));
          TxnPart part = fixture.part(LOW);
          int members = given.pick(0, 1, 3, 5, 7);
          Ballot ballot = new Ballot(Ballot.before(2).round() + 1, B);
          int votes = 1 + given.index(4);
          for (int i = 0; i < votes; i++) {
            CoordinatorMessage.Vote vote = yes(part, 4, 60);
            fixture.from(
                new NodeId(11 + i),
                new CoordinatorMessage.Voted(
                    LOW, ballot, Electorate.EMPTY, List.of(vote), members));
          }
          int needed = members == 0 ? 2 : members / 2 + 1;
          assertEquals(votes >= needed ? 1 : 0, fixture.outcomes().size());
        });
  }

  @Test
  void aReplicaThatRepeatsItselfCountsOnce() {
    fixture.commit(put("a"));
    TxnPart part = fixture.part(LOW);
    for (int i = 0; i < 5; i++) {
      fixture.voted(LOW, A, new Ballot(1, A), yes(part, 4, 60));
    }
    assertEquals(List.of(), fixture.outcomes());
  }

  /// L8: in a one-phase commit, one log entry is both vote and decision.
  @Test
  void aTransactionOfOneShardIsCommittedByThatShardAndNobodyIsToldADecision() {
    fixture.commit(put("a"));
    TxnPart part = fixture.part(LOW);
    fixture.chosen(
        LOW,
        new CoordinatorMessage.Vote(
            4, part.txn(), part.hash(), new CoordinatorMessage.Choice.Done(new Timestamp(60))));
    assertEquals(List.of(new Outcome.Committed(new Timestamp(60))), fixture.outcomes());
    fixture.pass(3_000_000);
    assertTrue(fixture.take(ParticipantMessage.Decided.class).isEmpty());
  }

  @Test
  void aSecondOutcomeIsReportedAndTheFirstIsStillTold() {
    TxnId txn = committed();
    fixture.take(ParticipantMessage.Decided.class);
    fixture.status(LOW, txn, new TxnStatus.Settled(ABORT));
    String report = String.join("\n", fixture.contradictions);
    assertTrue(report.contains("Commit[") && report.contains("Abort["), report);
    fixture.pass(3_000_000);
    assertEquals(
        List.of(
            new ParticipantMessage.Decided(MIDDLE, txn, new Decision.Commit(new Timestamp(61)))),
        fixture.take(ParticipantMessage.Decided.class).stream().distinct().toList());
  }

  private TxnId committed() {
    TxnId txn = fixture.commit(put("a"), put("i"));
    fixture.chosen(LOW, yes(fixture.part(LOW), 4, 60));
    fixture.chosen(MIDDLE, yes(fixture.part(MIDDLE), 9, 61));
    assertEquals(List.of(new Outcome.Committed(new Timestamp(61))), fixture.outcomes());
    return txn;
  }

  // ---- prepare requests

  /// L7: each part names all participants, so any of them can finish the transaction if the
  /// coordinator dies.
  @Test
  void everyParticipantIsToldOfAllParticipantsAndGetsItsOwnReadsAndWrites() {
    Observed seen = new Observed(KeyRange.point(key("q")), 17);
    fixture.from(
        CLIENT,
        new ClientMessage.Commit(
            1,
            fixture.txn(),
            List.of(new ClientMessage.ShardRead(HIGH, GENERATION, seen)),
            List.of(put("a"), put("i")),
            Timestamp.ZERO,
            1_000_000));
    for (ShardId shard : List.of(LOW, MIDDLE, HIGH)) {
      TxnPart part = fixture.part(shard);
      assertEquals(List.of(LOW, MIDDLE, HIGH), part.participants());
      assertEquals(part.expectedHash(), part.hash());
      assertEquals(CoordinatorFixture.SELF, part.coordinator());
    }
    assertEquals(List.of(put("a")), fixture.part(LOW).writes());
    assertEquals(List.of(put("i")), fixture.part(MIDDLE).writes());
    assertEquals(List.of(seen), fixture.part(HIGH).reads());
    assertEquals(List.of(A, B, C), fixture.receivers(ParticipantMessage.PrepareTxn.class));
  }

  /// C1: a lower timestamp could order a session's later write before an earlier one.
  @Test
  void theProposedTimestampIsAboveTheSessionsTokenAndTheClock() {
    Timestamp token = fixture.clock().plusMillis(700);
    fixture.from(
        CLIENT,
        new ClientMessage.Commit(1, fixture.txn(), List.of(), List.of(put("a")), token, 1_000_000));
    assertTrue(fixture.part(LOW).ts().isAfter(token));
    fixture.sent.clear();
    fixture.commit(put("b"));
    assertTrue(!fixture.part(LOW).ts().isBefore(fixture.clock()));
  }

  @Test
  void theProposedTimestampIsInTheCommitsLane() {
    Lane lane = Lane.of(7, fixture.clock().plusMillis(5_000));
    commitIn(lane);
    TxnPart part = fixture.part(LOW);
    assertEquals(Optional.of(lane), part.lane());
    assertEquals(lane.roundUp(part.ts()), part.ts());
  }

  @Test
  void aCommitBeyondTheEndOfItsLaneIsRefused() {
    commitIn(Lane.of(7, fixture.clock().minusMillis(1)));
    assertEquals(List.of(), fixture.take(ParticipantMessage.PrepareTxn.class));
    assertEquals(1, fixture.take(ClientMessage.Refused.class).size());
  }

  private void commitIn(Lane lane) {
    fixture.from(
        CLIENT,
        new ClientMessage.Commit(
            1,
            fixture.txn(),
            List.of(),
            List.of(put("a")),
            Timestamp.ZERO,
            1_000_000,
            Isolation.STRICT_SERIALIZABLE,
            Timestamp.ZERO,
            Optional.empty(),
            Optional.of(lane)));
  }

  // ---- C5: resends

  @Test
  void aResendKeepsIdAndContentAndGoesToEveryReplicaOfWhoHasNotAnswered() {
    fixture.commit(put("a"), put("i"));
    TxnPart low = fixture.part(LOW);
    TxnPart middle = fixture.part(MIDDLE);
    fixture.chosen(LOW, yes(low, 4, 60));
    fixture.sent.clear();
    fixture.pass(CoordinatorLimits.DEFAULT.resendMicros() + 100_000);

    var again = fixture.take(ParticipantMessage.PrepareTxn.class);
    assertEquals(3, again.size());
    again.forEach(message -> assertEquals(middle, message.part()));
  }

  /// The resend timeout grows with the observed latency, so that resends add no load to overloaded
  /// shards.
  @Test
  void whereAllTakesLongNobodyIsAskedAgainSoSoon() {
    long late = CoordinatorLimits.DEFAULT.resendMicros() + 200_000;
    for (int slot = 1; slot <= 200; slot++) {
      fixture.commit(put("a"));
      TxnPart part = fixture.part(LOW);
      fixture.pass(late);
      fixture.chosen(LOW, yes(part, slot, 60));
      fixture.sent.clear();
    }
    fixture.commit(put("a"));
    fixture.sent.clear();
    fixture.pass(late);
    assertTrue(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty());
    fixture.pass(late);
    assertEquals(3, fixture.take(ParticipantMessage.PrepareTxn.class).size());
  }

  private void doesNotLead(NodeId node, Ballot ballot, TxnId txn) {
    fixture.from(node, new CoordinatorMessage.NotLeader(LOW, ballot, Optional.of(txn), 0));
  }

  @Test
  void aNewLeaderIsAskedTheSameQuestionsAtOnceAndOnceEach() {
    TxnId first = fixture.commit(put("a"));
    TxnPart part = fixture.part(LOW);
    TxnId second = fixture.commit(put("b"));
    fixture.sent.clear();
    for (TxnId txn : List.of(first, second, first, second)) {
      doesNotLead(A, new Ballot(3, C), txn);
    }
    assertEquals(List.of(C, C), fixture.receivers(ParticipantMessage.PrepareTxn.class));
    assertEquals(part, fixture.part(LOW));
  }

  @Test
  void whereNobodyIsReadyToLeadAllAreAskedAgainSoonAndThenEverLater() {
    TxnId txn = fixture.commit(put("a"));
    for (int asked : new int[] {3, 3, 0, 3, 0, 0, 0, 3}) {
      fixture.sent.clear();
      doesNotLead(A, new Ballot(1, A), txn);
      fixture.pass(100_000);
      assertEquals(asked, fixture.take(ParticipantMessage.PrepareTxn.class).size());
    }
  }

  @Test
  void aShardThatIsBusyIsAskedAgainAfterTheTimeItNamed() {
    TxnId txn = fixture.commit(put("a"));
    fixture.sent.clear();
    fixture.from(A, new CoordinatorMessage.Busy(LOW, txn, 200_000, "test"));
    assertEquals(List.of(), fixture.outcomes());
    fixture.pass(100_000);
    assertTrue(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty());
    fixture.pass(200_000);
    assertEquals(3, fixture.take(ParticipantMessage.PrepareTxn.class).size());
  }

  /// C5, C7: a resent commit gets a second reply but must not execute twice.
  @Test
  void aClientThatSendsItsCommitAgainHasOneTransaction() {
    TxnId txn = fixture.txn();
    fixture.from(CLIENT, fixture.request(txn, put("a")));
    TxnPart part = fixture.part(LOW);
    fixture.sent.clear();
    fixture.from(CLIENT, fixture.request(txn, put("a")));
    assertTrue(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty());
    fixture.chosen(LOW, yes(part, 4, 60));
    assertEquals(2, fixture.outcomes().size());
    fixture.status(LOW, txn, new TxnStatus.Settled(new Decision.Commit(new Timestamp(60))));

    fixture.from(CLIENT, fixture.request(txn, put("a")));
    assertEquals(List.of(new Outcome.Committed(new Timestamp(60))), fixture.outcomes());
    assertTrue(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty());
  }

  // ---- C6: timeouts

  /// C6: reporting a timeout as an abort would make the client repeat a transaction that may
  /// commit.
  @Test
  void aClientWhoseTimeIsUpIsToldUnknownAndNeverAbortedAndTheTransactionIsResolved() {
    TxnId txn = fixture.commit(put("a"), put("i"));
    TxnPart low = fixture.part(LOW);
    fixture.chosen(LOW, yes(low, 4, 60));
    fixture.pass(3_100_000);
    assertEquals(
        List.of(new Outcome.Unknown(new Outcome.Token(txn, List.of(LOW, MIDDLE), key("a")))),
        fixture.outcomes());

    fixture.sent.clear();
    fixture.pass(1_000_000);
    var questions = fixture.take(ParticipantMessage.QueryOrFence.class);
    assertEquals(3, questions.size(), "each replica of the shard that has not answered");
    questions.forEach(
        q ->
            assertEquals(
                new ParticipantMessage.QueryOrFence(
                    MIDDLE, txn, List.of(LOW, MIDDLE), QueryOrFence.COORDINATOR),
                q));

    fixture.status(MIDDLE, txn, new TxnStatus.Prepared(new Timestamp(61)));
    assertEquals(List.of(), fixture.outcomes(), "nobody waits any more");
    assertEquals(
        new Decision.Commit(new Timestamp(61)),
        fixture.take(ParticipantMessage.Decided.class).getFirst().decision());
  }

  // ---- C4: delivering the decision

  /// Both shards voted in a ballot of A, so the coordinator treats A as the leader of both.
  @Test
  void theDecisionIsToldToLeadersAndThenToEveryoneUntilItIsAcknowledged() {
    TxnId txn = committed();
    assertEquals(List.of(A, A), fixture.receivers(ParticipantMessage.Decided.class));
    assertEquals(
        List.of(LOW, MIDDLE),
        fixture.take(ParticipantMessage.Decided.class).stream().map(m -> m.shard()).toList());
    fixture.pass(700_000);
    assertEquals(6, fixture.take(ParticipantMessage.Decided.class).size());
    var settled = new TxnStatus.Settled(new Decision.Commit(new Timestamp(61)));
    fixture.status(LOW, txn, settled);
    fixture.pass(700_000);
    var again = fixture.take(ParticipantMessage.Decided.class);
    assertEquals(3, again.size());
    again.forEach(message -> assertEquals(MIDDLE, message.shard()));
    fixture.status(MIDDLE, txn, settled);
    fixture.pass(5_000_000);
    assertEquals(List.of(), fixture.take(ParticipantMessage.Decided.class));
  }

  @Test
  void aParticipantThatStillHoldsItPreparedHasNotAcknowledged() {
    TxnId txn = committed();
    fixture.take(ParticipantMessage.Decided.class);
    fixture.status(LOW, txn, new TxnStatus.Prepared(new Timestamp(60)));
    fixture.pass(700_000);
    assertEquals(6, fixture.take(ParticipantMessage.Decided.class).size());
  }

  /// R3: a participant with an overdue transaction asks the coordinator first, which replies only
  /// if it knows the decision.
  @Test
  void aParticipantThatAsksIsToldTheDecisionAndNothingBeforeThereIsOne() {
    TxnId open = fixture.commit(put("a"), put("i"));
    fixture.sent.clear();
    fixture.from(A, new CoordinatorMessage.WhatBecameOf(LOW, open));
    fixture.from(A, new CoordinatorMessage.WhatBecameOf(LOW, fixture.txn()));
    assertEquals(List.of(), fixture.sent);

    CommitTest test = new CommitTest();
    TxnId txn = test.committed();
    test.fixture.sent.clear();
    test.fixture.from(A, new CoordinatorMessage.WhatBecameOf(LOW, txn));
    assertEquals(
        new ParticipantMessage.Decided(LOW, txn, new Decision.Commit(new Timestamp(61))),
        test.fixture.takeOne(ParticipantMessage.Decided.class));
  }

  // ---- resolving

  private void resolve(TxnId txn, List<ShardId> participants) {
    fixture.from(
        CLIENT,
        new ClientMessage.Resolve(99, new Outcome.Token(txn, participants, key("i")), 2_000_000));
  }

  /// R1, R2: the outcome comes from the shards' chosen entries, so two coordinators cannot
  /// disagree.
  @Test
  void aTransactionOfAnotherCoordinatorIsResolvedByAskingTheAnchorsOwner() {
    TxnId txn = fixture.txn();
    resolve(txn, List.of(MIDDLE, HIGH));
    assertEquals(List.of(B, C, A), fixture.receivers(ParticipantMessage.QueryOrFence.class));
    fixture.status(MIDDLE, txn, new TxnStatus.Prepared(new Timestamp(5)));
    assertEquals(List.of(), fixture.outcomes());
    fixture.status(MIDDLE, txn, new TxnStatus.Settled(new Decision.Commit(new Timestamp(7))));
    assertEquals(List.of(new Outcome.Committed(new Timestamp(7))), fixture.outcomes());
  }

  @Test
  void whereTheParticipantsAreNotKnownOnlyASettledOutcomeOfTheAnchorsOwnerCounts() {
    TxnId txn = fixture.txn();
    resolve(txn, List.of());
    assertEquals(List.of(B, C, A), fixture.receivers(ParticipantMessage.QueryOrFence.class));
    fixture.status(MIDDLE, txn, new TxnStatus.Prepared(new Timestamp(5)));
    assertEquals(List.of(), fixture.outcomes());
    fixture.status(MIDDLE, txn, new TxnStatus.Settled(new Decision.Commit(new Timestamp(6))));
    assertEquals(List.of(new Outcome.Committed(new Timestamp(6))), fixture.outcomes());
  }

  /// G3: a forgotten transaction may have committed, so the client must not be told that it
  /// aborted.
  @Test
  void aTransactionThatAParticipantHasForgottenIsUnknownToTheClient() {
    TxnId txn = fixture.txn();
    resolve(txn, List.of(LOW, HIGH));
    fixture.status(LOW, txn, new TxnStatus.Forgotten());
    List<Outcome> outcomes = fixture.outcomes();
    assertEquals(1, outcomes.size());
    assertTrue(outcomes.getFirst() instanceof Outcome.Unknown);
    assertTrue(fixture.take(ParticipantMessage.Decided.class).isEmpty());
  }

  @Test
  void whatTwoCoordinatorsMakeOfTheSameVotesIsTheSame() {
    CoordinatorFixture other = new CoordinatorFixture();
    TxnId txn = fixture.txn();
    fixture.from(CLIENT, fixture.request(txn, put("a"), put("i")));
    other.pass(50_000);
    other.from(CLIENT, other.request(txn, put("a"), put("i")));
    assertNotEquals(fixture.part(LOW).ts(), other.part(LOW).ts());
    for (CoordinatorFixture coordinator : List.of(fixture, other)) {
      coordinator.chosen(LOW, yes(fixture.part(LOW), 4, 60));
      coordinator.chosen(MIDDLE, yes(fixture.part(MIDDLE), 9, 61));
      assertEquals(List.of(new Outcome.Committed(new Timestamp(61))), coordinator.outcomes());
    }
  }
}
