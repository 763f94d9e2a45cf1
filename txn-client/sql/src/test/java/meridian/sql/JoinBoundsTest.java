package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Joins in memory whose column also has a range condition.
class JoinBoundsTest extends Cases {
  @Test
  void aValueOutsideTheRangeVisitsNoRows() throws SQLException {
    run(
        "create table a(k int)",
        "create table b(k int)",
        "insert into a select nullif(i % 100, 0) * nullif(i % 2, 0) from generate_series(1, 200) s(i)",
        "insert into b select i from generate_series(1, 200) s(i)");
    for (String range : new String[] {"b.k < 10", "b.k > 90", "b.k between 41 and 50"}) {
      String query = "select count(b.k) from a left join b on b.k = a.k and " + range;
      gives("10", query);
      try (var statement = c.createStatement()) {
        String plan = Local.rows(statement.executeQuery("explain analyze " + query)).getFirst();
        assertTrue(plan.contains("IN_MEMORY_BY_k"), plan);
        assertTrue(
            Pattern.compile("scanCount: (\\d+)")
                    .matcher(plan)
                    .results()
                    .mapToInt(count -> Integer.parseInt(count.group(1)))
                    .max()
                    .orElseThrow()
                < 2_000,
            plan);
      }
    }
  }
}
