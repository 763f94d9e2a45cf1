package meridian.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how cluster time follows the majority of wall clocks, so that one wrong clock cannot move
/// it (rule K3).
class ClusterClockTest {
  private static final long START_MICROS = 1_700_000_000_000_000L;
  private static final long STEP_MICROS = 100_000;
  private static final long SECOND = 1_000_000;
  private static final long HOUR = 3_600 * SECOND;
  private static final long WAY_MICROS = 100_000;

  private record Letter(int from, ClockStamp sent, long arrivesMicros) {}

  /// Servers that exchange clock readings ten times per second. All times are in microseconds.
  private static final class Servers {
    final long[] wallErrors;
    private final List<ClusterClock> clocks = new ArrayList<>();

    /// The latest time that each server has reached, which survives restarts.
    private final long[] reached;

    private final ArrayDeque<Letter> underWay = new ArrayDeque<>();
    private long micros;

    /// The time at which the servers were last started.
    private long startedMicros;

    /// @param wallErrors the offset of each server's wall clock from the true time
    Servers(long... wallErrors) {
      this.wallErrors = wallErrors;
      this.reached = new long[wallErrors.length];
      start();
    }

    void start() {
      clocks.clear();
      underWay.clear();
      startedMicros = micros;
      for (long before : reached) {
        clocks.add(new ClusterClock(reached.length, true, Timestamp.ofMicros(before)));
      }
    }

    private Now now(int server) {
      return new Now(micros - startedMicros, START_MICROS + micros + wallErrors[server]);
    }

    long error(int server) {
      return clocks.get(server).adjust(now(server)).wallMicros() - START_MICROS - micros;
    }

    List<Long> errors() {
      List<Long> errors = new ArrayList<>();
      for (int i = 0; i < reached.length; i++) {
        errors.add(error(i));
      }
      return errors;
    }

    Servers run(long forMicros) {
      return run(forMicros, now -> WAY_MICROS);
    }

    /// @param way maps a message's send time to its delay
    Servers run(long forMicros, LongUnaryOperator way) {
      for (long until = micros + forMicros; micros < until; micros += STEP_MICROS) {
        while (!underWay.isEmpty() && underWay.peek().arrivesMicros() <= micros) {
          Letter letter = underWay.remove();
          for (int i = 0; i < reached.length; i++) {
            if (i != letter.from()) {
              clocks.get(i).recordReading(new NodeId(letter.from() + 1), letter.sent(), now(i));
            }
          }
        }
        for (int i = 0; i < reached.length; i++) {
          long time = clocks.get(i).adjust(now(i)).wallMicros();
          reached[i] = Math.max(reached[i], clocks.get(i).hasHeardMajority() ? time : 0);
          long hybrid = Math.max(reached[i], time);
          ClockStamp stamp =
              new ClockStamp(Timestamp.ofMicros(hybrid), Timestamp.ofMicros(now(i).wallMicros()));
          underWay.add(new Letter(i, stamp, micros + way.applyAsLong(micros)));
        }
      }
      return this;
    }

    /// Stops all servers for the given time, and restarts them.
    void standStill(long forMicros) {
      micros += forMicros;
      start();
    }
  }

  private static void assertAbout(long error, List<Long> errors, long most) {
    for (long one : errors) {
      assertTrue(Math.abs(one - error) <= most, () -> errors + ", and not about " + error);
    }
  }

  /// Each peer's clock appears behind by the one-way delay. That error must not accumulate.
  @Test
  void theTimeOfAClusterOfRightClocksIsRightHoweverFarItsNodesAreApart() {
    Servers five = new Servers(0, 0, 0, 0, 0).run(600 * SECOND, micros -> 130_000);
    assertEquals(List.of(0L, 0L, 0L, 0L, 0L), five.errors());
  }

