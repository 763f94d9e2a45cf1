package meridian.shell.sql;

import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.dialect.Dialect;
import meridian.sql.syntax.SqlError;

/// One run of a script: statements and commands, or the dump of another database.
final class SqlScriptRunner {
  private static final Pattern COPY_SETTING =
      MaskedStatement.pattern(
          "SET (?:SESSION )?meridian\\.copy(?: ?= ?| TO )(\\S+)|RESET meridian\\.copy");

  private final SqlShell shell;
  private final ScriptLineReader lines;

  /// The prefix of line numbers in messages; empty if messages have no line numbers.
  private final Optional<String> name;

  private boolean keepsGoing;
  private final SqlStatementSplitter sql = new SqlStatementSplitter();

  /// The dump's dialect, detected from the first statement that is specific to one database.
  private Optional<DumpDialect> source = Optional.empty();

  /// Holds the rows of the latest INSERT statements or lines of COPY.
  private Optional<RowLoader> loader = Optional.empty();

  /// The exit code of the first failure.
  private int exitCode = ExitCode.OK;

  /// The catalog after the previous statement.
  private Catalog catalog = Catalog.EMPTY;

  SqlScriptRunner(SqlShell shell, InputStream text, Optional<String> name, boolean keepsGoing) {
    this.shell = shell;
    this.lines = new ScriptLineReader(text);
    this.name = name;
    this.keepsGoing = keepsGoing;
  }

  /// Runs the script as its lines are read. The last statement needs no semicolon.
  int run() throws IOException {
    String where = "";
    while (shouldContinue()) {
      Optional<ScriptLineReader.Line> line = lines.next();
      if (line.isEmpty()) {
        end(where);
        break;
      }
      where = sql.isAtStart() ? where(line.get().number()) : where;
      // As in psql, a comment may be in any encoding.
      if (!sql.isAtStart() || !line.get().startsWith((byte) '-', (byte) '-')) {
        run(line.get(), where);
      }
    }
    return exitCode;
  }

  private void run(ScriptLineReader.Line line, String where) throws IOException {
    String text;
    try {
      text = encoding().decode(line.bytes());
    } catch (SqlError invalid) {
      failAfterRows(
          new ShellError(
              ExitCode.IO,
              "the text is not %s: declare the script's encoding in its first line, as in SET client_encoding = 'LATIN1';"
                  .formatted(encoding().charset())),
          where(line.number()));
      keepsGoing = false; // the line may have ended a statement or a quote
      return;
    }
    if (sql.isAtStart() && MetaCommands.isCommand(text)) {
      command(text.strip(), where);
    } else {
      for (String statement : sql.add(text, line.end())) {
        statement(statement, where);
        checkForRecovery(where);
      }
    }
  }

  /// Only a file has an encoding of its own. Other text has been decoded before it came here.
  private ClientEncoding encoding() {
    return name.isPresent() && source.orElse(null) instanceof PostgresDump dump
        ? dump.encoding()
        : ClientEncoding.UTF8;
  }

