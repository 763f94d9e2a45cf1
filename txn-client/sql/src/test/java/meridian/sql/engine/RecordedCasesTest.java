package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays the [Cases] whose answers PostgreSQL has given. It needs no server.
class RecordedCasesTest {
  static List<Path> files() {
    return Resources.files("cases");
  }

  @ParameterizedTest
  @MethodSource("files")
  void theEngineGivesTheRecordedAnswers(Path file) {
    Instant time = new FixedContext().transactionTime();
    List<String> recorded = Resources.lines(file);
    List<String> actual =
        Cases.answered(
            file,
            (sql, zone) ->
                Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, new FixedContext(zone, time)));
    assertEquals(
        recorded.size(),
        actual.size(),
        "a case has no answer: run ExpressionJudgeTest with -Dengine.record=true");
    var wrong = new StringJoiner("\n");
    for (int i = 1; i < actual.size(); i++) {
      String expected =
          recorded.get(i - 1).startsWith(Cases.REFUSED) ? Cases.refusal() : recorded.get(i);
      if (!expected.equals(actual.get(i))) {
        wrong.add(recorded.get(i - 1)).add(expected + "  (PostgreSQL)").add(actual.get(i));
      }
    }
    if (wrong.length() > 0) {
      fail(file.getFileName() + "\n" + wrong);
    }
  }
}
