package meridian.shell.sql;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.exit.ExitCode;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.session.Session;
import meridian.sql.syntax.SqlError;
import org.jline.reader.Candidate;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;

/// The SQL shell at a terminal. A statement may span lines, and Ctrl-C cancels the running
/// statement without ending the shell.
final class SqlConsole {
  private static final List<String> KEYWORDS =
      List.of(
          "ALTER",
          "AND",
          "AS",
          "BEGIN",
          "BETWEEN",
          "BY",
          "CASCADE",
          "CASE",
          "CHECK",
          "COLUMN",
          "COMMIT",
          "CONSTRAINT",
          "COUNT",
          "CREATE",
          "DEFAULT",
          "DELETE",
          "DESC",
          "DISTINCT",
          "DROP",
          "ELSE",
          "END",
          "EXISTS",
          "EXPLAIN",
          "FOREIGN",
          "FROM",
          "GROUP",
          "HAVING",
          "IN",
          "INDEX",
          "INSERT",
          "INTEGER",
          "INTO",
          "IS",
          "JOIN",
          "KEY",
          "LEFT",
          "LIKE",
          "LIMIT",
          "NOT",
          "NULL",
          "OFFSET",
          "ON",
          "OR",
          "ORDER",
          "PRIMARY",
          "REFERENCES",
          "ROLLBACK",
          "SAVEPOINT",
          "SELECT",
          "SEQUENCE",
          "SET",
          "TABLE",
          "THEN",
          "UNION",
          "UNIQUE",
          "UPDATE",
          "VALUES",
          "VARCHAR",
          "VIEW",
          "WHEN",
          "WHERE",
          "WITH");

  private final SqlShell shell;
  private final LineReader reader;

  /// @param history the history file, if any
  SqlConsole(SqlShell shell, Terminal terminal, Optional<Path> history) {
    this.shell = shell;
    var builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("meridian-sql")
            .parser(new StatementParser())
            .completer((any, line, candidates) -> complete(line, candidates))
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.HISTORY_IGNORE_SPACE, true)
            .option(LineReader.Option.CASE_INSENSITIVE, true)
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "     ...> ");
    history.ifPresent(file -> builder.variable(LineReader.HISTORY_FILE, file));
    this.reader = builder.build();
    terminal.handle(Signal.INT, signal -> shell.cancel());
  }

  /// Runs until the user quits.
  ///
  /// @return always OK, since an interactive shell displays its errors
  int run() {
    while (!shell.isOver()) {
      try {
        shell.run(reader.readLine(prompt()));
      } catch (UserInterruptException lineGivenUp) {
        // Ctrl-C discards the line and shows a new prompt.
      } catch (EndOfFileException left) {
        break;
      }
    }
    return ExitCode.OK;
  }

  private String prompt() {
    String state =
        shell.session().status() == Session.Status.FAILED
            ? shell.style().red(" (failed: ROLLBACK)")
            : shell.sql().isInTransaction() ? " (open)" : "";
    return shell.style().bold("sql") + state + "> ";
  }

  private void complete(ParsedLine line, List<Candidate> candidates) {
    Stream<String> choices =
        line.wordIndex() == 0 && MetaCommands.isCommand(line.line())
            ? MetaCommands.names(shell.cluster())
            : line.wordIndex() > 0 && line.words().getFirst().equals(".mode")
                ? Stream.of(RowOutputMode.values()).map(RowOutputMode::toString)
                : Stream.concat(names(), keywords(line.word()));
    choices.distinct().forEach(choice -> candidates.add(new Candidate(choice)));
  }

  /// Returns the keywords in the case of the first letter typed.
  private static Stream<String> keywords(String begun) {
    boolean isUpper = !begun.isEmpty() && Character.isUpperCase(begun.charAt(0));
    return KEYWORDS.stream().map(word -> isUpper ? word : word.toLowerCase(Locale.ROOT));
  }

  /// Returns the names of tables and their columns, for completion.
  private Stream<String> names() {
    try {
      return shell.catalog().stored().all(Definition.Named.class).stream()
          .flatMap(
              one ->
                  switch (one) {
                    case TableDefinition table ->
                        Stream.concat(
                            Stream.of(table.name()),
                            table.columns().stream().map(column -> column.name()));
                    case ViewDefinition view ->
                        Stream.concat(Stream.of(view.name()), view.columns().stream());
                    default -> Stream.of(one.name());
                  });
    } catch (SqlError unreachable) {
      return Stream.of();
    }
  }

  /// Asks for another line until a statement has its semicolon.
  private static final class StatementParser extends DefaultParser {
    StatementParser() {
      setEscapeChars(new char[0]);
      setQuoteChars(new char[0]);
    }

    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
      if (context == ParseContext.ACCEPT_LINE && !isComplete(line)) {
        throw new EOFError(-1, cursor, "the semicolon is missing");
      }
      return super.parse(line, cursor, context);
    }

    private static boolean isComplete(String text) {
      var sql = new SqlStatementSplitter();
      for (String line : text.split("\n", -1)) {
        if (sql.isAtStart() && MetaCommands.isCommand(line)) {
          return true;
        }
        sql.add(line);
      }
      return sql.isAtStart();
    }
  }
}
