package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import meridian.sql.h2.BoundTypes;
import org.junit.jupiter.api.Test;

/// Replays statements whose answers were recorded from the driver of release 0.3.0: labels, JDBC
/// types and rows. An answer that has since been corrected follows the recorded one in the file.
class ReleasedAnswersTest {
  @Test
  void onlyListedAnswersHaveChanged() throws IOException, SQLException {
    var changed = new ArrayList<String>();
    try (var local = new Local(100);
        Connection connection = local.connect()) {
      for (String line : Files.readAllLines(Path.of("src/test/resources/released-answers.tsv"))) {
        String[] fields = line.split("\t", -1);
        if (fields.length == 1) {
          Local.each(connection, line);
          continue;
        }
        String answer = answer(connection, fields[0]);
        if (answer.startsWith("[")) {
          changed.addAll(BoundTypes.mismatches(connection, fields[0]));
        }
        if (!answer.equals(fields[fields.length - 1])) {
          changed.add(line + "\t" + answer);
        }
      }
    }
    changed.forEach(System.out::println);
    assertEquals(0, changed.size(), "changed answers, printed above");
  }

  private static String answer(Connection connection, String sql) throws SQLException {
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return statement.getUpdateCount() + " changed";
      }
      ResultSetMetaData columns = statement.getResultSet().getMetaData();
      var header = new ArrayList<String>();
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        header.add(columns.getColumnLabel(i) + " " + JDBCType.valueOf(columns.getColumnType(i)));
      }
      return (header + " " + Local.rows(statement.getResultSet()).stream().sorted().toList())
          .replace('\n', ' ');
    } catch (SQLException refused) {
      return "error " + refused.getMessage().lines().findFirst().orElse("");
    } finally {
      connection.rollback();
    }
  }
}
