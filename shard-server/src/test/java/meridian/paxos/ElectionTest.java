package meridian.paxos;

import static meridian.paxos.Entries.A;
import static meridian.paxos.Entries.B;
import static meridian.paxos.Entries.C;
import static meridian.paxos.Entries.D;
import static meridian.paxos.Entries.E;
import static meridian.paxos.HandGroup.between;
import static meridian.paxos.HandGroup.from;
import static meridian.paxos.HandGroup.of;
import static meridian.paxos.HandGroup.to;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.node.DiskSpaceLevel;
import meridian.simulate.kernel.ExhaustiveChoices;
import org.junit.jupiter.api.Test;

/// Tests which replica is elected and which log it continues, with explicit message schedules.
class ElectionTest {
  /// B5: each shard's first replica leads first, so that one server does not lead all shards.
  @Test
  void theFirstBallotIsThePreferredReplicasAndTheOthersLetItHaveIt() {
    HandGroup group = new HandGroup(A, B, C);
    group.members.values().forEach(HandGroup.Member::tick);
    group.deliver(letter -> true);

    assertTrue(group.get(A).leads);
    assertEquals(new Ballot(1, A), group.get(C).replica().ballot());
    assertFalse(group.get(B).leads || group.get(C).leads);
  }

  /// B6: C never gets to campaign in these 30 timeouts, like a distant replica that B preempts.
  @Test
  void aCandidateThatKeepsFailingWithAMajorityLeavesOthersTimeToWin() {
    HandGroup group = tenChosenOnAAndB();
    group.get(B).cannotAdopt = true;
    long step = Timing.WIDE_AREA.suspectMicros() / 10;
    long longestPause = 0;
    long pause = 0;
    for (int i = 0; i < 300; i++) {
      Ballot before = group.get(C).replica().ballot();
      group.pass(step);
      group.get(B).tick();
      group.deliver(between(B, C));
      pause = group.get(C).replica().ballot().equals(before) ? pause + step : 0;
      longestPause = Math.max(longestPause, pause);
    }

    long timeouts = longestPause / Timing.WIDE_AREA.suspectMicros();
    assertTrue(timeouts >= 8 && timeouts < 10, timeouts + " timeouts");
    assertFalse(group.get(B).leads);
  }

  /// B6: a leader begins new ballots without stepping down, for example to change the members.
  @Test
  void aReplicaThatHasLedSinceDoesNotBackOffForEarlierFailures() {
    HandGroup group = tenChosenOnAAndB();
    HandGroup.Member b = group.get(B);
    b.cannotAdopt = true;
    tickB(group, 200, between(B, C));
    b.cannotAdopt = false;
    tickB(group, 150, between(B, C));
    assertTrue(b.leads);

    b.receive(new PaxosMessage.ChangeMembers(Entries.SHARD, 0, List.of(B, C)), B);
    Ballot before = b.replica().ballot();
    tickB(group, 5, between(B, C).and(of(PaxosMessage.Prepare.class).negate()));
    assertTrue(b.replica().ballot().isAbove(before) && !b.leads);
    tickB(group, 30, between(B, C));

    assertTrue(b.leads);
  }

  /// Lets tenths of `suspect` pass for B, and loses all other messages than the selected ones.
  private static void tickB(HandGroup group, int ticks, Predicate<HandGroup.Letter> delivered) {
    for (int i = 0; i < ticks; i++) {
      group.pass(Timing.WIDE_AREA.suspectMicros() / 10);
      group.get(B).tick();
      group.deliver(delivered);
      group.lose(_ -> true);
    }
  }

  @Test
  void aGroupOfOneLeadsItselfAndChoosesWhatIsOnItsOwnDisk() {
    HandGroup group = new HandGroup(A);
    group.elect(A);
    group.get(A).syncsLate = true;
    group.propose(A, 1);
    group.deliver(letter -> true);
    assertEquals(1, group.get(A).applied.size());

    group.get(A).sync();
    group.deliver(letter -> true);
    assertEquals(2, group.get(A).applied.size());
  }

  /// P5: A and B hold ten chosen entries. C leads the next ballot, sends B the first five, and
  /// dies. The next leader must find all ten.
  @Test
  void aLogHalfReplacedByALeaderThatDiedLosesNothingThatWasChosen() {
    HandGroup group = tenChosenOnAAndB();

    // C has fetched the ten from B, and leads; of its log only the first five reach B.
    group.electUnheard(C, B);
    group.get(B).receive(firstEntries(group.get(C), 5), C);
    assertEquals(new Ballot(1, A), group.get(B).disk.logBallot());
    assertEquals(10, group.get(B).disk.slotLast());
    group.get(C).crash();
    group.lose(letter -> true);

    group.get(A).restart();
    group.elect(A, B);
    group.beat(A, B);
    assertEquals(11, group.get(B).applied.size());
    for (long slot = 2; slot <= 10; slot++) {
      assertEquals(new Ballot(1, A), group.get(B).disk.get(slot).origin());
    }
  }

