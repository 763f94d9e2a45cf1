package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Checks that a query reads little more than its result needs, in few round trips.
class PlanCostTest {
  private static final int ROWS = 400;

  /// The planner is told that the tables are much larger.
  private static final int CLAIMED_ROWS = 1_000_000;

  private final MemoryTable a = table(0, i -> new Object[] {i, i % 100, "s" + i});
  private final MemoryTable b =
      table(1, i -> new Object[] {(long) i, (short) (i % 2), i / 2, "s" + i});

  private static MemoryTable table(int index, IntFunction<Object[]> row) {
    return TestTables.table(
        TestTables.ALL.get(index),
        true,
        IntStream.range(0, ROWS).mapToObj(row).toList(),
        CLAIMED_ROWS);
  }

  private void assertCost(String sql, int results, int reads, int rowsRead) {
    a.reads = a.rowsRead = b.reads = b.rowsRead = 0;
    Outcome outcome =
        Outcome.ofEngine(sql, new TestCatalog(Map.of("a", a, "b", b)), new FixedContext());
    assertEquals(
        List.of(results, reads, rowsRead),
        List.of(outcome.rows().size(), a.reads + b.reads, a.rowsRead + b.rowsRead),
        sql + ": " + outcome);
  }

  @Test
  void conditionsBecomeRangesOfAnIndex() {
    assertCost("SELECT * FROM a WHERE id = 7", 1, 1, 1);
    assertCost("SELECT * FROM b WHERE 7 = id", 1, 1, 1);
    assertCost("SELECT * FROM b WHERE s = 's7'", 1, 1, 1);
    assertCost("SELECT * FROM a WHERE id IN (3, 1, 3, NULL)", 2, 1, 2);
    assertCost("SELECT * FROM a WHERE id BETWEEN 10 AND 12", 3, 1, 3);
    assertCost("SELECT * FROM b WHERE m = 5 AND n > 0", 1, 1, 1);
    assertCost("SELECT * FROM a WHERE id = 5000000000", 0, 0, 0);
    assertCost(
        "WITH w AS (SELECT id AS k, count(*) FROM a GROUP BY id) SELECT * FROM w WHERE k = 7",
        1,
        1,
        1);
    assertCost(
        "SELECT * FROM (SELECT id FROM a UNION ALL SELECT m FROM b) u WHERE id = 7", 3, 2, 3);
  }

  @Test
  void aPageReadsOnlyItsRows() {
    assertCost("SELECT * FROM a ORDER BY id DESC LIMIT 5", 5, 1, 5);
    assertCost("SELECT s FROM a WHERE id > 100 ORDER BY id LIMIT 5 OFFSET 2", 5, 1, 7);
    assertCost("SELECT * FROM a ORDER BY n NULLS FIRST LIMIT 5", 5, 1, 5);
    assertCost("SELECT EXISTS (SELECT FROM a)", 1, 1, 1);
  }

  @Test
  void aJoinLooksUpAllKeysOfABatchTogether() {
    assertCost("SELECT * FROM b JOIN a ON a.id = b.id WHERE a.n = 7", 4, 2, 8);
    assertCost("SELECT * FROM a LEFT JOIN b ON b.id = a.n WHERE a.id IN (1, 2, 3)", 3, 2, 6);
    assertCost("SELECT * FROM b WHERE id IN (SELECT n FROM a WHERE id IN (1, 2, 101))", 2, 2, 5);
    assertCost(
        "SELECT * FROM a WHERE id IN (1, 2) AND NOT EXISTS (SELECT FROM b WHERE b.id = a.n)",
        0,
        2,
        4);
  }

  @Test
  void aLargeJoinOrSubqueryReadsEachTableOnce() {
    assertCost("SELECT * FROM a JOIN b ON a.id + 0 = b.id + 0", ROWS, 2, 2 * ROWS);
    assertCost("SELECT id NOT IN (SELECT m FROM b) FROM a", ROWS, 2, 2 * ROWS);
    assertCost("SELECT (SELECT count(*) FROM b WHERE b.m + 0 = a.id) FROM a", ROWS, 2, 2 * ROWS);
    assertCost("WITH w AS (SELECT id FROM a) SELECT * FROM w x JOIN w y USING (id)", ROWS, 1, ROWS);
  }
}
