package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.engine.session.Source;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the SQL that the manual shows, each page in one session.
class ManualExamplesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"docs/sql/guide.md", "docs/sql/later-releases.md", "docs/sql/settings.md"})
  void everyStatementOfAPageSucceeds(String name) throws IOException {
    Path page =
        Stream.of(name, "../../" + name)
            .map(Path::of)
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    List<Source> statements =
        Pattern.compile("(?s)```sql\n(.*?)```")
            .matcher(Files.readString(page))
            .results()
            .flatMap(block -> Source.split(block.group(1)).stream())
            .toList();
    assertFalse(statements.isEmpty());
    try (var local = new Local(50);
        var client = new Client(local.database())) {
      statements.forEach(statement -> client.each(statement.text()));
    }
  }
}
