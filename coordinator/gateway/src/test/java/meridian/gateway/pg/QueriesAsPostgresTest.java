package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.gateway.access.TestServer;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs files of statements on a gateway and on PostgreSQL, and compares the labels and rows. Row
/// order is ignored.
@Tag("slow")
class QueriesAsPostgresTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "queries.sql",
        "definitions.sql",
        "migrations.sql",
        "conventions.sql",
        "types.sql",
        "results.sql",
        "applications.sql"
      })
  void onlyTheMarkedStatementsAreRefused(String file) throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    var wrong = new ArrayList<String>();
    try (var server = new Postgres(programs.get());
        Connection theirs = server.connect();
        var gateway = new TestGateway();
        Connection ours = gateway.connect()) {
      for (String sql :
          Files.readAllLines(Path.of("src/test/resources/meridian/gateway/pg", file))) {
        List<String> our = answer(ours, sql);
        List<String> their = answer(theirs, sql);
        if (!our.getFirst().equals(sql.endsWith("-- refused") ? "0A000" : their.getFirst())) {
          wrong.add("%s%n  Meridian   %s%n  PostgreSQL %s".formatted(sql, our, their));
        }
      }
    }
    wrong.forEach(System.out::println);
    assertEquals(0, wrong.size(), "statements with an unexpected outcome, printed above");
  }

  @Test
  void executeGivesANullTheTypeOfItsParameter() throws IOException, SQLException {
    try (var gateway = new TestGateway();
        Connection ours = gateway.connect("&preferQueryMode=simple");
        Statement statement = ours.createStatement()) {
      statement.execute("prepare p(date) as select $1");
      assertEquals(
          "date", statement.executeQuery("execute p(null)").getMetaData().getColumnTypeName(1));
    }
  }

  @Test
  void anErrorHasItsPositionInTheClientsMessage() throws IOException, SQLException {
    try (var gateway = new TestGateway();
        Connection ours = gateway.connect("&preferQueryMode=simple")) {
      assertEquals(
          List.of("42703", "ERROR: column \"missing\" does not exist\n  Position: 32"),
          answer(ours, "select 'é';  SELECT /* x */ 1, Missing"));

      assertEquals("0A000", answer(ours, "select '(1,2)'::point").getFirst());
    }
  }

  @Test
  void aDeferredKeyIsCheckedByTheCommit() throws IOException, SQLException {
    try (var gateway = new TestGateway();
        Connection ours = gateway.connect();
        Statement statement = ours.createStatement()) {
      statement.execute("create table t(a int primary key deferrable initially deferred)");
      assertNull(statement.getWarnings());
      ours.setAutoCommit(false);
      statement.execute("insert into t values (1), (1)");
      assertEquals("23505", assertThrows(SQLException.class, ours::commit).getSQLState());
    }
  }

  @Test
  void aGrantToPublicWarnsThatItChangesNothing(@TempDir Path directory) throws Exception {
    try (var server = new TestServer(directory);
        var gateway = new TestGateway(server.callers());
        Connection ours = gateway.connect();
        Statement statement = ours.createStatement()) {
      statement.execute("create table t(a int)");
      statement.execute("grant select on t to public");
      assertTrue(String.valueOf(statement.getWarnings()).contains("no privileges were changed"));
      assertEquals("0LP01", answer(ours, "grant select on t to ada").getFirst());
      assertEquals("0A000", answer(ours, "revoke all on schema public from ada").getFirst());
    }
  }

  /// Returns the text to compare, followed by the message of any error.
  private static List<String> answer(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return List.of(statement.getUpdateCount() + " changed");
      }
      ResultSet result = statement.getResultSet();
      var rows = new ArrayList<String>();
      while (result.next()) {
        var row = new ArrayList<String>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          row.add(result.getMetaData().getColumnLabel(i) + "=" + result.getString(i));
        }
        rows.add(row.toString());
      }
      return List.of(rows.stream().sorted().toList().toString());
    } catch (SQLException refused) {
      return List.of(refused.getSQLState(), refused.getMessage());
    }
  }
}
