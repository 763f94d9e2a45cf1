package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// Says in H2's words what people say in PostgreSQL's and CockroachDB's.
public final class Dialect {
  /// The translation of all ways to say so. H2 does not know it.
  public static final String BEGIN_READ_ONLY = "BEGIN READ ONLY";

  private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE");

  /// What may follow the name of the table of a change.
  private static final Set<String> AFTER_TABLE =
      Set.of(
          "SET",
          "WHERE",
          "VALUES",
          "SELECT",
          "WITH",
          "TABLE",
          "DEFAULT",
          "OVERRIDING",
          "ON",
          "RETURNING",
          "FROM",
          "FETCH",
          "LIMIT");

  /// A column, for who leaves out the list of them.
  ///
  /// @param type in SQL
  public record Column(String name, String type) {}

  /// A statement for H2.
  ///
  /// @param asOf as of when it reads, as it was written; nothing for now
  public record Spoken(String sql, Optional<String> asOf) {}

  /// The columns of a table, in their order; none if there is no such table.
  private final Function<String, List<Column>> columns;

  private final String schema;

  /// @param schema where all tables are
  public Dialect(String schema, Function<String, List<Column>> columns) {
    this.schema = schema;
    this.columns = columns;
  }

  /// Translates a statement. What it does not know stays as it is, for H2 to judge.
  public Spoken translate(String written) throws SQLException {
    String sql = withTypes(written);
    List<Token> tokens = Token.of(sql);
    if (tokens.isEmpty()) {
      return new Spoken(sql, Optional.empty());
    }
    Optional<String> ofTransaction = TransactionWords.translate(sql, tokens);
    if (ofTransaction.isPresent()) {
      return new Spoken(ofTransaction.get(), Optional.empty());
    }
    if (!CHANGES.contains(tokens.getFirst().word())) {
      return asOf(sql, tokens);
    }
    // What comes behind a comment in another order would be taken for a part of it.
    sql = withoutComments(sql, tokens);
    tokens = Token.of(sql);
    int returning = find(tokens, 0, "RETURNING");
    int end = returning < 0 ? tokens.size() : returning;
    String change = sql.substring(0, returning < 0 ? sql.length() : tokens.get(returning).start());
    int conflict = find(tokens, 0, "ON", "CONFLICT");
    if (conflict >= 0) {
      change = new Upsert(sql, tokens.subList(0, end), conflict, columns).toString();
    }
    return new Spoken(
        returning < 0 ? change : returning(sql, tokens, returning, change), Optional.empty());
  }

  /// The same with names of types that H2 knows; and `SHOW TABLES` shows those that there are.
  private String withTypes(String written) {
    List<Token> tokens = Token.of(written);
    boolean isAlone = tokens.stream().skip(2).allMatch(token -> token.is(";"));
    if (isAlone && find(tokens, 0, "SHOW", "TABLES") == 0) {
      return "SHOW TABLES FROM " + schema;
    }
    var sql = new StringBuilder(written);
    for (Token token : tokens.reversed()) {
      if (token.is("TIMESTAMPTZ")) {
        sql.replace(token.start(), token.end(), "TIMESTAMP WITH TIME ZONE");
      }
    }
    return sql.toString();
  }

  /// The same statement without its comments.
  public static String withoutComments(String sql) {
    return sql.contains("--") || sql.contains("/*") ? withoutComments(sql, Token.of(sql)) : sql;
  }

  private static String withoutComments(String sql, List<Token> tokens) {
    var kept = new StringBuilder();
    int at = 0;
    for (Token token : tokens) {
      String before = sql.substring(at, token.start());
      kept.append(before.isBlank() ? before : " ").append(sql, token.start(), token.end());
      at = token.end();
    }
    return kept.toString();
  }

  /// The first place where words follow each other outside of all parentheses, or -1.
  static int find(List<Token> tokens, int from, String... words) {
    for (int i = from; i + words.length <= tokens.size(); i++) {
      boolean isHere = tokens.get(i).depth() == 0;
      for (int k = 0; k < words.length && isHere; k++) {
        isHere = tokens.get(i + k).is(words[k]);
      }
      if (isHere) {
        return i;
      }
    }
    return -1;
  }

