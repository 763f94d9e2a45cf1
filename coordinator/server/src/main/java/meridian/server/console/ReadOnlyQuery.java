package meridian.server.console;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StatementMemory;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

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
    } catch (RuntimeException failure) {
      exit(ExitCode.FAILED, String.valueOf(failure.getMessage()));
    }
  }

  private static void exit(int code, String answer) {
    System.out.writeBytes(answer.getBytes(StandardCharsets.UTF_8));
    System.out.flush();
    Runtime.getRuntime().halt(code);
  }

  /// A session runs one statement at a time, so this one cannot end its read-only transaction and
  /// then write. Closing the session rolls the transaction back.
  static Rows run(Database database, String sql) {
    try (Session session = open(database)) {
      session.execute("BEGIN READ ONLY").close();
      try (Portal portal = session.execute(sql)) {
        return rows(portal.result(), session.context());
      }
    }
  }

  private static Session open(Database database) {
    return new Session(
        database,
        new Session.Options(
            DatabaseId.DEFAULT,
            database.reading(ReadOptions.STRICT, Databases::nameOfDefault),
            "console",
            0,
            InstantSource.system(),
            Thread::sleep,
            StatementMemory.standard(),
            Quota.UNLIMITED,
            _ -> {}));
  }

  private static Rows rows(StatementResult result, Context context) {
    List<Field> fields =
        result
            .fields()
            .orElseThrow(() -> SqlError.unsupported("a statement without rows", "enter a query"));
    var rows = new ArrayList<List<@Nullable String>>();
    while (rows.size() <= ROWS_MAX) {
      List<@Nullable Object[]> batch = result.rows().next(ROWS_MAX + 1 - rows.size());
      if (batch.isEmpty()) {
        break;
      }
      batch.forEach(row -> rows.add(texts(row, fields, context)));
    }
    return new Rows(
        fields.stream().map(Field::name).toList(),
        rows.subList(0, Math.min(rows.size(), ROWS_MAX)),
        rows.size() > ROWS_MAX);
  }

  private static List<@Nullable String> texts(
      @Nullable Object[] row, List<Field> fields, Context context) {
    var texts = new ArrayList<@Nullable String>();
    for (int i = 0; i < fields.size(); i++) {
      Object value = row[i];
      texts.add(
          value == null ? null : Rows.cell(fields.get(i).type().erased().format(value, context)));
    }
    return texts;
  }
}
