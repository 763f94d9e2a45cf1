package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// Joins and subqueries that must not visit every row of one table for each row of another.
class JoinBoundsTest extends Cases {
  @Test
  void aSubqueryIsNotScannedForEachOuterRow() throws SQLException {
    run(
        "create table a(k int)",
        "create table b(k int, n int)",
        "insert into a select nullif(i, 1) from generate_series(1, 200) s(i)",
        "insert into b select nullif(i % 100, 0), i from generate_series(1, 200) s(i)");
    for (String query :
        new String[] {
          "select count(*) from a where exists (select 1 from b where b.k = a.k)",
          "select count((select max(n) from b where b.k = a.k + 0 and b.k < 150)) from a",
          "select count(s.k) from a left join (select k, sum(n) from b group by k) s on s.k = a.k"
        }) {
      gives("98", query);
      String plan = Local.rows(c, "explain analyze " + query);
      assertTrue(plan.matches(".*Seq Scan on b [^;]* loops=1\\).*"), plan);
    }
    gives(
        "99",
        "select count(*) from a where exists (select 1 from b where b.k is not distinct from a.k)");
    gives(
        "2",
        "select count(*) from a where exists (select 1 from b where b.k in (2, 3) and b.k = a.k)");
  }

  @Test
  void aCharFindsEveryVarcharThatAddsBlanks() throws SQLException {
    run(
        "create table p(n int primary key, k char(5))",
        "create table t(id int primary key, v varchar(9))",
        "insert into p values (1, 'b'), (2, 'a'), (3, 'a  b')",
        "insert into t values (1, 'a'), (2, 'a '), (3, 'a  '), (4, 'b '), (5, 'a  b')");
    for (String index : new String[] {"id", "v", "v, id"}) {
      run("create unique index i on t(" + index + ")");
      gives("15", "select sum(id) from p left join t on v = k");
      gives("6", "select sum(id) from p left join t on v = k where n = 2");
      gives("15", "select sum((select sum(id) from t where v = k)) from p");
      gives("15", "select sum(id) from p left join t on v in (k, k)");
      gives("15", "select sum(id) from t where v in (select k from p)");
      gives("15", "select sum((select sum(id) from t where v = k and v >= 'a')) from p");
      gives("3", "select sum(id) from p left join t on (v, id) in ((k, 2), (k, 1))");
      run("drop index i");
    }
  }

  @Test
  void aJoinedWindowIsComputedOnce() throws SQLException {
    run("set statement_timeout = '30s'"); // computing it per row takes many minutes
    String ranked =
        "select x % 10000 k, x, row_number() over (partition by x % 10000 order by x desc) r from generate_series(1, 20000) x";
    for (String joined :
        new String[] {"(%s) s on r = 1 and", "(select * from (%s) w where r = 1) s on"}) {
      gives(
          "9999 10001",
          "select count(k), min(s.x) from generate_series(1, 20000) a(x) left join "
              + joined.formatted(ranked)
              + " s.k = a.x");
    }
  }

  @Test
  void keptRowsDoNotOutliveTheirStatement() throws SQLException {
    run("create table t(k int)", "insert into t values (1), (2), (3), (4)");
    try (var insert =
        c.prepareStatement(
            "insert into t select k + 4 from t a where not exists (select 1 from t b where b.k = a.k + 4)")) {
      insert.addBatch();
      insert.addBatch();
      insert.executeBatch();
      insert.executeUpdate();
    }
    gives("16 16", "select count(*), max(k) from t");
  }

  @Test
  void aValueOutsideTheRangeVisitsNoRows() throws SQLException {
    run(
        "create table a(k int)",
        "create table b(k int)",
        "insert into a select nullif(i % 100, 0) * nullif(i % 2, 0) from generate_series(1, 200) s(i)",
        "insert into b select i from generate_series(1, 200) s(i)");
    for (String range : new String[] {"b.k < 10", "b.k > 90", "b.k between 41 and 50"}) {
      String query = "select count(b.k) from a left join b on b.k = a.k and " + range;
      gives("10", query);
      String plan = Local.rows(c, "explain analyze " + query);
      assertTrue(plan.contains("Hash Left Join") && !plan.contains("Join Filter"), plan);
    }
  }
}
