package meridian.mutants;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// Selects the tests whose mutants one CI check hunts.
final class MutantSelection {
  /// Keeps a very large change within the time budget.
  static final int CHANGED_TESTS_MAX = 50;

  private MutantSelection() {}

  /// Returns one of `shares` disjoint parts, numbered from 0.
  static List<String> share(Map<String, List<Mutant>> byTest, int share, int shares) {
    return byTest.keySet().stream()
        .filter(test -> Math.floorMod(test.hashCode(), shares) == share)
        .toList();
  }

  /// Returns the tests that are in one of the classes, or have a mutant of one.
  static List<String> changed(Map<String, List<Mutant>> byTest, Set<String> classes) {
    return byTest.keySet().stream()
        .filter(
            test ->
                classes.contains(test.substring(0, test.indexOf('#')))
                    || byTest.get(test).stream().map(Mutant::type).anyMatch(classes::contains))
        .limit(CHANGED_TESTS_MAX)
        .toList();
  }
}
