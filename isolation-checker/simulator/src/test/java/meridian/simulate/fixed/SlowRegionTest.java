package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.COORDINATORS;
import static meridian.simulate.fixed.ThreeRegions.LAYOUT;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static meridian.simulate.fixed.ThreeRegions.region;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.Input;
import meridian.shard.Tuning;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.oracle.ClientHistory;
import meridian.simulate.oracle.RebuildLosses;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Late messages put the time of one region's nodes behind, although all wall clocks are right.
/// Reads by the clock stay strictly serializable (rule K11).
@Tag("slow")
class SlowRegionTest {
  private static final TxnOptions PLAIN = TxnOptions.within(10 * SECONDS);
  private static final Value ONE = Value.number(1);
  private static final ClockBound BOUND = new ClockBound(10, 50);

  private ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, BOUND);
  private final ClientHistory history = new ClientHistory(new RebuildLosses());
  private int begun;
  private long slowUntilMicros = Long.MAX_VALUE;
  private long prepareDelayMicros;
  private boolean isCutOff;

  /// The read by the clock must not show the second write without the first.
  @Test
  void aWriteFollowsThoseAcknowledgedBeforeIt() {
    slowDown();
    checkTwoWrites();
  }

  /// The coordinator gets answers to the questions that it asked before its last restart.
  @Test
  void alsoAfterRestarts() {
    slowDown();
    for (long micros : List.of(500_000L, 330_000L)) {
      cluster.world.machine(COORDINATORS.get(1)).crash();
      cluster.world.machine(COORDINATORS.get(1)).boot();
      cluster.run(micros);
    }
    checkTwoWrites();
  }

  /// The coordinator's latest clock readings of the servers predate the clock step.
  @Test
  void alsoAfterAllClocksWereSetForward() {
    slowDown();
    cluster.world.machines().forEach(machine -> machine.clock().step(800_000));
    cluster.run(300_000);
    checkTwoWrites();
  }

  /// The coordinator's latest reading of one server's clock predates the correction.
  @Test
  void alsoAfterAClockWasCorrected() {
    SimClock clock = cluster.world.machine(SERVERS.getLast()).clock();
    clock.step(-900_000);
    slowDown();
    clock.step(900_000);
    cluster.run(300_000);
    checkTwoWrites();
  }

  /// The second coordinator does not reach the directory, and has not heard of the bound.
  @Test
  void alsoThroughACoordinatorThatMissedTheBound() {
    cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE, true);
    slowDown();
    isCutOff = true;
    cluster.run(SECONDS);
    for (ClockRule rule : List.of(new ClockRule(1, BOUND, false), new ClockRule(2, BOUND, true))) {
      var clocks = new Input.Mapped.Clocks(rule, -BOUND.aheadMillis(), ClockBound.CLOSE_MICROS);
      var mapped = new Input.Mapped(LAYOUT.map(), SERVERS, Optional.empty(), Optional.of(clocks));
      SERVERS.forEach(id -> cluster.world.machine(id).arrive(mapped));
      cluster.world.machine(COORDINATORS.getFirst()).arrive(mapped);
      cluster.run(3 * SECONDS);
    }
    read(0, TxnOptions.Reads.NOW, List.of(A, Z));
    cluster.run(5_000);
    write(
        0,
        Z,
        () -> {
          isCutOff = false;
          write(1, A, () -> {});
        });
    check();
  }

  private void checkTwoWrites() {
    read(0, TxnOptions.Reads.NOW, List.of(A, Z));
    cluster.run(5_000);
    write(0, Z, () -> write(1, A, () -> {}));
    check();
  }

  /// A delayed write reaches the leader just after a strict read, and the delay of the region ends.
  @Test
  void aStrictReadFollowsTheWritesAcknowledgedBeforeIt() {
    slowDown();
    slowUntilMicros = cluster.world.nowMicros() + 1_420_000;
    cluster.run(SECONDS);
    prepareDelayMicros = 380_000;
    List<ClientHistory.Op> ops = new ArrayList<>();
    Key other = Key.utf8("y");
    List.of(A, other).forEach(key -> ops.add(new ClientHistory.Op.Write(key, ONE.toString())));
    cluster.transact(
        1,
        PLAIN,
        attempt -> {
          attempt.put(A, ONE);
          attempt.put(other, ONE);
          attempt.commit();
        },
        record(ops));
    cluster.run(170_000);
    read(0, TxnOptions.Reads.NOW, List.of(A, Z));
    cluster.run(5_000);
    write(0, Z, () -> read(0, TxnOptions.Reads.STRICT, List.of(A)));
    check();
  }

  @Test
  void aCoordinatorWhoseClockIsAheadStillCommits() {
    cluster.world.machine(COORDINATORS.get(1)).clock().step(3_600 * SECONDS);
    write(1, A, () -> read(0, TxnOptions.Reads.NOW, List.of(A)));
    check();
  }

  /// Delays the messages of other servers to the second region, which leads the first shard.
  private void slowDown() {
    cluster
        .world
        .network()
        .tamper(
            (from, to, message) -> {
              if (isCutOff && from.isServer() && to.equals(COORDINATORS.get(1))) {
                return List.of();
              }
              if (from.isServer() && region(from) != 1 && region(to) == 1) {
                return List.of(
                    Math.clamp(slowUntilMicros - cluster.world.nowMicros(), 0L, 700_000L));
              }
              boolean isPrepare = message instanceof ParticipantMessage.PrepareTxn;
              return List.of(isPrepare && region(to) == 1 ? prepareDelayMicros : 0);
            });
    // A node's time falls behind slowly, and a coordinator hears only the servers that it asks.
    for (int round = 0; round < 3; round++) {
      write(0, Key.utf8("x" + round), () -> {});
      read(1, TxnOptions.Reads.STRICT, List.of(Key.utf8("b"), Key.utf8("w")));
      cluster.run(5 * SECONDS);
    }
  }

  private void check() {
    cluster.run(5 * SECONDS);
    assertEquals(begun, history.attempts().size());
    assertEquals(Optional.empty(), history.violation());
  }

  private void write(int place, Key key, Runnable then) {
    cluster.transact(
        place,
        PLAIN,
        attempt -> {
          attempt.put(key, ONE);
          attempt.commit();
        },
        record(List.of(new ClientHistory.Op.Write(key, ONE.toString())))
            .andThen(result -> cluster.world.after(1, then)));
  }

  private void read(int place, TxnOptions.Reads how, List<Key> keys) {
    List<ClientHistory.Op> ops = new ArrayList<>();
    cluster.transact(
        place,
        PLAIN.reading(how),
        attempt ->
            attempt.getAll(
                keys,
                answer -> {
                  ops.clear();
                  if (answer instanceof CallbackResult.Ok<List<Optional<Entry>>>(var rows)) {
                    for (int i = 0; i < keys.size(); i++) {
                      Optional<String> value = rows.get(i).map(row -> row.value().toString());
                      ops.add(new ClientHistory.Op.Read(keys.get(i), value));
                    }
                  }
                  attempt.commit();
                }),
        record(ops));
  }

  /// Notes that a transaction begins now, and adds it to the history when it has committed.
  private Consumer<TxnResult> record(List<ClientHistory.Op> ops) {
    long client = begun++;
    long invokedMicros = cluster.world.nowMicros();
    return result -> {
      assertInstanceOf(TxnEnd.Committed.class, result.end());
      history.add(
          new ClientHistory.Attempt(
              result.txn(),
              true,
              client,
              invokedMicros,
              ops,
              ClientHistory.End.COMMITTED,
              cluster.world.nowMicros(),
              Optional.empty()));
    };
  }
}