  private void end(String where) throws IOException {
    boolean isCutOff = sql.isInQuoteOrComment();
    Optional<String> last = sql.take();
    if (!isCutOff && last.isPresent()) {
      statement(last.get(), where);
    }
    flush(where);
    checkForRecovery(where);
    if (shouldContinue() && isCutOff) {
      fail(new ShellError(ExitCode.USAGE, "the text ends within quotes or a comment"), where);
    } else if (shouldContinue() && source.orElse(null) instanceof SqliteDump) {
      fail(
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
      fail(
          new ShellError(
              ExitCode.FAILED,
              "the cluster was recovered meanwhile, so earlier changes of this script may be lost: check its tables, or drop them and run it again"),
          where);
    }
  }

  private boolean shouldContinue() {
    return !shell.isOver() && (exitCode == ExitCode.OK || keepsGoing);
  }

  private String where(long line) {
    return name.map(file -> file + "line " + line + ": ").orElse("");
  }

  private void note(int code) {
    exitCode = exitCode == ExitCode.OK ? code : exitCode;
  }

  private boolean fail(Exception error, String where) {
    note(shell.fail(error, where));
    return shouldContinue();
  }

  private void command(String line, String where) {
    finishRows(where);
    if (!shouldContinue()) {
      return;
    }
    if (PostgresDump.isConnectionCommand(line)) {
      source = source.or(() -> Optional.of(new PostgresDump(shell.session())));
      skipConnectionCommand(line, where);
    } else {
      note(shell.command(line, where));
    }
  }

  /// A session cannot change its database, so a script must not continue in the wrong one.
  private void skipConnectionCommand(String line, String where) {
    Optional<String> other =
        PostgresDump.database(line).filter(one -> !PostgresDump.isOpen(shell.session(), one));
    if (other.isPresent()) {
      fail(PostgresDump.otherDatabase(other.get()), where);
      keepsGoing = false;
    } else {
      shell.notice(where + "skipped " + line.split("\\s", 2)[0] + ": the session stays as it is");
    }
  }

  private void statement(String text, String where) throws IOException {
    if (!shouldContinue()) {
      return;
    }
    var masked = new MaskedStatement(text, source.orElse(null) instanceof SqliteDump);
    if (ScriptCopy.hasData(masked)) {
      copy(masked, where);
      return;
    }
    Matcher setting = COPY_SETTING.matcher(masked.text());
    if (setting.matches()) {
      setCopy(setting.group(1) == null ? "default" : masked.value(setting.group(1)), where);
      return;
    }
    source = source.or(() -> recognize(masked.text()));
    if (source.isEmpty()) {
      note(shell.statement(ofOldDump(text, where), where));
      return;
    }
    try {
      translate(source.get(), masked, where);
    } catch (ShellError | SQLException error) {
      failAfterRows(error, where);
      // Without its setting, the rest would be misread, or stored in the wrong place.
      keepsGoing &= !PostgresDump.isSetting(masked.text());
    }
    source = source.filter(one -> !(one instanceof SqliteDump dump && dump.isOver()));
  }

  private void setCopy(String value, String where) {
    switch (value.toLowerCase(Locale.ROOT)) {
      case "pieces" -> shell.setCopiesInPieces(true);
      case "atomic", "default" -> shell.setCopiesInPieces(false);
      default ->
          failAfterRows(
              new SQLException("invalid meridian.copy: use atomic or pieces", "22023"), where);
    }
  }

  private String ofOldDump(String definition, String where) {
    Optional<String> restored = Dialect.ofOldDump(definition);
    if (restored.isPresent()) {
      shell.notice(
          where
              + "this definition has the form of an old dump, so EXTRACT and subscripts keep"
              + " their stored meaning: for the current one, write create in lower case");
    } else if (Dialect.hasDumpedExtract(definition)) {
      shell.notice(
          where
              + "EXTRACT keeps fractions, also in a division: if this is from an old dump,"
              + " replace EXTRACT(YEAR FROM d) by YEAR(d), and likewise for other fields, and"
              + " load it again");
    }
    return restored.orElse(definition);
  }

  private Optional<DumpDialect> recognize(String masked) {
    if (SqliteDump.recognizes(masked)) {
      return Optional.of(new SqliteDump(shell.connection()));
    }
    // Only a file is taken for a dump, which loads into the open database.
    boolean managesDatabase = name.isEmpty() && PostgresDump.managesDatabase(masked);
    return PostgresDump.recognizes(masked) && !managesDatabase
        ? Optional.of(new PostgresDump(shell.session()))
        : Optional.empty();
  }

  private void translate(DumpDialect from, MaskedStatement statement, String where)
      throws SQLException {
    shell
        .session()
        .engine()
        .setSearchPath(List.of()); // a dump's names are translated for the default schema
    Optional<LiteralInsert> insert = LiteralInsert.of(from, statement, this::table);
    if (insert.isPresent()) {
      load(insert.get(), where);
      return;
    }
    finishRows(where);
    if (!shouldContinue()) {
      return;
    }
    TranslatedStatement translation = from.translate(statement);
    translation.notice().ifPresent(notice -> shell.notice(where + notice));
    for (String translated : translation.statements()) {
      if (from instanceof PostgresDump dump && dump.isOptionalIndex(translated)) {
        createOptionalIndex(translated, where);
      } else if (shouldContinue()) {
        note(shell.statement(translated, where));
      }
    }
  }

  /// Skips the index if its key is unsupported or not immutable.
  private void createOptionalIndex(String definition, String where) throws SQLException {
    try (var statement = shell.connection().createStatement()) {
      shell.interruptibly(() -> statement.execute(definition));
    } catch (SQLException refused) {
      String reason = String.valueOf(refused.getMessage());
      if (!String.valueOf(refused.getSQLState()).matches("0A000|HYC00|42P17")) {
        throw refused;
      }
      TranslatedStatement.skip(definition, reason)
          .notice()
          .ifPresent(notice -> shell.notice(where + notice));
    }
  }

  // --- rows ---

  /// Finds a table. Only the first of consecutive INSERT statements for it reads the catalog.
  private Optional<TableDefinition> table(String tableName) throws SQLException {
    if (loader.isPresent() && loader.get().table().name().equalsIgnoreCase(tableName)) {
      return Optional.of(loader.get().table());
    }
    return shell.session().catalog().named(tableName).orElse(null) instanceof TableDefinition table
        ? Optional.of(table)
        : Optional.empty();
  }

  private void load(LiteralInsert insert, String where) {
    boolean continues =
        loader.isPresent()
            && loader.get().table().number() == insert.table().number()
            && loader.get().columns().equals(insert.columns());
    if (!continues) {
      finishRows(where);
      loader = Optional.of(new RowLoader(shell.connection(), insert.table(), insert.columns()));
    }
    if (loader.orElseThrow().add(where, insert.rows())) {
      flush(where);
    }
  }

  private void copy(MaskedStatement statement, String where) throws IOException {
    finishRows(where);
    var data = new ScriptCopy(lines);
    try {
      if (shouldContinue()) {
        ScriptCopy.Target target = ScriptCopy.target(statement, shell.session());
        if (shell.copiesInPieces()) {
          copyInPieces(target, data, where);
        } else {
          copyAtomically(target, data, where);
        }
      }
    } catch (ShellError | SQLException error) {
      failAfterRows(error, where(data.rowLine()));
    }
    finishRows(where);
    if (shouldContinue()) {
      data.skipRest();
    }
  }

  private void copyInPieces(ScriptCopy.Target target, ScriptCopy data, String where)
      throws IOException, SQLException {
    var rows = new RowLoader(shell.connection(), target.table(), target.columns());
    loader = Optional.of(rows);
    data.read(
        target,
        encoding(),
        fields -> {
          if (rows.add(where(data.rowLine()), List.of(fields))) {
            flush(where);
          }
          return shouldContinue();
        });
  }

  private void copyAtomically(ScriptCopy.Target target, ScriptCopy data, String where)
      throws IOException, SQLException {
    record Row(long line, List<Optional<String>> fields) {}
    var all = new AtomicLoad<Row>();
    try {
      data.read(
          target,
          encoding(),
          fields -> {
            all.add(new Row(data.rowLine(), fields), BulkInsert.chars(fields));
            return true;
          });
    } catch (SQLException unfit) {
      throw AtomicLoad.withRemedy(unfit);
    }
    SqlSession.Work<Boolean> work =
        () -> {
          try (var insert =
              new BulkInsert(shell.connection(), target.table().name(), target.columns())) {
            all.insert(
                rows -> insert.execute(rows.stream().map(Row::fields).toList()),
                (row, error) -> {
                  SqlErrorReport report = SqlErrorReport.of(error);
                  throw new ShellError(report.exitCode(), where(row.line()) + report.text());
                });
            return true;
          }
        };
    try {
      shell.interruptibly(() -> LoadTransaction.run(shell.session(), work));
      shell.session().engine().steps().advance("loading " + target.table().name(), all.size());
    } catch (ShellError badRow) {
      fail(badRow, "");
    } catch (SQLException error) {
      fail(AtomicLoad.withRemedy(error), where);
    }
  }

  /// Loads the pending rows from earlier lines, and then reports an error.
  private void failAfterRows(Exception error, String where) {
    flush(where);
    if (shouldContinue()) {
      fail(error, where);
    }
  }

  private void finishRows(String where) {
    flush(where);
    loader = Optional.empty();
  }

  private void flush(String where) {
    if (loader.isEmpty() || !shouldContinue()) {
      return;
    }
    try {
      shell.interruptibly(
          () -> {
            loader.orElseThrow().flush(this::fail);
            return true;
          });
    } catch (SQLException error) {
      fail(error, where);
    }
  }
}
