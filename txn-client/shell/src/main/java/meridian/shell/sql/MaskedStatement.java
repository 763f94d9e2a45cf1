package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// A statement whose literals (`'0'`) and quoted names (`"1"`) are replaced by numbered
/// placeholders, and whose white space and comments are replaced by single spaces. Patterns can
/// match and rewrite this text without touching user data.
final class MaskedStatement {
  /// Matches a name, with or without quotes.
  private static final String NAME = "(?:\"\\d+\"|[\\p{L}_][\\p{L}\\d_$]*)";

  /// Matches a string literal.
  private static final String STRING = "'\\d+'";

  private static final Pattern PLACEHOLDER = Pattern.compile("(['\"])(\\d+)\\1");

  private final List<String> hidden = new ArrayList<>();
  private final String text;

  /// @param hasBrackets whether `[name]` is a quoted name, as in SQLite
  MaskedStatement(String sql, boolean hasBrackets) {
    var masked = new StringBuilder();
    Lexer lexer = Lexer.verbatim(sql).withBracketedNames(hasBrackets);
    int end = 0;
    for (Token token = lexer.next(); token.category() != Token.Category.END; token = lexer.next()) {
      masked.append(token.start() > end && end > 0 ? " " : "");
      end = token.end();
      masked.append(
          switch (token.category()) {
            case STRING, BYTES, QUOTED -> mask(token.value());
            case WORD, NUMBER, PARAMETER, SIGN, END -> token.value();
          });
    }
    text = masked.toString();
  }

  /// Masks quoted text. A prefix such as `E` or `U&` stays visible.
  private String mask(String written) {
    int prefix = !Character.isLetter(written.charAt(0)) ? 0 : written.startsWith("&", 1) ? 2 : 1;
    String quoted = written.substring(prefix);
    return written.substring(0, prefix)
        + switch (quoted.charAt(0)) {
          case '\'', '$' -> hide('\'', quoted);
          case '"' -> hide('"', quoted);
          default -> hide('"', requoted(quoted));
        };
  }

  private String hide(char quote, String original) {
    hidden.add(original);
    return "" + quote + (hidden.size() - 1) + quote;
  }

  private static String requoted(String name) {
    return Token.quoted(name.substring(1, Math.max(1, name.length() - 1)).replace("``", "`"));
  }

  String text() {
    return text;
  }

  /// Registers a quoted name, and returns its placeholder.
  String name(String name) {
    return hide('"', Token.quoted(name));
  }

  /// Registers a string literal, and returns its placeholder.
  String string(String value) {
    return hide('\'', "'" + value.replace("'", "''") + "'");
  }

  /// Replaces this statement's placeholders in a text with the original SQL.
  String restore(String masked) {
    return PLACEHOLDER
        .matcher(masked)
        .replaceAll(one -> Matcher.quoteReplacement(hidden.get(Integer.parseInt(one.group(2)))));
  }

  /// Returns the unquoted content of a placeholder. Any other token is returned unchanged.
  String value(String token) {
    if (!PLACEHOLDER.matcher(token).matches()) {
      return token;
    }
    char quote = token.charAt(0);
    String quoted = hidden.get(Integer.parseInt(token, 1, token.length() - 1, 10));
    int tag = quoted.startsWith("$") ? quoted.indexOf('$', 1) + 1 : 1;
    String inner = quoted.substring(tag, Math.max(tag, quoted.length() - tag));
    return tag > 1 ? inner : inner.replace("" + quote + quote, "" + quote);
  }

  /// Splits a masked text at the commas outside parentheses.
  static List<String> split(String list) {
    var parts = new ArrayList<String>();
    int depth = 0;
    int start = 0;
    for (int at = 0; at < list.length(); at++) {
      char c = list.charAt(at);
      depth += c == '(' ? 1 : c == ')' ? -1 : 0;
      if (c == ',' && depth == 0) {
        parts.add(list.substring(start, at).strip());
        start = at + 1;
      }
    }
    parts.add(list.substring(start).strip());
    return parts;
  }

  /// Compiles a case-insensitive pattern for masked text. It may contain `<name>` and `<string>`.
  static Pattern pattern(String regex) {
    return Pattern.compile(
        regex.replace("<name>", NAME).replace("<string>", STRING), Pattern.CASE_INSENSITIVE);
  }
}
