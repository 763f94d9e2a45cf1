package meridian.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.oracle.Oracles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the workload `groups`, whose votes and decisions share log entries (rules G7 to G9).
class GroupSimulationTest {
  @Test
  @Tag("slow")
  void everyPromiseHoldsWhenMostVotesShareASlot() {
    long grouped = 0;
    long lone = 0;
    for (long seed = 1; seed <= 8; seed++) {
      var options = Simulation.Options.swarm(seed, Simulation.Options.GROUPS, Optional.empty());
      Map<String, Long> counts = Simulation.run(options, Optional.empty()).counts();
      grouped += counts.getOrDefault(Oracles.GROUPED_VOTES, 0L);
      lone += counts.getOrDefault(Oracles.LONE_VOTES, 0L);
    }
    assertTrue(grouped > lone, grouped + " votes in groups, and " + lone + " alone");
  }
}
