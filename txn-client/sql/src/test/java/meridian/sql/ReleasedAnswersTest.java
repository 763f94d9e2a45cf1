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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replays statements that the driver of release 0.3.0 answered. Each line of the file has a
/// statement, that release's answer, and that of PostgreSQL 15: labels, JDBC types and rows. A
/// fourth field is the error with which the engine refuses the statement instead, or the answer of
/// a later release of PostgreSQL whose addition the engine accepts.
@Tag("slow")
class ReleasedAnswersTest {
  @Test
  void eachStatementHasPostgresAnswerOrIsRefused() throws IOException, SQLException {
    var wrong = new ArrayList<String>();
    try (var local = new Local(100);
        Connection connection = local.connect()) {
      for (String line : Files.readAllLines(Path.of("src/test/resources/released-answers.tsv"))) {
        String[] fields = line.split("\t", -1);
        if (fields.length == 1) {
          Local.each(connection, line);
          continue;
        }
        String answer = answer(connection, fields[0]);
        // A statement that both answered must keep working.
        boolean mayBeRefused = fields[1].startsWith("error") || fields[2].startsWith("error");
        if (!answer.equals(fields[fields.length - 1])
            && !(mayBeRefused && answer.equals("error 0A000"))) {
          wrong.add(fields[0] + ": " + answer + " instead of " + fields[2]);
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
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
      return "error " + refused.getSQLState();
    } finally {
      connection.rollback();
    }
  }
}
