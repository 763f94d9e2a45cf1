package meridian.mutants;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static meridian.mutants.MutantSets.SETS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/// Checks that every mutant is caught. A surviving mutant means that the rule it breaks is
/// untested.
///
/// CI runs the test that each mutant names, and random seeds against a few mutants. These
/// properties control the random runs:
///
/// - `-Dmeridian.mutants` selects the mutants: `all`, `NAME,...`, or `released` for the faults of
///   release 0.1.0.
/// - `-Dmeridian.mutants.seeds=N` limits the runs per mutant; the default is 500.
/// - `-Dmeridian.mutants.full`, `-Dmeridian.mutants.control` and `-Dmeridian.mutants.federation`
///   replace the default swarm runs with full runs, control plane runs, or swarm runs of a
///   federation.
@Tag("slow")
class MutantHuntTest {
  private static final long SEEDS_MAX = 500;
  private static final String SAMPLE = "sample";
  private static final String BACKGROUND = "background";
  private static final String ALL = "all";
  private static final ThreadLocal<ReusableStore> STORES =
      ThreadLocal.withInitial(ReusableStore::new);

  @Test
  void everySetNamesMutantsOfTheBank() {
    SETS.forEach((set, names) -> assertEquals(names.size(), chosen(set).size(), set));
  }

  @Test
  @Tag("mutants")
  void everyMutantIsCaughtByTheVirtualTimeTestThatItNames() throws Exception {
    Map<String, List<Mutant>> byTest = byTest(VirtualTime::covers);
    assertTrue(byTest.size() >= 25, () -> "only " + byTest.size() + " tests are named");
    List<List<Mutant>> survivors =
        sideBySide(selected(byTest), test -> survivors(test, byTest.get(test)));
    assertEquals(List.of(), survivors.stream().flatMap(List::stream).toList(), "survivors");
  }

  /// Runs these tests one at a time and in isolation, since a timeout under load would be mistaken
  /// for a caught mutant.
  @Test
  @Tag("mutants")
  @ResourceLock(Resources.GLOBAL)
  void everyMutantIsCaughtByTheRealTimeTestThatItNames() {
    Map<String, List<Mutant>> byTest = byTest(test -> !VirtualTime.covers(test));
    List<Mutant> survivors = new ArrayList<>();
    for (String test : selected(byTest)) {
      survivors.addAll(survivors(test, byTest.get(test)));
    }
    assertEquals(List.of(), survivors, "survivors");
  }

  private static Map<String, List<Mutant>> byTest(Predicate<String> isWanted) {
    return MutantBank.all().stream()
        .filter(mutant -> mutant.test().filter(isWanted).isPresent())
        .collect(groupingBy(mutant -> mutant.test().orElseThrow(), TreeMap::new, toList()));
  }

  private static List<String> selected(Map<String, List<Mutant>> byTest) {
    String changed = System.getProperty("meridian.mutants.changed", "");
    return changed.isEmpty()
        ? MutantSelection.share(
            byTest,
            Integer.getInteger("meridian.mutants.share", 0),
            Integer.getInteger("meridian.mutants.shares", 1))
        : MutantSelection.changed(byTest, Set.copyOf(List.of(changed.split(",", -1))));
  }

  private static List<Mutant> survivors(String test, List<Mutant> mutants) {
    ReusableStore store = STORES.get();
    // A test that also fails without a mutant would appear to catch all its mutants.
    assertEquals(Optional.empty(), store.run(test), test + " fails without a mutant");
    return mutants.stream()
        .filter(mutant -> !store.catches(mutant) && MutantHunt.byTest(mutant).isEmpty())
        .toList();
  }

  @Test
  void aHarmlessChangeSurvivesRightAfterAMutantThatIsCaught() {
    String test = "meridian.entry.BallotTest#everyBallotOfAConfigurationIsAboveAllOfThoseBefore";
    Mutant harmful =
        MutantBank.all().stream()
            .filter(mutant -> mutant.test().equals(Optional.of(test)))
            .findFirst()
            .orElseThrow();
    Mutant harmless =
        new Mutant(
            "a comment", "", "meridian.model.NodeId", "package ", "/**/ package ", harmful.test());
    assertTrue(STORES.get().catches(harmful));
    assertEquals(List.of(harmless), survivors(test, List.of(harmful, harmless)));
  }

  @Test
  void theFirstFiveSeedsRunOnCurrentStorage() {
    List<Mutant> broken =
        chosen("every commit of the segment log fails,every flush in blocks fails");
    assertEquals(2, broken.size());
    broken.forEach(
        mutant -> assertTrue(MutantHunt.bySeeds(mutant, 1, 5, "swarm").caught(), mutant::name));
  }

  @Test
  void randomSeedsCatchMutants() throws Exception {
    String wanted = System.getProperty("meridian.mutants", SAMPLE);
    String kind = wanted.equals(BACKGROUND) ? "mixed" : requestedKind();
    long seedsMax = Long.getLong("meridian.mutants.seeds", SEEDS_MAX);
    List<MutantHunt.Result> results =
        sideBySide(
            chosen(wanted),
            mutant -> {
              MutantHunt.Result result =
                  MutantHunt.bySeeds(mutant, MutantSets.firstSeed(wanted, mutant), seedsMax, kind);
              System.out.println(result); // Shows progress during long runs.
              return result;
            });
    System.out.println();
    System.out.println("mutant, the seed that caught it, how:");
    results.stream()
        .sorted(Comparator.comparingLong(MutantHunt.Result::seed).reversed())
        .forEach(System.out::println);
    assertFalse(results.isEmpty(), () -> "no mutant is called " + wanted);
    assertEquals(
        List.of(),
        results.stream()
            .filter(r -> !r.caught() && (r.mutant().test().isEmpty() || SETS.containsKey(wanted)))
            .toList(),
        "survivors");
  }

  private static String requestedKind() {
    return Boolean.getBoolean("meridian.mutants.control")
        ? "control"
        : Boolean.getBoolean("meridian.mutants.federation")
            ? "federation"
            : Boolean.getBoolean("meridian.mutants.full") ? "seed" : "swarm";
  }

  private static List<Mutant> chosen(String wanted) {
    Collection<String> names =
        SETS.containsKey(wanted) ? SETS.get(wanted).keySet() : List.of(wanted.split(",", -1));
    return MutantBank.all().stream()
        .filter(mutant -> wanted.equals(ALL) || names.contains(mutant.name()))
        .toList();
  }

  /// Applies `hunt` to the inputs on two threads, and returns the results in input order.
  private static <I, T> List<T> sideBySide(Collection<I> inputs, Function<I, T> hunt)
      throws InterruptedException, ExecutionException {
    List<Future<T>> hunts = new ArrayList<>();
    List<T> results = new ArrayList<>();
    try (var threads = Executors.newFixedThreadPool(2)) {
      inputs.forEach(input -> hunts.add(threads.submit(() -> hunt.apply(input))));
      for (Future<T> one : hunts) {
        results.add(one.get());
      }
    }
    return results;
  }
}
