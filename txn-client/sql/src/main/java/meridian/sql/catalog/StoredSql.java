package meridian.sql.catalog;

import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// The form of the expressions and queries of format 5. Such a text begins with [#MARK], is in
/// PostgreSQL's dialect, and qualifies the name of each user's object with that object's number, as
/// in `"#7".mood`. Only the number counts, so no rename or search path changes the meaning.
public final class StoredSql {
  /// A comment, which no text of an earlier format has.
  public static final String MARK = "/*5*/";

  private static final Pattern QUALIFIER = Pattern.compile("#[1-9]\\d{0,17}");

  private StoredSql() {}

  /// Whether a stored text has this form, rather than that of formats 1 to 4.
  public static boolean isCurrent(String sql) {
    return sql.startsWith(MARK);
  }

  /// Returns an expression without its layout: blanks, the case of words, and outer parentheses.
  static List<String> tokens(String expression) {
    if (!isCurrent(expression)) {
      return List.of(expression);
    }
    String text = expression.substring(MARK.length());
    var in = new Tokens(Lexer.tokens(text));
    return in.skipGroup() && in.isAtEnd()
        ? tokens(MARK + text.substring(text.indexOf('(') + 1, text.lastIndexOf(')')))
        : Lexer.tokens(text).stream()
            .map(token -> token.category() == Token.Category.WORD ? token.key() : token.sql())
            .toList();
  }

  /// Returns the text by which stored SQL names an object.
  public static String name(long number, String name) {
    return qualifier(number) + "." + Identifiers.quoteIdent(name);
  }

  public static String qualifier(long number) {
    return "\"#" + number + '"';
  }

  /// Returns the number that the first part of a name stands for, if it is one.
  public static OptionalLong number(String qualifier) {
    return QUALIFIER.matcher(qualifier).matches()
        ? OptionalLong.of(Long.parseLong(qualifier.substring(1)))
        : OptionalLong.empty();
  }

  /// Whether a name has the form that [#name] gives it.
  public static boolean isQualified(String name) {
    return name.startsWith("\"#");
  }

  /// A quick test that errs only towards true.
  static boolean mayName(String sql, long number) {
    return isCurrent(sql) && sql.contains(qualifier(number));
  }

  /// Returns the numbers of the objects that a text names, and perhaps others.
  static List<Long> mayName(String sql) {
    return isCurrent(sql)
        ? QUALIFIER
            .matcher(sql)
            .results()
            .map(one -> Long.valueOf(one.group().substring(1)))
            .toList()
        : List.of();
  }

  static boolean mayNameAny(String sql) {
    return isCurrent(sql) && sql.contains("\"#");
  }
}
