package meridian.simulate.fixed;

import static meridian.program.Syntax.add;
import static meridian.program.Syntax.get;
import static meridian.program.Syntax.number;
import static meridian.program.Syntax.put;
import static meridian.program.Syntax.returning;
import static meridian.program.Syntax.when;
import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.program.Program;
import meridian.program.ProgramEnd;
import meridian.program.ProgramEnd.Returning;
import meridian.shard.Tuning;
import meridian.txn.ProgramResult;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Programs in a cluster where nothing goes wrong, over the distances of `ThreeRegions`.
@Tag("slow")
class ProgramsTest {
  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE, true);

  /// One program, and how long it took.
  private record Ended(ProgramResult result, long micros) {
    String returned() {
      assertInstanceOf(TxnEnd.Committed.class, result.transaction().end());
      var end = assertInstanceOf(ProgramEnd.Returned.class, result.end().orElseThrow());
      return end.values().stream()
          .map(Returning::value)
          .map(value -> value.map(Value::toUtf8).orElse("nothing"))
          .toList()
          .toString();
    }
  }

  private void begin(int place, Program program, List<Ended> ends) {
    long began = cluster.world.nowMicros();
    cluster.execute(
        place, program, result -> ends.add(new Ended(result, cluster.world.nowMicros() - began)));
  }

  private Ended run(Program program) {
    List<Ended> ends = new ArrayList<>();
    begin(0, program, ends);
    for (int i = 0; i < 5_000 && ends.isEmpty(); i++) {
      cluster.run(1_000);
    }
    assertEquals(1, ends.size(), "it has not ended");
    return ends.getFirst();
  }

  private static Program move(Key from, Key to) {
    return Program.of(
        add(from, number(-1)),
        add(to, number(1)),
        returning("from", get(from)),
        returning("to", get(to)));
  }

  @Test
  void aProgramOfOneShardTakesOneRoundTrip() {
    Ended first = run(Program.of(add(A, number(5)), returning("a", get(A))));
    assertEquals("[5]", first.returned());
    Ended second = run(Program.of(put(A, get(A).times(3)), returning("a", get(A))));
    assertEquals("[15]", second.returned());
    assertTrue(second.micros() < 100_000, () -> "it took " + second.micros() + " us");
  }

  @Test
  void aProgramOfTwoShardsTakesOneRoundTripToo() {
    run(move(A, Z));
    cluster.run(SECONDS); // back-to-back programs take the slow path
    Ended second = run(move(A, Z));
    assertEquals("[-2, 2]", second.returned());
    assertTrue(second.micros() < 135_000, () -> "it took " + second.micros() + " us");
  }

  /// Programs that wait for the same keys share a batch, so each takes at most two round trips.
  @Test
  void programsThatWantTheSameKeysDoNotFailAndHardlyWait() {
    run(move(A, Z));
    List<Ended> ends = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      begin(0, i % 2 == 0 ? move(A, Z) : move(Z, A), ends);
      cluster.run(1_000);
    }
    cluster.run(SECONDS);
    assertEquals(60, ends.size());
    assertTrue(ends.stream().mapToInt(end -> end.result().batch()).max().orElse(0) > 20);
    long slowest = ends.stream().mapToLong(Ended::micros).max().orElse(0);
    assertTrue(slowest < 350_000, () -> "one took " + slowest + " us");
    assertEquals(
        "[-1, 1]", run(Program.of(returning("a", get(A)), returning("z", get(Z)))).returned());
  }

  @Test
  void twoCoordinatorsThatWantTheSameKeysBothComeThrough() {
    run(move(A, Z));
    List<Ended> ends = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      begin(i % 2, move(A, Z), ends);
      cluster.run(5_000);
    }
    cluster.run(3 * SECONDS);
    assertEquals(100, ends.size());
    ends.forEach(Ended::returned);
    assertEquals("[-101]", run(Program.of(returning("a", get(A)))).returned());
  }

  @Test
  void oneServerPutsBusyKeysInOrderAndOthersGoOnWhenItDies() {
    List<Ended> ends = new ArrayList<>();

    for (int i = 0; i < 400; i++) {
      if (i == 300) {
        NodeId sequencer = ends.getLast().result().sequencer().orElseThrow();
        assertTrue(sequencer.isServer(), sequencer::toString);
        cluster.world.machine(sequencer).crash();
      }
      begin(i % 2, move(A, Z), ends);
      cluster.run(10_000);
    }
    cluster.run(5 * SECONDS);
    assertEquals(400, ends.stream().map(Ended::returned).distinct().count());
    assertEquals("[-400]", run(Program.of(returning("a", get(A)))).returned());
  }

  /// A batch may read at most 8 MiB in total, even if each program is within that limit.
  @Test
  void programsThatReadTooMuchTogetherGoOneByOne() {
    Value large = Value.wrap(new byte[1024 * 1024]);
    List<Key> keys = IntStream.range(0, 8).mapToObj(i -> Key.utf8("b" + i)).toList();
    for (Key key : keys) {
      cluster.transact(
          0,
          TxnOptions.within(10 * SECONDS),
          attempt -> {
            attempt.put(key, large);
            attempt.commit();
          },
          result -> assertInstanceOf(TxnEnd.Committed.class, result.end()));
      cluster.run(SECONDS);
    }
    List<Ended> ends = new ArrayList<>();
    for (Key key : keys) {
      Program program =
          Program.of(
              when(get(key).exists(), add(A, number(1)), add(Z, number(1))),
              returning("a", get(A)));
      begin(0, program, ends);
    }
    cluster.run(10 * SECONDS);
    assertEquals(8, ends.size());
    ends.forEach(Ended::returned);
    assertEquals("[8]", run(Program.of(returning("z", get(Z)))).returned());
  }

  @Test
  void whatDependsOnWhatIsReadIsFoundOutBeforehand() {
    run(Program.of(put(A, get(Key.utf8("none")).join("zebra"))));
    cluster.run(SECONDS);
    Ended found = run(Program.of(add(get(A), number(7)), returning("it", get(get(A)))));
    assertEquals("[7]", found.returned());
    assertEquals(1, found.result().transaction().attempts());
    assertEquals(
        Optional.empty(),
        run(Program.of(returning("z", get(Z)))).result().end().stream()
            .map(ProgramEnd.Returned.class::cast)
            .flatMap(end -> end.values().stream())
            .flatMap(returning -> returning.value().stream())
            .findFirst());
  }

  private static final int CLIENTS = 64;

  /// Returns the seconds to measure: all with `-Dmeridian.figures`, as for the documented figures,
  /// and otherwise a quarter.
  private static long duration(long fullSeconds) {
    return Boolean.getBoolean("meridian.figures") ? fullSeconds : fullSeconds / 4;
  }

  private static final int HOT_KEYS = 10;
  private static final int MANY_KEYS = 100_000;

  /// A closed-loop transfer workload that records the latency of each operation.
  private final class Pace {
    private final int keys;
    private final Random random = new Random(1);
    private final List<Long> micros = new ArrayList<>();
    private boolean isOver;

    /// @param keys the number of keys between which transfers run
    Pace(int keys) {
      this.keys = keys;
    }

    private Key[] pair() {
      int from = random.nextInt(keys);
      int to = (from + 1 + random.nextInt(keys - 1)) % keys;
      return new Key[] {hot(from), hot(to)};
    }

    private static Key hot(int number) {
      return Key.utf8((number % 2 == 0 ? "a" : "z") + number);
    }

    void interactive(int place) {
      Key[] keys = pair();
      long began = cluster.world.nowMicros();
      cluster.transact(
          place,
          TxnOptions.within(60 * SECONDS),
          attempt ->
              attempt.add(keys[0], -1, taken -> attempt.add(keys[1], 1, given -> attempt.commit())),
          result -> {
            note(began);
            if (!isOver) {
              interactive(place);
            }
          });
    }

    void program(int place) {
      Key[] keys = pair();
      long began = cluster.world.nowMicros();
      cluster.execute(
          place,
          move(keys[0], keys[1]),
          result -> {
            note(began);
            if (!isOver) {
              program(place);
            }
          });
    }

    private void note(long began) {
      if (!isOver) {
        micros.add(cluster.world.nowMicros() - began);
      }
    }

    void begin(int clients, IntConsumer client) {
      for (int i = 0; i < clients; i++) {
        client.accept(i % 2);
      }
    }

    /// Runs the clients for `seconds`, and returns the operations completed per second.
    double run(String what, long seconds, IntConsumer client) {
      return run(what, CLIENTS, seconds, client);
    }

    double run(String what, int clients, long seconds, IntConsumer client) {
      begin(clients, client);
      cluster.run(seconds * SECONDS);
      return end(what, seconds);
    }

    long medianMicros() {
      return micros.get(micros.size() / 2);
    }

    double end(String what, long seconds) {
      isOver = true;
      cluster.run(20 * SECONDS);
      Collections.sort(micros);
      if (micros.isEmpty()) {
        System.out.printf("%-32s none%n", what);
        return 0;
      }
      double aSecond = (double) micros.size() / seconds;
      System.out.printf(
          "%-32s %7.1f a second, median %6.0f ms, p99 %6.0f ms%n",
          what, aSecond, medianMicros() / 1e3, micros.get(micros.size() * 99 / 100) / 1e3);
      return aSecond;
    }
  }

  /// 64 clients in two regions transfer amounts between ten keys. This produces the figures in
  /// `simulated-costs.md`.
  @Test
  void whereAllWantTheSameKeysProgramsDoManyTimesAsMuch() {
    Pace interactive = new Pace(HOT_KEYS);
    double slow =
        interactive.run("interactive transactions", duration(20), interactive::interactive);
    Pace programs = new Pace(HOT_KEYS);
    double fast = programs.run("programs", duration(20), programs::program);
    assertTrue(fast >= 10 * slow, () -> fast + " programs a second, and " + slow);
  }

  /// Batches grow with the number of clients, so latency does not.
  @Test
  void eightTimesTheClientsDoSeveralTimesTheProgramsOnTheSameKeys() {
    Pace few = new Pace(HOT_KEYS);
    double some = few.run("programs, 64 clients", 64, duration(10), few::program);
    Pace many = new Pace(HOT_KEYS);
    double more = many.run("programs, 512 clients", 512, duration(10), many::program);
    assertTrue(more >= 4 * some, () -> more + " programs a second, and " + some);
  }

  @Test
  @Tag("extended")
  void whereKeysAreFreeAProgramTakesAsLongAsATransaction() {
    Pace interactive = new Pace(MANY_KEYS);
    double usual =
        interactive.run("transactions on 100,000 keys", duration(20), interactive::interactive);
    Pace programs = new Pace(MANY_KEYS);
    double asPrograms = programs.run("programs on 100,000 keys", duration(20), programs::program);
    assertTrue(asPrograms >= 0.9 * usual, () -> asPrograms + " a second, and " + usual);
    assertTrue(
        programs.medianMicros() <= 1.05 * interactive.medianMicros(),
        () -> programs.medianMicros() + " us, and " + interactive.medianMicros());
  }

  /// Four clients run interactive transactions while 60 others run the same transfers, either
  /// interactively or as programs. This produces the figures in `simulated-costs.md`.
  @Test
  @Tag("extended")
  void besideProgramsInteractiveTransactionsComeThrough() {
    long seconds = duration(30);
    for (int keys : new int[] {HOT_KEYS, 100, 1_000}) {
      for (boolean areOthersPrograms : new boolean[] {false, true}) {
        Pace others = new Pace(keys);
        others.begin(CLIENTS - 4, areOthersPrograms ? others::program : others::interactive);
        Pace four = new Pace(keys);
        four.begin(4, four::interactive);
        cluster.run(seconds * SECONDS);
        others.isOver = true;
        String beside = areOthersPrograms ? "programs" : "transactions";
        double aSecond = four.end("4 on %4d keys beside %s".formatted(keys, beside), seconds);
        others.end("  the others", seconds);
        assertTrue(aSecond > 0, () -> "none came through on " + keys);
      }
    }
  }
}
