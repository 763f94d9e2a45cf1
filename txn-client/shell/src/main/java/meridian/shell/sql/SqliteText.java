package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Reads a statement of SQLite, and prints its parts in PostgreSQL's notation. SQLite ignores the
/// letter case of names, so they are all printed in lower case.
record SqliteText(Tokens in) {
  /// The names that need quotes only in PostgreSQL.
  private static final Set<String> RESERVED =
      Token.words(
          """
          ANALYSE ANY ARRAY ASYMMETRIC AUTHORIZATION BINARY BOTH COLLATION CONCURRENTLY
          CURRENT_CATALOG CURRENT_ROLE CURRENT_SCHEMA CURRENT_USER FETCH FREEZE GRANT ILIKE LATERAL
          LEADING LOCALTIME LOCALTIMESTAMP ONLY OVERLAPS PLACING SESSION_USER SIMILAR SOME SYMMETRIC
          TABLESAMPLE TRAILING USER VARIADIC VERBOSE
          """);

  private static final Set<String> EQUALITIES = Token.words("= <>");

  static SqliteText of(String sql) {
    return new SqliteText(new Tokens(Lexer.verbatim(sql).withBracketedNames(true).remaining()));
  }

  /// Returns a name or a string without its quotes.
  static String unquoted(Token token) {
    String written = token.value();
    if (token.category() == Token.Category.WORD || written.length() < 2) {
      return written;
    }
    String quote = written.substring(written.length() - 1);
    return written
        .substring(token.category() == Token.Category.BYTES ? 2 : 1, written.length() - 1)
        .replace(quote + quote, quote);
  }

  /// Reads a name, which SQLite also accepts as a string.
  String name() {
    if (!in.peek().isName() && !in.is(Token.Category.STRING)) {
      throw in.expected("a name");
    }
    return folded(in.next());
  }

  private static String folded(Token name) {
    return Identifiers.truncated(unquoted(name).toLowerCase(Locale.ROOT));
  }

  /// Reads the columns of a key. Their directions make no difference here.
  List<String> columns() {
    return in.enclosedList(
        () -> {
          String column = name();
          collation();
          in.takeAny("ASC", "DESC");
          in.take("AUTOINCREMENT");
          return column;
        });
  }

  static String list(List<String> names) {
    return names.stream().map(Identifiers::quoteIdent).collect(Collectors.joining(", ", "(", ")"));
  }

  /// Reads a COLLATE clause, and returns whether one came next.
  boolean collation() {
    if (!in.take("COLLATE")) {
      return false;
    }
    String name = name();
    if (!name.equals("binary")) {
      throw SqlError.unsupported(
          "COLLATE " + name.toUpperCase(Locale.ROOT), "remove it, and compare with lower()");
    }
    return true;
  }

  /// Reads the tokens in the parentheses that come next.
  List<Token> group() {
    in.expect("(");
    List<Token> tokens = until(Set.of(")"));
    in.expect(")");
    return tokens;
  }

  /// Reads up to the end, or to one of some words or signs that is not in parentheses.
  List<Token> until(Set<String> ends) {
    var tokens = new ArrayList<Token>();
    for (int depth = 0; !in.isAtEnd() && (depth > 0 || !in.peek().isAny(ends)); ) {
      if (!collation()) {
        depth += in.is("(") ? 1 : in.is(")") ? -1 : 0;
        tokens.add(in.next());
      }
    }
    return tokens;
  }

  /// Prints an expression or a query.
  ///
  /// @param booleans the columns that SQLite compares with 0 and 1
  static String print(List<Token> tokens, Set<String> booleans) {
    var text = new StringBuilder();
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean isApart = i > 0 && tokens.get(i - 1).end() < token.start();
      if (token.is("=") && i > 0 && tokens.get(i - 1).is("=")) {
        continue;
      }
      boolean isTruth = token.value().matches("[01]") && isComparedWith(booleans, tokens, i);
      text.append(isApart ? " " : "").append(isTruth ? Token.literal(token.value()) : print(token));
    }
    return text.toString();
  }

  private static String print(Token token) {
    return switch (token.category()) {
      case QUOTED -> Token.quoted(folded(token));
      case WORD -> token.isAny(RESERVED) ? Token.quoted(folded(token)) : folded(token);
      case BYTES -> "'\\x" + unquoted(token) + "'::bytea";
      case STRING, NUMBER, PARAMETER, SIGN, END -> token.value();
    };
  }

  /// Whether a number follows `column =`, or is in the list of `column IN`.
  private static boolean isComparedWith(Set<String> columns, List<Token> tokens, int number) {
    int at = number - 1;
    while (at > 1 && tokens.get(at).is(",") && tokens.get(at - 1).value().matches("[01]")) {
      at -= 2;
    }
    int operator = at;
    if (at > 1 && tokens.get(at).is("(") && tokens.get(at - 1).is("IN")) {
      at -= tokens.get(at - 2).is("NOT") ? 3 : 2;
    } else {
      while (at > 0 && tokens.get(at).isAny(EQUALITIES)) {
        at--;
      }
    }
    return at >= 0
        && at < operator
        && tokens.get(at).isName()
        && columns.contains(folded(tokens.get(at)));
  }
}
