package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.catalog.SearchPath;

/// A token reader for parsing statements that H2 does not handle, such as GRANT and CHECK TABLE.
public final class StatementTokenReader {
  /// A regular expression with one group, for a name with an optional schema.
  public static final String QUALIFIED_NAME =
      "((?:N\\s*+\\.\\s*+)?N)".replace("N", "(?:(?:\"[^\"]*+\")++|[^\\s\";().,]++)");

  private final String sql;
  private final List<Token> tokens;
  private final String usage;
  private int at;

  /// @param usage the statement's syntax, for error messages
  StatementTokenReader(String sql, String usage) {
    this.sql = sql;
    this.tokens = Token.of(sql);
    this.usage = usage;
  }

  /// Parses `CHECK TABLE a, b`, and returns the table names.
  public static List<List<String>> tablesToCheck(String sql) throws SQLException {
    var words = new StatementTokenReader(sql, "CHECK TABLE name, ...");
    words.expect("CHECK");
    words.expect("TABLE");
    List<List<String>> names = words.tables();
    words.expectEnd();
    return names;
  }

  /// Parses ANALYZE or VACUUM ANALYZE, and returns the table names; none for all tables. Options
  /// and column lists have no effect.
  public static List<List<String>> tablesToAnalyze(String sql) throws SQLException {
    var words = new StatementTokenReader(sql, "ANALYZE [name, ...]");
    Stream.of("VACUUM", "FULL", "FREEZE", "VERBOSE", "ANALYZE", "ANALYSE", "VERBOSE", "TABLE")
        .forEach(words::take);
    words.skipList();
    var names = new ArrayList<List<String>>();
    if (!words.take(";") && words.at < words.tokens.size()) {
      do {
        names.addAll(words.tables());
        words.skipList();
      } while (words.take(","));
    }
    words.expectEnd();
    return names;
  }

  private void skipList() throws SQLException {
    if (take("(")) {
      while (at < tokens.size() && !tokens.get(at).is(")")) {
        at++;
      }
      expect(")");
    }
  }

  /// Returns the stored name for a match of [#QUALIFIED_NAME].
  public static String relation(String written, SearchPath path) throws SQLException {
    var words = new StatementTokenReader(written, "a name, or schema.name");
    List<String> name = words.tables().getFirst();
    words.expectEnd();
    return path.relation(name);
  }

  /// Consumes the given word if it is next, and returns whether it was.
  boolean take(String word) {
    boolean isNext = at < tokens.size() && tokens.get(at).is(word);
    at += isNext ? 1 : 0;
    return isNext;
  }

  void expect(String word) throws SQLException {
    if (!take(word)) {
      throw expected(word);
    }
  }

  String oneOf(String... words) throws SQLException {
    for (String word : words) {
      if (take(word)) {
        return word;
      }
    }
    throw expected(String.join(" or ", words));
  }

  void expectEnd() throws SQLException {
    take(";");
    if (at < tokens.size()) {
      throw expected("the end of the statement");
    }
  }

  /// Parses a comma-separated list of table names, each optionally qualified with a schema.
  List<List<String>> tables() throws SQLException {
    var names = new ArrayList<List<String>>();
    do {
      String name = name();
      names.add(take(".") ? List.of(name, name()) : List.of(name));
    } while (take(","));
    return names;
  }

  /// Parses a name, keeping its letter case and removing any quotes.
  String name() throws SQLException {
    if (isQuoted()) {
      String quoted = tokens.get(at).word();
      at++;
      return quoted.substring(1, quoted.length() - 1).replace("\"\"", "\"");
    }
    if (at == tokens.size() || !Character.isJavaIdentifierStart(tokens.get(at).word().charAt(0))) {
      throw expected("a name");
    }
    Token name = tokens.get(at);
    at++;
    return sql.substring(name.start(), name.end());
  }

  private boolean isQuoted() {
    return at < tokens.size() && tokens.get(at).word().matches("(?s)\".*\"");
  }

  private SQLException expected(String what) {
    int position = at < tokens.size() ? tokens.get(at).start() : sql.length();
    return new SQLException(
        "syntax error at character %d: expected %s; write %s".formatted(position + 1, what, usage),
        "42601");
  }
}