  /// `DELETE ... RETURNING a` is `SELECT a FROM OLD TABLE (DELETE ...) t`.
  private static String returning(String sql, List<Token> tokens, int at, String change) {
    String which = tokens.getFirst().is("DELETE") ? "OLD" : "FINAL";
    String wanted = sql.substring(tokens.get(at).end()).strip().replaceFirst(";$", "");
    return "SELECT " + wanted + " FROM " + which + " TABLE (" + change + ") " + alias(sql, tokens);
  }

  /// What a change calls its table.
  static String alias(String sql, List<Token> tokens) {
    int name = tokens.getFirst().is("UPDATE") ? 1 : 2; // INSERT INTO t, DELETE FROM t, UPDATE t
    int after = name + 1;
    while (after + 1 < tokens.size() && tokens.get(after).is(".")) {
      name = after + 1;
      after += 2;
    }
    if (after + 1 < tokens.size() && tokens.get(after).is("AS")) {
      name = after + 1;
    } else if (after < tokens.size() && isName(tokens.get(after))) {
      name = after;
    }
    return name < tokens.size()
        ? sql.substring(tokens.get(name).start(), tokens.get(name).end())
        : "";
  }

  private static boolean isName(Token token) {
    char first = token.word().charAt(0);
    return (Character.isLetter(first) || first == '_' || first == '"')
        && !AFTER_TABLE.contains(token.word());
  }

  private static Spoken asOf(String sql, List<Token> tokens) throws SQLException {
    int at = find(tokens, 0, "AS", "OF", "SYSTEM", "TIME");
    if (at < 0) {
      return new Spoken(sql, Optional.empty());
    }
    int value = at + 4;
    if (value >= tokens.size() || !tokens.get(value).word().matches("'[^']*'")) {
      throw new SQLException(
          "AS OF SYSTEM TIME wants a text after it, such as '-5s' or '2024-01-01 12:00:00'",
          "42601");
    }
    Token when = tokens.get(value);
    return new Spoken(
        sql.substring(0, tokens.get(at).start()) + sql.substring(when.end()),
        Optional.of(when.word().substring(1, when.word().length() - 1)));
  }

  /// Gives each table in a query of H2's own words an alias, where it has none: its name. Columns
  /// go by that, too.
  ///
  /// @param schema that all tables are named with
  /// @param isTable whether a name in that schema is one
  public static String withAliases(String query, String schema, Predicate<String> isTable) {
    List<Token> tokens = Token.of(query);
    var sql = new StringBuilder(query);
    for (int i = tokens.size() - 1; i >= 2; i--) {
      Token name = tokens.get(i);
      boolean isNamed =
          tokens.get(i - 2).is('"' + schema + '"')
              && tokens.get(i - 1).is(".")
              && isTable.test(name.word().replace("\"", ""));
      String next = i + 1 < tokens.size() ? tokens.get(i + 1).word() : "";
      if (isNamed && next.equals(".")) {
        sql.delete(tokens.get(i - 2).start(), name.start());
      } else if (isNamed && !next.startsWith("\"")) {
        sql.insert(name.end(), " " + name.word());
      }
    }
    return sql.toString();
  }

  /// What a query selects, as it was written: `count(*)`, `a + 1`.
  public static List<String> selected(String sql) {
    List<Token> tokens = Token.of(sql);
    if (tokens.isEmpty() || !tokens.getFirst().is("SELECT")) {
      return List.of();
    }
    int from = find(tokens, 1, "FROM");
    int end = from < 0 ? tokens.size() : from;
    var texts = new ArrayList<String>();
    int start = 1;
    for (int i = 1; i <= end; i++) {
      if (i == end || (tokens.get(i).depth() == 0 && tokens.get(i).is(","))) {
        if (start < i) {
          texts.add(sql.substring(tokens.get(start).start(), tokens.get(i - 1).end()));
        }
        start = i + 1;
      }
    }
    return texts;
  }

  /// The texts between commas, within one pair of parentheses.
  ///
  /// @param open where it opens
  static List<String> parts(String sql, List<Token> tokens, int open) {
    var parts = new ArrayList<String>();
    int depth = tokens.get(open).depth();
    int start = tokens.get(open).end();
    for (int i = open + 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean isEnd = token.depth() == depth && token.is(")");
      if (isEnd || (token.depth() == depth && token.is(","))) {
        parts.add(sql.substring(start, token.start()).strip());
        start = token.end();
      }
      if (isEnd) {
        break;
      }
    }
    return parts;
  }
}
