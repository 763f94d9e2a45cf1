package meridian.shell.sql;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.backup.csv.CsvReader;
import meridian.backup.csv.MalformedCsvException;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.terminal.StatusLine;
import org.jspecify.annotations.Nullable;

/// Imports a CSV file into a table, either in one transaction or in batches of a few thousand rows.
/// Each batch records the progress, so an interrupted import resumes without duplicating rows.
public final class CsvTableImporter {
  private static final long REPORT_NANOS = 1_000_000_000L;

  private final ShellSession sql;
  private final LoadTransaction transaction;
  private final PrintWriter err;
  private final ImportOptions options;
  private final StatusLine status;

  private long imported;
  private long bad;

  private long begun;
  private boolean isFullyImported;
  private long reported;

  /// The insert statement, column mapping and value formats of an import.
  private record Target(
      BulkInsert insert,
      CsvColumnMapping header,
      CsvValueNormalizer notations,
      List<FieldConverter> converters) {
    Target(ShellSession sql, String table, CsvColumnMapping header, CsvValueNormalizer notations) {
      this(
          new BulkInsert(
              sql,
              header.columns().stream()
                  .map(column -> Token.quoted(column.name()))
                  .collect(Collectors.joining(", ", table + " (", ")"))),
          header,
          notations,
          header.columns().stream().map(FieldConverter::new).toList());
    }

    List<Optional<byte[]>> values(CsvReader.Row row) {
      if (row.problem().isPresent()) {
        throw new SqlError("22P04", row.problem().get());
      }
      List<Optional<String>> fields = notations.fields(row);
      return IntStream.range(0, fields.size())
          .mapToObj(i -> fields.get(i).flatMap(converters.get(i)::convert))
          .map(field -> field.map(text -> text.getBytes(StandardCharsets.UTF_8)))
          .toList();
    }
  }

  /// Imports a file into a table of the default database, in batches and without messages.
  public static void load(Database store, Path file, String table) {
    ShellSession sql = ShellSession.open(ShellSession.Login.anonymous(store), _ -> {});
    try (var _ = sql.session()) {
      var silent = new PrintWriter(Writer.nullWriter());
      new CsvTableImporter(sql, silent, ImportOptions.of(false).resumable(), false)
          .run(file, table);
    }
  }

  CsvTableImporter(ShellSession sql, PrintWriter err, ImportOptions options, boolean isForPeople) {
    this.sql = sql;
    this.transaction = new LoadTransaction(sql);
    this.err = err;
    this.options = options;
    this.status = new StatusLine(err, isForPeople);
  }

