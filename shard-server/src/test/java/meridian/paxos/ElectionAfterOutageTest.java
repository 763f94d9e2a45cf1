package meridian.paxos;

import static meridian.paxos.Entries.A;
import static meridian.paxos.Entries.B;
import static meridian.paxos.Entries.C;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests how soon a group has a leader again after all of its links have failed together.
class ElectionAfterOutageTest {
  private static final long STEP_MICROS = 10_000;
  private static final long WAIT_MICROS_MAX = 5_000_000;

  /// Replacing forgotten connections takes most of the 3 s for which commits may pause.
  @Test
  void aLeaderIsElectedWithinThreeHeartbeatsOfTheLinksReturn() {
    LongSummaryStatistics waits =
        LongStream.rangeClosed(30, 70).map(n -> waitAfter(n * 50_000)).summaryStatistics();
    assertTrue(
        waits.getMax() <= 3 * Timing.WIDE_AREA.heartbeatMicros(), "microseconds waited: " + waits);
  }

  private static long waitAfter(long outageMicros) {
    var group = new HandGroup(A, B, C);
    group.elect(A, B, C);
    group.beat(A, B, C);
    for (long micros = 0; micros < outageMicros; micros += STEP_MICROS) {
      tick(group);
      group.lose(letter -> !letter.from().equals(letter.to()));
      group.deliver(_ -> true);
    }
    long micros = 0;
    while (micros < WAIT_MICROS_MAX
        && group.members.values().stream().noneMatch(member -> member.leads)) {
      tick(group);
      group.deliver(_ -> true);
      micros += STEP_MICROS;
    }
    return micros;
  }

  private static void tick(HandGroup group) {
    group.pass(STEP_MICROS);
    group.members.values().forEach(HandGroup.Member::tick);
  }
}
