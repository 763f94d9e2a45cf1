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
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import meridian.exit.ExitCode;
import meridian.files.PrivateFiles;
import meridian.model.Limits;
import meridian.shell.AnsiStyle;
import meridian.shell.ClusterCommands;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.h2.snapshot.SchemaPrinter;

/// Carries out statements and commands until there are no more, one at a time, on one thread.
final class SqlShell implements AutoCloseable {
  private static final double NANOS_PER_MILLI = 1_000_000.0;
  private static final int FILES_WITHIN_MAX = 20;

  private final Connection connection;
  private final SqlSession session;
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
  private boolean copiesInPieces;
  private int filesWithin;

  /// The running statement, for `cancel`.
  private volatile Optional<Statement> running = Optional.empty();

  private volatile boolean isCancelled;

  /// The thread of a long command, for `cancel`.
  private volatile Optional<Thread> commanding = Optional.empty();

  /// @param isForPeople whether the shell is interactive
  /// @param keepsGoing whether a script continues after an error
  SqlShell(
      Connection connection,
      ClusterCommands cluster,
      RowOutputMode mode,
      AnsiStyle style,
      boolean isForPeople,
      boolean keepsGoing,
      PrintWriter out,
      PrintWriter err)
      throws SQLException {
    this.connection = connection;
    this.session = connection.unwrap(SqlSession.class);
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
    session.engine().steps().onProgress(progress::report);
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
    return new SqlScriptRunner(this, script, Optional.of(name), keepsGoing).run();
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
    } catch (ShellError | SQLException error) {
      return fail(error, where);
    }
  }

  int statement(String sql, String where) {
    long begun = System.nanoTime();
    try (Statement statement = connection.createStatement()) {
      isCancelled = false;
      running = Optional.of(statement);
      progress.clear();
      boolean hasRows = statement.execute(sql);
      progress.clear();
      if (hasRows) {
        try (ResultSet rows = statement.getResultSet()) {
          if (mode == RowOutputMode.TABLE && rows.getMetaData().getColumnLabel(1).equals("PLAN")) {
            printPlan(rows);
            return checked();
          }
          long count =
              new QueryOutput(mode, out, isForPeople && out.equals(terminal), "0x")
                  .print(rows, sql, () -> isCancelled);
          note(count == 1 ? "1 row" : count + " rows", begun);
        }
      } else {
        int count = statement.getUpdateCount();
        note(count > 0 ? count + " changed" : "done", begun);
      }
      return checked();
    } catch (SQLException error) {
      return fail(error, where);
    } finally {
      running = Optional.empty();
    }
  }

  /// Prints the multi-line output of EXPLAIN.
  private void printPlan(ResultSet rows) throws SQLException {
    while (rows.next()) {
      rows.getString(1).lines().forEach(line -> out.println(RowPrinter.escapeControls(line)));
    }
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
    progress.clear();
    err.println("notice: " + text);
    err.flush();
  }

  int fail(Exception error, String where) {
    progress.clear();
    out.flush();
    SqlErrorReport trouble = SqlErrorReport.of(error);
    err.println(style.red("error: ") + where + trouble.text());
    err.flush();
    return trouble.exitCode();
  }

  /// Cancels the running statement or command. Thread-safe.
  void cancel() {
    isCancelled = true; // the statement may have finished while its rows are still being printed
    // Read first: once the command is interrupted, the next statement may begin at any time.
    var current = running;
    commanding.ifPresent(Thread::interrupt);
    current.ifPresent(
        statement -> {
          try {
            statement.cancel();
          } catch (SQLException ended) {
            // The statement has already ended.
          }
        });
  }

  // --- for meta-commands and the console ---

  /// Runs a long operation, which `cancel` interrupts the next time that it waits for the cluster.
  <T> T interruptibly(SqlSession.Work<T> work) throws SQLException {
    commanding = Optional.of(Thread.currentThread());
    try {
      return work.run();
    } finally {
      commanding = Optional.empty();
      var ignored = Thread.interrupted(); // clear the interrupt, so that the shell continues
    }
  }

  /// Writes a table to a CSV file that `.import` reads.
  void exportFile(Path file, String table) throws SQLException {
    String sql = "SELECT * FROM main." + SchemaPrinter.name(table);
    isCancelled = false;
    try (Statement query = connection.createStatement()) {
      query.setFetchSize(Limits.PAGE_ROWS_MAX);
      try (ResultSet rows = query.executeQuery(sql);
          var csv =
              new PrintWriter(
                  PrivateFiles.DATA.newWriter(file, StandardOpenOption.TRUNCATE_EXISTING))) {
        QueryOutput.forCopy(csv).print(rows, sql, () -> isCancelled);
        if (csv.checkError()) {
          throw new IOException("not all rows could be written");
        }
      }
    } catch (IOException e) {
      throw new ShellError(ExitCode.IO, "cannot write " + file + ": " + reason(e));
    }
  }

  void importFile(Path file, String table, ImportOptions options) throws SQLException {
    var work = new CsvTableImporter(connection, err, options, copiesInPieces, isForPeople);
    String result = interruptibly(() -> work.run(file, table));
    (isForPeople ? terminal : err).println((isForPeople ? "\r" : "") + result);
    err.flush();
  }

  /// Runs CHECK TABLE and prints its result.
  ///
  /// @throws ShellError if the table has problems
  void check(String table) throws SQLException {
    boolean isWell = true;
    try (Statement check = connection.createStatement();
        ResultSet found =
            interruptibly(
                () -> check.executeQuery("CHECK TABLE main." + SchemaPrinter.name(table)))) {
      while (found.next()) {
        isWell &= found.getString(2).endsWith("all well");
        out.println(
            RowPrinter.escapeControls(found.getString(1))
                + ": "
                + RowPrinter.escapeControls(found.getString(2)));
      }
    }
    if (!isWell) {
      throw new ShellError(
          ExitCode.FAILED,
          table + " has problems\nhint: REINDEX TABLE rebuilds damaged and unfilled indexes");
    }
  }

  SqlSession session() {
    return session;
  }

  Connection connection() {
    return connection;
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

  /// Whether `meridian.copy` is `pieces`, which lets a load commit in several transactions.
  boolean copiesInPieces() {
    return copiesInPieces;
  }

  void setCopiesInPieces(boolean on) {
    copiesInPieces = on;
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
  public void close() throws SQLException {
    try {
      closeOutput();
    } finally {
      connection.close();
    }
  }
}
