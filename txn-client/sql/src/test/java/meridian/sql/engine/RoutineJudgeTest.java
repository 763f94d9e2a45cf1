package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.StringJoiner;
import meridian.sql.Local;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the scripts in `routines/` on PostgreSQL 15 and on a session, and compares rows, SQLSTATEs,
/// notices, and the messages that a program raises.
///
/// A statement goes on over the indented lines after it. After `refused:`, PostgreSQL accepts a
/// statement that the engine must refuse.
@Tag("slow")
class RoutineJudgeTest {
  private static Oracle oracle;

  @BeforeAll
  static void start() throws IOException, SQLException {
    oracle = new Oracle();
  }

  @AfterAll
  static void stop() throws IOException, SQLException {
    if (oracle != null) {
      oracle.close();
    }
  }

  static List<Path> scripts() {
    return Resources.files("routines");
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void aScriptHasPostgresAnswers(Path script) throws IOException {
    oracle.define("SET statement_timeout = 0; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    var differences = new StringJoiner("\n");
    try (var store = new Local(1);
        var client = new Client(store.database())) {
      for (String entry :
          Files.readString(script).replaceAll("(?m)^--.*$", "").strip().split("\\R+(?=\\S)", -1)) {
        String sql = entry.replaceFirst("^" + Cases.REFUSED, "");
        String expected = describe(oracle.run(sql), oracle.notices());
        client.notices.clear();
        Outcome outcome = client.outcome(sql);
        String actual = describe(outcome, client.notices);
        if (sql.equals(entry)
            ? !actual.equals(expected)
            : !actual.startsWith("ERROR 0A000") || expected.startsWith("ERROR")) {
          differences
              .add(sql)
              .add("  PostgreSQL: " + expected)
              .add("  engine:     " + actual + " " + outcome.message());
        }
      }
    }
    assertEquals("", differences.toString());
  }

  private static String describe(Outcome outcome, List<String> notices) {
    boolean isRaised = outcome.header().matches("ERROR (P0001|P0004|AB123)");
    return outcome.line()
        + (isRaised
            ? " " + outcome.message().lines().findFirst().orElse("").replaceFirst("^ERROR: ", "")
            : "")
        + " "
        + notices;
  }
}
