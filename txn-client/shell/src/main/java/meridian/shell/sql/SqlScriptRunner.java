package meridian.shell.sql;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.shell.sql.FormerDumpReader.Located;
import meridian.sql.catalog.Catalog;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// One run of a script: statements and commands, or a dump.
final class SqlScriptRunner {
  private final SqlShell shell;
  private final ScriptLineReader lines;
  private final ScriptStatus status;
  private final SqlStatementSplitter splitter = new SqlStatementSplitter();
  private final PostgresScript postgres;
  private final FormerDumpReader former;

  /// Present from the first statement of an SQLite dump to its last.
  private Optional<SqliteDump> sqlite = Optional.empty();

  /// The latest INSERT statements of a dump, which have not all run yet.
  private Optional<PendingRows> pending = Optional.empty();

  /// The catalog after the previous statement.
  private Catalog catalog = Catalog.EMPTY;

  private record PendingRows(DumpedInsert first, RowLoader<String> loader) {}

  /// @param name the prefix of line numbers in messages; empty if messages have no line numbers
  SqlScriptRunner(SqlShell shell, InputStream text, Optional<String> name, boolean keepsGoing) {
    this.shell = shell;
    this.lines = new ScriptLineReader(text);
    this.status = new ScriptStatus(shell, name, keepsGoing);
    this.postgres = new PostgresScript(shell, status.isFile());
    this.former = new FormerDumpReader(shell, status);
  }

  /// Runs the script as its lines are read. The last statement needs no semicolon.
  int run() throws IOException {
    String where = "";
    while (status.shouldContinue()) {
      Optional<ScriptLineReader.Line> line = lines.next();
      if (line.isEmpty()) {
        end(where);
        break;
      }
      where = splitter.isAtStart() ? status.where(line.get().number()) : where;
      // As in psql, a comment may be in any encoding.
      if (!splitter.isAtStart() || !line.get().startsWith((byte) '-', (byte) '-')) {
        run(line.get(), where);
      }
    }
    try {
      postgres.end();
    } catch (SqlError error) {
      status.fail(error, where);
    }
    return status.exitCode();
  }

  private void run(ScriptLineReader.Line line, String where) throws IOException {
    String text;
    try {
      text = postgres.encoding().decode(line.bytes());
    } catch (SqlError invalid) {
      catchUp();
      status.fail(
          new ShellError(
              ExitCode.IO,
              "the text is not %s: declare the script's encoding in its first line, as in SET client_encoding = 'LATIN1';"
                  .formatted(postgres.encoding().charset())),
          status.where(line.number()));
      status.stop(); // the line may have ended a statement or a quote
      return;
    }
    if (splitter.isAtStart() && MetaCommands.isCommand(text)) {
      command(text.strip(), where);
    } else {
      for (String statement : splitter.add(text, line.end())) {
        statement(statement, where);
        checkForRecovery(where);
      }
    }
  }

  private void end(String where) throws IOException {
    boolean isCutOff = splitter.isInQuoteOrComment();
    Optional<String> last = splitter.take();
    if (!isCutOff && last.isPresent()) {
      statement(last.get(), where);
    }
    catchUp();
    checkForRecovery(where);
    if (isCutOff) {
      status.fail(
          new ShellError(ExitCode.USAGE, "the text ends within quotes or a comment"), where);
    } else if (sqlite.isPresent()) {
      status.fail(
          new ShellError(ExitCode.FAILED, "the dump ends before its COMMIT: it is incomplete"),
          where);
    }
  }

  /// After a recovery, the first statement on a table loads a catalog of the new epoch (rule N28).
  /// Its version may be lower, if the recovery has lost an earlier fence (rule N36).
  private void checkForRecovery(String where) {
    Catalog before = catalog;
    catalog = shell.session().knownCatalog();
    if (before.version() > 0
        && catalog.isOfOtherEpoch(Catalog.EMPTY)
        && catalog.isOfOtherEpoch(before)) {
      status.fail(
          new ShellError(
              ExitCode.FAILED,
              "the cluster was recovered meanwhile, so earlier changes of this script may be lost: check its tables, or drop them and run it again"),
          where);
    }
  }

  private void command(String line, String where) {
    catchUp();
    if (!status.shouldContinue()) {
      return;
    }
    if (!PostgresScript.isConnectionCommand(line)) {
      status.note(shell.command(line, where));
      return;
    }
    try {
      postgres.connect(line);
    } catch (ShellError | MeridianException error) {
      status.fail(error, where);
      status.stop();
    }
  }

  private void statement(String text, String where) throws IOException {
    if (ScriptCopy.hasData(text)) {
      catchUp();
      if (status.shouldContinue()) {
        new ScriptCopy(shell, lines, status).run(text, postgres.encoding(), where);
      }
    } else if (status.isFile() && !isDump()) {
      former.add(text, where).forEach(this::statement);
    } else {
      statement(new Located(text, where, false));
    }
  }

