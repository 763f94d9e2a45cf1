package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.gateway.access.TestServer;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the functions, triggers and DO blocks of `programs.sql` with PostgreSQL's.
@Tag("slow")
class ProgramsTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void throughAGateway(boolean isReadCommitted) throws Exception {
    try (var gateway = new TestGateway(TestGateway.inMemory(), isReadCommitted);
        Connection connection = gateway.connect(isReadCommitted ? "" : "&preferQueryMode=simple")) {
      compare(connection);
    }
  }

  @Test
  void throughTheDriver() throws Exception {
    try (var local = new Local(2);
        Connection connection = local.connect()) {
      compare(connection);
    }
  }

  @Test
  void aHandlerCatchesALockThatIsNotAvailable(@TempDir Path folder) throws Exception {
    try (var server = new TestServer(folder);
        var gateway = new TestGateway(server.callers());
        Connection holder = gateway.connect();
        Connection other = gateway.connect()) {
      Local.each(
          holder,
          "create table room(id int primary key)",
          "insert into room values (1)",
          "create function is_free() returns boolean language plpgsql as $$ begin perform 1 from room where id = 1 for update nowait; return true; exception when lock_not_available then return false; end $$",
          "begin",
          "select 1 from room where id = 1 for update");
      assertEquals("f", Local.rows(other, "select is_free()"));
      Local.each(holder, "commit");
      assertEquals("t", Local.rows(other, "select is_free()"));
    }
  }

  private static void compare(Connection meridian) throws Exception {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    List<String> script = script();
    List<String> expected;
    try (var server = new Postgres(Postgres.programs().orElseThrow());
        Connection postgres = server.connect()) {
      expected = answers(postgres, script);
    }
    List<String> actual = answers(meridian, script);
    assertEquals(
        "",
        IntStream.range(0, script.size())
            .filter(i -> !expected.get(i).equals(actual.get(i)))
            .mapToObj(
                i ->
                    "%n%s%n  PostgreSQL: %s%n  Meridian:   %s"
                        .formatted(script.get(i), expected.get(i), actual.get(i)))
            .collect(Collectors.joining()));
  }

  private static List<String> script() throws IOException {
    try (InputStream in = ProgramsTest.class.getResourceAsStream("programs.sql")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("--"))
          .toList();
    }
  }

  private static List<String> answers(Connection connection, List<String> script)
      throws SQLException {
    var answers = new ArrayList<String>();
    for (String sql : script) {
      try (Statement statement = connection.createStatement()) {
        statement.setEscapeProcessing(false);
        answers.add(
            answer(statement, sql) + (!sql.matches("(drop|alter) .*") ? notices(statement) : ""));
      }
    }
    return answers;
  }

  private static String answer(Statement statement, String sql) {
    try {
      if (statement.execute(sql)) {
        return Local.rows(statement.getResultSet()).toString();
      }
      return sql.matches("(insert|update|delete|merge) .*") ? "" + statement.getUpdateCount() : "";
    } catch (SQLException failed) {
      return failed.getSQLState();
    }
  }

  private static String notices(Statement statement) throws SQLException {
    var messages = new StringBuilder();
    for (SQLWarning one = statement.getWarnings(); one != null; one = one.getNextWarning()) {
      messages.append(" | ").append(one.getMessage());
    }
    return messages.toString();
  }
}
