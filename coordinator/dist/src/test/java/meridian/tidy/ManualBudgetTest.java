package meridian.tidy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The manual's length is a requirement: a new page must displace text elsewhere.
class ManualBudgetTest {
  private static final int WORDS_MAX = 95_000;
  private static final Pattern WORD = Pattern.compile("(?U)\\S+");

  @Test
  void theManualIsWithinItsBudget() throws IOException {
    try (Stream<Path> files = Files.walk(Sources.root().resolve("docs"))) {
      long words =
          files
              .filter(file -> file.toString().endsWith(".md"))
              .mapToLong(page -> WORD.matcher(Sources.read(page)).results().count())
              .sum();
      assertTrue(
          words <= WORDS_MAX,
          "the manual has %d words, and its budget is %d: shorten it".formatted(words, WORDS_MAX));
    }
  }
}
