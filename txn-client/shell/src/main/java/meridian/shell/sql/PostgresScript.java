package meridian.shell.sql;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.sql.catalog.Definition;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.session.Session;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// What the shell has to know about a script in PostgreSQL's SQL, although its statements run as
/// they are: its encoding, its database, and whether it is a dump.
final class PostgresScript {
  /// The settings with which a dump begins, and that other scripts rarely have.
  private static final Set<String> OF_DUMPS =
      Token.words(
          """
          CLIENT_ENCODING STANDARD_CONFORMING_STRINGS CHECK_FUNCTION_BODIES XMLOPTION ROW_SECURITY
          IDLE_IN_TRANSACTION_SESSION_TIMEOUT TRANSACTION_TIMEOUT DEFAULT_TABLE_ACCESS_METHOD
          DEFAULT_WITH_OIDS DEFAULT_TOAST_COMPRESSION ESCAPE_STRING_WARNING
          """);

  /// The settings that `pg_dump` changes, and on which the session's later statements depend.
  private static final List<String> RESTORED =
      List.of(
          "search_path",
          "default_tablespace",
          "check_function_bodies",
          "client_min_messages",
          "statement_timeout",
          "lock_timeout");

  /// The remedies for the settings without which the rest would be misread, or stored elsewhere.
  private static final Map<String, String> ESSENTIAL =
      Map.of(
          "CLIENT_ENCODING",
          "write the script with pg_dump --encoding=UTF8, or convert it with iconv and remove this line",
          "DEFAULT_TABLESPACE",
          "create the tablespace first, or write the script with pg_dump --no-tablespaces",
          "STANDARD_CONFORMING_STRINGS",
          "backslashes in literals are plain characters here: write the script with standard_conforming_strings = on");

  /// `pg_dump` uses the form with `dbname` for a name that needs quotes.
  private static final Pattern CONNECT =
      Pattern.compile("\\\\c(?:onnect)?\\s+(?:.*dbname='([^']*)'.*|\"([^\"]*)\".*|([^\\s;]+).*)");

  private final SqlShell shell;
  private final boolean isFile;
  private final Map<String, String> settingsBefore = new LinkedHashMap<>();
  private boolean isDump;
  private boolean isOfPgDump;

  /// Whether the previous statement has set a timeout, as a dump does before it can be recognized.
  private boolean followsTimeout;

  private ClientEncoding encoding = ClientEncoding.UTF8;

  /// @param isFile false for a text that was typed, which has been decoded already
  PostgresScript(SqlShell shell, boolean isFile) {
    this.shell = shell;
    this.isFile = isFile;
  }

  /// Keeps the settings, if the next statement may be the first of a dump.
  private void rememberSettings() {
    if (!isDump && !followsTimeout) {
      RESTORED.forEach(
          name ->
              shell.session().setting(name).ifPresent(value -> settingsBefore.put(name, value)));
    }
  }

  boolean isDump() {
    return isDump;
  }

  /// Whether `pg_dump` wrote the script, which names the users of another cluster.
  boolean isOfPgDump() {
    return isOfPgDump;
  }

  /// The encoding of the script's next lines.
  ClientEncoding encoding() {
    return encoding;
  }

  /// Returns what to run for a statement, which is usually the statement itself.
  ///
  /// @param in its tokens, none of which has been read
  TranslatedStatement translate(String sql, Tokens in) {
    rememberSettings();
    followsTimeout = in.is("SET", "STATEMENT_TIMEOUT") || in.is("SET", "LOCK_TIMEOUT");
    isDump |= in.is("SET") && in.peek(1).isAny(OF_DUMPS);
    if (in.take("SET", "CLIENT_ENCODING")) {
      in.takeAny("=", "TO");
      setEncoding(in.next().value());
      return TranslatedStatement.NOTHING;
    }
    if (in.is("SET", "STANDARD_CONFORMING_STRINGS")
        && in.peek(3).value().matches("(?i)off?|0|f(alse)?|no?")) {
      // The shell would no longer know where a string, and so a statement, ends.
      throw SqlError.unsupported("this setting in the shell", "write E'...' for escapes");
    }
    if (in.take("SELECT", "PG_CATALOG", ".", "SET_CONFIG", "(")
        && in.peek().value().equals("search_path")
        && in.peek(2).value().isEmpty()) {
      isDump = true;
      isOfPgDump = true;
    }
    if (isFile && in.peek(1).is("DATABASE")) {
      return manageDatabase(sql, in);
    }

    if (isDump && isOfPublicSchema(in)) {
      return TranslatedStatement.skip(sql, "the schema public always exists");
    }
    return TranslatedStatement.run(sql);
  }

