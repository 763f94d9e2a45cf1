package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.COORDINATORS;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SimClock;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests cluster time when all wall clocks are wrong or are stepped (rule K3).
class TimeTest {
  private static final long HOUR = 3_600 * SECONDS;

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  private Timestamp wall() {
    return Timestamp.ofMicros(SimClock.EPOCH_MICROS + cluster.world.nowMicros());
  }

  /// Writes to both shards, within five seconds.
  private Timestamp write() {
    List<TxnEnd> ends = new ArrayList<>();
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS),
        attempt -> {
          attempt.put(A, Value.utf8("v"));
          attempt.put(Z, Value.utf8("v"));
          attempt.commit();
        },
        result -> ends.add(result.end()));
    cluster.run(6 * SECONDS);
    return ends.getFirst() instanceof TxnEnd.Committed(Optional<Timestamp> ts)
        ? ts.orElseThrow()
        : throwing(ends.getFirst());
  }

  private static Timestamp throwing(TxnEnd end) {
    throw new AssertionError("it was not written: " + end);
  }

  /// Reads a recent session snapshot, retrying for up to five seconds.
  private void readOfLate() {
    List<CallbackResult<?>> answers = new ArrayList<>();
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS).readingAsOf(Moment.OF_LATE),
        attempt ->
            attempt.get(
                A,
                answer -> {
                  answers.add(answer);
                  attempt.commit();
                }),
        result -> assertInstanceOf(TxnEnd.Committed.class, result.end()));
    cluster.run(6 * SECONDS);
    assertInstanceOf(CallbackResult.Ok.class, answers.getLast());
  }

  private void crash(NodeId... nodes) {
    List.of(nodes).forEach(node -> cluster.world.machine(node).crash());
  }

  private void boot(NodeId... nodes) {
    List.of(nodes).forEach(node -> cluster.world.machine(node).boot());
    cluster.run(5 * SECONDS);
  }

  private void stepClocks(long micros) {
    cluster.world.machines().stream().map(Machine::clock).forEach(clock -> clock.step(micros));
  }

  private void assertIsRight(Timestamp written, Timestamp before) {
    long late = before.millis() - written.millis();
    assertTrue(Math.abs(late) < 1_000, () -> "late by ms: " + late);
  }

  @Test
  void afterAllServersHaveStoodStillTheTimeIsRightAndSessionsGoOn() {
    write();
    crash(SERVERS.toArray(NodeId[]::new));
    cluster.run(60 * SECONDS);
    boot(SERVERS.toArray(NodeId[]::new));
    Timestamp before = wall();
    assertIsRight(write(), before);
    readOfLate();
  }

  /// C17: all clocks are set forward while one client is idle and another writes. The idle client's
  /// outdated clock must not make its read too stale.
  @Test
  void aMaximumStalenessHoldsAfterAllClocksAreSetForward() {
    write();
    stepClocks(60 * SECONDS);
    cluster.run(2 * SECONDS);
    List<TxnEnd> ends = new ArrayList<>();
    cluster.transact(
        1,
        TxnOptions.within(5 * SECONDS),
        attempt -> {
          attempt.put(A, Value.utf8("new"));
          attempt.commit();
        },
        result -> ends.add(result.end()));
    cluster.run(10 * SECONDS);
    assertInstanceOf(TxnEnd.Committed.class, ends.getFirst());

    List<Value> values = new ArrayList<>();
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS).readingAsOf(new Moment.Recent(2 * SECONDS, false)),
        attempt ->
            attempt.get(
                A,
                answer -> {
                  if (answer instanceof CallbackResult.Ok<Optional<Entry>>(var entry)) {
                    values.add(entry.orElseThrow().value());
                  }
                  attempt.commit();
                }),
        result -> {});
    cluster.run(SECONDS);
    assertEquals(List.of(Value.utf8("new")), values);
  }

  /// K9: a coordinator that kept the old time would refuse this timestamp as one of the future.
  @Test
  void anIdleCoordinatorFollowsClocksThatAreSetForward() {
    stepClocks(60 * SECONDS);
    cluster.run(2 * SECONDS);
    List<CallbackResult<?>> answers = new ArrayList<>();
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS).readingAsOf(new Moment.Exactly(wall().plusMillis(59_000))),
        attempt -> attempt.get(A, answers::add),
        result -> {});
    cluster.run(3 * SECONDS);
    assertInstanceOf(CallbackResult.Ok.class, answers.getFirst());
  }

  /// All clocks run ahead and are then corrected, with and without a restart of all processes.
  @Test
  @Tag("slow")
  void whatWasWrittenWhileAllClocksWereAheadIsInNobodysWay() {
    for (boolean restart : new boolean[] {true, false}) {
      TimeTest test = new TimeTest();
      test.stepClocks(HOUR);
      test.cluster.run(SECONDS);
      Timestamp ahead = test.write();
      assertTrue(ahead.isAfter(test.wall().plusMillis(3_500_000)));
      test.stepClocks(-HOUR);
      if (restart) {
        test.crash(SERVERS.toArray(NodeId[]::new));
        test.crash(COORDINATORS.getFirst());
        test.boot(SERVERS.toArray(NodeId[]::new));
        test.boot(COORDINATORS.getFirst());
      }
      Timestamp next = test.write();
      assertTrue(next.isAfter(ahead), next + " after " + ahead);
      // Cluster time now runs slow, so an idle session's estimate gets ahead of it.
      test.cluster.run(100 * SECONDS);
      test.readOfLate();
    }
  }

  /// One of the restarted servers has been down for so long that its stored clock is behind the
  /// logs.
  @Test
  void whoeverIsLeftGoesOnFromWhereTheLogsAre() {
    stepClocks(HOUR);
    cluster.run(SECONDS);
    write();
    crash(SERVERS.getFirst());
    cluster.run(30 * SECONDS);
    Timestamp ahead = write();
    stepClocks(-HOUR);
    crash(SERVERS.get(1), SERVERS.get(2), COORDINATORS.getFirst());
    boot(SERVERS.get(0), SERVERS.get(1), COORDINATORS.getFirst());
    assertTrue(write().isAfter(ahead));
    readOfLate();
  }
}
