package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// `generate_series` has the same rows in every position.
class SeriesTest extends Cases {
  @Test
  void minAndMaxAreMembers() throws SQLException {
    String extremes = "select min(n), max(n), count(*) from generate_series(%s) s(n)";
    gives("1 9 3", extremes.formatted("1, 10, 4"));
    gives("-6 6 4", extremes.formatted("6, -7, -4"));
    gives("1 1 1", extremes.formatted("1, 2, 5"));
    gives("null null 0", extremes.formatted("2, 1, 5"));
    gives("1 9 3", extremes.formatted("?, ?, ?"), 1, 10, 4);
    run(
        "create table t as select max(n) n from generate_series(1, 10, 4) s(n)",
        "create view v as select max(n) n from generate_series(1, 10, 4) s(n)",
        "insert into t values ((select max(n) from generate_series(1, 10, 4) s(n)))");
    gives("9;9", "select n from t");
    try (Connection other = local.connect()) {
      assertEquals("9", Local.rows(other, "select n from v"));
    }
  }

  @Test
  void subqueriesInTheBoundsAreEvaluated() throws SQLException {
    run(
        "create table j(v jsonb)",
        "insert into j values ('{\"a\":1,\"b\":2}'), ('{\"b\":2,\"a\":1}')");
    String series = "select n from generate_series(1, (%s)) s(n)";
    gives("1;2;3", series.formatted("select max(m) from generate_series(1, 4, 2) t(m)"));
    gives("1", series.formatted("select count(*) from (select distinct v from j) d"));
  }

  @Test
  void conditionsSelectMembers() throws SQLException {
    gives("-1;2;5", "select n from generate_series(-7, 9, 3) s(n) where n between -3.5 and 7.4");
    gives("2;-2", "select n from generate_series(6, -7, -4) s(n) where n between -5 and 5");
    gives("", "select n from generate_series(1, 10, 4) s(n) where n between 2 and 4");
    gives("1;2", "select n from generate_series(1, 2) s(n) where n < 1e30");
    gives("", "select n from generate_series(1, 3) s(n) where n is null");
  }

  @Test
  void aSeriesDoesNotOverflow() throws SQLException {
    long max = Long.MAX_VALUE;
    gives(
        (max - 2) + ";" + max,
        "select n from generate_series(%d, %d, 2) s(n) limit 5".formatted(max - 2, max));
    gives(
        "%d;0;%d".formatted(max, -max),
        "select n from generate_series(%d, %d, %d) s(n) limit 5".formatted(max, -max, -max));
    gives("", "select n from generate_series(-5, 10, 4) s(n) where n >= " + max + " limit 1");
    gives("", "select n from generate_series(10, -5, -4) s(n) where n <= " + -max + " limit 1");
  }

  @Test
  void parametersAreTreatedLikeOtherBounds() throws SQLException {
    String series = "select n from generate_series(1, ?) s(n)";
    gives("1;2", series, 2);
    gives("", series, (Object) null);
    gives("1;2", series, new BigDecimal("2.5"));
  }
}
