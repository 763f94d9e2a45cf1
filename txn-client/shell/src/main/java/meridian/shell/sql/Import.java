package meridian.shell.sql;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import meridian.shell.Exit;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.SchemaText;

/// Puts the rows of a CSV file into a table, some thousands a transaction. Each transaction notes
/// how far it has come, so that an import that was interrupted goes on there, without a row twice.
public final class Import {
  private static final int ROWS_A_BATCH = 5_000;
  private static final long CHARS_A_BATCH = 2_000_000;

  private static final Optional<List<Optional<String>>> EMPTY_LINE =
      Optional.of(List.of(Optional.empty()));
  private static final long REPORT_NANOS = 1_000_000_000L;

  private final Connection connection;
  private final SqlSession session;
  private final PrintWriter err;
  private final boolean skipsBadRows;
  private final boolean isForPeople;

  private long imported;
  private long bad;

  private long begun;
  private boolean isAllIn;
  private long reported;

  /// @param skipsBadRows whether a row that cannot be is named and left out, and the rest goes on
  public Import(Connection connection, PrintWriter err, boolean skipsBadRows, boolean isForPeople)
      throws SQLException {
    this.connection = connection;
    this.session = connection.unwrap(SqlSession.class);
    this.err = err;
    this.skipsBadRows = skipsBadRows;
    this.isForPeople = isForPeople;
  }

  /// A record of the file.
  private record Line(int number, List<Optional<String>> fields) {}

