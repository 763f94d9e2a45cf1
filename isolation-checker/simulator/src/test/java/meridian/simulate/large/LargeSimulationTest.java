package meridian.simulate.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LargeSimulationTest {
  @Test
  @Tag("slow")
  void oneOfThirtyServersIsReplacedEightTimesAsFastAsBySingleMoves() {
    check(30, 1_000, 8);
  }

  @Test
  @Tag("extended")
  void aHundredServersSurviveTheLossOfARegion() {
    check(LargeSimulation.SERVERS, LargeSimulation.SHARDS, 20);
  }

  private static void check(int servers, int shards, int speedup) {
    List<LargeSimulation.Phase> phases = new ArrayList<>();
    LargeSimulation.run(1, servers, shards, System::nanoTime, phases::add);
    assertEquals(2, phases.size());
    for (var phase : phases) {
      System.out.println(phase.line());
      assertTrue(phase.lostReplicas() >= shards / servers, phase::line);
      assertTrue(phase.serialSeconds() >= speedup * phase.repairSeconds(), phase::line);
    }
  }
}
