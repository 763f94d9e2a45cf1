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
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.commit.LeaderlessMessage;
import meridian.commit.LeaderlessMessage.VoteReport;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockRule;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.paxos.FastPathSettings;
import meridian.paxos.PaxosMessage;
import meridian.shard.IdleShards;
import meridian.shard.ShardReplica;
import meridian.shard.TransferFixture;
import meridian.shard.TransferFixture.Letter;
import meridian.shard.Tuning;
import meridian.state.ShardState;
import meridian.storage.Version;
import org.junit.jupiter.api.Test;

/// Tests when a shard enters and leaves leaderless mode, and which events that mode survives (rules
/// O10, O11, O13, O15, O16).
class LeaderlessPeriodTest {
  private static final Tuning WITH_ELECTORS =
      Tuning.DEFAULT.withFastPath(FastPathSettings.always(0));

  @Test
  void aShardWithoutThePolicySendsAndWritesNothingLeaderless() {
    var fixture = new LeaderlessFixture(3, WITH_ELECTORS);
    fixture.setPolicy(false);
    TxnPart part = fixture.prepare(fixture.ofTwoShards(put("1")), fixture.all);
    fixture.commit(part, fixture.all);
    fixture.send(new PaxosMessage.TransferLeader(SHARD, B), fixture.all);
    fixture.run(700, fixture.all);
    fixture.assertCommitted(part, C);
    assertEquals(List.of(), fixture.delivered(LeaderlessMessage.class));
    assertEquals(List.of(), fixture.logged(Command.OfLeaderless.class, B).toList());
    assertFalse(fixture.votesFor(fixture.write(put("2")), C));
    fixture.net.restart(C);
    assertEquals(List.of(), fixture.net.machines.get(C).log.recovered().get(SHARD).tentatives());
  }

  @Test
  void noReplicaVotesBeforeItHasAppliedTheBeginning() {
    var fixture = new LeaderlessFixture(5, Tuning.DEFAULT);
    fixture.setPolicy(true);
    fixture.run(50, A, B);
    assertEquals(1, fixture.logged(Command.BeginLeaderless.class, B).count());
    assertFalse(fixture.votesFor(fixture.write(put("1")), B));
  }

