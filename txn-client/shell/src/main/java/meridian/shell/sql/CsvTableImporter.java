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
import meridian.backup.csv.CsvReader;
import meridian.backup.csv.MalformedCsvException;
import meridian.exit.ExitCode;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.snapshot.SchemaPrinter;
import meridian.terminal.StatusLine;

/// Imports a CSV file into a table, either in one transaction or in pieces of a few thousand rows.
/// Each piece records the progress, so an interrupted import resumes without duplicating rows.
public final class CsvTableImporter {
  private static final long REPORT_NANOS = 1_000_000_000L;

  private final Connection connection;
  private final SqlSession session;
  private final PrintWriter err;
  private final ImportOptions options;
  private final boolean isInPieces;
  private final StatusLine status;

  private long imported;
  private long bad;

  private long begun;
  private boolean isFullyImported;
  private long reported;

  /// The insert statement, column mapping and value formats of an import.
  private record Target(BulkInsert insert, CsvColumnMapping header, CsvValueNormalizer notations) {}

  /// Creates an importer that commits in pieces.
  ///
  /// @param skipsBadRows whether an invalid row is reported and skipped instead of ending the
  ///   import
  public CsvTableImporter(
      Connection connection, PrintWriter err, boolean skipsBadRows, boolean isForPeople)
      throws SQLException {
    this(connection, err, ImportOptions.of(skipsBadRows), true, isForPeople);
  }

  CsvTableImporter(
      Connection connection,
      PrintWriter err,
      ImportOptions options,
      boolean isInPieces,
      boolean isForPeople)
      throws SQLException {
    this.connection = connection;
    this.session = connection.unwrap(SqlSession.class);
    this.err = err;
    this.options = options;
    this.isInPieces = isInPieces;
    this.status = new StatusLine(err, isForPeople);
  }

  /// @return a human-readable summary
  public String run(Path file, String tableName) throws SQLException {
    if (session.timeLeft().isPresent() || !connection.getAutoCommit()) {
      throw new ShellError(
          ExitCode.USAGE, "an import runs its own transactions: COMMIT or ROLLBACK first");
    }
    try (InputStream in = Files.newInputStream(file)) {
      TableDefinition table = MetaCommands.table(session.catalog(), tableName);
      try (var csv =
          new CsvReader(in, options.csv(), names -> CsvColumnMapping.fits(names, file, table))) {
        return run(csv, file, table);
      }
    } catch (MalformedCsvException e) {
      throw new ShellError(
          ExitCode.FAILED,
          e.getMessage()
              + (imported == 0 ? "" : "\nhint: the first " + imported + " rows are imported"));
    } catch (IOException e) {
      throw new ShellError(ExitCode.IO, "cannot read " + file + ": " + SqlShell.reason(e));
    } catch (SQLException e) {
      if (imported == 0) {
        throw isInPieces ? e : AtomicLoad.withRemedy(e);
      }
      SqlErrorReport trouble = SqlErrorReport.of(e);
      throw new ShellError(
          trouble.exitCode(),
          trouble.text().lines().findFirst().orElse("")
              + "\nhint: "
              + (isFullyImported
                  ? "all rows are imported; do not import the file again"
                  : "at least "
                      + imported
                      + " rows are imported; the same command resumes after them"));
    }
  }

  private String run(CsvReader csv, Path file, TableDefinition table)
      throws IOException, SQLException {
    if (csv.header().isEmpty()) {
      throw new ShellError(ExitCode.FAILED, file + " is empty");
    }
    csv.titleNotice().ifPresent(err::println);
    CsvColumnMapping header = CsvColumnMapping.of(csv.header(), file, table);
    for (String name : header.ignored()) {
      err.println(
          "notice: %s has no writable column '%s': it is skipped".formatted(table.name(), name));
    }
    var progress = new ImportProgress(session, table, file, options);
    if (progress.restartIf(() -> isEmpty(table))) {
      err.println("notice: " + table.name() + " is empty: the import starts at the first row");
    }
    progress.refuseChangedFile();
    checkOptions(progress, file, table);
    begun = System.nanoTime();
    reported = begun;
    List<CsvReader.Row> batch = nextBatch(csv);
    var notations = new CsvValueNormalizer(header, batch, csv.separator(), options, err);
    long done = progress.rowsDone();
    reportResumption(done);
    try (var insert = new BulkInsert(connection, table.name(), header.columns())) {
      var target = new Target(insert, header, notations);
      var all = new AtomicLoad<CsvReader.Row>();
      boolean warnsOfEmpty = csv.isHeaderQuoted();
      for (; !batch.isEmpty(); batch = nextBatch(csv)) {
        int skipped = (int) Math.min(done, batch.size());
        done -= skipped;
        List<CsvReader.Row> rows = batch.subList(skipped, batch.size());
        warnsOfEmpty = warnsOfEmpty && !reportEmptyText(rows);
        if (isInPieces) {
          insert(target, rows, progress);
          report();
        } else {
          for (CsvReader.Row row : withValues(header, rows)) {
            all.add(row, BulkInsert.chars(row.fields()));
          }
        }
      }
      csv.totalNotice().ifPresent(err::println);
      if (isInPieces) {
        // Set this flag first, so that an error from `finish` tells the user not to import the file
        // again. `finish` may delete the progress record and still fail, in which case another
        // import would start at the first row.
        isFullyImported = true;
        progress.finish();
      } else {
        insertAtomically(target, all, progress);
      }
    }
    return "%d rows imported%s, %d per second"
        .formatted(imported, bad == 0 ? "" : ", " + bad + " left out", perSecond());
  }

