package meridian.sql;

import java.math.BigDecimal;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// A parameter that forms a column of a query, or a result of a CASE, keeps its value's type.
class ParameterColumnsTest extends Cases {
  private static final BigDecimal HALF = new BigDecimal("0.5");

  @Test
  void bytesAreStoredUnchanged() throws SQLException {
    run("create table t(id int primary key, b bytea)");
    run("insert into t(id) values (1), (2)");
    String stored = "select encode(b, 'hex') from t order by id";
    gives(
        "2 changed",
        "update t set b = v.b from (values (?, ?), (?, ?)) v(id, b) where t.id = v.id",
        1,
        new byte[] {0, -1},
        2,
        new byte[] {-61, 40});
    gives("00ff;c328", stored);
    gives(
        "2 changed",
        "update t set b = case when id = 1 then ? else ? end",
        new byte[] {-2},
        new byte[] {-128});
    gives("fe;80", stored);
    gives(
        "1 changed",
        "merge into t using (values (?, ?)) v(id, b) on t.id = v.id when matched then update set b = v.b",
        1,
        new byte[] {-3});
    gives("fd;80", stored);
  }

  @Test
  void numbersInValuesCompareAsNumbers() throws SQLException {
    gives("10", "select max(x) from (values (?), (?)) v(x)", 9, 10);
    gives(
        "11", "with v(x, y) as (values (?, ?), (?, ?)) select x from v where x > y", 9, 10, 11, 2);
  }

  @Test
  void aFractionBesideAnIntegerIsNotRounded() throws SQLException {
    gives("0.5", "select min(x) from (values (?), (1)) v(x)", HALF);
    gives("0.5", "select min(x) from (select 1 n, ? x union all select 2, 1) v", HALF);
    gives("0.5", "select min(x) from (select 1 x union all select distinct ?) v", HALF);
    gives(
        "0.5",
        "select min(x) from (select distinct on (n) ? x from (values (1)) s(n) union all select 1) v",
        HALF);
  }
}