  @Test
  void aProposalOfAnEarlierPeriodGetsNoVote() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.setPolicy(false);
    fixture.run(100, A, C);
    fixture.setPolicy(true);
    fixture.run(200, A, C);
    TxnPart part = fixture.write(put("1"));
    fixture.propose(part, B, C);
    assertEquals(1, fixture.voteCount(B));
    assertFalse(fixture.isProven(part));
    assertTrue(fixture.votesFor(part, C));
  }

  @Test
  void theNextLeaderFinishesTheEnd() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart proven = fixture.prove(fixture.write(put("1")), B, C);
    fixture.net.lost = is(VoteReport.class);
    fixture.setPolicy(false);
    fixture.run(200, fixture.all);
    fixture.heal();
    fixture.elect(B, C);
    fixture.run(400, B, C);
    assertFalse(fixture.isInPeriod(B));
    fixture.assertCommitted(proven, B);
  }

  @Test
  void aReplicaThatLostItsVotesIsSilentUntilThePeriodEnds() {
    var fixture = LeaderlessFixture.inPeriod(3, WITH_ELECTORS);
    TxnPart proven = fixture.prove(fixture.write(put("1")), B, C);
    fixture.net.loseDisk(C);
    fixture.net.lost = is(VoteReport.class).and(letter -> letter.from().equals(B));
    fixture.run(1_000, fixture.all);
    assertTrue(fixture.isInPeriod(C));
    assertTrue(fixture.replica(C).replica().isDamaged());
    fixture.heal();
    fixture.run(3_500, fixture.all);
    fixture.assertCommitted(proven, C);
    assertTrue(fixture.votesFor(fixture.write(put("2")), C));
  }

  @Test
  void replayingAnEarlierPeriodDropsNoVote() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.setPolicy(false);
    fixture.run(100, fixture.all);
    fixture.setPolicy(true);
    fixture.run(200, fixture.all);
    TxnPart proven = fixture.prove(fixture.write(put("1")), B, C);
    fixture.net.restart(C);
    assertEquals(0, fixture.net.slot(C));
    fixture.run(200, A, C);
    fixture.query(proven, A, C);
    fixture.assertCommitted(proven, A);
  }

  @Test
  void aStateTransferKeepsVotesAndBringsClaims() {
    var fixture = LeaderlessFixture.inPeriod(3, TransferFixture.FORGETFUL);
    assertTrue(fixture.votesFor(fixture.write(new Write.Delete(Key.utf8("other"))), C));
    fixture.net.lost = is(VoteReport.class);
    fixture.prepare(fixture.write(put("1")), A, B);
    fixture.run(15_000, A, B);
    fixture.run(1_500, fixture.all);
    assertFalse(fixture.net.fetches().isEmpty());
    assertEquals(1, fixture.voteCount(C));
    assertFalse(fixture.votesFor(fixture.write(put("2")), C));
    assertTrue(fixture.votesFor(fixture.write(new Write.Delete(Key.utf8("free"))), C));
  }

  @Test
  void aHandoverKeepsThePeriod() {
    var fixture = LeaderlessFixture.inPeriod(3);
    TxnPart proven = fixture.prove(fixture.at(fixture.clock(), fixture.write(put("1"))), B, C);
    fixture.send(new PaxosMessage.TransferLeader(SHARD, C), fixture.all);
    fixture.run(900, fixture.all);
    assertTrue(fixture.net.leads(C));
    fixture.assertCommitted(proven, A);
    assertEquals(0, fixture.logged(Command.EndLeaderless.class, C).count());
  }

  @Test
  void aMembershipChangeKeepsTheProofsOfThoseWhoLeave() {
    var fixture = LeaderlessFixture.inPeriod(5);
    fixture.prove(fixture.write(put("0")), E, C, D);
    TxnPart proven = fixture.prove(fixture.write(put("1")), D, C, E);
    fixture.net.letters.add(
        new Letter(A, A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, B, C))));
    fixture.run(1_000, fixture.all);
    assertEquals(List.of(A, B, C), fixture.replica(A).group().configuration().members());
    fixture.assertCommitted(proven, A);
    fixture.prove(fixture.write(put("2")), B, C);
  }

  @Test
  void aSplitAndAMergeCarryProvenWrites() {
    var fixture = LeaderlessFixture.inPeriod(3);
    var target = new ShardId(2);
    KeyRange keys = KeyRange.from(Key.utf8("g"));
    fixture.prove(fixture.write(put("1")), B, C);
    fixture.net.lost = is(VoteReport.class);
    fixture.map = fixture.map.planning(new Migrations.Plan(SHARD, target, keys, List.of(A, B, C)));
    fixture.setPolicy(true);
    fixture.run(300, fixture.all);
    assertEquals(0, fixture.logged(Command.Remap.class, A).count());
    fixture.heal();
    fixture.run(3_000, fixture.all);
    assertFalse(fixture.votesFor(fixture.write(put("2")), B));

    Key low = Key.utf8("a");
    fixture.prove(fixture.write(new Write.Put(low, Value.utf8("2"))), B, C);
    fixture.map =
        fixture
            .replica(A)
            .shardState()
            .map()
            .orElseThrow()
            .planning(
                new Migrations.Plan(SHARD, target, fixture.replica(A).group().keys(), List.of()));
    fixture.setPolicy(true);
    fixture.run(2_000, fixture.all);
    ShardState merged = fixture.net.machines.get(A).node.replica(target).orElseThrow().shardState();
    assertEquals(Optional.of(KeyRange.ALL), merged.ownership().keys());
    assertEquals(Optional.of(Value.utf8("1")), merged.latest(KEY).flatMap(Version::value));
    assertEquals(Optional.of(Value.utf8("2")), merged.latest(low).flatMap(Version::value));
  }

  @Test
  void aShardBecomesIdleWithinAPeriodAndStillRecordsProofs() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture
        .net
        .machines
        .values()
        .forEach(machine -> machine.host.idlePolicy = new IdleShards.Policy(1, 500_000));
    fixture.run(1_500, fixture.all);
    assertTrue(Stream.of(fixture.all).map(fixture::replica).allMatch(ShardReplica::isIdle));
    TxnPart proven = fixture.prove(fixture.at(fixture.clock(), fixture.write(put("1"))), B, C);
    fixture.run(700, fixture.all);
    fixture.assertCommitted(proven, A);
  }

  @Test
  void aClockBoundEndsThePeriod() {
    var fixture = LeaderlessFixture.inPeriod(3);
    var clocks = new Input.Mapped.Clocks(ClockRule.UNCHANGED, -10, 50_000);
    fixture.net.step(
        A,
        new Input.Mapped(
            fixture.map,
            List.of(A),
            Optional.empty(),
            Optional.of(clocks),
            Map.of(),
            List.of(SHARD)));
    fixture.run(200, fixture.all);
    assertEquals(Optional.of(LeaderlessObstacle.CLOCK_BOUND), fixture.obstacle());
    assertFalse(fixture.isInPeriod(A));
  }

  @Test
  void fullDisksEndThePeriod() {
    var fixture = LeaderlessFixture.inPeriod(3);
    for (NodeId node : fixture.all) {
      fixture.net.step(node, new Input.RoomLeft(DiskSpaceLevel.SCARCE));
    }
    assertFalse(fixture.votesFor(fixture.write(put("1")), B));
    fixture.run(2_000, fixture.all);
    assertFalse(fixture.isInPeriod(A));
    assertEquals(Optional.of(LeaderlessObstacle.DISK_SPACE), fixture.obstacle());
  }

  @Test
  void aYesIsFastOnlyOnceTheEndIsApplied() {
    var fixture = LeaderlessFixture.inPeriod(3, WITH_ELECTORS);
    fixture.net.lost = is(PaxosMessage.Accepted.class);
    fixture.setPolicy(false);
    fixture.run(50, fixture.all);
    assertEquals(1, fixture.logged(Command.EndLeaderless.class, A).count());
    // A fast vote is logged as a Prepare even for a sole participant.
    TxnPart early = fixture.write(put("1"));
    fixture.send(new ParticipantMessage.PrepareTxn(early, true), fixture.all);
    assertInstanceOf(Command.OnePhase.class, fixture.loggedVote(early, A).orElseThrow());
    fixture.heal();
    fixture.run(200, fixture.all);
    TxnPart late = fixture.write(put("2"));
    fixture.send(new ParticipantMessage.PrepareTxn(late, true), fixture.all);
    assertInstanceOf(Command.Prepare.class, fixture.loggedVote(late, A).orElseThrow());
  }

  @Test
  void aCandidateAdoptsNoElectorsVoteIntoAPeriod() {
    var fixture = LeaderlessFixture.inPeriod(3, WITH_ELECTORS);
    TxnPart proven = fixture.prove(fixture.write(put("1")), B, C);
    var rival = new ParticipantMessage.PrepareTxn(fixture.ofTwoShards(put("2")), true);
    fixture.send(rival, B);
    fixture.send(rival, C);
    fixture.elect(B, C);
    fixture.query(proven, B, C);
    fixture.assertCommitted(proven, B);
  }
}
