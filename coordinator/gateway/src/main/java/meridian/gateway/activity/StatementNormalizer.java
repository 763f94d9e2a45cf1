package meridian.gateway.activity;

import java.util.Locale;
import java.util.function.IntPredicate;

/// Removes the values from SQL text. An unterminated string or comment extends to the end.

public final class StatementNormalizer {
  private final String sql;
  private final StringBuilder out = new StringBuilder();
  private int at;
  private boolean isAfterBlank;

  /// Whether the last token is an `E'...'` string, which a string on the next line continues.
  private boolean hasEscapes;

  private StatementNormalizer(String sql) {
    this.sql = sql;
  }

  /// Stops after the token with which the result reaches `charsMax`.
  public static String normalize(String sql, int charsMax) {
    var normalizer = new StatementNormalizer(sql);
    while (normalizer.at < sql.length() && normalizer.out.length() < charsMax) {
      if (normalizer.skipBlank()) {
        normalizer.isAfterBlank = true;
      } else {
        normalizer.append(normalizer.token());
      }
    }
    normalizer.replaceEnd(";", "");
    return normalizer.out.toString();
  }

  private boolean skipBlank() {
    int start = at;
    if (sql.startsWith("--", at)) {
      skipWhile(c -> c != '\n' && c != '\r');
    } else if (sql.startsWith("/*", at)) {
      int depth = 0;
      do {
        int step = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
        depth += step;
        at += step == 0 ? 1 : 2;
      } while (depth > 0 && at < sql.length());
    } else {
      skipWhile(c -> c <= ' ');
    }
    return at > start;
  }

  private String token() {
    int start = at;
    char first = sql.charAt(at++);
    hasEscapes &= first == '\'';
    if (first == '\'' || ("eEbBxXnN".indexOf(first) >= 0 && sql.startsWith("'", at))) {
      hasEscapes |= first == 'e' || first == 'E';
      at += first == '\'' ? 0 : 1;
      skipQuoted('\'');
    } else if (first == '"') {
      skipQuoted('"');
      return sql.substring(start, at).replaceAll("\\p{Cc}", " ");
    } else if (first == '$') {
      skipParameterOrDollarQuoted(start);
    } else if (first >= '0' && first <= '9') {
      skipWhile(c -> c == '.' || isWordPart(c));
    } else if (isWordPart(first)) {
      skipWhile(c -> c == '$' || isWordPart(c));
      String word = sql.substring(start, at).toLowerCase(Locale.ROOT);
      return word.equals("true") || word.equals("false") ? "?" : word;
    } else {
      return String.valueOf(first);
    }
    return "?";
  }

  private void skipQuoted(char quote) {
    while (at < sql.length()) {
      char c = sql.charAt(at++);
      if (at < sql.length() && (c == quote ? sql.charAt(at) == quote : hasEscapes && c == '\\')) {
        at++;
      } else if (c == quote) {
        return;
      }
    }
  }

  private void skipParameterOrDollarQuoted(int start) {
    skipWhile(StatementNormalizer::isWordPart);
    if (sql.startsWith("$", at)) {
      String tag = sql.substring(start, ++at);
      int end = sql.indexOf(tag, at);
      at = end < 0 ? sql.length() : end + tag.length();
    }
  }

  private void skipWhile(IntPredicate test) {
    while (at < sql.length() && test.test(sql.charAt(at))) {
      at++;
    }
  }

  private static boolean isWordPart(int c) {
    return c >= 128 || c == '_' || Character.isLetterOrDigit(c);
  }

  private void append(String token) {
    char last = out.isEmpty() ? '(' : out.charAt(out.length() - 1);
    if (last == ',' || (isAfterBlank && last != '(' && !",);".contains(token))) {
      out.append(' ');
    }
    isAfterBlank = false;
    out.append(token);
    if (token.equals("?")) {
      replaceEnd(" -?", " ?");
      replaceEnd("(-?", "(?");
      replaceEnd("?, ?", "?, ...");
      replaceEnd("..., ?", "...");
    } else if (token.equals(")")) {
      replaceEnd("(?, ...), (?, ...)", "(?, ...)");
      replaceEnd("(?), (?)", "(?)");
    }
  }

  private void replaceEnd(String end, String replacement) {
    int start = out.length() - end.length();
    if (start >= 0 && out.indexOf(end, start) == start) {
      out.replace(start, out.length(), replacement);
    }
  }
}
