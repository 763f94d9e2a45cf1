package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// A view keeps the value of a subquery that reads no table.
class ConstantSubqueriesTest extends Cases {
  @Test
  void aViewDoesNotStoreNullInItsPlace() throws SQLException {
    run("create table t(n int)", "insert into t values (2)");
    for (String query :
        new String[] {
          "select (select 2)",
          "select n * (select 1) from t",
          "select n from t where n = (select 1 + 1 limit 1)",
          "select (select 2 union select 2)",
          "select (select (select 2))",
          "select max((select n)) from t",
          "select extract(day from (select date '2024-01-02'))",
          "select trim(both 'a' from (select 'a2'))",
          "select * from (select (select 2) m) s",
          "with w as (select (select 2) m) select m from w"
        }) {
      run("create view v(x) as " + query);
      gives("2", "select x from v");
      run("drop view v");
    }
  }
}
