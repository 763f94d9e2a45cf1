package meridian.paxos;

import static meridian.paxos.Entries.A;
import static meridian.paxos.Entries.B;
import static meridian.paxos.Entries.C;
import static meridian.paxos.HandGroup.of;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.entry.Ballot;
import org.junit.jupiter.api.Test;

/// Elections among replicas whose state shows later slots than they know to be chosen, as after a
/// state transfer and a restart (rule M5).
class StateInPiecesTest {
  private final HandGroup group = new HandGroup(A, B, C);

  StateInPiecesTest() {
    group.chooseFive(A, B);
    group.get(A).crash();
    group.get(B).restart();
  }

  @Test
  void aReplicaThatHasTheLogAppliesItAndLeads() {
    group.get(B).replica().markPartialUntil(5);
    group.electUnheard(B, C);
    assertEquals(5, group.get(B).applied.size());
  }

  @Test
  void aReplicaThatLacksTheLogFetchesAndAppliesItBeforeItLeads() {
    group.get(C).replica().markPartialUntil(4);
    group.electUnheard(C, B);
    assertEquals(4, group.get(C).applied.size());
    group.beat(C, B);
    assertEquals(6, group.get(B).applied.size());
  }

  /// C would need B's state, which B cannot send before it has led.
  @Test
  void aCandidateThatFailsAgainAndAgainDoesNotKeepTheReplicaFromLeading() {
    group.get(B).replica().markPartialUntil(5);
    long tick = Timing.WIDE_AREA.suspectMicros() / 10;
    // B must not depend on the back-off of C, which begins later (rule B6).
    for (int ticks = 0; ticks < 55 && !group.get(B).leads; ticks++) {
      group.pass(tick);
      group.get(C).tick();
      if (!group.get(B).replica().ballot().leader().equals(A)) {
        group.get(B).tick();
      }
      group.deliver(HandGroup.between(B, C).and(of(PaxosMessage.FetchLog.class).negate()));
    }
    assertTrue(group.get(B).leads);
  }

  /// The chunk's later slot may have been chosen in a higher ballot than the one that was promised.
  @Test
  void aPieceThatComesDuringTheElectionSaysNothingOfTheLogThatIsFound() {
    group.pass(2 * Timing.WIDE_AREA.suspectMicros() + 1);
    group.get(B).tick();
    group.deliver(of(PaxosMessage.Promise.class).negate());
    assertEquals(B, group.get(C).replica().ballot().leader());
    group.get(B).replica().markPartialUntil(5);
    group.deliver(of(PaxosMessage.Promise.class));
    assertFalse(group.get(B).leads);
    assertEquals(List.of(), group.get(B).applied);
  }

  /// The candidate's other promises may predate the ballot that chose the slots that the chunks
  /// reflect.
  @Test
  void onlyALaterBallotOfTheSameCandidateShowsThatTheLogIsChosen() {
    HandGroup.Member source = group.get(B);
    source.replica().markPartialUntil(5);
    for (Ballot ballot : List.of(new Ballot(7, C), new Ballot(7, C), new Ballot(8, A))) {
      fetchFromB(ballot);
      assertEquals(List.of(), source.applied);
    }
    fetchFromB(new Ballot(9, C));
    assertEquals(5, source.applied.size());
  }

  private void fetchFromB(Ballot ballot) {
    group.get(B).receive(new PaxosMessage.Prepare(Entries.SHARD, ballot), ballot.leader());
    group.get(B).receive(new PaxosMessage.FetchLog(Entries.SHARD, ballot, 1), ballot.leader());
  }
}
