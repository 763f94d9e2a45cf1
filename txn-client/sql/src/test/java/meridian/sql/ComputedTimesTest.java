package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// The fractional seconds of the columns that CREATE TABLE AS makes.
class ComputedTimesTest extends Cases {
  @Test
  void aSumKeepsItsFractionAndACopyItsType() throws SQLException {
    String query = "select at, at + interval '0.5 second' later from t";
    run("create table t(at timestamp(0))", "insert into t values ('2024-03-10 23:59:59')");
    for (String source : new String[] {query, "select * from (%s) s".formatted(query)}) {
      run("create table c as " + source, "update c set at = later");
      gives("2024-03-10 23:59:59.5", "select later from c");
      gives("2024-03-11 00:00:00", "select at from c");
      run("drop table c");
    }
  }
}
