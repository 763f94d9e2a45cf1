package meridian.shell.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.csv.CsvReader;
import meridian.csv.MalformedCsvException;
import meridian.shell.Exit;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.catalog.TableDefinition;

/// Puts the rows of a CSV file into a table, some thousands a transaction. Each transaction notes
/// how far it has come, so that an import that was interrupted goes on there, without a row twice.
public final class Import {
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

  /// @return what came of it, for people
  public String run(Path file, String tableName) throws SQLException {
    if (session.timeLeft().isPresent() || !connection.getAutoCommit()) {
      throw new ShellError(
          Exit.USAGE, "an import makes transactions of its own: COMMIT or ROLLBACK first");
    }
    try (InputStream in = Files.newInputStream(file);
        var csv = new CsvReader(in)) {
      return run(csv, file, tableName);
    } catch (MalformedCsvException e) {
      throw new ShellError(
          Exit.FAILED,
          e.getMessage() + (imported == 0 ? "" : "\nhint: the first " + imported + " rows are in"));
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
    if (csv.header().isEmpty()) {
      throw new ShellError(Exit.FAILED, file + " is empty");
    }
    TableDefinition table = Commands.table(session.catalog(), tableName);
    Header header = Header.of(csv.header(), file, table);
    for (String name : header.ignored()) {
      err.println(
          "notice: %s has no writable column '%s': it is skipped".formatted(tableName, name));
    }
    var progress = new ImportProgress(session, table, file);
    skip(csv, progress.rowsDone());
    begun = System.nanoTime();
    reported = begun;
    try (var insert =
        new BulkInsert(connection, tableName, header.columns(), csv.separator() == ';')) {
      var batch = new ArrayList<CsvReader.Row>();
      long chars = 0;
      boolean warnsOfEmpty = csv.isHeaderQuoted();
      for (boolean isAtEnd = false; !isAtEnd; ) {
        Optional<CsvReader.Row> row = csv.next();
        isAtEnd = row.isEmpty();
        row.ifPresent(batch::add);
        if (warnsOfEmpty && row.isPresent() && row.get().fields().contains(Optional.of(""))) {
          warnsOfEmpty = false;
          err.println(
              "notice: line %d: \"\" is an empty text; only an empty field without quotes is NULL"
                  .formatted(row.get().line()));
        }
        chars += row.map(one -> BulkInsert.chars(one.fields())).orElse(0L);
        if (batch.size() == BulkInsert.ROWS_MAX || chars > BulkInsert.CHARS_MAX || isAtEnd) {
          chars = 0;
          insert(insert, header, batch, progress);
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

  /// Passes over what an import that was interrupted has done.
  private void skip(CsvReader csv, long done) throws IOException {
    if (done == 0) {
      return;
    }
    for (long row = 0; row < done; row++) {
      var ignored = csv.next();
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
      BulkInsert insert, Header header, List<CsvReader.Row> rows, ImportProgress progress)
      throws SQLException {
    if (rows.size() == 1) {
      insertOne(insert, header, rows.getFirst(), progress);
    } else if (!rows.isEmpty()) {
      try {
        progress.advance(() -> execute(insert, header, rows));
        imported += withValues(header, rows).size();
      } catch (SQLException error) {
        if (BulkInsert.isOfStore(error)) {
          throw error;
        }
        int half = rows.size() / 2;
        insert(insert, header, rows.subList(0, half), progress);
        insert(insert, header, rows.subList(half, rows.size()), progress);
      }
    }
  }

  /// The transaction commits even if the row is refused. Only that shows that the row is bad, and
  /// not the replica that lacked its parent.
  private void insertOne(
      BulkInsert insert, Header header, CsvReader.Row row, ImportProgress progress)
      throws SQLException {
    var refusal = new ArrayList<SQLException>(1);
    progress.advance(
        () -> {
          refusal.clear();
          try {
            return execute(insert, header, List.of(row));
          } catch (SQLException error) {
            if (BulkInsert.isOfStore(error)) {
              throw error;
            }
            refusal.add(error);
            return skipsBadRows ? 1 : 0;
          }
        });
    if (refusal.isEmpty()) {
      imported += withValues(header, List.of(row)).size();
      return;
    }
    String what = "line " + row.line() + ": " + Trouble.of(refusal.getFirst()).text();
    if (!skipsBadRows) {
      throw new ShellError(
          Exit.FAILED,
          what + "\nhint: what comes before it is in; .import --skip goes on without such rows");
    }
    err.println(what);
    err.flush();
    bad++;
  }

  private static int execute(BulkInsert insert, Header header, List<CsvReader.Row> rows)
      throws SQLException {
    var fields = new ArrayList<List<Optional<String>>>();
    for (CsvReader.Row row : withValues(header, rows)) {
      if (row.problem().isPresent()) {
        throw new SQLException(row.problem().get(), "21S01");
      }
      fields.add(header.select(row.fields()));
    }
    insert.execute(fields);
    return rows.size();
  }

  private static List<CsvReader.Row> withValues(Header header, List<CsvReader.Row> rows) {
    return header.acceptsBlankRows() ? rows : rows.stream().filter(row -> !row.isBlank()).toList();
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
