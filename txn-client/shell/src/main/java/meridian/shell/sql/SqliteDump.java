package meridian.shell.sql;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Catalog;
import meridian.sql.syntax.Token;

/// Translates the output of sqlite3's `.dump`.
///
/// A dump is one transaction, in which child rows may precede their parents. Meridian commits its
/// statements separately, so foreign keys are added at the end.
final class SqliteDump implements DumpDialect {
  private static final Pattern START = MaskedStatement.pattern("PRAGMA foreign_keys ?= ?OFF");
  private static final Pattern MEANINGLESS =
      MaskedStatement.pattern(
          "(?:PRAGMA|ANALYZE) .*|(?:DELETE FROM|INSERT INTO) sqlite_(?:stat\\d|sequence)\\b.*");
  private static final Pattern SEQUENCE =
      MaskedStatement.pattern("INSERT INTO sqlite_sequence VALUES ?\\((<string>), ?(\\d{1,18})\\)");
  private static final Pattern VIRTUAL =
      MaskedStatement.pattern("INSERT INTO sqlite_(?:schema|master)\\b.*");
  private static final Pattern TABLE =
      MaskedStatement.pattern(
          "CREATE TABLE (?:IF NOT EXISTS )?(<name>|<string>) ?\\((.*)\\)((?:,? ?(?:WITHOUT ROWID|STRICT))*)");
  private static final Pattern TABLE_CONSTRAINT =
      MaskedStatement.pattern(
          "(?:CONSTRAINT <name> ?)?(PRIMARY KEY|UNIQUE|CHECK|FOREIGN KEY) ?\\((.*)");
  private static final Pattern COLUMN =
      MaskedStatement.pattern(
          "(<name>) ?(.*?) ?(\\b(?:CONSTRAINT|PRIMARY|NOT|NULL|UNIQUE|CHECK|DEFAULT|COLLATE"
              + "|REFERENCES|GENERATED|AS)\\b.*)?");
  private static final Pattern REFERENCES =
      MaskedStatement.pattern(
          "(CONSTRAINT <name> )?(REFERENCES ?<name>(?: ?\\([^()]*\\))?"
              + "(?: ON (?:DELETE|UPDATE) (?:SET NULL|SET DEFAULT|CASCADE|RESTRICT|NO ACTION))*"
              + "(?: (?:NOT )?DEFERRABLE(?: INITIALLY \\w+)?)?)");
  private static final Pattern PRIMARY_KEY = MaskedStatement.pattern("\\bPRIMARY KEY\\b");
  private static final Pattern ONE_COLUMN =
      MaskedStatement.pattern(" ?(<name>)(?: ASC| DESC)? ?\\)");
  private static final Pattern NOISE =
      MaskedStatement.pattern(
          " ?\\bAUTOINCREMENT\\b|(?<=PRIMARY KEY) (?:ASC|DESC)\\b| (?:STORED|VIRTUAL)\\b"
              + "| COLLATE BINARY\\b| ON CONFLICT (?:ABORT|FAIL|ROLLBACK)\\b");
  private static final Pattern UNSUPPORTED =
      MaskedStatement.pattern(
          "\\bCOLLATE (?!BINARY\\b)<name>|\\bON CONFLICT (?:REPLACE|IGNORE)\\b");
  private static final Pattern DEFAULT =
      MaskedStatement.pattern(
          "\\bDEFAULT ?(?:(\"\\d+\")|CURRENT_TIMESTAMP\\b|\\( ?CURRENT_TIMESTAMP ?\\)|\\( ?datetime\\((<string>)\\) ?\\))");
  private static final Pattern ZERO_OR_ONE = MaskedStatement.pattern("(<name>) IN ?\\(0, ?1\\)");
  private static final Pattern NUMBER = MaskedStatement.pattern("[+-]?[\\d.]+(?:e[+-]?\\d+)?");
  private static final Pattern FLOAT = MaskedStatement.pattern("[+-]?\\d+\\.\\d+(?:e[+-]?\\d+)?");

  /// Matches the views and tables whose expressions Meridian may accept but evaluate differently
  /// from SQLite.
  private static final Pattern COMPUTES =
      MaskedStatement.pattern(
          "CREATE VIEW .*|CREATE TABLE .*\\b(?:AS ?\\(|(?:LIKE|CAST|substr|substring)\\b).*");

  private static final Pattern BLOB = MaskedStatement.pattern("X(<string>)");
  private static final Pattern STRING = MaskedStatement.pattern("<string>");

  /// Matches the `replace(...)` call with which a dump encodes line breaks in a string. Since
  /// version 3.50, SQLite uses `unistr` instead.
  private static final Pattern REPLACE =
      MaskedStatement.pattern("replace\\((.*),(<string>),char\\((10|13)\\)\\)");

