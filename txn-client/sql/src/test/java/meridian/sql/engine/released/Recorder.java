package meridian.sql.engine.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.model.Key;
import meridian.model.KeyRange;

/// Runs a script in an empty cluster of release 0.5.0, and records the keys that it has stored. Run
/// it on that release's class path, and never record a store with a later release.
///
///     java Recorder.java rows.sql rows.keys.gz SERVER JDBC_URL...
///
/// A script has one statement on each line. It runs once for each URL, with `X_` replaced by the
/// next of the [#PREFIXES]. A line `type: expression` stands for a table with the columns of
/// `X_sample` and that expression, into which each sample row is inserted.
public final class Recorder {
  /// For JDBC, a gateway with its defaults, and a gateway with `--postgres-conventions`.
  public static final List<String> PREFIXES = List.of("j_", "p_", "c_");

  public static final String SAMPLE_COLUMNS = "id, n, p, d, f, r, t, b, day, at, m, j, y, a, c, tz";

  private Recorder() {}

  public static void main(String[] args) throws IOException, SQLException {
    List<String> statements = statements(Files.readAllLines(Path.of(args[0])));
    for (int i = 3; i < args.length; i++) {
      try (Connection connection = DriverManager.getConnection(args[i]);
          Statement sql = connection.createStatement()) {
        for (String statement : statements) {
          run(sql, statement.replace("X_", PREFIXES.get(i - 3)));
        }
      }
    }
    var hex = HexFormat.of();
    try (Database kv = Meridian.connect(args[2]);
        var out =
            new PrintStream(
                new GZIPOutputStream(Files.newOutputStream(Path.of(args[1]))), false, UTF_8)) {
      for (var entry : kv.scan(KeyRange.prefix(Key.utf8("sql"))).list()) {
        out.println(
            hex.formatHex(entry.key().unsafeBytes())
                + " "
                + hex.formatHex(entry.value().unsafeBytes()));
      }
    }
  }

  private static List<String> statements(List<String> lines) {
    var statements = new ArrayList<String>();
    String sample = "";
    int rows = 0;
    for (String line : lines) {
      sample = line.startsWith("create table X_sample") ? line : sample;
      rows += line.startsWith("insert into X_sample") ? 1 : 0;
      if (line.matches("[a-z ]+(\\([\\d, ]+\\))?: .*")) {
        addTable(statements, sample, rows, line.split(": ", 2));
      } else if (!line.isBlank() && !line.startsWith("--")) {
        statements.add(line);
      }
    }
    return statements;
  }

  private static void addTable(List<String> statements, String sample, int rows, String[] parts) {
    String table = "X_e" + statements.size();
    String clause =
        parts[0].equals("check")
            ? "check (%s)".formatted(parts[1])
            : "g %s generated always as (%s) stored".formatted(parts[0], parts[1]);
    statements.add(
        sample.replace("X_sample", table).substring(0, sample.length() + table.length() - 9)
            + ", "
            + clause
            + ")");
    statements.add(
        "comment on table %s is '%s'"
            .formatted(table, String.join(": ", parts).replace("'", "''")));
    statements.add("create index on %s((%s))".formatted(table, parts[1]));
    for (int id = 0; id < rows; id++) {
      statements.add(
          "insert into %s(%s) select * from X_sample where id = %d"
              .formatted(table, SAMPLE_COLUMNS, id));
    }
  }

  /// A refusal is a part of the recording: the release does not store what it refuses.
  private static void run(Statement sql, String statement) {
    try {
      sql.execute(statement);
    } catch (SQLException refused) {
      System.out.printf("%s: %.200s%n", statement, refused.getMessage().replace('\n', ' '));
    }
  }
}
