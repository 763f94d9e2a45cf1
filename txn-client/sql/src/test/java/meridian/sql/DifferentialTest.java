package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the same random statements on the store and on H2's own tables. Results and errors must
/// match, for any page size and replica lag.
///
/// `-Ddifferential.first=SEED -Ddifferential.seeds=COUNT` runs other seeds.
@Tag("slow")
class DifferentialTest {
  private static final int STATEMENTS = 60;

  private int done;
  private int errors;

  @Test
  void answersAsH2DoesAlone() throws SQLException {
    long first = Long.getLong("differential.first", 1);
    long count = Long.getLong("differential.seeds", 200);
    var wrong = new ArrayList<String>();
    for (long seed = first; seed < first + count; seed++) {
      run(seed, wrong);
    }
    assertEquals(List.of(), wrong);
    assertTrue(errors < done / 2, errors + " errors in " + done + " statements test little");
  }

  private void run(long seed, List<String> wrong) throws SQLException {
    var random = new RandomStatements(seed);
    try (var local = new Local(1 + random.pick(7));
        Connection ours = local.connect();
        Connection plain = PlainH2.connect()) {
      local.transport().lagAndCatchUp(random.pick(3));
      var log = new ArrayList<String>();
      for (int i = 0; i < STATEMENTS; i++) {
        String sql = random.next(i);
        log.add(sql);
        String our = outcome(ours, sql);
        if (!our.startsWith("error")) {
          dropIndexesOfDroppedColumn(plain, sql);
        }
        String its = outcome(plain, sql);
        done++;
        errors += our.startsWith("error") ? 1 : 0;
        if (our.equals("error HYC00")
            && !its.startsWith("error")) { // Meridian refused the definition
          outcome(plain, "drop table if exists " + random.forgetLast() + " cascade");
        } else if (!isSame(our, its)) {
          wrong.add(
              "-Ddifferential.first=%d -Ddifferential.seeds=1, statement %d: %s\n  %s\n  not %s\n%s"
                  .formatted(seed, i, sql, our, its, String.join(";\n", log)));
          return;
        }
      }
    }
  }

  /// Meridian, like PostgreSQL, drops a composite index with any of its columns. H2 would refuse.
  private static void dropIndexesOfDroppedColumn(Connection plain, String sql) throws SQLException {
    if (!sql.contains(" drop column ")) {
      return;
    }
    try (Statement s = plain.createStatement()) {
      String query =
          "select distinct index_name from INFORMATION_SCHEMA.INDEX_COLUMNS where lower(column_name) = '%s'"
              .formatted(sql.substring(sql.lastIndexOf(' ') + 1));
      for (String index : Local.rows(s.executeQuery(query))) {
        s.execute("drop index " + index);
      }
    }
  }

  /// Returns whether two outcomes match. The plan determines which error occurs first and whether a
  /// text is converted at all, so those differences are ignored.
  private static boolean isSame(String our, String its) {
    return our.equals(its)
        || (our.startsWith("error") && its.startsWith("error"))
        || our.equals("error 22018")
        || its.equals("error 22018");
  }

  private static String outcome(Connection c, String sql) {
    try (Statement s = c.createStatement()) {
      if (!s.execute(sql)) {
        return "changed " + s.getUpdateCount();
      }
      List<String> rows = Local.rows(s.getResultSet());
      if (!sql.contains("order by")) {
        Collections.sort(rows);
      }
      return rows.toString();
    } catch (SQLException e) {
      return "error " + e.getSQLState();
    }
  }
}
