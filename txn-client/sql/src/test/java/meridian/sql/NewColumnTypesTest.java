package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// Tests that expressions in the checks and generated columns of CREATE TABLE evaluate as they do
/// in a query.
class NewColumnTypesTest extends Cases {
  @Test
  void aCheckIgnoresThePaddingOfItsList() throws SQLException {
    run(
        "create table t(a char(3) check (a in ('x ', 'y')), b char(3) check (b not in ('x ', 'y')))",
        "insert into t values ('x', 'z')");
    fails("23514", "", "insert into t values ('x', 'x')");
  }

  @Test
  void nullIfBesideAFractionIsNumeric() throws SQLException {
    run(
        "create table t(a int, b int, q numeric(5, 2) generated always as (a / nullif(b, 0.0)) stored)",
        "insert into t(a, b) values (1, 2)");
    gives("0.50", "select q from t");
  }

  @Test
  void aDateKeepsTheTimeOfADifference() throws SQLException {
    run(
        "create table t(d date, a timestamp(0), b timestamp without time zone,"
            + " e timestamp generated always as (d + (b - a)) stored)",
        "insert into t(d, a, b) values ('2024-01-31', '2020-01-01', '2020-01-01 06:00:00')");
    gives("2024-01-31 06:00:00", "select e from t");
  }
}
