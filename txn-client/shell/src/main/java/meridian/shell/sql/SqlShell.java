package meridian.shell.sql;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.backup.TextInput;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.files.PrivateFiles;
import meridian.shell.AnsiStyle;
import meridian.shell.ClusterCommands;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.coordination.Notification;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.dump.SchemaPrinter;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.session.CopyOut;
import meridian.sql.engine.session.Format;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.expiry.RowExpiry;
import meridian.sql.syntax.SqlError;

/// Carries out statements and commands until there are no more, one at a time, on one thread.
final class SqlShell implements AutoCloseable {
  private static final double NANOS_PER_MILLI = 1_000_000.0;
  private static final int FILES_WITHIN_MAX = 20;

  /// The columns of the result of EXPLAIN.
  private static final List<String> PLAN = List.of("QUERY PLAN");

  private final Session session;
  private final ShellSession sql;
  private final RowExpiry expiry;
  private final ClusterCommands cluster;
  private final MetaCommands commands;
  private final PrintWriter terminal;
  private final PrintWriter err;
  private final ProgressLine progress;
  private final AnsiStyle style;
  private final boolean isForPeople;
  private final boolean keepsGoing;

  private PrintWriter out;
  private RowOutputMode mode;
  private boolean isTiming;
  private boolean isOver;
  private int filesWithin;

  /// When the open transaction began, by `System.nanoTime`.

  private volatile boolean isCancelled;

  /// The thread of a long command, for `cancel`.
  private volatile Optional<Thread> commanding = Optional.empty();

  /// @param isForPeople whether the shell is interactive
  /// @param keepsGoing whether a script continues after an error
  SqlShell(
      ShellSession.Login login,
      ClusterCommands cluster,
      RowOutputMode mode,
      AnsiStyle style,
      boolean isForPeople,
      boolean keepsGoing,
      PrintWriter out,
      PrintWriter err) {
    this.sql = ShellSession.open(login, this::print);
    this.session = sql.session();
    this.expiry = new RowExpiry(login.store());
    this.cluster = cluster;
    this.commands = new MetaCommands(this);
    this.mode = mode;
    this.style = style;
    this.isForPeople = isForPeople;
    this.keepsGoing = keepsGoing;
    this.terminal = out;
    this.out = out;
    this.err = err;
    this.isTiming = isForPeople;
    this.progress = new ProgressLine(err, isForPeople, System::nanoTime);
    session.steps().onProgress(progress::report);
  }

  // --- scripts ---

