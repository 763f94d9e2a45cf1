package meridian.sql;

import java.math.BigDecimal;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that interval arithmetic keeps all fields of its result.
class ComputedIntervalsTest extends Cases {
  @BeforeEach
  void fill() throws SQLException {
    run(
        "create table t(n int, f float8, d date, a timestamp, b timestamp, at time)",
        "insert into t values (6, 6, '2024-01-31', '2020-01-01', '2020-01-01 06:00:00', '06:00')");
  }

  @Test
  void aDateKeepsTheTimeOfAComputedInterval() throws SQLException {
    for (String interval :
        new String[] {
          "(n * interval '1 hour')",
          "(f * interval '1 hour')",
          "n * 1 * interval '1 hour'",
          "(interval '6 hours')",
          "(b - a)",
          "(date_trunc('hour', b) - a)",
          "(select sum(b - a) from t)",
          "case when n = 6 then interval '6 hours' else interval '1 day' end",
          "interval '1' day / 4",
          "0.25 * interval '1' day"
        }) {
      gives("2024-01-31 06:00:00", "select d + %s from t".formatted(interval));
      gives("2024-01-31 06:00:00", "select %s + d from t".formatted(interval));
      gives(
          "2024-01-30 18:00:00", "select d - i from (select d, %s i from t) s".formatted(interval));
    }
    gives("2024-01-31 01:30:00", "select d + (? * interval '1 minute') from t", 90);
    gives("2024-02-06 00:00:00", "select d + (n * interval '1' day) from t");
  }

  @Test
  void aDatePlusADifferenceOfTimesKeepsTheTime() throws SQLException {
    gives("2024-01-31 06:00:00", "select d + (at - time '00:00:00') from t");
    gives("2024-01-31 00:00:00", "select d + (at - at) from t");
    gives("2024-01-31 06:00:00", "select d::timestamp + (at - time '00:00:00') from t");
  }

  @Test
  void aStandardIntervalKeepsAFractionOfItsLastField() throws SQLException {
    String sum = "select a + %s from t";
    gives("2020-01-01 00:15:00", sum.formatted("interval '1' hour / 4"));
    gives("2020-01-01 00:01:30", sum.formatted("f / 4 * interval '1' minute"));
    gives("2020-01-01 06:30:00", sum.formatted("(interval '1 02' day to hour) * 0.25"));
    gives("2020-01-02 12:00:00", sum.formatted("? * interval '1' day"), new BigDecimal("1.5"));
  }

  @Test
  void extractCarriesAStandardIntervalIntoHoursAndYears() throws SQLException {
    gives("1", "select extract(hour from n * interval '15' minute) from t");
    gives("30", "select extract(minute from interval '90' minute)");
    gives("1", "select extract(minute from ? * interval '1' second)", 90);
    gives("1", "select extract(year from n * interval '3' month) from t");
    gives("6", "select extract(month from n * interval '3' month) from t");
  }
}
