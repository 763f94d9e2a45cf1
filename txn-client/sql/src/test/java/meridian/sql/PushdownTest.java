package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that an outer condition only filters the result of a subquery or a view, without changing
/// how it is computed.
class PushdownTest extends Cases {
  /// Queries that each return the rows 1 and 2.
  private static final List<String> QUERIES =
      List.of(
          "select a from t union select a from t order by 1 limit 2",
          "(select a from t union select a from t order by 1 limit 2)",
          "(select a from t union select a from t) order by 1 limit 2",
          "((select a from t) intersect (select a from t)) order by 1 fetch first 2 rows only",
          "(table t union table t order by 1 limit 2) except select 9",
          "with w as (select a from t) select a from w except select 9 order by 1 limit 2",
          "select distinct on (a < 2) a from t order by a < 2, a",
          "select a from (select a, row_number() over (order by a) n from t) u where n < 3",
          "select min(a) a from t group by a > 1");

  @BeforeEach
  void fill() throws SQLException {
    run("create table t(a int primary key)", "insert into t values (1), (2), (3), (4)");
  }

  @Test
  void aSubqueryKeepsItsRows() throws SQLException {
    for (String query : QUERIES) {
      gives("2", "select a from (%s) s where a >= ?".formatted(query), 2);
      gives("2", "with s as (%s) select a from s where a >= 2".formatted(query));
      gives("2", "select count(s.a) from (t left join (%s) s on s.a = t.a)".formatted(query));
      gives("0 changed", "delete from t using (%s) s where s.a = t.a and s.a = 3".formatted(query));
    }
  }

  @Test
  void aViewKeepsItsRows() throws SQLException {
    for (String query : QUERIES) {
      run("create view v as " + query);
      assertEquals("2", Local.rows(c, "select a from v where a >= 2"), query);
      try (Connection other = local.connect()) {
        assertEquals("2", Local.rows(other, "select a from v where a >= 2"), query);
      }
      run("drop view v");
    }
  }

  @Test
  void aLimitedSubqueryMayRepeatTheValuesOfAnIndex() throws SQLException {
    run("create table u(a int, b int, primary key(a, b))", "insert into u values (1, 1), (2, 1)");
    gives("1", "select a from u where a in (select b from u limit ?)", 2);
  }

  @Test
  void aLimitOfARecursiveQueryIsRefused() {
    fails(
        "0A000",
        "LIMIT in a recursive query",
        "with recursive r(n) as (select 1 union all select n + 1 from r where n < 9 limit 3) table r");
  }
}
