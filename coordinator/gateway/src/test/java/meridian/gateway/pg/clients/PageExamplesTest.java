package meridian.gateway.pg.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.gateway.pg.TestGateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the programs that the manual shows.
@Tag("slow")
class PageExamplesTest {
  private static final String PAGE = "docs/sql/clients.md";

  /// @param probe a command that succeeds if the client library is installed
  @ParameterizedTest
  @CsvSource({
    "python, python3 example.py, python3 -c __import__('psycopg')",
    "javascript, node example.js, node -e require.resolve('pg')",
    "go, go run example.go, go list github.com/jackc/pgx/v4"
  })
  void anExampleCountsAVisit(String language, String command, String probe, @TempDir Path directory)
      throws Exception {
    assumeTrue(succeeds(probe, directory), "the client library is not installed: " + probe);
    List<String> words = List.of(command.split(" "));
    Files.writeString(directory.resolve(words.getLast()), block(language));
    try (var gateway = new TestGateway();
        Connection connection = gateway.connect();
        Statement statement = connection.createStatement()) {
      statement.execute(block("sql"));
      assertEquals(
          List.of("1"), new Endpoint(gateway.port(), "postgres", "").run(directory, words));
      assertEquals(1, statement.executeUpdate("delete from pages where visits = 1"));
    }
  }

  private static boolean succeeds(String command, Path directory) throws InterruptedException {
    try {
      return new ProcessBuilder(command.split(" "))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException notOnPath) {
      return false;
    }
  }

  private static String block(String language) throws IOException {
    Path page =
        Stream.of(PAGE, "../../" + PAGE)
            .map(Path::of)
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(page))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
