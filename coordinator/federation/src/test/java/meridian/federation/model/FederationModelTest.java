package meridian.federation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that the rules suffice, and that each is necessary. `-Dmodel.walks` and `-Dmodel.first`
/// select other walks.
class FederationModelTest {
  private static final long QUICK_WALKS = 20;
  private static final long SEARCH_WALKS = 30_000;
  private static final List<ModelShape> SHAPES =
      List.of(
          new ModelShape(4, 2, 2, false),
          new ModelShape(4, 3, 2, true),
          new ModelShape(4, 2, 4, true),
          new ModelShape(5, 2, 2, true),
          new ModelShape(7, 2, 2, true));

  private final Set<String> reached = new TreeSet<>();

  @Test
  void theRulesHold() {
    long walks = Long.getLong("model.walks", QUICK_WALKS);
    assertNoViolation(Long.getLong("model.first", 1), walks);
    if (walks >= QUICK_WALKS) {
      assertTrue(
          reached.containsAll(
              List.of(
                  "adoption",
                  "commit across shards",
                  "contested key",
                  "fast quorum",
                  "fence",
                  "key change",
                  "strict read")),
          reached::toString);
    }
  }

  @Test
  @Tag("extended")
  void aLongSearchFindsNoViolation() {
    assertNoViolation(1_000, 400);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void everyFlawIsFound(Flaw flaw) {
    Optional<String> violation = search(SHAPES.getFirst(), flaw, flaw.firstSeed, SEARCH_WALKS);
    assertTrue(violation.isPresent());
    System.out.println(flaw + ": " + violation.get());
  }

  private void assertNoViolation(long firstSeed, long walks) {
    for (ModelShape shape : SHAPES) {
      assertEquals(Optional.empty(), search(shape, Flaw.NONE, firstSeed, walks), shape::toString);
    }
  }

  private Optional<String> search(ModelShape shape, Flaw flaw, long firstSeed, long walks) {
    for (long seed = firstSeed; seed < firstSeed + walks; seed++) {
      var world = new ModelWorld(shape, flaw, seed);
      try {
        new ModelWalk(world).run();
      } catch (ModelOracle.Violation violation) {
        return Optional.of("seed " + seed + ": " + violation.getMessage());
      }
      reached.addAll(world.reached);
    }
    return Optional.empty();
  }
}