  /// Delayed readings must not be mistaken for wrong clocks. An established cluster time hardly
  /// lags. A new one lags by at most the message delay, and only while the delays last.
  @Test
  void messagesThatAreLateForAWhileDoNotPutTheTimeOfAClusterBack() {
    for (long busyFrom : new long[] {0, 100 * SECOND}) {
      Servers three = new Servers(0, 0, 0);
      three.run(busyFrom, micros -> 60_000).run(8 * SECOND, micros -> 1_500_000);
      assertAbout(0, three.errors(), busyFrom == 0 ? 1_500_000 : SECOND);
      assertEquals(List.of(0L, 0L, 0L), three.run(2 * SECOND, micros -> 60_000).errors());
    }
  }

  @Test
  void aClockFarAheadOrBehindIsNotGoneByOnceAMajorityIsHeard() {
    for (long off : new long[] {HOUR, -HOUR}) {
      Servers three = new Servers(0, off, 0).run(60 * SECOND);
      assertEquals(0, three.error(0));
      assertEquals(0, three.error(2));
      assertAbout(0, three.errors(), 200_000);
    }
  }

  @Test
  void clocksThatAllDifferMeetInTheMiddleAndStayThere() {
    Servers three = new Servers(-20 * SECOND, 0, 20 * SECOND).run(600 * SECOND);
    assertAbout(0, three.errors(), 200_000);
  }

  /// All processes were down, or all machines suspended: monotonic clocks may stand still then.
  @Test
  void afterAllServersHaveStoodStillTheTimeIsRightWithinASecond() {
    Servers three = new Servers(0, 0, 0).run(10 * SECOND);
    three.standStill(HOUR);
    assertEquals(List.of(0L, 0L, 0L), three.run(SECOND).errors());

    Arrays.fill(three.wallErrors, HOUR); // as after a suspension
    assertEquals(List.of(HOUR, HOUR, HOUR), three.run(SECOND).errors());
  }

  /// Cluster time slows down instead of going back, so that the timestamps already issued stay in
  /// the past.
  @Test
  @Tag("slow")
  void clocksThatWereAheadWhenAClusterBeganAreCaughtUpWith() {
    Servers three = new Servers(HOUR, HOUR, HOUR).run(10 * SECOND);
    Arrays.fill(three.wallErrors, 0);
    three.standStill(5 * SECOND);
    assertAbout(HOUR - 5 * SECOND, three.run(SECOND).errors(), 500_000);
    three.run(16 * HOUR, micros -> 0);
    assertEquals(List.of(0L, 0L, 0L), three.errors());
  }

  /// For example, the server's disk may be an old copy from another cluster.
  @Test
  void oneServerThatHasReachedALaterTimeDoesNotTakeTheOthersAlong() {
    Servers three = new Servers(0, 0, 0).run(SECOND);
    three.reached[1] += HOUR;
    three.standStill(SECOND);
    assertEquals(List.of(0L, 0L, 0L), three.run(10 * SECOND).errors());
  }

  /// A coordinator stores no time, so it must learn from the servers that the cluster is ahead.
  @Test
  void whoeverStartsInAClusterThatIsAheadJoinsIt() {
    ClusterClock coordinator = new ClusterClock(3, false, Timestamp.ZERO);
    Now now = new Now(0, START_MICROS);
    ClockStamp ahead =
        new ClockStamp(Timestamp.ofMicros(START_MICROS + HOUR), Timestamp.ofMicros(START_MICROS));
    coordinator.recordReading(new NodeId(1), ahead, now);
    assertFalse(coordinator.hasHeardMajority());
    coordinator.recordReading(new NodeId(2), ahead, now);
    assertTrue(coordinator.hasHeardMajority());
    assertEquals(START_MICROS + HOUR, coordinator.adjust(now).wallMicros());
  }

