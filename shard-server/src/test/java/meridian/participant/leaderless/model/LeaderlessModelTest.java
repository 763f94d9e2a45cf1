package meridian.participant.leaderless.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that the rules suffice, and that each is necessary. `-Dmodel.walks` and `-Dmodel.first`
/// select other walks, and `-Dmodel.trace=true` prints their events.
class LeaderlessModelTest {
  private static final long QUICK_WALKS = 1_000;
  private static final long SEARCH_WALKS = 300_000;

  private final Map<String, Long> reached = new TreeMap<>();

  @ParameterizedTest
  @CsvSource({"3, false", "5, false", "3, true", "5, true"})
  void theRulesHold(int replicas, boolean hasDependencies) {
    long walks = Long.getLong("model.walks", QUICK_WALKS);
    assertEquals(
        Optional.empty(),
        search(replicas, hasDependencies, ModelFlaw.NONE, Long.getLong("model.first", 1), walks));
    System.out.println(replicas + " replicas: " + reached);
    if (walks >= QUICK_WALKS) {
      assertTrue(
          reached
              .keySet()
              .containsAll(
                  List.of(
                      "proof without a leader", "record under a claim", "strict read of a commit")),
          reached::toString);
      assertEquals(hasDependencies, reached.containsKey("proof after an unlogged commit"));
      assertEquals(replicas == 5, reached.containsKey("record in doubt"));
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"3, false", "5, false", "3, true", "5, true"})
  void aLongSearchFindsNoViolation(int replicas, boolean hasDependencies) {
    assertEquals(
        Optional.empty(), search(replicas, hasDependencies, ModelFlaw.NONE, 1, SEARCH_WALKS));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void everyFlawIsFound(ModelFlaw flaw) {
    Optional<String> violation =
        search(5, flaw.needsDependencies(), flaw, flaw.firstSeed, SEARCH_WALKS);
    assertTrue(violation.isPresent());
    System.out.println(flaw + ": " + violation.get());
  }

  private Optional<String> search(
      int replicas, boolean hasDependencies, ModelFlaw flaw, long firstSeed, long walks) {
    for (long seed = firstSeed; seed < firstSeed + walks; seed++) {
      var shard = new ModelShard(replicas, hasDependencies, flaw, seed);
      try {
        new ModelWalk(shard).run();
      } catch (ModelOracle.Violation violation) {
        return Optional.of("seed " + seed + ": " + violation.getMessage());
      }
      shard.reached.forEach(situation -> reached.merge(situation, 1L, Long::sum));
    }
    return Optional.empty();
  }
}
