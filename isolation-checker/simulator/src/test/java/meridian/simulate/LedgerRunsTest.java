package meridian.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The ledger in simulated clusters. For more seeds, run `meridian simulate --swarm --workload
/// ledger`.
class LedgerRunsTest {
  @Test
  @Tag("slow")
  void chainsVerifyAndReplayAcrossReshardingAndFaults() {
    SortedMap<String, Long> counts = new TreeMap<>();
    for (long seed = 1; seed <= 3; seed++) {
      var options =
          new Simulation.Options(
              seed, LedgerChecks.WORKLOAD, Optional.empty(), Optional.empty(), true, true);
      Simulation.run(options, Optional.empty())
          .counts()
          .forEach((what, n) -> counts.merge(what, n, Long::sum));
    }
    assertTrue(counts.getOrDefault("ledger blocks verified", 0L) > 100, counts::toString);
    assertTrue(counts.containsKey("ledger handovers"), counts::toString);
    assertTrue(counts.containsKey("learner snapshots checked"), counts::toString);
    assertTrue(counts.containsKey("learner named the liar"), counts::toString);
  }
}