  /// Runs all earlier statements that have been held back.
  private void catchUp() {
    former.release().forEach(this::statement);
    finishRows();
  }

  private void statement(Located statement) {
    String text = statement.sql();
    String where = statement.where();
    if (!Lexer.verbatim(text).next().is("INSERT")) {
      finishRows(); // a translation may read the rows
    }
    if (!status.shouldContinue()) {
      return;
    }
    guarded(
        text,
        where,
        () -> {
          TranslatedStatement translation =
              statement.isFormer() ? former.translate(statement) : translate(text);
          translation.notice().ifPresent(notice -> shell.notice(where + notice));
          translation
              .statements()
              .forEach(sql -> guarded(sql, where, () -> execute(sql, where, statement.isFormer())));
        });
    sqlite = sqlite.filter(dump -> !dump.isOver());
  }

  private TranslatedStatement translate(String text) {
    if (sqlite.isEmpty() && SqliteDump.beginsWith(text)) {
      sqlite = Optional.of(new SqliteDump(shell));
    }
    return sqlite.isPresent()
        ? sqlite.get().translate(text)
        : postgres.translate(text, tokens(text).get());
  }

  private boolean isDump() {
    return sqlite.isPresent() || postgres.isDump();
  }

  private void execute(String sql, String where, boolean isFormer) {
    if (!status.shouldContinue()) {
      return;
    }
    if (!isDump() && !isFormer) {
      finishRows();
      shell.statement(sql);
      return;
    }
    Supplier<Tokens> tokens = tokens(sql);
    Optional<DumpedInsert> insert =
        shell.sql().isInTransaction() ? Optional.empty() : DumpedInsert.of(sql, tokens.get());
    if (insert.isPresent()) {
      load(insert.get(), where);
      return;
    }
    finishRows();
    if (status.shouldContinue()) {
      executeDumped(sql, tokens, where);
    }
  }

  private void executeDumped(String sql, Supplier<Tokens> tokens, String where) {
    Optional<Predicate<SqlError>> isExcused =
        OptionalStatements.of(tokens.get(), postgres.isOfPgDump());
    if (postgres.isOfPgDump() && tokens.get().is("GRANT") && status.exitCode() != ExitCode.OK) {
      // The failed statement may have been meant to hide rows, as a policy does.
      shell.notice(where + TranslatedStatement.skipped(sql, "an earlier statement has failed"));
    } else if (isExcused.isPresent()) {
      try {
        shell.sql().attempt(() -> shell.statement(sql));
      } catch (SqlError refusal) {
        if (!isExcused.get().test(refusal)) {
          throw refusal;
        }
        shell.notice(
            where + TranslatedStatement.skipped(sql, String.valueOf(refusal.getMessage())));
      }
    } else if (PostgresScript.isQuiet(tokens.get())) {
      shell.sql().run(sql);
    } else {
      shell.statement(sql);
    }
  }

  /// Reports the failure of a statement, after the pending rows of earlier lines are loaded.
  private void guarded(String sql, String where, Runnable work) {
    try {
      work.run();
    } catch (ShellError | MeridianException error) {
      finishRows();
      status.fail(error, where);
    } catch (SqlError error) {
      finishRows();
      Optional<String> remedy = PostgresScript.essentialRemedy(Lexer.verbatim(sql));
      if (status.isFile() && remedy.isPresent()) {
        error.with(SqlError.Part.HINT, remedy.get());
      } else if (isDump() && error.state().equals("0A000")) {
        error.with(SqlError.Part.HINT, "change this statement, or load the rest with --keep-going");
      }
      status.fail(SqlErrorReport.of(error, sql), where);
      remedy.ifPresent(_ -> status.stop());
    }
  }

  /// Returns a source of readers, each at the first token of a statement.
  private static Supplier<Tokens> tokens(String sql) {
    List<Token> all = Lexer.tokens(sql);
    return () -> new Tokens(all);
  }

  private void load(DumpedInsert insert, String where) {
    if (pending.filter(rows -> rows.first().head().equals(insert.head())).isEmpty()) {
      finishRows();
      var loader =
          new RowLoader<String>(
              rows -> shell.sql().run(insert.head() + String.join(",", rows)), status::failRows);
      pending = Optional.of(new PendingRows(insert, loader));
    }
    if (pending.orElseThrow().loader().add(where, insert.rows(), insert.count(), insert.weight())) {
      flush();
    }
  }

  private void finishRows() {
    flush();
    pending = Optional.empty();
  }

  private void flush() {
    pending
        .filter(_ -> status.shouldContinue())
        .ifPresent(
            rows ->
                shell.reportLoaded(
                    rows.first().table(), shell.interruptibly(rows.loader()::flush)));
  }
}
