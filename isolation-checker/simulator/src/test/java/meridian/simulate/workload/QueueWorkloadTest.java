package meridian.simulate.workload;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.report.Summary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueWorkloadTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("slow")
  void computedTuplesSurviveFaultsAndSplits(long seed) {
    var options =
        new Simulation.Options(
            seed, QueueWorkload.NAME, Optional.empty(), Optional.empty(), true, true);
    Summary summary = Simulation.run(options, Optional.empty());
    assertTrue(summary.commits() > 0, summary::toString);
  }
}
