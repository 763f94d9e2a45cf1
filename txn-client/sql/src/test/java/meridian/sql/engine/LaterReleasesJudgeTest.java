package meridian.sql.engine;

import java.io.IOException;
import java.sql.SQLException;
import java.util.SplittableRandom;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the additions of PostgreSQL 16 to 18 with release 18.

@Tag("slow")
class LaterReleasesJudgeTest {
  private static Oracle oracle;

  @BeforeAll
  static void start() throws IOException, SQLException {
    oracle = Oracle.ofRelease18();
  }

  @AfterAll
  static void stop() throws IOException, SQLException {
    if (oracle != null) {
      oracle.close();
    }
  }

  @Test
  void answersAScriptLikePostgres() throws IOException {
    ChangeJudgeTest.compareScript("later", oracle);
  }

  @Test
  void everyRowIsDeclaredAsInPostgres() throws IOException {
    ExpressionJudgeTest.requireDeclared(FunctionTable.LATER_ROWS, oracle);
  }

  @Test
  void everyRowAgrees() {
    var random = new SplittableRandom(Long.getLong("engine.seed", 1));
    var verdicts = new Verdicts();
    oracle.setZone("America/New_York");
    for (int round = 0; round < 10 * Integer.getInteger("engine.rounds", 3); round++) {
      for (Overload row : FunctionTable.LATER_ROWS) {
        if (row.volatility() != Overload.Volatility.VOLATILE) {
          String sql = new ExpressionGenerator(random).callOf(row);
          Outcome expected = oracle.answer(sql);
          verdicts.add(
              sql, expected, Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, oracle.context()));
        }
      }
    }

    oracle.setZone("UTC");
    verdicts.check();
  }
}
