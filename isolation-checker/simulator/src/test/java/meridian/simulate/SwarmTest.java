package meridian.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.simulate.cluster.RandomResourceLimits;
import meridian.simulate.control.ControlPlan;
import meridian.simulate.fault.CoveragePoint;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.fixed.SimulationPlan;
import meridian.simulate.fixed.SwarmPlans;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.report.Coverage;
import meridian.simulate.report.Summary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs short simulations with tiny limits. For more seeds, run `meridian simulate --swarm
/// --minutes 10`.
class SwarmTest {
  private static Summary run(long seed) {
    return Simulation.run(Simulation.Options.swarm(seed), Optional.empty());
  }

  /// Each run checks its own invariants, and throws on a violation.
  @Test
  @Tag("slow")
  void aFewSeedsKeepEveryPromiseAndReachMostMarks() {
    var coverage = new Coverage();
    var missedFaults =
        new HashSet<>(
            Set.of(
                "fault: failover to a stale map",
                "fault: early decision for a restarted target",
                "fault: lost proposer",
                CoveragePoint.GAP_SENT.label(),
                "fault: restart with a partial state"));
    for (long seed = 1;
        seed <= 40
            || (seed <= 200 && (!missedFaults.isEmpty() || coverage.missedMarks().size() > 4));
        seed++) {
      Map<String, Long> counts = run(seed).counts();
      coverage.add(counts);
      missedFaults.removeIf(fault -> counts.getOrDefault(fault, 0L) > 0);
    }
    assertEquals(Set.of(), missedFaults, "faults that never struck");
    assertTrue(coverage.missedMarks().size() <= 4, coverage::report);
  }

  @Test
  @Tag("slow")
  void oneSeedIsOneRun() {
    assertEquals(run(9).trace(), run(9).trace());
  }

  @Test
  void pollsOfTheMapCannotFillTheQueueOfADistantDirectory() {
    int nearMin = Integer.MAX_VALUE;
    for (long seed = 1; seed <= 200; seed++) {
      SeededRandom chance = new SeededRandom(seed);
      SimulationPlan full =
          SimulationPlan.draw(
              chance, SimulationPlan.Scale.SWARM, Optional.empty(), Optional.empty(), Set.of());
      int waiters = SwarmPlans.of(full, chance).tuning().settings().waitersMax();
      if (full.roundTripMicrosMax() > 80_000) {
        var pollers = new HashSet<>(full.servers());
        pollers.addAll(full.coordinators());
        assertTrue(waiters > pollers.size(), waiters + " places for " + pollers);
      } else {
        nearMin = Math.min(nearMin, waiters);
      }
    }
    assertEquals(2, nearMin);
  }

  /// A long control run ends with a map of about 110 rows, which a node must read within 5 s.
  @Test
  void pagesAreLargeEnoughToReadTheMapInTime() {
    for (long roundTripMicros = 1_000; roundTripMicros <= 280_000; roundTripMicros += 1_000) {
      int keys =
          RandomResourceLimits.budgets(new SeededRandom(roundTripMicros), roundTripMicros)
              .scanKeysMax();
      assertTrue(
          Math.ceilDiv(110, keys) * roundTripMicros < 2_500_000,
          keys + " keys per " + roundTripMicros + " microseconds");
    }
  }

  /// A simulated flush takes 41 ms on average, and the rebalancer expects about 1 MB per second.
  @Test
  void controlRunsTransferStateAsFastAsTheRebalancerExpects() {
    for (long seed = 1; seed <= 200; seed++) {
      assertTrue(25 * ControlPlan.draw(new SeededRandom(seed)).tuning().flushBytes() >= 1_000_000);
    }
  }

  /// An episode may set a clock bound, under which an idle shard logs 40 entries per second.
  @Test
  void controlRunsHaveMemoryForTheEntriesOfAClockBound() {
    long smallest =
        LongStream.rangeClosed(1, 200)
            .map(seed -> ControlPlan.draw(new SeededRandom(seed)).tuning().bufferBytes())
            .min()
            .orElseThrow();
    assertTrue(smallest >= 40 * 64 && smallest < 4_096, smallest + " bytes");
  }

  @Test
  void coverageNamesMarksAndPairsThatWereNeverReached() {
    var coverage = new Coverage();
    coverage.add(
        Map.of(CoveragePoint.HEIR_TOLD.label(), 1L, CoveragePoint.KEYS_COPIED.label(), 2L));
    coverage.add(
        Map.of(CoveragePoint.HEIR_TOLD.label(), 1L, CoveragePoint.STATE_ERASED.label(), 1L));
    assertEquals(List.of("keys copied + state erased"), coverage.missedPairs());
    assertEquals(
        Stream.of(CoveragePoint.values()).filter(mark -> !mark.isLeaderless()).count() - 3,
        coverage.missedMarks().size());
    assertTrue(coverage.report().contains("never reached: batch sent"), coverage::report);
  }

  /// Regression test: the simulated operator once looped forever choosing five members among four
  /// servers.
  @Test
  @Tag("slow")
  void membersChangeAmongFourServers() {
    Seeds.runUntil(
        3,
        seed ->
            Simulation.run(
                new Simulation.Options(
                    seed, "registers", Optional.of(4), Optional.empty(), false, true),
                Optional.empty()),
        Seeds.reached("fault: change of members"));
  }
}
