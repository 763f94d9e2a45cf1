package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// A recursive term adds an interval to a time from its previous step.
class RecursiveTimesTest extends Cases {
  private static final String MONTHS =
      "with recursive m(d) as (select timestamp '2024-01-31' union all"
          + " select d + interval '1 month' from m where d < '2024-03-01') ";

  @Test
  void aTimestampStepsByMonths() throws SQLException {
    gives("01-31;02-29;03-29", MONTHS + "select to_char(d, 'MM-DD') from m order by d");
    run("create view months as " + MONTHS + "select d from m");
    gives("3", "select count(*) from months");
  }

  @Test
  void aTimestampWithTimeZoneStepsByHours() throws SQLException {
    gives(
        "0;3600;7200",
        "with recursive m(d, n) as (select timestamptz '1970-01-01 05:00+05', 1 union all"
            + " select d + interval '1 hour', n + 1 from m where n < 3)"
            + " select extract(epoch from d)::int from m order by n");
  }

  @Test
  void aTimestampIsTruncatedBeforeEachStep() throws SQLException {
    gives(
        "01-31;02-01;03-01",
        MONTHS.replace("d + interval", "date_trunc('month', d) + interval")
            + "select to_char(d, 'MM-DD') from m order by d");
  }
}