  /// A server that has just started on a new disk reports its machine's time until it learns the
  /// cluster time.
  @Test
  void aClockThatWasPutBackCountsAtOnceForWhatItIs() {
    ClusterClock clock = new ClusterClock(3, true, Timestamp.ZERO);
    NodeId right = new NodeId(2);
    NodeId wrong = new NodeId(3);
    Now start = new Now(1_000_000, START_MICROS);
    Timestamp time = Timestamp.ofMicros(START_MICROS);
    clock.recordReading(right, new ClockStamp(time, time), start);
    clock.recordReading(
        wrong, new ClockStamp(time, Timestamp.ofMicros(START_MICROS + HOUR)), start);
    assertEquals(START_MICROS, clock.adjust(start).wallMicros());

    Now later = new Now(2_000_000, START_MICROS + 1_000_000 + HOUR / 2);
    clock.recordReading(
        wrong, new ClockStamp(time, Timestamp.ofMicros(START_MICROS + 1_000_000)), later);
    long error = clock.adjust(later).wallMicros() - START_MICROS - 1_000_000;
    assertTrue(Math.abs(error) <= 200_000, "off by us: " + error);
  }

  /// K9: n1's clock is wrong, and the other two servers are silent. If the coordinator forgot their
  /// readings, n1 alone would decide the time.
  @Test
  void forgetsNoServerIfOneWrongClockWouldThenDecide() {
    ClusterClock clock = new ClusterClock(3, false, Timestamp.ZERO);
    for (int server = 1; server <= 3; server++) {
      Timestamp wall = Timestamp.ofMicros(START_MICROS + (server == 1 ? HOUR : 0));
      clock.recordReading(new NodeId(server), new ClockStamp(wall, wall), new Now(0, START_MICROS));
    }
    Now later = new Now(10 * SECOND, START_MICROS + 10 * SECOND);
    assertEquals(later.wallMicros(), clock.adjust(later).wallMicros());
    assertTrue(clock.isDisputed());

    clock.forgetSilent(Set.of(new NodeId(1)));
    assertEquals(later.wallMicros(), clock.adjust(later).wallMicros());
  }

  /// K9: all wall clocks are right, but n1 says that the cluster's time is an hour ahead.
  @Test
  void aHybridClockFarAheadIsDisputedButDelaysReadsOnlyBriefly() {
    ClusterClock clock = new ClusterClock(3, false, Timestamp.ZERO);
    Timestamp wall = Timestamp.ofMicros(START_MICROS);
    Now start = new Now(0, START_MICROS);
    for (int server = 1; server <= 3; server++) {
      Timestamp hybrid = Timestamp.ofMicros(START_MICROS + (server == 1 ? HOUR : 0));
      clock.recordReading(new NodeId(server), new ClockStamp(hybrid, wall), start);
    }
    assertEquals(START_MICROS, clock.adjust(start).wallMicros());
    assertTrue(clock.mayBeBehind());

    Now later = new Now(3 * SECOND, START_MICROS + 3 * SECOND);
    assertEquals(later.wallMicros(), clock.adjust(later).wallMicros());
    assertFalse(clock.mayBeBehind());
    assertTrue(clock.isDisputed());
  }

  /// K9: five servers have replaced the first three, and the clocks of n4 and n5 are wrong.
  /// Forgetting the old readings too early would let those two decide the time.
  @Test
  void forgetsNoServerIfAMinorityOfAGrownClusterWouldThenDecide() {
    ClusterClock clock = new ClusterClock(3, false, Timestamp.ZERO);
    Set<NodeId> holders = Set.copyOf(Stream.of(4, 5, 6, 7, 8).map(NodeId::new).toList());
    Now later = new Now(10 * SECOND, START_MICROS + 10 * SECOND);
    for (int server = 1; server <= 6; server++) {
      Timestamp wall = Timestamp.ofMicros(START_MICROS + (server == 4 || server == 5 ? HOUR : 0));
      clock.recordReading(new NodeId(server), new ClockStamp(wall, wall), new Now(0, START_MICROS));
      assertEquals(later.wallMicros(), clock.adjust(later).wallMicros());
      clock.forgetSilent(holders);
      assertEquals(later.wallMicros(), clock.adjust(later).wallMicros());
    }
  }
}
