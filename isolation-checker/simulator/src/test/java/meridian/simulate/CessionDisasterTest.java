package meridian.simulate;

import static meridian.model.ShardId.DIRECTORY;
import static meridian.simulate.CessionDisaster.S2;
import static meridian.simulate.CessionDisaster.Twist.LATE_MESSAGES;
import static meridian.simulate.CessionDisaster.Twist.MERGE;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import meridian.model.ShardId;
import meridian.simulate.CessionDisaster.Lag;
import meridian.simulate.CessionDisaster.Schedule;
import meridian.simulate.CessionDisaster.Step;
import meridian.simulate.CessionDisaster.Twist;
import org.junit.jupiter.api.Test;

/// A majority is lost at some step of a split or merge (rules N11, N21 to N23).
class CessionDisasterTest {
  /// `-Dmeridian.disasters=500` plays more schedules, in about a second each. The simulator's
  /// checks reject about 1 in 150 for a loss that RECOVERY.md allows: a deposed survivor commits,
  /// on keys that have moved, a transaction that the heir has aborted.
  @Test
  void randomSchedulesLoseAndRepeatNoWrite() {
    assertAll(
        LongStream.rangeClosed(1, Long.getLong("meridian.disasters", 1))
            .mapToObj(Schedule::draw)
            .map(schedule -> () -> assertDoesNotThrow(schedule::play, schedule.toString())));
  }

  @Test
  void aLostLeaderCompletesNoMergeThatTheRebuildWithdraws() {
    play(List.of(DIRECTORY, S2), Lag.CEDING, Step.START, Step.END_SENT, MERGE, LATE_MESSAGES);
  }

  @Test
  void aLostLeaderCompletesNoMergeThatNoSurvivorKnows() {
    play(List.of(), Lag.ALL_NODES, Step.START, Step.END_SENT, MERGE, LATE_MESSAGES);
  }

  @Test
  void aRestartRightAfterAWithdrawalFindsTheHeir() {
    play(List.of(DIRECTORY, S2), Lag.CEDING, Step.START, Step.PIECE_SENT, Twist.RESTART_AT_END);
  }

  private static void play(List<ShardId> spared, Lag lag, Step cut, Step loss, Twist... twists) {
    new Schedule(spared, lag, cut, loss, Set.of(twists)).play();
  }
}
