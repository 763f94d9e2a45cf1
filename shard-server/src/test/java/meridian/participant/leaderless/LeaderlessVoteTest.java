package meridian.participant.leaderless;

import static meridian.participant.leaderless.LeaderlessFixture.D;
import static meridian.participant.leaderless.LeaderlessFixture.E;
import static meridian.participant.leaderless.LeaderlessFixture.KEY;
import static meridian.participant.leaderless.LeaderlessFixture.is;
import static meridian.participant.leaderless.LeaderlessFixture.put;
import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage.PreAcceptReply;
import meridian.commit.LeaderlessMessage.ProposalRefused;
import meridian.commit.LeaderlessMessage.QuorumRead;
import meridian.commit.LeaderlessMessage.QuorumReadReply;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture.Letter;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Votes, proofs and strict reads without the leader (rules O1 to O5, O12).
class LeaderlessVoteTest {

  @Test
  void commitsContinueWithoutALeaderAndTheNextOneRecordsThem() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.prove(fixture.write(put("1")), B, C);
    fixture.elect(B, C);
    fixture.run(2_000, B, C);
    fixture.assertCommitted(part, C);
    assertEquals(0, fixture.voteCount(B) + fixture.voteCount(C));
  }

  @Test
  void aProposersVoteSurvivesARestart() {
    var fixture = LeaderlessFixture.inPeriod(3);
    assertTrue(fixture.votesFor(fixture.write(put("1")), B));
    fixture.net.restart(B);
    fixture.run(200, fixture.all);
    assertFalse(fixture.votesFor(fixture.write(put("2")), B));
    assertTrue(fixture.votesFor(fixture.write(new Write.Delete(Key.utf8("other"))), B));
  }

  @Test
  void noReplicaHoldsTwoConflictingVotes() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.prove(fixture.write(put("1")), B, C);
    TxnPart rival = fixture.write(put("2"));
    fixture.propose(rival, A, C);
    assertFalse(fixture.isProven(rival));
    assertEquals(
        List.of(new ProposalRefused(SHARD, rival.txn(), true)),
        fixture.delivered(ProposalRefused.class));
  }

  @Test
  void aLockHoldsUntilItsDecisionIsApplied() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart holder = fixture.prepare(fixture.ofTwoShards(put("1")), fixture.all);
    fixture.run(200, fixture.all);
    assertFalse(fixture.votesFor(fixture.write(put("2")), B));
    fixture.commit(holder, A, B);
    assertEquals(1, fixture.logged(Command.Decide.class, B).count());
    assertFalse(fixture.votesFor(fixture.write(put("2")), B));
    fixture.run(700, fixture.all);
    assertTrue(fixture.votesFor(fixture.write(put("2")), B));
  }

  @Test
  void aStaleReadGetsNoVote() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart writer = fixture.write(put("1"));
    TxnPart stale = fixture.readThen(put("2"));
    fixture.prove(writer, fixture.all);
    fixture.run(200, fixture.all);
    assertFalse(fixture.votesFor(stale, B));
    assertTrue(fixture.votesFor(fixture.readThen(put("2")), B));
  }

  @Test
  void aWriteBelowACommittedReadGetsNoVote() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart early = fixture.write(put("1"));
    TxnPart reader = fixture.prove(fixture.readThen(), fixture.all);
    fixture.run(200, fixture.all);
    assertFalse(fixture.votesFor(early, B));
    assertTrue(fixture.votesFor(fixture.at(reader.ts().next(), early), B));
  }

  @Test
  void aProofSurvivesARestart() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart part = fixture.prove(fixture.write(put("1")), B, D, E);
    fixture.net.restart(B);
    fixture.query(part, A, B, C);
    fixture.assertCommitted(part, A);
  }

  @Test
  void aRestartedProposerProvesNoEarlierVote() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.write(put("1"));
    List<Letter> late = fixture.propose(part, B);
    fixture.net.restart(B);
    fixture.net.letters.addAll(late);
    fixture.exchange(B, C);
    assertEquals(1, fixture.voteCount(C));
    assertFalse(fixture.isProven(part));
  }

  @Test
  void aVoteOutlastsAnEntryThatIsNotChosen() {
    var fixture = LeaderlessFixture.inPeriod(5);
    fixture.net.lost = is(PaxosMessage.Accept.class).and(letter -> letter.to().equals(C));
    TxnPart part = fixture.prove(fixture.write(put("1")), B, A, C);
    assertTrue(fixture.loggedVote(part, B).isPresent());
    fixture.heal();
    fixture.elect(D, C, E);
    fixture.run(500, D, B, E);
    assertTrue(fixture.loggedVote(part, B).isEmpty());
    fixture.query(part, D, B, E);
    fixture.assertCommitted(part, D);
  }

  @Test
  void theLeaderRecordsOnlyWhatAMajorityHolds() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart part = fixture.write(put("1"));
    List<Letter> late = fixture.propose(part, B, A);
    assertTrue(fixture.loggedVote(part, A).isEmpty());
    assertFalse(fixture.isProven(part));
    fixture.net.letters.addAll(late);
    fixture.exchange(A, B, C);
    fixture.assertCommitted(part, A);
  }

  @Test
  void anOvertakenVoteIsNotRecorded() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart part = fixture.write(put("1"));
    fixture.net.lost = is(PreAcceptReply.class);
    fixture.propose(part, B, D, E);
    fixture.prepare(fixture.ofTwoShards(put("2")), A, B, C);
    fixture.run(600, fixture.all);
    fixture.query(part, A, D, E);
    fixture.assertRefused(part, A);
  }

  @Test
  void aDecisionThatOvertakesItsVoteIsKept() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.ofTwoShards(put("1"));
    List<Letter> late = fixture.propose(part, B, C);
    fixture.commit(part, fixture.all);
    fixture.net.letters.addAll(late);
    fixture.exchange(fixture.all);
    fixture.assertCommitted(part, A);
  }

  @Test
  void aRetryThroughAnotherProposerCommitsOnce() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart first = fixture.write(new Write.Add(KEY, 1));
    assertTrue(fixture.votesFor(first, A));
    TxnPart retry = fixture.prove(fixture.at(first.ts().next(), first), B, C);
    fixture.prepare(first, fixture.all);
    fixture.run(200, fixture.all);
    fixture.assertCommitted(retry, C);
    assertFalse(fixture.votesFor(fixture.at(retry.ts().next(), first), C));
    assertEquals(Optional.of(Value.number(1)), fixture.value(C));
  }

  @Test
  void aStrictReadWaitsForAVoteAndThenForItsDecision() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.prove(fixture.ofTwoShards(put("1")), B, C);
    fixture.send(new QuorumRead(SHARD, 0, 1, KEY), C);
    fixture.query(part, fixture.all);
    fixture.run(200, fixture.all);
    assertEquals(List.of(), fixture.delivered(QuorumReadReply.class));
    fixture.commit(part, fixture.all);
    fixture.run(200, fixture.all);
    Reading.Page page =
        fixture.delivered(QuorumReadReply.class).getFirst().reply().pages().getFirst();
    assertEquals(Value.utf8("1"), page.rows().getFirst().value());
  }

  @Test
  void theLeaderAloneGivesNoStrictAnswer() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.prove(fixture.write(put("1")), B, C);
    fixture.send(
        new ParticipantMessage.ReadRequest(
            SHARD, 0, 1, List.of(Reading.Range.point(KEY)), Reading.Mode.STRICT),
        fixture.all);
    assertFalse(fixture.delivered(CoordinatorMessage.ReadReply.class).getFirst().strong());
  }

  private static List<CoordinatorMessage.ReadReply> demandCeiling(LeaderlessFixture fixture) {
    fixture.send(
        new ParticipantMessage.ReadRequest(
            SHARD,
            0,
            1,
            List.of(Reading.Range.point(KEY)),
            Reading.Mode.STRICT,
            Timestamp.ZERO.next(),
            false,
            Optional.empty(),
            true),
        fixture.all);
    return fixture.delivered(CoordinatorMessage.ReadReply.class);
  }

  @Test
  void aDemandedCeilingCoversACommitThatTheLeaderHasNotHeardOf() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart ahead = fixture.at(fixture.clock().plusMillis(1_500), fixture.write(put("1")));
    fixture.prove(ahead, B, C);
    CoordinatorMessage.ReadReply reply = demandCeiling(fixture).getFirst();
    assertTrue(reply.strong());
    assertEquals(ahead.ts(), reply.deletion());
    TxnPart next = fixture.at(ahead.ts().next(), fixture.write(put("2")));
    assertTrue(fixture.votesFor(next, B), "the claim has ended");
  }

  @Test
  void aDemandedCeilingAwaitsEveryEarlierDecision() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.prove(fixture.ofTwoShards(put("1")), B, C);
    assertEquals(List.of(), demandCeiling(fixture));
    fixture.run(1_500, fixture.all);
    assertEquals(List.of(), fixture.delivered(CoordinatorMessage.ReadReply.class));
    fixture.commit(part, fixture.all);
    fixture.run(200, fixture.all);
    assertTrue(fixture.delivered(CoordinatorMessage.ReadReply.class).getFirst().strong());
  }
}
