package meridian.harness.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import meridian.harness.cluster.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Rule L74 through SQL, whose cancellation needs real threads.
@Tag("slow")
@Timeout(300)
class CancelledLargeStatementIT {
  private static final String LOAD =
      "insert into %s select x, repeat('x', 100000) from generate_series(1, 110) x";

  @Test
  void rollbackToEndsTheWaitForAnotherLargeTransaction(@TempDir Path folder)
      throws IOException, InterruptedException, SQLException {
    try (var cluster = LocalCluster.start(folder, 1);
        Connection first = DriverManager.getConnection("jdbc:meridian://" + cluster.endpoints());
        Connection second = DriverManager.getConnection("jdbc:meridian://" + cluster.endpoints());
        Statement older = first.createStatement();
        Statement younger = second.createStatement()) {
      older.execute("create table own(id int primary key, note text)");
      older.execute("create table shared(id int primary key, note text)");
      first.setAutoCommit(false);
      second.setAutoCommit(false);
      older.execute(LOAD.formatted("own"));
      younger.execute(LOAD.formatted("shared"));

      older.execute("savepoint s");
      older.execute("set statement_timeout = '3s'");
      var cancelled =
          assertThrows(SQLException.class, () -> older.execute("select count(*) from shared"));
      assertEquals("57014", cancelled.getSQLState(), cancelled::toString);
      older.execute("rollback to s");
      older.execute("set statement_timeout = '20s'");
      older.execute("insert into own values (0, 'later')");
      first.commit();
      second.commit();

      try (ResultSet count = older.executeQuery("select count(*) from own")) {
        assertTrue(count.next());
        assertEquals(111, count.getInt(1));
      }
    }
  }
}
