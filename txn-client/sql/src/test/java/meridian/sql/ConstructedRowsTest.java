package meridian.sql;

import java.math.BigDecimal;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// Subqueries within `VALUES` and `unnest` after FROM.
class ConstructedRowsTest extends Cases {
  /// A subquery whose correct value is 9.
  private static final String NINE = "(select max(m) from generate_series(1, 10, 4) s(m))";

  @Test
  void subqueriesInRowsHaveTheirValues() throws SQLException {
    gives("9", "select n from (values (%s)) v(n)".formatted(NINE));
    gives("9;2", "select n from (values (%s), (2)) v(n)".formatted(NINE));
    gives("9;2", "select n from unnest(array[%s, 2]) u(n)".formatted(NINE));
    run(
        "create table t(n int)",
        "insert into t select n from unnest(array[%s]::int[]) u(n)".formatted(NINE));
    gives("9", "select n from t");
  }

  @Test
  void anArrayOfASubqueryHasItsType() throws SQLException {
    run("create table t(n int)", "insert into t values (1), (2)");
    String untyped = "unnest(array(select n from t)) u(m)";
    gives("1;2", "select m from " + untyped);
    gives("2", "select max(m) from " + untyped);
    gives("1;2", "select n from t where n in (select m from %s)".formatted(untyped));

    String typed = "unnest(array(select n from t)::int[]) u(m)";
    gives("2", "select max(m) from " + typed);
    gives("1;2", "select n from t where n in (select m from %s) order by n".formatted(typed));
    gives("7", "select max(m) from unnest(array[3, 7]) u(m)");
    gives("10", "select max(m) from unnest(array[?, ?]) u(m)", 10, 2);
  }

  @Test
  void aVolatileFunctionIsNotEvaluatedForEachRowOfAJoin() throws SQLException {
    String draw = "unnest(array[random()]::float8[]) u(m)";
    String join = "select count(distinct m) from generate_series(1, 3) s(n) left join %s on true";
    gives("1", "select count(distinct m) from " + draw);
    gives("1", join.formatted(draw));
    gives("1", join.formatted("generate_series((random() * 999)::int, 999, 1000) u(m)"));
  }

  @Test
  void aStatementWithoutTablesUnnestsAComputedArray() throws SQLException {
    String computed = "unnest(array[1 + 1, 10]) u(m)";
    gives("2;10", "select m from " + computed);
    gives("10", "select max(m) from " + computed);
    gives("t", "select 2 in (select m from %s)".formatted(computed));
    gives("10", "select max(m) from unnest(array[? + 1, 10]) u(m)", 1);
    gives("1 changed", "create table counted as select count(m) n from " + computed);
    run("create table t(n int)");
    gives("10", "select max(m) from unnest(array[1 + 1, 10]::int[]) u(m)");
  }

  @Test
  void aComputedArrayKeepsItsTypeInSubqueriesAfterFrom() throws SQLException {
    String rows = "(select m from unnest(array[1 + 1, 10]) u(m))";
    gives("10", "select max(m) from %s s".formatted(rows));
    gives("10", "select max(m) from (select * from %s s) z".formatted(rows));
    gives("10", "with w as %s select max(m) from w".formatted(rows));
    gives("0 changed", "create view v as select m || '' x from %s s".formatted(rows));
    run("create table t(n int)");
    gives("10", "insert into t select max(m) from %s s returning n".formatted(rows));
    gives("10", "select max(m) from %s s".formatted(rows.replace("10]", "10]::int[]")));
  }

  @Test
  void anArrayParameterHasTheTypeOfItsValues() throws SQLException {
    run("create table t(id int primary key, s text)");
    String insert = "insert into t select * from unnest(?, ?)";
    gives("2 changed", insert, new Integer[] {10, 9}, new String[] {"a", null});
    gives("0 changed", insert, new Integer[0], new String[0]);
    Object keys = new Integer[] {10, 9, 8};
    gives("8;9;10", "select k from unnest(?) u(k) order by k", keys);
    gives("9;10", "select id from t join unnest(?) u(k) on id = k order by id", keys);
  }

  @Test
  void aRemainderKeepsTheFractionOfAParameterAmongIntegers() throws SQLException {
    var fraction = new BigDecimal("2.5");
    gives("0.5", "select n % 2 from (values (1), (?)) v(n) where n > 2", fraction);
    gives("0.5", "select mod(max(n), 2) from (select 1 n union all select ?) v", fraction);
  }
}