  private static final Pattern UNISTR = MaskedStatement.pattern("unistr\\((<string>)\\)");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u(\\p{XDigit}{4}))");

  private final Connection connection;
  private final List<String> foreignKeys = new ArrayList<>();

  /// The INTEGER PRIMARY KEY columns by table. SQLite generates new values above their current
  /// maximum.
  private final Map<String, String> numbered = new LinkedHashMap<>();

  /// The largest numbers that AUTOINCREMENT has given out, by table.
  private final Map<String, Long> given = new HashMap<>();

  private boolean isOver;

  SqliteDump(Connection connection) {
    this.connection = connection;
  }

  /// Whether a masked statement is the first of a dump.
  static boolean recognizes(String text) {
    return START.matcher(text).matches();
  }

  /// Whether the dump's last statement was translated.
  boolean isOver() {
    return isOver;
  }

  @Override
  public String unqualified(MaskedStatement statement) {
    return statement.text();
  }

  @Override
  public Optional<String> field(
      MaskedStatement statement, String literal, FieldConverter.Kind column) {
    Matcher blob = BLOB.matcher(literal);
    if (blob.matches()) {
      return Optional.of("\\x" + statement.value(blob.group(1)))
          .filter(hex -> column == FieldConverter.Kind.BINARY);
    }
    if (column == FieldConverter.Kind.NUMBER && FLOAT.matcher(literal).matches()) {
      // Use the float's shortest form. A dump writes 0.1 as 0.10000000000000000555, and a NUMERIC
      // column would store the spurious digits.
      return Optional.of(Double.toString(Double.parseDouble(literal)));
    }
    Optional<String> value =
        NUMBER.matcher(literal).matches() ? Optional.of(literal) : text(statement, literal);
    return column == FieldConverter.Kind.BINARY
        ? value.map(text -> "\\x" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)))
        : value;
  }

  private static Optional<String> text(MaskedStatement statement, String literal) {
    if (STRING.matcher(literal).matches()) {
      return Optional.of(statement.value(literal));
    }
    Matcher replace = REPLACE.matcher(literal);
    if (replace.matches()) {
      String lineBreak = Character.toString(Integer.parseInt(replace.group(3)));
      return text(statement, replace.group(1))
          .map(text -> text.replace(statement.value(replace.group(2)), lineBreak));
    }
    Matcher unistr = UNISTR.matcher(literal);
    return unistr.matches()
        ? Optional.of(
            ESCAPE.matcher(statement.value(unistr.group(1))).replaceAll(SqliteDump::unescaped))
        : Optional.empty();
  }

  private static String unescaped(MatchResult escape) {
    return Matcher.quoteReplacement(
        escape.group(1) == null ? "\\" : Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  @Override
  public TranslatedStatement translate(MaskedStatement statement) throws SQLException {
    TranslatedStatement translation = translated(statement);
    return COMPUTES.matcher(statement.text()).matches()
        ? translation.warning(
            statement.restore(statement.text()),
            "its expressions follow PostgreSQL's rules here, as for LIKE, CAST and substr")
        : translation;
  }

  private TranslatedStatement translated(MaskedStatement statement) throws SQLException {
    String text = statement.text();
    Matcher sequence = SEQUENCE.matcher(text);
    if (sequence.matches()) {
      given.put(statement.value(sequence.group(1)), Long.parseLong(sequence.group(2)));
      return new TranslatedStatement(List.of(), Optional.empty());
    }
    if (MEANINGLESS.matcher(text).matches()) {
      return TranslatedStatement.skip(statement.restore(text), "it has no meaning here");
    }
    if (VIRTUAL.matcher(text).matches()) {
      throw TranslatedStatement.unsupported("VIRTUAL TABLE", statement.restore(text));
    }
    Matcher table = TABLE.matcher(text);
    if (table.matches()) {
      return createTable(statement, table);
    }
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "BEGIN TRANSACTION" ->
          TranslatedStatement.skip(text, "a dump is loaded in many transactions");
      case "COMMIT" -> finish();
      case "ROLLBACK" ->
          throw new SQLException(
              "the dump ends with ROLLBACK, since sqlite3 met errors: the loaded rows are incomplete",
              "22000");
      default -> TranslatedStatement.of(statement, text);
    };
  }

  private TranslatedStatement createTable(MaskedStatement statement, Matcher table)
      throws SQLException {
    String name = statement.value(table.group(1));
    Matcher unsupported = UNSUPPORTED.matcher(table.group(2));
    if (unsupported.find()) {
      throw TranslatedStatement.unsupported(
          statement.restore(unsupported.group()), "CREATE TABLE " + name);
    }
    List<String> parts = MaskedStatement.split(NOISE.matcher(table.group(2)).replaceAll(""));
    boolean hasRowId = !table.group(3).toUpperCase(Locale.ROOT).contains("ROWID");
    var kept = new ArrayList<String>();
    var keys = new ArrayList<String>();
    var booleans = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    Optional<String> identity = Optional.empty();
    for (String part : parts) {
      Matcher constraint = TABLE_CONSTRAINT.matcher(part);
      Matcher column = COLUMN.matcher(part);
      if (constraint.matches()) {
        (constraint.group(1).equalsIgnoreCase("FOREIGN KEY") ? keys : kept).add(part);
      } else if (!column.matches() || column.group(2).isEmpty()) {
        throw TranslatedStatement.unsupported(
            "a column without a type (" + statement.restore(part) + ")", "CREATE TABLE " + name);
      } else {
        String columnName = statement.value(column.group(1));
        String clauses = withDefault(statement, Objects.toString(column.group(3), ""));
        if (column.group(2).matches("(?i)BOOL(EAN)?")) {
          booleans.add(columnName);
        }
        Matcher references = REFERENCES.matcher(clauses);
        while (references.find()) {
          keys.add(
              "%sFOREIGN KEY(%s) %s"
                  .formatted(
                      Objects.toString(references.group(1), ""),
                      column.group(1),
                      references.group(2)));
        }
        boolean isIdentity =
            hasRowId
                && column.group(2).equalsIgnoreCase("INTEGER")
                && (PRIMARY_KEY.matcher(clauses).find() || isKey(statement, parts, columnName));
        identity = isIdentity ? Optional.of(columnName) : identity;
        String type =
            isIdentity ? "BIGINT GENERATED BY DEFAULT AS IDENTITY" : type(column.group(2));
        kept.add(statement.name(columnName) + " " + type + " " + references.replaceAll(""));
      }
    }
    identity.ifPresent(column -> numbered.put(name, column));
    Optional<String> notice = Optional.empty();
    for (String key : keys) {
      TranslatedStatement added =
          TranslatedStatement.of(statement, "ALTER TABLE " + statement.name(name) + " ADD " + key);
      foreignKeys.addAll(added.statements());
      notice = notice.or(added::notice);
    }
    String body =
        ZERO_OR_ONE
            .matcher(String.join(", ", kept))
            .replaceAll(
                check ->
                    booleans.contains(statement.value(check.group(1)))
                        ? "$1 IN (FALSE, TRUE)"
                        : "$0");
    String create = "CREATE TABLE %s(%s)".formatted(statement.name(name), body);
    return new TranslatedStatement(List.of(statement.restore(create)), notice);
  }

  /// Translates a DEFAULT clause. SQLite's current time is in whole seconds and UTC, and it reads a
  /// quoted name after DEFAULT as a string.
  private static String withDefault(MaskedStatement statement, String clauses) {
    Matcher given = DEFAULT.matcher(clauses);
    if (!given.find()) {
      return clauses;
    }
    String value;
    if (given.group(1) != null) {
      value = statement.string(statement.value(given.group(1)));
    } else if (given.group(2) == null || statement.value(given.group(2)).equals("now")) {
      value = "(CURRENT_TIMESTAMP(0) AT TIME ZONE " + statement.string("UTC") + ")";
    } else {
      return clauses;
    }
    return given.replaceFirst(Matcher.quoteReplacement("DEFAULT " + value));
  }

  /// Whether a table constraint makes this column alone the primary key.
  private static boolean isKey(MaskedStatement statement, List<String> parts, String column) {
    return parts.stream()
        .map(TABLE_CONSTRAINT::matcher)
        .filter(part -> part.matches() && part.group(1).equalsIgnoreCase("PRIMARY KEY"))
        .map(key -> ONE_COLUMN.matcher(key.group(2)))
        .anyMatch(key -> key.matches() && statement.value(key.group(1)).equalsIgnoreCase(column));
  }

  /// Maps a declared SQLite type to one that can hold its values: SQLite has only 64-bit numbers,
  /// and ignores lengths. The tests follow the order of its column affinity rules.
  private static String type(String declared) {
    String upper = declared.toUpperCase(Locale.ROOT);
    if (upper.contains("INT")) {
      return "BIGINT";
    }
    if (upper.matches(".*(CHAR|CLOB|TEXT).*")) {
      return "VARCHAR";
    }
    if (upper.contains("BLOB")) {
      return "VARBINARY";
    }
    if (upper.matches(".*(REAL|FLOA|DOUB).*")) {
      return "DOUBLE PRECISION";
    }
    return upper.equals("DATETIME") ? "TIMESTAMP" : declared;
  }

  private TranslatedStatement finish() throws SQLException {
    isOver = true;
    var statements = new ArrayList<String>();
    Catalog catalog = connection.unwrap(SqlSession.class).catalog();
    for (Map.Entry<String, String> one : numbered.entrySet()) {
      if (catalog.named(one.getKey()).isEmpty()) {
        continue; // the table's CREATE TABLE has failed
      }
      String table = Token.quoted(one.getKey());
      String column = Token.quoted(one.getValue());
      try (Statement query = connection.createStatement();
          ResultSet rows = query.executeQuery("SELECT MAX(%s) FROM %s".formatted(column, table))) {
        long last =
            Math.max(rows.next() ? rows.getLong(1) : 0, given.getOrDefault(one.getKey(), 0L));
        statements.add(
            "ALTER TABLE %s ALTER COLUMN %s RESTART WITH %d"
                .formatted(table, column, BigInteger.valueOf(last).add(BigInteger.ONE)));
      }
    }
    statements.addAll(foreignKeys);
    return new TranslatedStatement(statements, Optional.empty());
  }
}
