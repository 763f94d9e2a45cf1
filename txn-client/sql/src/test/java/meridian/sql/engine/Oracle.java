package meridian.sql.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Assumptions;

/// A temporary PostgreSQL 15 that answers queries. Its database has the engine's locale: the order
/// of C, and the character classes of Unicode.
final class Oracle implements AutoCloseable {
  private final Postgres server;
  private final Connection connection;
  private final Map<Integer, String> typeNames = new HashMap<>();
  private final List<String> notices = new ArrayList<>();
  private String zone = "UTC";
  private Instant time = Instant.EPOCH;

  /// What has been defined, for the server of release 18 that [#orLater] may start.
  private final List<String> definitions = new ArrayList<>();

  private Optional<Oracle> later = Optional.empty();

  Oracle() throws IOException, SQLException {
    this(programsOf15(), 15);
  }

  static Optional<Path> programsOf15() {
    return Postgres.programs().filter(path -> !path.toString().matches(".*/1[6-9]/bin"));
  }

  static Oracle ofRelease18() throws IOException, SQLException {
    return new Oracle(Postgres.programsOf18(), 18);
  }

  private Oracle(Optional<Path> programs, int release) throws IOException, SQLException {
    Assumptions.assumeTrue(programs.isPresent(), "PostgreSQL " + release + " is not installed");
    server = new Postgres(programs.get());
    try (Connection first = server.connect()) {
      first
          .createStatement()
          .execute("CREATE DATABASE judge TEMPLATE template0 LC_CTYPE 'C.UTF-8'");
      connection =
          DriverManager.getConnection(
              "jdbc:postgresql://127.0.0.1:" + server.port() + "/judge?preferQueryMode=simple",
              "test",
              server.password());
    } catch (SQLException failed) {
      server.close();
      throw failed;
    }
    define(
        TestCatalog.DEFINITIONS
            + "CREATE EXTENSION \"uuid-ossp\";"
            + "SET statement_timeout = '2s'; SET app.audit = 'on'; SET TIME ZONE 'UTC'");
    definitions.clear();
  }

  /// Returns the answer of release 18 to a query for which this one lacks the syntax or a function,
  /// unless the engine lacks it too. Otherwise it returns this release's.
  Outcome orLater(String sql, Outcome own, Outcome actual) {
    if (!own.header().matches("ERROR (42601|42883)")
        || actual.agreesWith(own)
        || actual.isRefusal()) {
      return own;
    }

    try {
      later = Optional.of(later.isPresent() ? later.get() : ofRelease18());
    } catch (IOException | SQLException failed) {
      throw new AssertionError(failed);
    }

    definitions.forEach(later.get()::define);
    definitions.clear();
    later.get().setZone(zone);
    return later.get().answer(sql);
  }

  /// Runs statements that may create types.
  void define(String sql) {
    definitions.add(sql);
    typeNames.clear();
    rows(sql + "; SELECT oid, typname FROM pg_type")
        .forEach(row -> typeNames.put(Integer.valueOf(row.getFirst()), row.getLast()));
  }

  /// The messages of the notices of the last statement that [#run] has sent.
  List<String> notices() {
    return notices;
  }

  void setZone(String name) {
    zone = name;
    var _ = rows("SET TIME ZONE '" + name + "'");
  }

  /// The zone and the time in which the last query ran.
  FixedContext context() {
    return new FixedContext(zone, time);
  }

  Outcome answer(String sql) {
    try {
      if (Outcome.hasParameters(sql)) {
        var _ = send("DEALLOCATE ALL; PREPARE p AS " + sql);
        return Outcome.ofParameters(
            rows("SELECT string_agg(typname, ' ' ORDER BY n) FROM pg_prepared_statements, unnest(parameter_types) WITH ORDINALITY AS u(oid, n) JOIN pg_type USING (oid)")
                .getFirst()
                .getFirst());
      }
      Answer answer = send("SELECT to_json(now()) AS time_of_oracle; " + sql);
      return Outcome.of(
          answer.columns.stream(),
          answer.rows.stream().map(row -> Outcome.row(row.stream())).toList());
    } catch (SQLException refused) {
      if (refused.getSQLState().startsWith("08")) {
        throw new AssertionError(sql, refused);
      }
      return Outcome.error(
          refused.getSQLState(), refused.getMessage().lines().findFirst().orElse(""));
    }
  }

  /// Runs one statement of any kind. The outcome of one without rows is its count.
  Outcome run(String sql) {
    try (var statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      if (!executeWithNotices(statement, sql)) {
        return Outcome.ofCount(Math.max(0, statement.getUpdateCount())); // That of CALL is -1.
      }
      Answer answer = read(statement.getResultSet());
      return Outcome.of(
          answer.columns.stream(),
          answer.rows.stream().map(row -> Outcome.row(row.stream())).toList());
    } catch (SQLException refused) {
      return Outcome.error(refused.getSQLState(), refused.getMessage());
    }
  }

  private boolean executeWithNotices(java.sql.Statement statement, String sql) throws SQLException {
    notices.clear();
    try {
      return statement.execute(sql);
    } finally {
      for (var notice = statement.getWarnings(); notice != null; notice = notice.getNextWarning()) {
        notices.add(notice.getMessage());
      }
    }
  }

  List<List<String>> rows(String sql) {
    try {
      return send(sql).rows;
    } catch (SQLException failed) {
      throw new AssertionError(sql, failed);
    }
  }

  /// The last result of a text, with its values in their text forms.
  private record Answer(List<String> columns, List<List<String>> rows) {}

  private Answer send(String sql) throws SQLException {
    var answer = new Answer(List.of(), List.of());
    try (var statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      for (boolean hasRows = statement.execute(sql);
          hasRows || statement.getUpdateCount() >= 0;
          hasRows = statement.getMoreResults()) {
        if (hasRows) {
          answer = read(statement.getResultSet());
        }
      }
    }
    return answer;
  }

  private Answer read(ResultSet result) throws SQLException {
    var description = result.getMetaData();
    var rows = new ArrayList<List<String>>();
    while (result.next()) {
      rows.add(new ArrayList<>());
      for (int i = 1; i <= description.getColumnCount(); i++) {
        rows.getLast().add(result.getString(i));
      }
    }
    var columns = new ArrayList<String>();
    for (int i = 0; i < description.getColumnCount(); i++) {
      // JDBC offers neither the type's oid nor its modifier.
      Object field = ((Object[]) privateField(description, "fields"))[i];
      int oid = (Integer) privateField(field, "oid");
      columns.add(
          Outcome.column(
              description.getColumnLabel(i + 1),
              typeNames.getOrDefault(oid, "?"),
              (Integer) privateField(field, "mod")));
    }
    if (columns.equals(List.of("time_of_oracle json"))) {
      time = OffsetDateTime.parse(rows.getFirst().getFirst().replace("\"", "")).toInstant();
    }
    return new Answer(columns, rows);
  }

  private static Object privateField(Object owner, String name) {
    try {
      var field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException changed) {
      throw new LinkageError("PostgreSQL's driver has changed", changed);
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    try (server) {
      connection.close();
    } finally {
      if (later.isPresent()) {
        later.get().close();
      }
    }
  }
}