  /// @return a human-readable summary
  String run(Path file, String tableName) {
    if (sql.isInTransaction()) {
      throw new ShellError(
          ExitCode.USAGE, "an import runs its own transactions: COMMIT or ROLLBACK first");
    }
    try (InputStream in = Files.newInputStream(file)) {
      BoundCatalog catalog = sql.catalog();
      TableDefinition table = MetaCommands.table(catalog, tableName);
      try (var csv =
              new CsvReader(in, options.csv(), names -> CsvColumnMapping.fits(names, file, table));
          var all = new AtomicLoad<>(CsvTableImporter::values, CsvTableImporter::row)) {
        return run(csv, all, file, table, catalog.printer().name(table));
      }
    } catch (MalformedCsvException e) {
      throw new ShellError(
          ExitCode.FAILED,
          e.getMessage()
              + (imported == 0 ? "" : "\nhint: the first " + imported + " rows are imported"));
    } catch (IOException e) {
      throw new ShellError(ExitCode.IO, "cannot read " + file + ": " + SqlShell.reason(e));
    } catch (SqlError | MeridianException e) {
      if (imported == 0) {
        throw e;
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

  private String run(
      CsvReader csv,
      AtomicLoad<CsvReader.Row> all,
      Path file,
      TableDefinition table,
      String sqlName)
      throws IOException {
    if (csv.header().isEmpty()) {
      throw new ShellError(ExitCode.FAILED, file + " is empty");
    }
    csv.titleNotice().ifPresent(err::println);
    CsvColumnMapping header = CsvColumnMapping.of(csv.header(), file, table);
    for (String name : header.ignored()) {
      err.println(
          "notice: %s has no writable column '%s': it is skipped".formatted(table.name(), name));
    }
    var progress = new ImportProgress(transaction, table, file, options);
    if (progress.restartIf(() -> sql.value("SELECT 1 FROM " + sqlName + " LIMIT 1").isEmpty())) {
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
    var target = new Target(sql, sqlName, header, notations);
    boolean warnsOfEmpty = csv.isHeaderQuoted();
    for (; !batch.isEmpty(); batch = nextBatch(csv)) {
      int skipped = (int) Math.min(done, batch.size());
      done -= skipped;
      List<CsvReader.Row> rows = batch.subList(skipped, batch.size());
      warnsOfEmpty = warnsOfEmpty && !reportEmptyText(rows);
      if (options.isResumable()) {
        insert(target, rows, progress);
        report();
      } else {
        withValues(header, rows).forEach(all::add);
      }
    }
    csv.totalNotice().ifPresent(err::println);
    if (options.isResumable()) {
      // Set this flag first, so that an error from `finish` tells the user not to import the file
      // again. `finish` may delete the progress record and still fail, in which case another
      // import would start at the first row.
      isFullyImported = true;
      progress.finish();
    } else {
      insertAtomically(target, all, progress);
    }
    return "%d rows imported%s, %d per second"
        .formatted(imported, bad == 0 ? "" : ", " + bad + " left out", perSecond());
  }

  /// Checks that a resumed import's options would give the same values for the rows already
  /// imported. If the user added an option after an error, those rows may have been parsed
  /// incorrectly.
  private void checkOptions(ImportProgress progress, Path file, TableDefinition table)
      throws IOException {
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
      chars += chars(row.get());
    }
    return batch;
  }

  private static long chars(CsvReader.Row row) {
    return row.fields().stream().mapToLong(field -> field.orElse("").length()).sum();
  }

  private static @Nullable Object[] values(CsvReader.Row row) {
    Object[] fields = row.fields().stream().map(field -> field.orElse(null)).toArray();
    return new @Nullable Object[] {row.line(), fields, row.problem().orElse(null)};
  }

  private static CsvReader.Row row(@Nullable Object[] values) {
    return new CsvReader.Row(
        (Long) requireNonNull(values[0]),
        Arrays.stream((Object[]) requireNonNull(values[1]))
            .map(field -> Optional.ofNullable((String) field))
            .toList(),
        Optional.ofNullable((String) values[2]));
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
      Target target, AtomicLoad<CsvReader.Row> all, ImportProgress progress) {
    var refusals = new ArrayList<String>();
    progress.finish(
        () -> {
          refusals.clear();
          all.insert(
              rows -> target.insert().execute(rows.map(target::values)),
              (row, error) -> refusals.add(refusal(row, error, "this import has stored no rows")));
        });
    refusals.forEach(err::println);
    bad = refusals.size();
    imported = all.size() - bad;
  }

  /// Describes a rejected row, or ends the import unless such rows are skipped.
  private String refusal(CsvReader.Row row, SqlError error, String effect) {
    String what = "line " + row.line() + ": " + SqlErrorReport.ofRows(error).text();
    if (!options.skipsBadRows()) {
      throw new ShellError(
          ExitCode.FAILED,
          what + "\nhint: " + effect + "; .import --skip continues without such rows");
    }
    return what;
  }

  /// Inserts rows in one transaction. If a row is rejected, bisects the batch until that row is
  /// isolated.
  private void insert(Target target, List<CsvReader.Row> rows, ImportProgress progress) {
    if (rows.size() == 1) {
      insertOne(target, rows.getFirst(), progress);
    } else if (!rows.isEmpty()) {
      try {
        progress.advance(() -> execute(target, rows));
        imported += withValues(target.header(), rows).size();
      } catch (SqlError error) {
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
  private void insertOne(Target target, CsvReader.Row row, ImportProgress progress) {
    var refusal = new ArrayList<SqlError>(1);
    progress.advance(
        () -> {
          refusal.clear();
          try {
            return execute(target, List.of(row));
          } catch (SqlError error) {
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

  private static int execute(Target target, List<CsvReader.Row> rows) {
    target.insert().execute(withValues(target.header(), rows).stream().map(target::values));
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