  /// @return what came of it, for people
  public String run(Path file, String tableName) throws SQLException {
    if (session.timeLeft().isPresent() || !connection.getAutoCommit()) {
      throw new ShellError(
          Exit.USAGE, "an import makes transactions of its own: COMMIT or ROLLBACK first");
    }
    try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      return run(new CsvReader(in), file, tableName);
    } catch (IOException e) {
      throw new ShellError(Exit.IO, "cannot read " + file + ": " + SqlShell.reason(e));
    } catch (SQLException e) {
      if (imported == 0) {
        throw e;
      }
      Trouble trouble = Trouble.of(e);
      throw new ShellError(
          trouble.exitCode(),
          trouble.text().lines().findFirst().orElse("")
              + "\nhint: "
              + (isAllIn
                  ? "all rows are in; do not import the file again"
                  : "at least " + imported + " rows are in; the same command goes on after them"));
    }
  }

  private String run(CsvReader csv, Path file, String tableName) throws IOException, SQLException {
    List<String> header =
        next(csv, 2).orElseThrow(() -> new ShellError(Exit.FAILED, file + " is empty")).stream()
            .map(name -> name.orElse("").strip())
            .toList();
    if (!(Commands.named(session.catalog(), tableName) instanceof TableDefinition table)) {
      throw new ShellError(Exit.FAILED, tableName + " is no table");
    }
    List<ColumnDefinition> columns = columns(header, file, table);
    var progress = new ImportProgress(session, table, file);
    skip(csv, progress.rowsDone(), columns.size());
    begun = System.nanoTime();
    reported = begun;
    try (PreparedStatement insert = connection.prepareStatement(insertInto(tableName, columns))) {
      var batch = new ArrayList<Line>();
      boolean isAtEnd = false;
      long chars = 0;
      while (!isAtEnd) {
        Optional<List<Optional<String>>> fields = next(csv, columns.size());
        isAtEnd = fields.isEmpty();
        if (fields.isPresent()) {
          batch.add(new Line(csv.line(), fields.get()));
          for (Optional<String> field : fields.get()) {
            chars += field.orElse("").length();
          }
        }
        if (batch.size() == ROWS_A_BATCH || chars > CHARS_A_BATCH || isAtEnd) {
          chars = 0;
          insert(insert, columns, batch, progress);
          batch.clear();
          report();
        }
      }
    }
    // If this fails, the store may have forgotten how far we came.
    isAllIn = true;
    progress.finish();
    return "%d rows imported%s, %d a second"
        .formatted(imported, bad == 0 ? "" : ", " + bad + " left out", perSecond());
  }

  /// One statement for many rows, with an array for each column. A statement for each row would
  /// cost more than the row.
  private static String insertInto(String table, List<ColumnDefinition> columns) {
    var names = new StringJoiner(", ");
    var values = new StringJoiner(", ");
    var arrays = new StringJoiner(", ");
    for (int i = 0; i < columns.size(); i++) {
      ColumnDefinition column = columns.get(i);
      names.add(SchemaText.name(column.name()));
      values.add("c" + i + (column.type().equals("JSON") ? " FORMAT JSON" : ""));
      arrays.add("c" + i + (isBinary(column) ? " VARBINARY" : " VARCHAR") + " = ?");
    }
    return "INSERT INTO %s(%s) SELECT %s FROM TABLE(%s)"
        .formatted(SchemaText.name(table), names, values, arrays);
  }

  /// The next record. An empty line is one only where there is one column, which is NULL then.
  private static Optional<List<Optional<String>>> next(CsvReader csv, int columns)
      throws IOException {
    Optional<List<Optional<String>>> fields = csv.next();
    while (columns > 1 && fields.equals(EMPTY_LINE)) {
      fields = csv.next();
    }
    return fields;
  }

  /// The columns that the first line of the file names.
  private static List<ColumnDefinition> columns(
      List<String> header, Path file, TableDefinition table) {
    var columns = new ArrayList<ColumnDefinition>();
    for (String name : header) {
      columns.add(
          table.columns().stream()
              .filter(column -> column.name().equalsIgnoreCase(name))
              .findFirst()
              .orElseThrow(
                  () ->
                      new ShellError(
                          Exit.FAILED,
                          "the first line of %s names a column '%s', and %s has %s"
                              .formatted(
                                  file,
                                  RowPrinter.harmless(name),
                                  table.name(),
                                  table.columns().stream()
                                      .map(ColumnDefinition::name)
                                      .collect(Collectors.joining(", "))))));
    }
    return columns;
  }

  /// Passes over what an import that was interrupted has done.
  private void skip(CsvReader csv, long done, int columns) throws IOException {
    if (done == 0) {
      return;
    }
    for (long row = 0; row < done; row++) {
      next(csv, columns);
    }
    err.println(
        "goes on after the first "
            + done
            + " rows, which were dealt with before; a copy of the file would begin anew");
    err.flush();
  }

  /// Inserts rows in one transaction; if one of them cannot be, the halves by themselves, until
  /// that row is alone.
  private void insert(
      PreparedStatement insert,
      List<ColumnDefinition> columns,
      List<Line> rows,
      ImportProgress progress)
      throws SQLException {
    if (rows.size() == 1) {
      insertOne(insert, columns, rows.getFirst(), progress);
    } else if (!rows.isEmpty()) {
      try {
        progress.advance(() -> execute(insert, columns, rows));
        imported += rows.size();
      } catch (SQLException error) {
        if (isOfStore(error)) {
          throw error;
        }
        int half = rows.size() / 2;
        insert(insert, columns, rows.subList(0, half), progress);
        insert(insert, columns, rows.subList(half, rows.size()), progress);
      }
    }
  }

  /// The transaction commits even if the row is refused. Only that shows that the row is bad, and
  /// not the replica that lacked its parent.
  private void insertOne(
      PreparedStatement insert, List<ColumnDefinition> columns, Line row, ImportProgress progress)
      throws SQLException {
    var refusal = new ArrayList<SQLException>(1);
    progress.advance(
        () -> {
          refusal.clear();
          try {
            return execute(insert, columns, List.of(row));
          } catch (SQLException error) {
            if (isOfStore(error)) {
              throw error;
            }
            refusal.add(error);
            return skipsBadRows ? 1 : 0;
          }
        });
    if (refusal.isEmpty()) {
      imported++;
      return;
    }
    String what = "line " + row.number() + ": " + Trouble.of(refusal.getFirst()).text();
    if (!skipsBadRows) {
      throw new ShellError(
          Exit.FAILED,
          what + "\nhint: what comes before it is in; .import --skip goes on without such rows");
    }
    err.println(what);
    err.flush();
    bad++;
  }

  private static int execute(
      PreparedStatement insert, List<ColumnDefinition> columns, List<Line> rows)
      throws SQLException {
    var arrays = new Object[columns.size()][rows.size()];
    for (int i = 0; i < rows.size(); i++) {
      fill(arrays, i, columns, rows.get(i));
    }
    for (int i = 0; i < arrays.length; i++) {
      insert.setObject(i + 1, arrays[i]);
    }
    insert.executeUpdate();
    return rows.size();
  }

  /// Whether the row is not to blame.
  private static boolean isOfStore(SQLException error) {
    String state = String.valueOf(error.getSQLState());
    return state.startsWith("4000")
        || state.startsWith("08")
        || state.startsWith("42")
        || state.equals("57014");
  }

  private static void fill(Object[][] arrays, int at, List<ColumnDefinition> columns, Line row)
      throws SQLException {
    if (row.fields().size() != columns.size()) {
      throw new SQLException(
          "%d fields, and not %d".formatted(row.fields().size(), columns.size()), "21S01");
    }
    for (int i = 0; i < columns.size(); i++) {
      Optional<String> field = row.fields().get(i);
      if (field.isPresent()) {
        arrays[i][at] = isBinary(columns.get(i)) ? bytes(field.get()) : field.get();
      }
    }
  }

  private static boolean isBinary(ColumnDefinition column) {
    return column.type().startsWith("BINARY");
  }

  private static byte[] bytes(String text) {
    boolean isHex =
        text.startsWith("0x")
            && text.length() % 2 == 0
            && text.chars().skip(2).allMatch(HexFormat::isHexDigit);
    return isHex
        ? HexFormat.of().parseHex(text, 2, text.length())
        : text.getBytes(StandardCharsets.UTF_8);
  }

  private void report() {
    long now = System.nanoTime();
    if (isForPeople && now - reported > REPORT_NANOS) {
      reported = now;
      err.print("\r%d rows, %d a second ".formatted(imported, perSecond()));
      err.flush();
    }
  }

  private long perSecond() {
    return imported * REPORT_NANOS / Math.max(1, System.nanoTime() - begun);
  }
}
