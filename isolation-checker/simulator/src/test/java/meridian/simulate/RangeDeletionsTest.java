package meridian.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rules X12 to X14 under faults. More seeds by `meridian simulate --swarm --workload ranges`.
class RangeDeletionsTest {
  @Test
  @Tag("slow")
  void rangeDeletionsStayAtomicAcrossFaultsAndMigrations() {
    long copies = 0;
    for (long seed = 1; seed <= 4; seed++) {
      var options =
          new Simulation.Options(
              seed, RangeDeletions.NAME, Optional.empty(), Optional.empty(), true, true);
      copies +=
          Simulation.run(options, Optional.empty())
              .counts()
              .getOrDefault(Mark.KEYS_COPIED.label(), 0L);
    }
    assertTrue(copies > 0);
  }
}
