package meridian.server.console;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.exit.ExitCode;
import meridian.jdbc.MeridianDriver;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Script;

/// The child of a [QueryProcess]. It reads a URI and a query, and prints [Rows] or an error.
final class ReadOnlyQuery {
  private static final int ROWS_MAX = 200;

  private ReadOnlyQuery() {}

  public static void main(String[] args) throws IOException {
    // The child enforces its own time limit, so that the limit holds even if the server dies.
    CompletableFuture.delayedExecutor(QueryProcess.SECONDS_MAX, TimeUnit.SECONDS)
        .execute(() -> Runtime.getRuntime().halt(ExitCode.UNAVAILABLE));
    String[] input = new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\n", 2);
    try (Database database = Meridian.connect(input[0])) {
      exit(ExitCode.OK, Rows.FORMAT.writer().apply(run(database, input[1])));
    } catch (SQLException | RuntimeException failure) {
      exit(ExitCode.FAILED, String.valueOf(failure.getMessage()));
    }
  }

  private static void exit(int code, String answer) {
    System.out.writeBytes(answer.getBytes(StandardCharsets.UTF_8));
    System.out.flush();
    Runtime.getRuntime().halt(code);
  }

  static Rows run(Database database, String sql) throws SQLException {
    // Allow only one statement: a script could end the read-only transaction, and then write.
    if (Script.of(sql, Profile.JDBC).statements().size() != 1) {
      throw new SQLException("enter exactly one query");
    }
    try (Connection connection = MeridianDriver.connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN READ ONLY");
      statement.setMaxRows(ROWS_MAX + 1);
      try (ResultSet result = statement.executeQuery(sql)) {
        return rows(result);
      }
    }
  }

  private static Rows rows(ResultSet result) throws SQLException {
    List<String> columns = new ArrayList<>();
    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
      columns.add(result.getMetaData().getColumnLabel(i));
    }
    List<List<String>> rows = new ArrayList<>();
    while (rows.size() < ROWS_MAX && result.next()) {
      List<String> row = new ArrayList<>();
      for (int i = 1; i <= columns.size(); i++) {
        row.add(Rows.cell(Objects.requireNonNullElse(result.getString(i), "NULL")));
      }
      rows.add(row);
    }
    return new Rows(columns, rows, rows.size() == ROWS_MAX && result.next(), Optional.empty());
  }
}