  private void setEncoding(String name) {
    ClientEncoding named =
        ClientEncoding.named(name)
            .orElseThrow(
                () -> SqlError.unsupported("the encoding " + name, ClientEncoding.CHOICES));
    encoding = isFile ? named : encoding;
  }

  private static boolean isOfPublicSchema(Tokens in) {
    return !in.takeAny("CREATE SCHEMA", "DROP SCHEMA IF EXISTS", "DROP SCHEMA").isEmpty()
        && in.next().value().equals("public")
        && in.isAtEnd();
  }

  /// Whether a dump calls a function only for its effect, so that the result need not be printed.
  static boolean isQuiet(Tokens in) {
    return in.take("SELECT", "PG_CATALOG", ".") && (in.is("SETVAL") || in.is("SET_CONFIG"));
  }

  /// Returns the remedy for a failed statement after which the script must not continue.
  static Optional<String> essentialRemedy(Lexer statement) {
    return Optional.ofNullable(
        statement.next().is("SET") ? ESSENTIAL.get(statement.next().key()) : null);
  }

  /// Gives the settings that `pg_dump` has changed their earlier values. Above all, the session
  /// would find no table under the empty search path.
  void end() {
    Session session = shell.session();
    if (!isOfPgDump || !isFile || session.status() == Session.Status.FAILED) {
      return;
    }
    settingsBefore.forEach(
        (name, value) -> {
          boolean isList = name.equals("search_path") && !value.isBlank() && !value.equals("\"\"");
          if (!session.setting(name).equals(Optional.of(value))) {
            shell.sql().run("SET " + name + " = " + (isList ? value : Token.literal(value)));
          }
        });
  }

  /// Whether a line is one of psql's connection commands.
  static boolean isConnectionCommand(String line) {
    return line.strip().matches("\\\\(restrict|unrestrict|connect|c)\\s.*");
  }

  /// Checks a connection command. A session cannot change its database, and a script must not
  /// continue in the wrong one.
  void connect(String line) {
    rememberSettings();
    isDump = true;
    Matcher connect = CONNECT.matcher(line);
    if (connect.matches()) {
      requireOpen(connect.replaceFirst("$1$2$3"));
    }
  }

  /// Skips a statement that would only provide the empty database which the session has open.
  private TranslatedStatement manageDatabase(String sql, Tokens in) {
    String verb = in.takeAny("CREATE DATABASE", "ALTER DATABASE", "DROP DATABASE");
    if (verb.isEmpty()) {
      return TranslatedStatement.run(sql);
    }
    isDump = true;
    in.takeAny("IF EXISTS", "IF NOT EXISTS");
    String name = in.label();
    if (in.is("OWNER", "TO")) {
      return TranslatedStatement.skip(sql, "a database has no owner here");
    }
    requireOpen(name);
    if (verb.startsWith("ALTER")) {
      throw SqlError.unsupported("ALTER DATABASE in a script", "run it with meridian sql -c");
    }
    if (verb.startsWith("DROP")
        && !shell.catalog().stored().all(Definition.Named.class).isEmpty()) {
      throw new ShellError(
          ExitCode.FAILED,
          "a script cannot drop its own database, and %s is not empty: drop and create it with meridian sql -c"
              .formatted(name));
    }
    return TranslatedStatement.skip(sql, "the script is loaded into this database");
  }

  private void requireOpen(String database) {
    if (!shell.sql().isInDatabase(database)) {
      throw new ShellError(
          ExitCode.FAILED,
          "a script stays in its database, but this line is for the database %s: select it with --database, or remove this line\nhint: create and drop databases with meridian sql -c"
              .formatted(database));
    }
  }
}
