package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import meridian.txn.ClientMessage;
import meridian.txn.Projection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the queries that let the servers count, or that read ahead.
@Tag("slow")
class CountsTest {
  private final Local local = new Local(1_000);
  private final Set<Projection> asked = ConcurrentHashMap.newKeySet();
  private Connection c;

  @BeforeEach
  void fill() throws SQLException {
    c = local.connect();
    each(
        c,
        "create table t(id int primary key, n int)",
        "create table totals(n bigint)",
        "insert into t select x, nullif(x % 3, 0) from generate_series(1, 12000) x",
        "analyze");
    local
        .transport()
        .lose(
            0,
            request -> {
              if (request instanceof ClientMessage.Read read) {
                read.ranges().forEach(range -> asked.add(range.projection()));
              }
              return false;
            },
            _ -> false);
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  private void assertCounts(String expected, boolean isOnServers, String query)
      throws SQLException {
    asked.clear();
    assertEquals(expected, rows(c, query), query);
    assertEquals(isOnServers, asked.contains(Projection.Plain.COUNT), query);
  }

  @Test
  void theServersCountOnlyWholeTables() throws SQLException {
    assertCounts("12000", true, "select count(*) from t");
    assertCounts("11500", false, "select count(*) from t where id > 500");
    assertCounts("8000", false, "select count(n) from t");
    assertCounts("4000", false, "select count(*) from t where n = 1");
    assertCounts("4000", false, "select count(*) filter (where n = 1) from t");
  }

  @Test
  void aLongScanReadsAheadInBothDirections() throws SQLException {
    assertEquals("72006000", rows(c, "select sum(id) from t"));
    assertTrue(asked.contains(Projection.Plain.SIZES));
    assertEquals("2", rows(c, "select id from t order by id desc offset 11998 limit 1"));
  }

  @Test
  void temporaryRowsAreNotAskedOfTheServers() throws SQLException {
    each(c, "create temporary table own as select id from t where id <= 4000");
    assertEquals("16000", rows(c, "select (select count(*) from t) + (select count(*) from own)"));
    assertEquals(
        "16000", rows(c, "select (select count(*) from t) + (select max(id + 0) from own)"));
  }

  @Test
  void aTransactionCountsItsOwnWritesAndValidatesTheCount() throws SQLException {
    each(c, "begin", "delete from t where id in (5, 6000)", "insert into t values (0, 0)");
    assertCounts("11999", true, "select count(*) from t");
    assertEquals(
        "11999",
        rows(
            c,
            "with gone as (delete from t where id = 7 returning 1) select (select count(*) from t) from gone"));
    each(c, "commit", "begin", "insert into totals select count(*) from t");
    try (Connection other = local.connect()) {
      each(other, "insert into t values (-1, 0)");
    }
    each(c, "commit"); // The validation fails, and the session repeats the transaction.
    assertEquals("11999", rows(c, "select n from totals"));
  }
}
