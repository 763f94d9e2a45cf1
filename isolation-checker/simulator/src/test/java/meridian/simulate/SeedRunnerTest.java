package meridian.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.simulate.report.SimulationFailed;
import org.junit.jupiter.api.Test;

class SeedRunnerTest {
  @Test
  void aCampaignContinuesAfterAFailureOnlyIfAsked() {
    assertEquals(List.of(1L), failedSeeds(false));
    assertEquals(List.of(1L, 2L, 3L), failedSeeds(true));
  }

  private static List<Long> failedSeeds(boolean keepsGoing) {
    var runner =
        new SeedRunner(
            new SimulateCommand.Seeds(1, 3, Optional.empty()),
            seed -> {
              throw new SimulationFailed(seed, "lost write", "replay", new AssertionError());
            },
            1);
    return runner.run((_, _) -> {}, _ -> keepsGoing).stream().map(SimulationFailed::seed).toList();
  }
}