  /// Runs all statements of a text. The last needs no semicolon.
  ///
  /// @return the exit code of the first statement that failed, or OK
  int run(String text) {
    try {
      return new SqlScriptRunner(
              this,
              new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
              Optional.empty(),
              keepsGoing)
          .run();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /// Carries out a script, line by line as it comes.
  int runScript(InputStream script, String name) throws IOException {
    return new SqlScriptRunner(this, TextInput.script(script), Optional.of(name), keepsGoing).run();
  }

  /// Carries out the statements of a file.
  ///
  /// @throws ShellError with the exit code of the first that failed
  void read(Path file) {
    if (filesWithin == FILES_WITHIN_MAX) {
      throw new ShellError(
          ExitCode.USAGE,
          file + " is read within " + FILES_WITHIN_MAX + " others: does it read itself?");
    }
    filesWithin++;
    try (InputStream script = Files.newInputStream(file)) {
      int code = runScript(script, file + ", ");
      if (code != ExitCode.OK) {
        throw new ShellError(code, file + " has failed");
      }
    } catch (IOException e) {
      throw new ShellError(ExitCode.IO, "cannot read " + file + ": " + reason(e));
    } finally {
      filesWithin--;
    }
  }

  static String reason(IOException e) {
    return switch (e) {
      case java.nio.file.NoSuchFileException missing -> "there is no such file";
      case java.nio.file.AccessDeniedException denied -> "permission denied";
      case java.nio.charset.CharacterCodingException wrong -> "it is not UTF-8";
      default -> String.valueOf(e.getMessage());
    };
  }

  // --- one statement or command ---

  int command(String line, String where) {
    try {
      commands.run(line);
      return checked();
    } catch (ShellError | SqlError | MeridianException error) {
      return fail(SqlErrorReport.of(error), where);
    }
  }

  /// Runs a statement, and prints its result.
  void statement(String text) {
    long begun = System.nanoTime();
    isCancelled = false;
    progress.clear();
    String outcome;
    session.beginStatement();
    try (Portal portal = session.execute(text)) {
      progress.clear();
      outcome = print(portal, text);
    } finally {
      session.endStatement();
    }
    expiry.accept(session.knownCatalog());
    note(outcome, begun);
    if (!sql.isInTransaction()) {
      session.takeNotifications().forEach(this::print);
    }
    if (checked() != ExitCode.OK) {
      throw new ShellError(ExitCode.IO, "not all of the output could be written");
    }
  }

  /// @return a summary of the result
  private String print(Portal portal, String text) {
    StatementResult result = portal.result();
    if (portal.copyOut().isPresent()) {
      printCopy(portal.copyOut().get(), result);
      return "done";
    }
    if (result.fields().isEmpty()) {
      return result.count() > 0 ? result.count() + " changed" : "done";
    }
    if (mode == RowOutputMode.TABLE
        && result.fields().get().stream().map(Field::name).toList().equals(PLAN)) {
      result
          .rows()
          .forEach(
              row ->
                  String.valueOf(row[0])
                      .lines()
                      .map(RowPrinter::escapeControls)
                      .forEach(out::println));
      return "done";
    }
    long count =
        new QueryOutput(mode, out, isForPeople && out.equals(terminal))
            .print(result, text, session.context(), () -> isCancelled);
    return count == 1 ? "1 row" : count + " rows";
  }

  private void printCopy(CopyOut copy, StatementResult result) {
    if (copy.format() == Format.BINARY) {
      throw SqlError.unsupported("binary output in the shell", "use text or CSV");
    }
    Context context = session.context();
    out.print(new String(copy.names(), StandardCharsets.UTF_8));
    result
        .rows()
        .forEach(row -> out.print(new String(copy.row(row, context), StandardCharsets.UTF_8)));
  }

  /// Prints a statement's status line if interactive, and its duration if timing is on.
  private void note(String what, long begun) {
    double millis = (System.nanoTime() - begun) / NANOS_PER_MILLI;
    String time = isTiming ? "%s%.1f ms".formatted(isForPeople ? ", " : "", millis) : "";
    if (isForPeople) {
      terminal.println(style.faint("(" + what + time + ")"));
      terminal.flush();
    } else if (isTiming) {
      err.println(time);
      err.flush();
    }
  }

  /// Returns OK, or ends the shell with an I/O exit code if the output could not be written.
  private int checked() {
    if (out.checkError()) {
      isOver = true; // the output's reader has closed it, or the disk is full
      return ExitCode.IO;
    }
    return ExitCode.OK;
  }

  void notice(String text) {
    message("notice: " + text);
  }

  private void print(Session.Notice notice) {
    SqlError content = notice.message();
    message(
        notice.severity().toLowerCase(Locale.ROOT)
            + ": "
            + SqlErrorReport.shown(String.valueOf(content.getMessage()))
            + SqlErrorReport.details(content));
  }

  private void print(Notification notification) {
    message(
        SqlErrorReport.shown(
            "notification on " + notification.channel() + ": " + notification.payload()));
  }

  int fail(SqlErrorReport error, String where) {
    message(style.red("error: ") + where + error.text());
    return error.exitCode();
  }

  private void message(String text) {
    progress.clear();
    out.flush();
    err.println(text);
    err.flush();
  }

  void reportLoaded(String table, long rows) {
    progress.report(new Steps.Progress("loading " + table, rows));
  }

  /// Cancels the running statement or command. Thread-safe.
  void cancel() {
    isCancelled = true; // the statement may have finished while its rows are still being printed
    commanding.ifPresentOrElse(Thread::interrupt, session::cancel);
  }

  // --- for meta-commands and the console ---

  /// Runs a long operation, which `cancel` interrupts the next time that it waits for the cluster.
  <T> T interruptibly(Supplier<T> work) {
    commanding = Optional.of(Thread.currentThread());
    try {
      return work.get();
    } finally {
      commanding = Optional.empty();
      var _ = Thread.interrupted(); // clear the interrupt, so that the shell continues
    }
  }

  /// Runs statements so that all of them take effect, or none. A failure aborts an open
  /// transaction.
  <T> T atomically(Supplier<T> work) {
    if (!sql.isInTransaction()) {
      return new LoadTransaction(sql).run(work);
    }
    try {
      return work.get();
    } catch (RuntimeException failure) {
      session.fail();
      throw failure;
    }
  }

  /// Writes a table to a CSV file that `.import` reads.
  ///
  /// @param table its name in SQL
  void exportFile(Path file, String table) {
    String query = "SELECT * FROM " + table;
    isCancelled = false;
    try (Portal rows = session.execute(query);
        var csv =
            new PrintWriter(
                PrivateFiles.DATA.newWriter(file, StandardOpenOption.TRUNCATE_EXISTING))) {
      new QueryOutput(RowOutputMode.CSV, csv, false)
          .print(rows.result(), query, session.context(), () -> isCancelled);
      if (csv.checkError()) {
        throw new IOException("not all rows could be written");
      }
    } catch (IOException e) {
      throw new ShellError(ExitCode.IO, "cannot write " + file + ": " + reason(e));
    }
  }

  void importFile(Path file, String table, ImportOptions options) {
    var work = new CsvTableImporter(sql, err, options, isForPeople);
    String result = interruptibly(() -> work.run(file, table));
    (isForPeople ? terminal : err).println((isForPeople ? "\r" : "") + result);
    err.flush();
  }

  /// Writes the dump of a table, or of the whole database.
  void dump(Optional<TableDefinition> table) {
    interruptibly(
        () -> {
          table.ifPresentOrElse(
              one -> Dump.one(sql.store(), sql.database(), one.name(), out),
              () -> Dump.all(sql.store(), sql.database(), out));
          return true;
        });
    var printer = new SchemaPrinter(catalog());
    table.map(printer::create).orElseGet(printer::createAll).stream()
        .filter(line -> line.startsWith("-- "))
        .forEach(
            line ->
                message(
                    "warning: the dump has only a comment for this: "
                        + SqlErrorReport.shown(line.substring(3))));
  }

  /// Runs CHECK TABLE and prints its result.
  ///
  /// @param table its name in SQL
  /// @throws ShellError if the table has problems
  void check(String table) {
    var findings = new ArrayList<String>();
    try (Portal found = session.execute("CHECK TABLE " + table)) {
      found.result().rows().forEach(row -> findings.add(row[0] + ": " + row[1]));
    }
    findings.stream().map(RowPrinter::escapeControls).forEach(out::println);
    if (!findings.stream().allMatch(finding -> finding.endsWith("all well"))) {
      throw new ShellError(
          ExitCode.FAILED,
          table + " has problems\nhint: REINDEX TABLE rebuilds damaged and unfilled indexes");
    }
  }

  Session session() {
    return session;
  }

  ShellSession sql() {
    return sql;
  }

  /// Returns the current definitions, including those of the open transaction.
  BoundCatalog catalog() {
    return sql.catalog();
  }

  ClusterCommands cluster() {
    return cluster;
  }

  AnsiStyle style() {
    return style;
  }

  PrintWriter out() {
    return out;
  }

  boolean isOver() {
    return isOver;
  }

  void quit() {
    isOver = true;
  }

  void setMode(RowOutputMode other) {
    mode = other;
  }

  RowOutputMode mode() {
    return mode;
  }

  boolean isTiming() {
    return isTiming;
  }

  void setTiming(boolean on) {
    isTiming = on;
  }

  /// Redirects rows to a file, or back to the shell's original output if `file` is empty.
  void setOutput(Optional<Path> file) {
    closeOutput();
    if (file.isPresent()) {
      try {
        out =
            new PrintWriter(
                PrivateFiles.DATA.newWriter(file.get(), StandardOpenOption.TRUNCATE_EXISTING));
      } catch (IOException e) {
        throw new ShellError(ExitCode.IO, "cannot write " + file.get() + ": " + reason(e));
      }
    }
  }

  private void closeOutput() {
    if (!out.equals(terminal)) {
      PrintWriter file = out;
      out = terminal;
      file.close();
      if (file.checkError()) {
        throw new ShellError(ExitCode.IO, "not all of the output could be written");
      }
    }
  }

  @Override
  public void close() {
    try {
      closeOutput();
    } finally {
      session.close();
    }
  }
}
