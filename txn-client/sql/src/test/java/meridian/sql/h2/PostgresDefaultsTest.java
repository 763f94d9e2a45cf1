package meridian.sql.h2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import meridian.sql.Local;
import meridian.sql.SqlSession;
import meridian.sql.h2.function.TextFunctions;
import meridian.sql.h2.operator.JoinMemoryBudget;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Compares the defaults of a gateway session with those of a JDBC session.
@Isolated
class PostgresDefaultsTest {
  @AutoClose private final Local store = new Local(100);

  private Connection gatewaySession() throws SQLException {
    Connection connection = store.connect();
    connection.unwrap(SqlSession.class).engine().usePostgresDefaults(TextFunctions.class);
    return connection;
  }

  @Test
  void onlyAGatewaySessionHasPostgresDefaults() throws SQLException {
    try (Connection jdbc = store.connect()) {
      Local.each(
          jdbc,
          "create table t(id int primary key, n int unique, j json)",
          "insert into t(id, n) values (1, null), (2, 5)",
          "create view lowest as select id::text as name from t order by n limit 1");
      try (Connection gateway = gatewaySession()) {
        assertEquals("1", Local.rows(jdbc, "select * from lowest"));
        assertEquals("2", Local.rows(gateway, "select * from lowest"));
        assertEquals("22018", Local.state(gateway, "update t set j = 'plain'"));
        Local.each(jdbc, "update t set j = 'plain'");
      }
    }
  }

  @Test
  void gatewaySessionsShareOneBudgetForJoinsAndReturnWhatTheyTake() throws SQLException {
    String join = "select count(*) from t a join t b on a.n = b.n";
    try (Connection jdbc = store.connect();
        Connection gateway = gatewaySession()) {
      Local.each(
          jdbc,
          "create table t(id int primary key, n int)",
          "insert into t select n, n from generate_series(1, 200) s(n)");
      assertEquals("200", Local.rows(gateway, join));
      JoinMemoryBudget.SHARED.reserve(JoinMemoryBudget.BYTES_MAX - 1);
      try {
        assertEquals("53200", Local.state(gateway, join + " where a.id > 0"));
        assertTrue(JoinMemoryBudget.SHARED.hasCapacity());
        assertEquals("200", Local.rows(jdbc, join));
      } finally {
        JoinMemoryBudget.SHARED.release(JoinMemoryBudget.BYTES_MAX - 1);
      }
    }
  }

  @Test
  void anArrayLiteralMayBeInParentheses() throws SQLException {
    try (Connection jdbc = store.connect()) {
      assertEquals("2", Local.rows(jdbc, "select cardinality(('{a,b}')::varchar[])"));
    }
  }
}