  /// Checks that a resumed import's options would give the same values for the rows already
  /// imported. If the user added an option after an error, those rows may have been parsed
  /// incorrectly.
  private void checkOptions(ImportProgress progress, Path file, TableDefinition table)
      throws IOException, SQLException {
    Optional<ImportOptions> earlier = progress.otherOptions();
    if (earlier.isEmpty()) {
      return;
    }
    Optional<String> difference =
        ImportOptionsComparison.difference(
            file, table, earlier.get(), options, progress.rowsDone());
    if (difference.isPresent()) {
      throw new ShellError(
          ExitCode.FAILED,
          ("the first %d rows were imported with other options: %s\nhint: delete those rows,"
                  + " then repeat this; if the table has other rows, use a copy of the file")
              .formatted(progress.rowsDone(), RowPrinter.escapeControls(difference.get())));
    }
  }

  private boolean isEmpty(TableDefinition table) throws SQLException {
    String query = "SELECT 1 FROM main." + SchemaPrinter.name(table.name()) + " LIMIT 1";
    try (var statement = connection.createStatement();
        var rows = statement.executeQuery(query)) {
      return !rows.next();
    }
  }

  /// Reads the rows for the next transaction. Returns an empty list at the end of the file.
  static List<CsvReader.Row> nextBatch(CsvReader csv) throws IOException {
    var batch = new ArrayList<CsvReader.Row>();
    long chars = 0;
    while (batch.size() < BulkInsert.ROWS_MAX && chars <= BulkInsert.CHARS_MAX) {
      Optional<CsvReader.Row> row = csv.next();
      if (row.isEmpty()) {
        break;
      }
      batch.add(row.get());
      chars += BulkInsert.chars(row.get().fields());
    }
    return batch;
  }

  /// @return whether a quoted empty field was found and reported
  private boolean reportEmptyText(List<CsvReader.Row> rows) {
    for (CsvReader.Row row : rows) {
      if (row.fields().contains(Optional.of(""))) {
        err.println(
            "notice: line %d: \"\" is an empty text; only an empty field without quotes is NULL"
                .formatted(row.line()));
        return true;
      }
    }
    return false;
  }

  private void reportResumption(long done) {
    if (done == 0) {
      return;
    }
    err.println(
        "resuming after the first "
            + done
            + " rows, which were already processed; a copy of the file would start over");
    err.flush();
  }

  private void insertAtomically(
      Target target, AtomicLoad<CsvReader.Row> all, ImportProgress progress) throws SQLException {
    var refusals = new ArrayList<String>();
    progress.finish(
        () -> {
          refusals.clear();
          all.insert(
              rows -> execute(target, rows),
              (row, error) -> refusals.add(refusal(row, error, "this import has stored no rows")));
        });
    refusals.forEach(err::println);
    bad = refusals.size();
    imported = all.size() - bad;
  }

  /// Describes a rejected row, or ends the import unless such rows are skipped.
  private String refusal(CsvReader.Row row, SQLException error, String effect) {
    String what = "line " + row.line() + ": " + SqlErrorReport.of(error).text();
    if (!options.skipsBadRows()) {
      throw new ShellError(
          ExitCode.FAILED,
          what + "\nhint: " + effect + "; .import --skip continues without such rows");
    }
    return what;
  }

  /// Inserts rows in one transaction. If a row is rejected, bisects the batch until that row is
  /// isolated.
  private void insert(Target target, List<CsvReader.Row> rows, ImportProgress progress)
      throws SQLException {
    if (rows.size() == 1) {
      insertOne(target, rows.getFirst(), progress);
    } else if (!rows.isEmpty()) {
      try {
        progress.advance(() -> execute(target, rows));
        imported += withValues(target.header(), rows).size();
      } catch (SQLException error) {
        if (BulkInsert.isUnrelatedToRows(error)) {
          throw error;
        }
        int half = rows.size() / 2;
        insert(target, rows.subList(0, half), progress);
        insert(target, rows.subList(half, rows.size()), progress);
      }
    }
  }

  /// Inserts one row. The transaction commits even if the row is rejected, so that its reads are
  /// validated. Otherwise a lagging replica that lacks the parent row could cause a false foreign
  /// key violation.
  private void insertOne(Target target, CsvReader.Row row, ImportProgress progress)
      throws SQLException {
    var refusal = new ArrayList<SQLException>(1);
    progress.advance(
        () -> {
          refusal.clear();
          try {
            return execute(target, List.of(row));
          } catch (SQLException error) {
            if (BulkInsert.isUnrelatedToRows(error)) {
              throw error;
            }
            refusal.add(error);
            return options.skipsBadRows() ? 1 : 0;
          }
        });
    if (refusal.isEmpty()) {
      imported += withValues(target.header(), List.of(row)).size();
      return;
    }
    err.println(refusal(row, refusal.getFirst(), "the preceding rows are imported"));
    err.flush();
    bad++;
  }

  private static int execute(Target target, List<CsvReader.Row> rows) throws SQLException {
    var fields = new ArrayList<List<Optional<String>>>();
    for (CsvReader.Row row : withValues(target.header(), rows)) {
      if (row.problem().isPresent()) {
        throw new SQLException(row.problem().get(), "21S01");
      }
      fields.add(target.notations().fields(row));
    }
    target.insert().execute(fields);
    return rows.size();
  }

  private static List<CsvReader.Row> withValues(CsvColumnMapping header, List<CsvReader.Row> rows) {
    return header.acceptsBlankRows() ? rows : rows.stream().filter(row -> !row.isBlank()).toList();
  }

  private void report() {
    long now = System.nanoTime();
    if (now - reported > REPORT_NANOS) {
      reported = now;
      status.show("%d rows, %d per second".formatted(imported, perSecond()));
    }
  }

  private long perSecond() {
    return imported * REPORT_NANOS / Math.max(1, System.nanoTime() - begun);
  }
}
