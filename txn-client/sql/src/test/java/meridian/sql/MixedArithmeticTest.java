package meridian.sql;

import java.sql.SQLException;
import java.time.LocalDate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Chains of operators on values of several types.
class MixedArithmeticTest extends Cases {
  @BeforeEach
  void create() throws SQLException {
    run(
        "create table t(i int primary key, n numeric(4, 2), d date, ts timestamp)",
        "insert into t values (2, 1.5, '2024-01-01', '2024-01-01 06:00:00')");
  }

  @Test
  void aFractionOfAMonthBecomesDays() throws SQLException {
    gives("2024-02-16 00:00:00", "select d + ? * interval '1 month' from t", 1.5);
    gives("2024-03-01 00:00:00", "select d + ? * interval '1 month' from t", 2);
    run("create view v as select max(d) + interval '1 month' * sum(n) x from t");
    gives("2024-02-16 00:00:00", "select * from v");
  }

  @Test
  void aRateTimesTheDaysUntilAParameterIsNotTruncated() throws SQLException {
    LocalDate today = LocalDate.of(2024, 1, 4);
    gives("4.50", "select n * (? - d) from t", today);
    gives("1.5", "select round((coalesce(?, d) - d) / 2.0, 1) from t", today);
    gives("4.5", "select (? - d) * ? from t", today, 1.5);
    gives("4.50", "select n * late from (select n, ? - d late from t) s", today);
    gives("4.50", "select n * (?::date - d) from t", today);
    gives("3", "select (i * (? - d) / 2)::int from t", today);
  }

  @Test
  void aViewKeepsTheTimeOfDayOfALongerSum() throws SQLException {
    run(
        "create view v as select d + 2 * (ts + interval '1 day' - d) a,"
            + " d + interval '1' month + -interval '1 hour' b from t");
    gives("2024-01-03 12:00:00 2024-01-31 23:00:00", "select * from v");
  }

  @Test
  void aDifferenceOfTimesHasNoMonths() throws SQLException {
    String half = "ts + ((ts + interval '1 month') - ts) / 2";
    gives("2024-01-16 18:00:00", "select " + half + " from t");
    run("alter table t add check (" + half + " > ts)");
  }

  @Test
  void aLeadingSignBelongsToTheFirstSummand() throws SQLException {
    gives("2023-12-30 01:00:00", "select distinct on (i) -i + d + interval '1 hour' from t");
    gives("2024-01-02 05:00:00", "select -interval '1 hour' + ts + interval '1 day' from t");
  }

  @Test
  void constantsKeepTheDigitsOfTheirQuotient() throws SQLException {
    gives("1.333333333333", "select (2::float8 / 1.5)::numeric(20, 12)");
    gives("0.428571428571", "select (3::smallint / (sqrt(4) + 5.0))::numeric(20, 12)");
    gives("1", "select (2::double precision::int + 1::bigint) / 2");
    gives("0.428571428571", "select (2::float8 * 1.5 / 7::smallint)::numeric(20, 12)");
    gives(
        "t", "select case when interval '1 day' > interval '1 hour' then 1 else 2.5 end / 2 = 0.5");
  }
}
