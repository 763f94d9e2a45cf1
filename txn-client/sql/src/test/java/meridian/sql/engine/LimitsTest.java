package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import org.junit.jupiter.api.Test;

/// Checks that a statement that is too large, too long or too deep ends quickly with an error.
class LimitsTest {
  private static final Context CONTEXT = new FixedContext();

  private static Outcome run(String sql) {
    return Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, CONTEXT, 100_000);
  }

  private static String nest(String opening, String core, String closing, int depth) {
    return "SELECT " + opening.repeat(depth) + core + closing.repeat(depth);
  }

  @Test
  void depthIsLimited() {
    for (String sql :
        List.of(
            nest("abs(", "1", ")", 600),
            nest("", "1", " + 1", 1_100),
            nest("(SELECT ", "1", ")", 200),
            nest("", "1", " EXCEPT SELECT 1", 600),
            nest("", "1 FROM t", " JOIN t ON true", 2_000))) {
      assertEquals("ERROR 54001", run(sql).header(), sql.substring(0, 30));
    }
  }

  @Test
  void whatIsWithinTheLimitsRuns() {
    assertEquals("?column? int4: [300]", run(nest("", "0", " + 1", 300)).toString());
    assertEquals(List.of("1"), run(nest("(SELECT ", "1", ")", 30)).rows());
    assertEquals(300, run(nest("", "1", " UNION ALL SELECT 1", 299)).rows().size());
  }

  @Test
  void planningDoesNotDoubleAnExpressionForEachNestedQuery() {
    String doubling = nest("x * x AS x FROM (SELECT ", "1 AS x", ") t", 40);
    assertEquals(
        List.of("1"), run("SELECT x FROM (" + doubling + ") t WHERE x = 1 ORDER BY x").rows());
    assertEquals(List.of("1"), run("SELECT n FROM abs(1) n WHERE n IN (" + doubling + ")").rows());
  }

  @Test
  void valuesAreLimitedBeforeTheyAreBuilt() {
    assertEquals("ERROR 54000", run("SELECT repeat('ab', 2000000000)").header());
    assertEquals("ERROR 54000", run("SELECT lpad('a', 2000000000)").header());
    assertEquals("ERROR 54000", run("SELECT array_fill(1, ARRAY[100000, 100000])").header());
    assertEquals("ERROR 22003", run("SELECT 1e999999999").header());
    assertEquals("ERROR 22003", run("SELECT 10.0 ^ 2000000000").header());
    assertEquals("ERROR 54011", run(nest("", "1", ", 1", 1_700)).header());
  }

  @Test
  void heldRowsAreAccountedForAndStreamedOnesAreNot() {
    String rows = " FROM generate_series(1, 5000) n";
    for (String sql :
        List.of(
            "SELECT n" + rows + " ORDER BY -n",
            "SELECT DISTINCT n" + rows,
            "SELECT n" + rows + " GROUP BY n",
            "SELECT array_agg(n)" + rows,
            "SELECT rank() OVER ()" + rows,
            "SELECT 1" + rows + " JOIN generate_series(1, 5000) m ON m = n")) {
      assertEquals("ERROR 53200", run(sql).header(), sql);
    }
    assertEquals(List.of("12502500"), run("SELECT sum(n)" + rows).rows());
    assertEquals(
        List.of("5000"),
        run("SELECT count(*)"
                + rows
                + " WHERE EXISTS (SELECT FROM unnest(ARRAY[n, n]) m ORDER BY m LIMIT 1)")
            .rows());
    assertEquals(
        List.of("5000"),
        Outcome.ofEngine(
                "SELECT n" + rows + " ORDER BY -n LIMIT 1",
                TestCatalog.WITHOUT_TABLES,
                CONTEXT,
                300_000)
            .rows());
  }

  @Test
  void anEndlessQueryCanBeCanceled() {
    for (String sql :
        List.of(
            "SELECT count(*) FROM generate_series(1, 9000000000000)",
            "WITH RECURSIVE t AS (SELECT 1 UNION ALL SELECT * FROM t) SELECT count(*) FROM t",
            "SELECT 1 FROM generate_series(1, 900) a JOIN generate_series(1, 900) b ON a + b < 0")) {
      int[] checks = {0};
      var context =
          new FixedContext(
              () -> {
                if (++checks[0] > 20) {
                  throw SqlState.QUERY_CANCELED.error("canceled");
                }
              });
      assertEquals(
          "ERROR 57014", Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, context).header(), sql);
    }
  }
}
