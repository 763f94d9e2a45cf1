package meridian.tidy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The manual's length is a requirement: a new page must displace text in the same part.
class ManualBudgetTest {
  private static final Pattern WORD = Pattern.compile("(?U)\\S+");

  @Test
  void theManualIsWithinItsBudget() throws IOException {
    check("the manual", words("docs", Integer.MAX_VALUE), 95_000);
  }

  @Test
  void theTopLevelPagesAreWithinTheirBudget() throws IOException {
    check("the top level of docs", words("docs", 1), 3_000);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "docs/concepts, 3000",
    "docs/develop, 9000",
    "docs/sql, 11000",
    "docs/operate, 15000",
    "docs/federation, 4000",
    "docs/reference, 13000",
    "docs/checker, 4500",
    "docs/internals, 32500"
  })
  void eachPartIsWithinItsBudget(String folder, int budget) throws IOException {
    check(folder, words(folder, Integer.MAX_VALUE), budget);
  }

  private static void check(String part, long words, int budget) {
    assertTrue(
        words <= budget,
        "%s has %d words, and its budget is %d: shorten it".formatted(part, words, budget));
  }

  private static long words(String folder, int depth) throws IOException {
    try (Stream<Path> files = Files.walk(Sources.root().resolve(folder), depth)) {
      return files
          .filter(file -> file.toString().endsWith(".md"))
          .mapToLong(page -> WORD.matcher(Sources.read(page)).results().count())
          .sum();
    }
  }
}
