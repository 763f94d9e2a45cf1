package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Joins in which neither side of the equality is a column.
@Tag("slow")
class ExpressionJoinsTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Local local = new Local(1_000);
  private final Connection c = local.connect();

  ExpressionJoinsTest() throws SQLException {}

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  /// Each comparison allocates its texts, so the bytes count the compared pairs.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set k = u.id from u where lower(t.s) = lower(u.s)",
        "update u set k = t.id from t where t.s = upper(u.s)",
        "update t set k = w.k from u join u w on w.id = u.id where lower(t.s) = lower(u.s)",
        "update t set k = 1 from (select max(s) s from u group by id) v"
            + " where lower(t.s) = lower(v.s) returning v.s",
        "update t set k = g from generate_series(1, 4000) g where t.s || '' = 'T' || g returning g",
        "delete from t using u where lower(t.s) = lower(u.s) and t.id > 0",
        "delete from t using (select max(s) s from u group by id) v where lower(t.s) = lower(v.s)",
        "merge into t using u on lower(t.s) = lower(u.s) when matched then update set k = 1",
        "select count(u.id) from t left join u on lower(t.s) = lower(u.s)"
      })
  void fourTimesTheRowsCostFarLessThanSixteenTimesTheWork(String sql) throws SQLException {
    long small = bytes(1_000, sql);
    long large = bytes(4_000, sql);
    assertTrue(large < 6 * small, small + " and " + large + " bytes");
  }

  private long bytes(int rows, String sql) throws SQLException {
    fill(rows);
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try (Statement s = c.createStatement()) {
      if (sql.startsWith("select")) {
        assertEquals(String.valueOf(rows), rows(c, sql));
      } else {
        assertEquals(rows, s.execute(sql) ? rows(s.getResultSet()).size() : s.getUpdateCount());
      }
    }
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  private void fill(int rows) throws SQLException {
    each(
        c,
        "drop table if exists t, u",
        "create table t(id int primary key, s text, k int)",
        "create table u(id int, s text, k int)",
        "insert into t select x, 'T' || x, nullif(x % 50, 7) from generate_series(1, "
            + rows
            + ") x",
        "insert into u select id, lower(s), k from t");
  }

  /// `IS TRUE` hides the equality from the lookup, so the second query compares every pair.
  @Test
  void aLookupFindsTheRowsThatComparingEveryPairFinds() throws SQLException {
    fill(200);
    each(c, "update u set s = id::text where id % 3 = 0");
    for (String query :
        List.of(
            "select sum(t.id * u.id), count(*) from t left join u on (t.k + 1 = u.k * 2)#",
            "select sum(t.id * u.id) from t, u where (t.k * 1.0 = u.k + 0)# and u.id > 20",
            "select sum(u.id) from t, u where (t.id + 0 = case when u.s not like 't%' then u.s::int end)#",
            "select sum(u.id) from t left join u on u.id < 9 where (t.k + 0 = u.k + 0)#",
            "select count(*) from t left join u on (t.k + 0 = u.k + 0)# where u.id is null",
            "select sum((select max(id) from u where (u.k + t.k = t.id + 0)#)) from t",
            "select sum(n) from t, lateral (select count(*) n from t a, u"
                + " where (a.k + 0 = u.k + t.id)#) q where t.id < 4",
            "select sum(n) from t, lateral (select count(*) n from t a where exists (select 1 from"
                + " (select distinct k + t.id k from u) v where (v.k + 0 = a.id + 0)#)) q"
                + " where t.id < 4")) {
      assertEquals(rows(c, query.replace("#", " is true")), rows(c, query.replace("#", "")), query);
    }
  }

  @Test
  void eachExecutionSeesItsOwnParametersAndRows() throws SQLException {
    fill(200);
    String sql = "update t set k = t.k + 1 from u where t.k + t.id * 100 + ? = u.id * 100 + u.k";
    assertTrue(rows(c, "explain " + sql.replace("?", "0")).contains("Hash Join"));
    try (PreparedStatement s = c.prepareStatement(sql)) {
      for (int offset : List.of(0, 0, -1)) {
        s.setInt(1, offset);
        s.addBatch();
      }
      int[] counts = s.executeBatch();
      assertEquals(List.of(196, 0, 196), List.of(counts[0], counts[1], counts[2]));
    }
  }
}
