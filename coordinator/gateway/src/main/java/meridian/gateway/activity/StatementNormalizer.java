package meridian.gateway.activity;

import java.util.Locale;
import java.util.function.Supplier;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Removes the values from SQL text. A malformed token counts as a value that extends to the end.
final class StatementNormalizer {
  private final StringBuilder out = new StringBuilder();

  /// Whether the current statement is a SET, whose values need no quotes.
  private boolean isSet;

  private boolean isInSetValue;

  private StatementNormalizer() {}

  /// Stops after the token with which the result reaches `charsMax`.
  static String normalize(String sql, int charsMax) {
    var normalizer = new StatementNormalizer();
    try {
      normalizer.appendAll(Lexer.of(sql)::next, charsMax);
    } catch (SqlError malformed) {
      normalizer.append("?", true);
      normalizer.replaceEnd("? ?", "?");
    }
    normalizer.replaceEnd(";", "");
    return normalizer.out.toString();
  }

  private void appendAll(Supplier<Token> tokens, int charsMax) {
    var previous = new Token(Token.Category.SIGN, ";", ";", 0, 0);
    for (Token token = tokens.get();
        token.category() != Token.Category.END && out.length() < charsMax;
        token = tokens.get()) {
      isSet = previous.is(";") ? token.is("SET") : isSet;
      isInSetValue = isSet && (isInSetValue || previous.is("=") || previous.is("TO"));
      append(shown(token), token.start() > previous.end());
      isInSetValue &= !token.is(";");
      previous = token;
    }
  }

  private String shown(Token token) {
    return switch (token.category()) {
      case WORD ->
          isInSetValue || token.is("TRUE") || token.is("FALSE")
              ? "?"
              : token.value().toLowerCase(Locale.ROOT);
      case QUOTED -> isInSetValue ? "?" : token.sql().replaceAll("\\p{Cc}", " ");
      case STRING, BYTES, NUMBER, PARAMETER -> "?";
      case SIGN, END -> token.value().charAt(0) < ' ' ? "?" : token.value();
    };
  }

  private void append(String token, boolean isAfterBlank) {
    char last = out.isEmpty() ? '(' : out.charAt(out.length() - 1);
    if (last == ',' || (isAfterBlank && last != '(' && !",);".contains(token))) {
      out.append(' ');
    }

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
