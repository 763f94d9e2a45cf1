package meridian.sql.engine;

import java.io.IOException;
import java.sql.SQLException;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import meridian.sql.engine.catalog.Catalog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares generated queries with PostgreSQL 15. Each runs under several plans: with and without
/// secondary indexes, and with different claims about the sizes of the tables. Each plan runs again
/// with so little memory that its operators spill.
@Tag("slow")
class QueryJudgeTest {
  private static final long SEED = Long.getLong("engine.seed", 1);
  private static final int ROUNDS = Integer.getInteger("engine.rounds", 3);
  private static final int DATABASES_PER_ROUND = 4;
  private static final int QUERIES_PER_DATABASE = 100;
  private static final int DAMAGED_PER_ROUND = 1_000;

  private static Oracle oracle;
  private final Verdicts verdicts = new Verdicts();
  private final RandomGenerator random = new SplittableRandom(SEED);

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

  @Test
  void everyPlanGivesPostgresRows() {
    for (int round = 0; round < ROUNDS * DATABASES_PER_ROUND; round++) {
      var tables = new TestTables(random);
      oracle.define(tables.sql());
      for (int i = 0; i < QUERIES_PER_DATABASE; i++) {
        var generator = new QueryGenerator(random);
        String sql = i % 20 == 0 ? generator.rowsWindow() : generator.query();
        UnaryOperator<Outcome> normal =
            generator.isOrdered() ? UnaryOperator.identity() : Outcome::sorted;
        Outcome expected = normal.apply(oracle.answer(sql));
        for (int plan = 0; plan < 3 && !expected.isUnavailable(); plan++) {
          Catalog catalog = tables.catalog(plan > 0, () -> 1 << random.nextInt(24));
          verdicts.add(
              sql, expected, normal.apply(Outcome.ofEngine(sql, catalog, oracle.context())));
          verdicts.add(
              sql,
              expected,
              normal.apply(Outcome.ofSpillingEngine(sql, catalog, oracle.context(), plan * 500L)));
        }
      }
    }
    verdicts.check();
  }

  /// A damaged statement often has several mistakes, so here any two errors agree.
  @Test
  void damagedStatementsFailOrSucceedAlike() {
    oracle.define("DROP TABLE IF EXISTS a, b, c");
    for (int i = 0; i < ROUNDS * DAMAGED_PER_ROUND; i++) {
      String sql = Cases.damaged(random);
      Outcome expected = oracle.answer(sql).sorted();
      if (!expected.isUnavailable()) {
        Outcome actual =
            Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, oracle.context()).sorted();
        expected = actual.isError() ? expected : oracle.orLater(sql, expected, actual).sorted();
        verdicts.add(
            sql,
            expected,
            expected.isError() && actual.isError() && !actual.isDefect() ? expected : actual);
      }
    }
    verdicts.check(0.03);
  }
}
