package meridian.shell.sql;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Translates the output of sqlite3's `.dump`.
///
/// A dump is one transaction, in which child rows may precede their parents. Meridian commits its
/// statements separately, so foreign keys are added at the end.
final class SqliteDump {
  private static final String NO_MEANING = "it has no meaning here";

  /// The words of expressions that Meridian may accept, but evaluate differently from SQLite.
  private static final Set<String> DOUBTFUL = Token.words("AS LIKE CAST SUBSTR SUBSTRING");

  private final SqlShell shell;

  /// The tables that the dump has defined, although CREATE TABLE may have failed.
  private final Map<String, SqliteTable> tables = new LinkedHashMap<>();

  /// The largest numbers that AUTOINCREMENT has given out, by table.
  private final Map<String, Long> given = new HashMap<>();

  /// The stored tables that have received rows since the last definition.
  private final Map<String, TableDefinition> stored = new HashMap<>();

  private boolean isOver;

  SqliteDump(SqlShell shell) {
    this.shell = shell;
  }

  /// Whether a statement is the first of a dump.
  static boolean beginsWith(String sql) {
    Lexer lexer = Lexer.verbatim(sql);
    return List.of("PRAGMA", "FOREIGN_KEYS", "=", "OFF").stream()
        .allMatch(word -> lexer.next().is(word));
  }

  /// Whether the dump's last statement was translated.
  boolean isOver() {
    return isOver;
  }

  /// Translates a statement. Unless it is an INSERT, all earlier ones must have run.
  TranslatedStatement translate(String sql) {
    SqliteText text = SqliteText.of(sql);
    Tokens in = text.in();
    if (in.take("INSERT", "INTO")) {
      return insert(sql, text);
    }
    stored.clear();
    if (in.is("PRAGMA") || in.is("ANALYZE") || in.is("DELETE", "FROM", "SQLITE_SEQUENCE")) {
      return TranslatedStatement.skip(sql, NO_MEANING);
    }
    return switch (in.takeAny(
        "BEGIN",
        "COMMIT",
        "ROLLBACK",
        "CREATE TABLE",
        "CREATE INDEX",
        "CREATE UNIQUE INDEX",
        "CREATE VIEW",
        "CREATE TRIGGER",
        "CREATE VIRTUAL")) {
      case "BEGIN" -> TranslatedStatement.skip(sql, "a dump is loaded in many transactions");
      case "COMMIT" -> finish();
      case "ROLLBACK" ->
          throw new SqlError(
              "22000",
              "the dump ends with ROLLBACK, since sqlite3 met errors: the loaded rows are incomplete");
      case "CREATE TABLE" -> checked(sql, createTable(text));
      case "CREATE INDEX" -> optionalIndex(sql, text);
      case "CREATE UNIQUE INDEX" -> checked(sql, "CREATE UNIQUE INDEX " + index(text));
      case "CREATE VIEW" -> checked(sql, createView(text));
      case "CREATE TRIGGER" ->
          throw SqlError.unsupported("SQLite's TRIGGER", "rewrite it with a function in PL/pgSQL");
      case "CREATE VIRTUAL" -> throw virtualTable();
      default -> TranslatedStatement.run(SqliteText.print(text.until(Set.of()), Set.of()));
    };
  }

  private static SqlError virtualTable() {
    return SqlError.unsupported("VIRTUAL TABLE", "drop it before the dump");
  }

  private static TranslatedStatement checked(String sql, String translation) {
    TranslatedStatement plain = TranslatedStatement.run(translation);
    return Lexer.verbatim(sql).remaining().stream().anyMatch(token -> token.isAny(DOUBTFUL))
        ? plain.warning(
            sql, "its expressions follow PostgreSQL's rules here, as for LIKE, CAST and substr")
        : plain;
  }

