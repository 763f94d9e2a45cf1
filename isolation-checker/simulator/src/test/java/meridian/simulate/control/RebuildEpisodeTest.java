package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random losses of a majority under load, which the operator answers with `admin rebuild` (rule
/// N43). `-Dmeridian.rebuild.first` and `-Dmeridian.rebuild.last` select other seeds.
@Tag("slow")
class RebuildEpisodeTest {
  @Test
  void clientsSeeOnlyThePermittedLosses() {
    long rebuilds = 0;
    for (long seed = Long.getLong("meridian.rebuild.first", 1);
        seed <= Long.getLong("meridian.rebuild.last", 2);
        seed++) {
      ControlPlan plan = ControlPlan.draw(new SeededRandom(seed).split("plan"), Optional.empty());
      var cluster = new ControlCluster(seed, plan, Trace.silent());
      try {
        var operator = new SimOperator(cluster, 120 * SECONDS);
        var faults = new ControlFaults(cluster, operator);
        var episodes = new AdminEpisodes(cluster, operator, faults);
        operator.awaitSetup();
        new MajorityLossEpisode(cluster, operator, faults, episodes).play(false);
        faults.stop();
        ControlSimulation.verifyRun(cluster, operator);
        rebuilds += cluster.world().tally().of("fault: rebuild");
        System.out.println("seed " + seed + ": " + rebuilds + " rebuilds so far");
      } finally {
        cluster.close();
      }
    }
    assertTrue(rebuilds > 0);
  }
}
