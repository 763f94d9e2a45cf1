package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.Local;
import meridian.sql.postgres.PostgresDifferentialTest.Outcome;
import meridian.sql.postgres.Statements.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks application statements that the generator does not produce against PostgreSQL's recorded
/// results.
class RecordedAnswersTest {
  /// A statement on one line, and its answer after `=> ` on the next. Rows are sorted.
  private static final Path ANSWERS = Path.of("src/test/resources/postgres-answers.txt");

  @Test
  void meridianGivesTheRecordedAnswers() throws IOException, SQLException {
    try (var local = new Local(3);
        Connection connection = local.connect()) {
      assertEquals("", differences(connection));
    }
  }

  @Test
  @Tag("slow")
  void theRecordedAnswersAreThoseOfPostgres() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(programs.get());
        Connection connection = server.connect()) {
      assertEquals("", differences(connection));
    }
  }

  private static String differences(Connection connection) throws IOException {
    List<String> lines =
        Files.readAllLines(ANSWERS).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("--"))
            .toList();
    var differences = new ArrayList<String>();
    for (int i = 0; i < lines.size(); i += 2) {
      Outcome outcome =
          PostgresDifferentialTest.outcome(connection, new Sql(lines.get(i), List.of()));
      String answer = "=> " + (outcome.state().isEmpty() ? outcome.text() : "error");
      if (!answer.equals(lines.get(i + 1))) {
        differences.add("%s%n  %s%n  %s".formatted(lines.get(i), lines.get(i + 1), outcome));
      }
    }
    return String.join("\n", differences);
  }
}