  private TranslatedStatement insert(String sql, SqliteText text) {
    String name = text.name();
    if (name.equals("sqlite_sequence")) {
      text.in().expect("VALUES", "(");
      String table = text.name();
      text.in().expect(",");
      String last = text.in().next().value();
      given.put(table, last.matches("\\d{1,18}") ? Long.parseLong(last) : 0);
      return TranslatedStatement.NOTHING;
    }
    if (name.equals("sqlite_schema") || name.equals("sqlite_master")) {
      throw virtualTable();
    }
    if (name.startsWith("sqlite_stat")) {
      return TranslatedStatement.skip(sql, NO_MEANING);
    }
    TableDefinition table =
        stored.computeIfAbsent(name, _ -> MetaCommands.table(shell.catalog(), name));
    return TranslatedStatement.run(new SqliteRows(text, table).translate());
  }

  private String createTable(SqliteText text) {
    var table = new SqliteTable(text);
    tables.put(table.name(), table);
    return table.create();
  }

  /// No result depends on an index that is not unique.
  private TranslatedStatement optionalIndex(String sql, SqliteText text) {
    try {
      return TranslatedStatement.run("CREATE INDEX " + index(text));
    } catch (SqlError refusal) {
      if (!refusal.state().equals("0A000")) {
        throw refusal;
      }
      return TranslatedStatement.skip(sql, String.valueOf(refusal.getMessage()));
    }
  }

  /// Translates an index from its name on. SQLite needs no parentheses around an expression.
  private String index(SqliteText text) {
    Tokens in = text.in();
    in.take("IF", "NOT", "EXISTS");
    String name = text.name();
    in.expect("ON");
    String table = text.name();
    Set<String> booleans =
        Optional.ofNullable(tables.get(table)).map(SqliteTable::booleans).orElse(Set.of());
    List<String> keys =
        in.enclosedList(
            () -> {
              if (in.peek(1).is(",") || in.peek(1).is(")")) {
                return quoteIdent(text.name());
              }
              List<Token> key = text.until(Token.words(", ) ASC DESC"));
              in.takeAny("ASC", "DESC");
              String printed = SqliteText.print(key, booleans);
              return key.size() == 1 ? printed : "(" + printed + ")";
            });
    return "%s ON %s (%s) %s"
        .formatted(
            quoteIdent(name),
            quoteIdent(table),
            String.join(", ", keys),
            SqliteText.print(text.until(Set.of()), booleans))
        .strip();
  }

  private String createView(SqliteText text) {
    text.in().take("IF", "NOT", "EXISTS");
    var booleans = new HashSet<String>();
    tables.values().forEach(table -> booleans.addAll(table.booleans()));
    return "CREATE VIEW %s %s"
        .formatted(quoteIdent(text.name()), SqliteText.print(text.until(Set.of()), booleans));
  }

  /// Restarts each identity above its values, as SQLite would continue, and adds the foreign keys.
  private TranslatedStatement finish() {
    isOver = true;
    var names = shell.catalog().names();
    List<SqliteTable> created =
        tables.values().stream()
            .filter(table -> names.relation(List.of(table.name())).isPresent())
            .toList();
    var statements = new ArrayList<String>();
    created.forEach(
        table -> table.identity().ifPresent(column -> statements.add(restart(table, column))));
    created.forEach(table -> statements.addAll(table.addForeignKeys()));
    return new TranslatedStatement(statements, Optional.empty());
  }

  private String restart(SqliteTable table, String column) {
    String name = quoteIdent(table.name());
    long largest =
        shell
            .sql()
            .value("SELECT max(%s) FROM %s".formatted(quoteIdent(column), name))
            .map(value -> ((Number) value).longValue())
            .orElse(0L);
    long last = Math.max(largest, given.getOrDefault(table.name(), 0L));
    return "ALTER TABLE %s ALTER COLUMN %s RESTART WITH %d"
        .formatted(name, quoteIdent(column), BigInteger.valueOf(last).add(BigInteger.ONE));
  }
}