  /// One barrier and nine entries, chosen by A and B; C has heard of none.
  private static HandGroup tenChosenOnAAndB() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B);
    group.propose(A, 9);
    group.deliver(between(A, B));
    assertEquals(10, group.get(A).applied.size());
    group.get(A).crash();
    group.lose(letter -> true);
    return group;
  }

  private static PaxosMessage.Accept firstEntries(HandGroup.Member leader, int count) {
    Log log = leader.acceptor().log();
    return new PaxosMessage.Accept(
        Entries.SHARD,
        leader.replica().ballot(),
        leader.replica().leader().orElseThrow().barrierSlot(),
        0,
        Ballot.ZERO,
        log.from(1, count, Long.MAX_VALUE),
        log.slotLast(),
        0,
        0);
  }

  /// P2: a log's ballot takes precedence over its length, or chosen entries would be lost. Each of
  /// the two replicas is tried as the candidate.
  @Test
  void theLowerBallotsLongerLogGivesWayToTheHigherBallotsShorterOneWhoeverLeads() {
    for (NodeId candidate : List.of(A, B)) {
      HandGroup group = new HandGroup(A, B, C);
      List<LogEntry> shorter = new ArrayList<>(Entries.run(1, 3, Entries.B1));
      shorter.add(Entries.barrier(4, Entries.B2));
      group.write(A, Entries.run(1, 8, Entries.B1), Entries.B1, Entries.B1);
      group.write(B, shorter, Entries.B2, Entries.B2);

      group.elect(candidate, A, B);
      group.beat(candidate, A, B);

      for (NodeId node : List.of(A, B)) {
        assertEquals(shorter, Entries.all(group.get(node).acceptor().log()).subList(0, 4));
        assertEquals(5, group.get(node).disk.slotLast());
        assertEquals(5, group.get(node).applied.size());
      }
    }
  }

  @Test
  void ofTwoLogsOfOneBallotTheLongerIsTakenWhoeverLeads() {
    for (NodeId candidate : List.of(A, B)) {
      HandGroup group = new HandGroup(A, B, C);
      group.write(A, Entries.run(1, 3, Entries.B1), Entries.B1, Entries.B1);
      group.write(B, Entries.run(1, 7, Entries.B1), Entries.B1, Entries.B1);

      group.elect(candidate, A, B);
      group.beat(candidate, A, B);

      assertEquals(8, group.get(A).applied.size());
      assertEquals(group.get(A).applied, group.get(B).applied);
    }
  }

  /// F1: a replica with a nearly full disk campaigns last, since it would refuse writes as the
  /// leader.
  @Test
  void aReplicaWithoutRoomLetsOthersTryToLeadFirstAndLeadsIfNobodyCan() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(C, A, B);
    group.get(C).crash();
    group.get(A).replica().room(DiskSpaceLevel.SCARCE);
    // By now, every replica with enough disk space campaigns.
    group.pass(Timing.WIDE_AREA.suspectMicros() * 3 / 2);
    group.get(A).tick();
    assertEquals(List.of(), group.lose(of(PaxosMessage.PreVote.class)));
    group.get(B).tick();
    assertEquals(2, group.lose(of(PaxosMessage.PreVote.class)).size());

    group.elect(A, B);
  }

  /// F1: in a new group the others wait longer for the first replica, so with a nearly full disk it
  /// must wait longer still.
  @Test
  void theFirstReplicaOfANewGroupLetsOthersTryFirstIfItHasNoRoom() {
    HandGroup group = new HandGroup(A, B, C);
    group.get(A).replica().room(DiskSpaceLevel.SCARCE);
    group.pass(3 * Timing.WIDE_AREA.suspectMicros());
    group.get(A).tick();
    assertEquals(List.of(), group.lose(of(PaxosMessage.PreVote.class)));
    group.get(B).tick();
    assertEquals(2, group.lose(of(PaxosMessage.PreVote.class)).size());
  }

  /// F1: a replica that cannot write cannot store a promise.
  @Test
  void aReplicaThatCanWriteNothingNeverTriesToLead() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(C, A, B);
    group.get(A).replica().room(DiskSpaceLevel.NONE);
    group.pass(100 * Timing.WIDE_AREA.suspectMicros());
    group.get(A).tick();
    assertEquals(List.of(), group.lose(of(PaxosMessage.PreVote.class)));
  }

  /// F1: followers report their disk state with each vote, so that the leader can choose a
  /// successor with free space.
  @Test
  void aLeaderKnowsWhoseDiskHasRoom() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    Leader leader = group.get(A).replica().leader().orElseThrow();
    group.get(B).replica().room(DiskSpaceLevel.SCARCE);
    group.beat(A, B, C);
    assertFalse(leader.hasRoom(B));
    assertTrue(leader.hasRoom(C));
    group.get(B).replica().room(DiskSpaceLevel.ENOUGH);
    group.beat(A, B, C);
    assertTrue(leader.hasRoom(B));
  }

  /// A returning replica first sends a pre-vote, which replicas with a live leader refuse.
  @Test
  void aReturningReplicaDisturbsNobodyWhoHasALeader() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    Ballot ballot = group.get(A).replica().ballot();
    for (int i = 0; i < 20; i++) {
      // C is cut off and campaigns repeatedly, while the others continue.
      group.pass(Timing.WIDE_AREA.suspectMicros());
      group.get(C).tick();
      group.lose(from(C));
      group.beat(A, B);
      group.lose(to(C));
    }
    assertEquals(ballot, group.get(C).disk.promised(), "it promised itself something while away");

    group.pass(Timing.WIDE_AREA.suspectMicros());
    group.beat(A, B);
    group.get(C).tick();
    group.deliver(letter -> true);
    group.beat(A, B, C);

    assertTrue(group.get(A).leads);
    assertEquals(ballot, group.get(C).replica().ballot());
    assertEquals(ballot, group.get(B).disk.promised());
  }

  @Test
  void aLeaderThatHearsOfAHigherBallotStepsDownAndIsRefusedUntilThen() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    group.elect(B, C);
    group.lose(to(A));
    assertTrue(group.get(A).leads && group.get(B).leads, "two of different ballots");

    group.propose(A, 1);
    group.lose(from(A).and(to(B)));
    PaxosMessage late = group.deliverOne(from(A).and(to(C)).and(of(PaxosMessage.Accept.class)));
    assertTrue(((PaxosMessage.Accept) late).ballot().isBelow(group.get(C).disk.promised()));
    group.deliver(between(A, C));

    assertFalse(group.get(A).leads);
    group.beat(B, A, C);
    assertEquals(group.get(B).applied, group.get(A).applied);
    assertTrue(
        group.get(A).applied.stream()
            .noneMatch(e -> e.command() instanceof Command.ClosedTimestamp),
        "what only a deposed leader had was chosen");
  }

  @Test
  void aLeaderThatHearsNobodyStandsDown() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    group.pass(2 * Timing.WIDE_AREA.suspectMicros() + 1);
    group.get(A).tick();
    assertFalse(group.get(A).leads);
  }

  @Test
  void leadershipPassesToTheReplicaAskedForWithoutLosingAnything() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    group.propose(A, 3);
    group.deliver(letter -> true);

    group.get(A).receive(new PaxosMessage.TransferLeader(Entries.SHARD, C), new NodeId(99));
    assertFalse(group.get(A).replica().mayPropose(), "nothing new while handing over");
    group.deliver(letter -> true);

    assertTrue(group.get(C).leads);
    assertFalse(group.get(A).leads);
    group.beat(C, A, B);
    for (NodeId node : List.of(A, B, C)) {
      assertEquals(5, group.get(node).applied.size());
    }
  }

  @Test
  void onlyTheLeaderOfTheBallotMayHandItsLeadershipOver() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    Ballot ballot = group.get(C).replica().ballot();
    group.get(C).receive(new PaxosMessage.TakeOver(Entries.SHARD, ballot), B);
    group.get(C).receive(new PaxosMessage.TakeOver(Entries.SHARD, new Ballot(5, A)), A);
    assertEquals(ballot, group.get(C).disk.promised());
  }

  @Test
  void nobodyOutsideTheGroupIsListenedTo() {
    HandGroup group = new HandGroup(A, B, C);
    group.get(A).receive(new PaxosMessage.Prepare(Entries.SHARD, new Ballot(9, D)), D);
    assertEquals(Ballot.ZERO, group.get(A).disk.promised());
    assertTrue(group.letters.isEmpty());
  }

  /// B1: a leader needs the promises of a majority, or two leaders could choose different entries.
  @Test
  void ofFiveAnyThreeMakeALeaderAndNoTwoDo() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          List<NodeId> others = List.of(B, C, D, E);
          List<NodeId> alive = others.stream().filter(n -> given.flip()).toList();
          HandGroup group = new HandGroup(A, B, C, D, E);
          group.get(A).tick();
          group.deliver(l -> alive.contains(l.to()) || l.to().equals(A));

          assertEquals(alive.size() >= 2, group.get(A).leads);
          assertEquals(alive.size() >= 2, group.get(A).applied.size() == 1);
        });
  }

  /// The leader's own vote counts only after its own sync, though its Accepts leave before it.
  @Test
  void anAcceptLeavesBeforeTheLeadersSyncButItsOwnVoteIsCountedOnlyAfterIt() {
    HandGroup group = new HandGroup(A, B, C, D, E);
    group.elect(A, B, C, D, E);
    group.get(A).syncsLate = true;
    group.propose(A, 1);

    group.deliver(between(A, B, C));
    assertEquals(2, group.get(B).disk.slotLast(), "followers hold it already");
    assertEquals(1, group.get(A).applied.size(), "two of five, and not the leader");

    group.get(A).sync();
    group.deliver(between(A, B, C));
    assertEquals(2, group.get(A).applied.size());
  }

  /// A restarted leader never reuses its ballot, so it cannot contradict entries that it sent but
  /// did not sync.
  @Test
  void aLeaderThatForgotWhatItSentComesBackInAnotherBallotAndFindsItAtTheOthers() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    Ballot before = group.get(A).replica().ballot();
    group.get(A).syncsLate = true;
    group.propose(A, 1);
    group.deliver(between(A, B, C));
    assertEquals(1, group.get(A).disk.slotLast());
    group.get(A).crash();
    group.lose(letter -> true);
    group.get(A).syncsLate = false;

    group.get(A).restart();
    group.elect(A, B);

    assertTrue(group.get(A).replica().ballot().isAbove(before));
    assertEquals(before, group.get(A).disk.get(2).origin());
  }

  /// Tries every majority in two successive elections, with and without lost messages.
  @Test
  void whoeverLeadsAfterWhomeverWhatWasAppliedStays() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          HandGroup group = new HandGroup(A, B, C);
          group.elect(A, B);
          for (int term = 0; term < 2; term++) {
            NodeId leader = given.pick(A, B, C);
            NodeId helper =
                given.pick(List.of(A, B, C).stream().filter(n -> !n.equals(leader)).toList());
            group.lose(letter -> true);
            group.elect(leader, helper);
            group.propose(leader, 2);
            if (given.flip()) {
              group.deliver(between(leader, helper).and(to(helper)));
            } else {
              group.beat(leader, helper);
            }
            if (given.flip()) {
              group.get(leader).crash();
              group.get(leader).restart();
            }
          }
          group.lose(letter -> true);
          group.elect(C, A, B);
          group.beat(C, A, B);
          group.beat(C, A, B);
          assertEquals(group.chosenThrough(), group.get(A).applied.size());
          assertEquals(group.get(A).applied, group.get(B).applied);
        });
  }

  /// Each round trip takes almost the whole election timeout.
  @Test
  void aLeaderIsFoundWhereverAnAnswerComesInTime() {
    HandGroup far = new HandGroup(A, B, C);
    far.pass(3 * Timing.WIDE_AREA.suspectMicros());
    far.get(A).tick();
    for (int answers = 0; answers < 2; answers++) {
      far.pass(Timing.WIDE_AREA.suspectMicros() - 1);
      far.get(A).tick();
      List<HandGroup.Letter> asked = far.lose(HandGroup.from(A).and(HandGroup.to(B)));
      asked.forEach(far::hand);
      far.lose(HandGroup.from(B)).forEach(far::hand);
      far.deliver(HandGroup.between(A));
    }
    assertTrue(far.get(A).leads);
  }

  /// With the third replica damaged or down, both others are needed, so a candidate that has given
  /// up must not block the other.
  @Test
  void whoeverGaveUpIsInNobodysWay() {
    HandGroup group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    group.beat(A, B, C);
    group.lose(letter -> true);
    group.pass(2 * Timing.WIDE_AREA.suspectMicros());
    group.get(B).tick();
    // The leader refuses. Without any answer, B would repeat its pre-vote and not give up.
    group.deliverOne(HandGroup.to(A));
    group.deliverOne(HandGroup.of(PaxosMessage.PreVoteReply.class));
    group.get(A).crash();
    assertFalse(group.lose(letter -> true).isEmpty());
    group.pass(Timing.WIDE_AREA.suspectMicros() + 1);
    group.get(B).tick();
    group.get(C).tick();
    group.deliver(HandGroup.between(B, C));
    assertTrue(group.get(C).leads);
  }
}
