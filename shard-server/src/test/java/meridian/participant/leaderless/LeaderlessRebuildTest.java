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
import meridian.commit.LeaderlessMessage;
import meridian.entry.Configuration;
import meridian.entry.SurvivorVotes;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Test;

/// A rebuild keeps the commits that only the survivors' votes hold (rule O17).
class LeaderlessRebuildTest {
  private static void beginRebuild(LeaderlessFixture fixture, NodeId... survivors) {
    var rebuilt = new Configuration(Configuration.REBUILD_STEP, List.of(survivors), List.of());
    var members = new PaxosMessage.Members(SHARD, KeyRange.ALL, 0, rebuilt, PaxosMessage.Wish.KEEP);
    for (NodeId node : survivors) {
      fixture.net.letters.add(new TransferFixture.Letter(node, node, members));
    }
    fixture.run(3_000, survivors);
  }

  private static void rebuild(LeaderlessFixture fixture, NodeId... survivors) {
    beginRebuild(fixture, survivors);
    for (NodeId node : survivors) {
      assertFalse(fixture.isInPeriod(node));
      assertEquals(0, fixture.voteCount(node));
    }
  }

  @Test
  void aSurvivorKeepsWhatALostProposerHasAcknowledged() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.prove(fixture.readThen(put("1")), C, B);
    Timestamp lostAt = fixture.clock();
    rebuild(fixture, B);
    fixture.assertCommitted(part, B);
    assertTrue(fixture.replica(B).shardState().horizon().isAfter(lostAt));
  }

  @Test
  void theVotesOfBothSurvivorsAreKept() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart atB = fixture.prove(fixture.write(put("1")), D, E, B);
    TxnPart atC = fixture.prove(fixture.write(new Write.Delete(Key.utf8("other"))), D, E, C);
    rebuild(fixture, B, C);
    fixture.assertCommitted(atB, C);
    fixture.assertCommitted(atC, B);
  }

  @Test
  void aProofPrevailsOverItsRival() {
    var fixture = LeaderlessFixture.inPeriod(5);
    assertTrue(fixture.votesFor(fixture.readThen(put("1")), B));
    TxnPart proven = fixture.prove(fixture.readThen(put("2")), C, D, E);
    rebuild(fixture, B, C);
    fixture.assertCommitted(proven, B);
  }

  @Test
  void onlyTheLastAttemptIsKept() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart first = fixture.write(new Write.Add(KEY, 1));
    TxnPart retry =
        TxnPart.of(
            first.txn().nextAttempt(),
            SHARD,
            first.ts().next(),
            first.deadline(),
            first.coordinator(),
            first.participants(),
            first.reads(),
            first.writes());
    assertTrue(fixture.votesFor(first, B));
    assertTrue(fixture.votesFor(retry, C));
    rebuild(fixture, B, C);
    assertEquals(Optional.of(Value.number(1)), fixture.value(B));
  }

  @Test
  void aCommitThatHasReadALostOneIsLostToo() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.prepare(fixture.write(put("1")), A, C);
    fixture.net.lost = is(PaxosMessage.class);
    fixture.prove(fixture.readThen(put("2")), A, B);
    fixture.heal();
    rebuild(fixture, B);
    assertEquals(Optional.empty(), fixture.value(B));
  }

  @Test
  void aChainIsKeptInItsOrder() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart first = fixture.prove(fixture.write(put("1")), C, B);
    TxnPart second = fixture.prove(fixture.write(put("2")), B, C);
    rebuild(fixture, B);
    fixture.assertCommitted(first, B);
    fixture.assertCommitted(second, B);
  }

  @Test
  void aPredecessorPrevailsOverItsRival() {
    var fixture = LeaderlessFixture.inPeriod(5);
    fixture.propose(fixture.readThen(put("rival")), A, B);
    TxnPart first = fixture.prove(fixture.readThen(put("1")), D, E, C);
    TxnPart second = fixture.prove(fixture.write(put("2")), D, E, C);

    rebuild(fixture, B, C);

    fixture.assertCommitted(first, B);
    fixture.assertCommitted(second, B);
  }

  @Test
  void aBlindWriteOutlastsItsLostPredecessor() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.prepare(fixture.write(put("1")), A, C);
    fixture.run(100, A, C);
    fixture.prove(fixture.readThen(put("2")), C, B);
    TxnPart blind = fixture.prove(fixture.write(put("3")), C, B);

    rebuild(fixture, B);

    fixture.assertCommitted(blind, B);
  }

  /// The lost members may have handed off the key (rule N21).
  @Test
  void aRestartedSurvivorKeepsItsVoteButAcknowledgesNothingBeforeItHasTheMap() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.prove(fixture.write(put("1")), C, B);
    fixture.net.restart(B);

    rebuild(fixture, B);

    fixture.assertCommitted(part, B);
    assertEquals(List.of(), fixture.delivered(CoordinatorMessage.Voted.class));
  }

  @Test
  void aSilentSurvivorIsAwaited() {
    var fixture = LeaderlessFixture.inPeriod(5);

    TxnPart part = fixture.prove(fixture.write(put("1")), D, B, C);
    fixture.net.lost =
        is(LeaderlessMessage.VoteReport.class).and(letter -> !letter.from().equals(letter.to()));

    beginRebuild(fixture, B, C);
    assertTrue(fixture.isInPeriod(B));
    fixture.run(11_000, B, C);
    assertTrue(fixture.isInPeriod(B));

    fixture.heal();
    fixture.run(500, B, C);
    fixture.assertCommitted(part, B);
  }

  /// Returns the transactions that a recovery would list as torn, if another shard had committed
  /// them.
  private static List<TxnId> missingAt(LeaderlessFixture fixture, NodeId node, TxnPart part) {
    return inspect(fixture, node, part, Optional.empty()).missing();
  }

  private static StateMessage.Inspection inspect(
      LeaderlessFixture fixture, NodeId node, TxnPart part, Optional<SurvivorVotes> others) {
    fixture.send(
        new StateMessage.Inspect(SHARD, 1, Optional.empty(), List.of(part.txn()), others, true),
        node);
    return fixture.delivered(StateMessage.Inspection.class).getLast();
  }

  /// Checks that the prediction of B, given the votes of C, is what their rebuild then does.
  private static void assertPredicted(boolean isKept, LeaderlessFixture fixture, TxnPart part) {
    Optional<SurvivorVotes> ofC = inspect(fixture, C, part, Optional.empty()).votes();
    assertEquals(isKept, inspect(fixture, B, part, ofC).missing().isEmpty());
    rebuild(fixture, B, C);
    assertEquals(isKept, fixture.replica(B).shardState().prepared().containsKey(part.txn()));
  }

  @Test
  void aVoteOfEitherSurvivorIsNotReportedAsMissing() {
    for (NodeId holder : List.of(B, C)) {
      var fixture = LeaderlessFixture.inPeriod(5);
      assertPredicted(true, fixture, fixture.prove(fixture.ofTwoShards(put("1")), D, E, holder));
    }
  }

  @Test
  void aVoteThatLosesToTheOtherSurvivorsIsReportedAsMissing() {
    var fixture = LeaderlessFixture.inPeriod(5);
    fixture.propose(fixture.ofTwoShards(put("rival")), A, C);
    assertPredicted(false, fixture, fixture.prove(fixture.ofTwoShards(put("1")), D, E, B));
  }

  @Test
  void aSoleSurvivorOfFiveKeepsItsVote() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart part = fixture.prove(fixture.ofTwoShards(put("1")), D, E, B);
    assertEquals(List.of(), inspect(fixture, B, part, Optional.of(SurvivorVotes.NONE)).missing());
    rebuild(fixture, B);
    assertTrue(fixture.replica(B).shardState().prepared().containsKey(part.txn()));
  }

  @Test
  void aVoteThatTheRebuildRecordsIsNotReportedAsMissing() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.prove(fixture.ofTwoShards(put("1")), C, B);
    assertEquals(List.of(part.txn()), missingAt(fixture, A, part));
    assertEquals(List.of(), missingAt(fixture, B, part));
    rebuild(fixture, B);
    assertTrue(fixture.replica(B).shardState().prepared().containsKey(part.txn()));
  }

  @Test
  void aVoteThatTheLogExcludesIsReportedAsMissing() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart part = fixture.ofTwoShards(put("1"));
    assertTrue(fixture.votesFor(part, B));
    fixture.net.lost =
        is(LeaderlessMessage.VoteReport.class).and(letter -> letter.from().equals(B));
    fixture.prepare(fixture.ofTwoShards(put("2")), fixture.all);
    fixture.run(20, fixture.all);
    assertEquals(1, fixture.voteCount(B));
    assertEquals(List.of(part.txn()), missingAt(fixture, B, part));
  }

  @Test
  void ofFiveMembersOnlyAProvenVoteIsCertainToBeRecorded() {
    var fixture = LeaderlessFixture.inPeriod(5);
    TxnPart part = fixture.prove(fixture.ofTwoShards(put("1")), D, E, B);
    assertEquals(List.of(), missingAt(fixture, D, part));
    assertEquals(List.of(part.txn()), missingAt(fixture, B, part));
  }
}
