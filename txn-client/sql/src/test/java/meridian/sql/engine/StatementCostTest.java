package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.sql.Local;
import meridian.sql.engine.table.Cost;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the keys and round trips of a statement follow its result, not the size of its
/// tables. The shop has 6,000 orders of 1,500 customers, each with two lines.
@Tag("slow")
class StatementCostTest {
  private static final Local STORE = new Local(1_000);
  private static final Client CLIENT = new Client(STORE.database());

  @BeforeAll
  static void fill() {
    CLIENT.each(
        "CREATE TABLE customers (id bigint PRIMARY KEY, name text, email varchar(40))",
        "CREATE TABLE orders (id bigint PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers, status text, placed_at timestamptz NOT NULL)",
        "CREATE TABLE lines (order_id bigint REFERENCES orders ON DELETE CASCADE, n smallint, price numeric(6,2), PRIMARY KEY (order_id, n))",
        "CREATE TABLE audit (id bigint PRIMARY KEY)",
        "CREATE UNIQUE INDEX ON customers (lower(email))",
        "CREATE INDEX ON orders (customer_id, placed_at)",
        "CREATE INDEX ON orders (placed_at DESC, id DESC)",
        "CREATE INDEX ON orders (placed_at) WHERE status = 'new'",
        "CREATE VIEW totals AS SELECT o.id, o.customer_id, sum(price) FROM orders o JOIN lines l ON l.order_id = o.id GROUP BY o.id",
        "INSERT INTO customers SELECT i, 'c' || i, 'C' || i FROM generate_series(1, 1500) i",
        "INSERT INTO orders SELECT i, 1 + i % 1500, CASE WHEN i > 5990 THEN 'new' END, to_timestamp(i) FROM generate_series(1, 6000) i",
        "INSERT INTO lines SELECT i, n, 1 FROM generate_series(1, 6000) i, generate_series(1, 2) n",
        "ANALYZE");
  }

  @AfterAll
  static void close() {
    CLIENT.close();
    STORE.close();
  }

  @BeforeEach
  void begin() {
    CLIENT.each("BEGIN");
  }

  @AfterEach
  void rollBack() {
    CLIENT.each("ROLLBACK");
  }

  private static void assertCost(int rows, int keysMax, int roundsMax, String sql) {
    Outcome outcome = CLIENT.outcome(sql);
    assertFalse(outcome.isError(), outcome::toString);
    assertEquals(
        "count " + rows,
        outcome.header().startsWith("count") ? outcome.header() : "count " + outcome.rows().size(),
        sql);
    Cost cost = CLIENT.cost;
    assertTrue(
        cost.keys() <= keysMax && cost.rounds() <= roundsMax,
        "%s has read %d keys in %d rounds".formatted(sql, cost.keys(), cost.rounds()));
  }

  @Test
  void aPageOfAJoinReadsOnlyItsOwnRows() {
    for (String join : List.of("JOIN", "LEFT JOIN")) {
      assertCost(
          50,
          150,
          3,
          "SELECT o.id, c.name FROM orders o "
              + join
              + " customers c ON c.id = o.customer_id ORDER BY o.placed_at DESC, o.id DESC LIMIT 50");
      CLIENT.each("ROLLBACK", "BEGIN");
    }
  }

  @Test
  void drawsFromTwoSequencesDoNotTakeARoundForEachRow() {
    CLIENT.each(
        "CREATE SEQUENCE ticket", "CREATE TABLE numbered (id serial PRIMARY KEY, a bigint)");
    assertCost(
        1_500,
        6_000,
        20,
        "INSERT INTO numbered (a) SELECT nextval('ticket') + (SELECT customer_id FROM orders o WHERE o.id = c.id) FROM customers c");
  }

  @Test
  void aSelectiveJoinIsSortedInstead() {
    assertCost(
        3,
        10,
        3,
        "SELECT o.id FROM orders o JOIN customers c ON c.id = o.customer_id WHERE c.id = 7 ORDER BY o.placed_at LIMIT 3");
  }

  @Test
  void aConditionReachesTheTablesOfAGroupedView() {
    assertCost(4, 16, 3, "SELECT * FROM totals WHERE customer_id = 777");
  }

  @Test
  void aCascadingDeletionReadsEachRowOnce() {
    assertCost(2000, 6_100, 10, "DELETE FROM orders WHERE id <= 2000");
    assertEquals("8000", CLIENT.rows("SELECT count(*) FROM lines"));
  }

  @Test
  void expressionsAndConditionsOfIndexesServeQueries() {
    assertCost(1, 2, 2, "SELECT id FROM customers WHERE lower(email) = 'c77'");
    assertCost(3, 6, 2, "SELECT id FROM orders WHERE status = 'new' ORDER BY placed_at LIMIT 3");
    assertCost(10, 20, 2, "SELECT id FROM orders WHERE status = 'new'");
  }

  @Test
  void aQueueTakesItsNextRowWithoutAScan() {
    assertCost(
        1,
        30,
        3,
        "UPDATE orders SET status = NULL WHERE id IN (SELECT id FROM orders WHERE status = 'new' ORDER BY placed_at LIMIT 1 FOR UPDATE SKIP LOCKED)");
    assertCost(
        1,
        30,
        3,
        "DELETE FROM orders WHERE id = (SELECT id FROM orders WHERE status = 'new' ORDER BY placed_at LIMIT 1 FOR UPDATE SKIP LOCKED)");
  }

  @Test
  void theConstraintsOfManyRowsAreCheckedTogether() {
    assertCost(1, 1, 1, "UPDATE customers SET name = '' WHERE id = 1");
    assertCost(
        900,
        901,
        2,
        "INSERT INTO orders SELECT 7000 + i, 1 + i, NULL, now() FROM generate_series(1, 900) i");
    assertCost(
        500,
        1_500,
        2,
        "INSERT INTO customers SELECT 5000 + 2 * i, '', 'c' || 1000 + i FROM generate_series(1, 500) i ON CONFLICT (lower(email)) DO UPDATE SET name = 'x'");
    assertCost(
        2,
        2,
        1,
        "MERGE INTO customers USING (VALUES (1400), (9999)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET name = 'm' WHEN NOT MATCHED THEN INSERT VALUES (k)");
  }
}
