package meridian.simulate.fixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import meridian.simulate.Seeds;
import meridian.simulate.fixed.Simulation.Electors;
import meridian.simulate.fixed.Simulation.Options;
import meridian.simulate.report.Summary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs clusters of the production classes under faults, in virtual time. For more seeds, run
/// `meridian simulate --seeds A..B`.
@Tag("slow")
class SimulationTest {
  @Test
  void oneSeedIsOneRun() {
    Summary once = run(3);
    Summary again = run(3);
    assertEquals(once.trace(), again.trace());
    assertEquals(once.counts(), again.counts());
    assertNotEquals(once.trace(), run(4).trace());
  }

  /// Each run throws if it violates an invariant or makes no progress.
  @ParameterizedTest
  @Tag("extended")
  @ValueSource(longs = {13, 14, 15, 16, 17, 18, 19, 20})
  void furtherHostileRunsKeepEveryPromise(long seed) {
    aHostileRunKeepsEveryPromise(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {11, 12})
  void aHostileRunKeepsEveryPromise(long seed) {
    Summary summary = run(seed);
    assertTrue(summary.commits() >= 200, summary.line());
    assertTrue(summary.simulatedMicros() >= 48_000_000, summary.line());
  }

  /// Runs a few seeds for each size of group and electorate. `meridian simulate --seeds 1..3000
  /// --electorate ...` runs more.
  @ParameterizedTest
  @CsvSource({"3, 2, 21", "3, 3, 24", "5, 3, 21", "5, 5, 24"})
  @Tag("extended")
  void everyElectorateKeepsEveryPromise(int replicas, int members, long firstSeed) {
    Optional<Electors> sizes = Optional.of(new Electors(replicas, members));
    long fast = 0;
    for (long seed = firstSeed; seed < firstSeed + 3; seed++) {
      fast +=
          Simulation.run(new Options(seed, Options.ALL, Optional.empty(), sizes), Optional.empty())
              .fast();
    }
    assertTrue(fast > 0, "no commit took the fast path");
  }

  @Test
  void shardsSplitAndMergeUnderFaults() {
    Seeds.runUntil(
        1,
        seed ->
            Simulation.run(
                new Options(seed, Options.ALL, Optional.empty(), Optional.empty(), true, false),
                Optional.empty()),
        Seeds.reached("fault: split", "fault: merge"));
  }

  private static Summary run(long seed) {
    return Simulation.run(Simulation.Options.of(seed), Optional.empty());
  }

  @Test
  void tablesKeepTheirIndexesAndParentsUnderFaults() {
    Options options = new Options(1, "sql", Optional.empty(), Optional.empty());
    Summary once = Simulation.run(options, Optional.empty());
    assertTrue(once.commits() >= 200 && once.aborts() > 0, once.line());
    assertEquals(once.trace(), Simulation.run(options, Optional.empty()).trace());
  }
}
