package meridian.mutants;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MutantSelectionTest {
  private final Map<String, List<Mutant>> byTest =
      MutantBank.all().stream()
          .filter(mutant -> mutant.test().isPresent())
          .collect(groupingBy(mutant -> mutant.test().orElseThrow()));

  @Test
  void theSharesTogetherSelectEachTestOnce() {
    List<String> selected =
        IntStream.range(0, 12)
            .mapToObj(share -> MutantSelection.share(byTest, share, 12))
            .flatMap(List::stream)
            .sorted()
            .toList();
    assertEquals(byTest.keySet().stream().sorted().toList(), selected);
  }

  @Test
  void selectsTheMutantsOfAChangedClassOrTest() {
    String test = Collections.min(byTest.keySet());
    for (String changed :
        List.of(byTest.get(test).getFirst().type(), test.substring(0, test.indexOf('#')))) {
      assertTrue(MutantSelection.changed(byTest, Set.of(changed)).contains(test), changed);
    }
  }
}
