package meridian.sql.engine.regex;

import java.util.List;
import meridian.sql.engine.types.SqlState;

/// Translates a pattern of `SIMILAR TO` into a regular expression. Its text is visible as the
/// result of `similar_to_escape`.
public final class SimilarPattern {
  /// What the two escaped quotes of `substring` become: the shortest prefix, and the longest
  /// middle.
  private static final List<String> SEPARATORS = List.of("){1,1}?(", "){1,1}(?:");

  private final StringBuilder out = new StringBuilder("^(?:");
  private int separators;
  private int openBrackets;

  /// Counts from the opening bracket. A `]` is literal as its first character, or after its `^`.
  private int bracketPosition;

  private SimilarPattern() {}

  /// @param escape one character, or none
  public static String toRegex(String pattern, String escape) {
    if (escape.codePointCount(0, escape.length()) > 1) {
      throw SqlState.INVALID_ESCAPE_SEQUENCE.error(
          "invalid escape string: it must be empty or one character");
    }
    var translation = new SimilarPattern();
    boolean isEscaped = false;
    for (int c : pattern.codePoints().toArray()) {
      if (isEscaped) {
        translation.escaped(c);
        isEscaped = false;
      } else if (escape.indexOf(c) == 0) {
        isEscaped = true;
      } else if (translation.openBrackets > 0) {
        translation.inBrackets(c);
      } else {
        translation.plain(c);
      }
    }
    return translation.out.append(")$").toString();
  }

  private void escaped(int c) {
    if (c != '"' || openBrackets > 0) {
      out.append('\\').appendCodePoint(c);
      bracketPosition = 3;
    } else if (separators < SEPARATORS.size()) {
      out.append(SEPARATORS.get(separators++));
    } else {
      throw SqlState.INVALID_USE_OF_ESCAPE_CHARACTER.error(
          "SQL regular expression may not contain more than two escape-double-quote separators");
    }
  }

  private void inBrackets(int c) {
    out.append(c == '\\' ? "\\" : "").appendCodePoint(c);
    if (c == ']' && bracketPosition > 2) {
      openBrackets--;
    } else {
      openBrackets += c == '[' ? 1 : 0;
      bracketPosition = c == '^' ? bracketPosition + 1 : 3;
    }
  }

  private void plain(int c) {
    switch (c) {
      case '%' -> out.append(".*");
      case '_' -> out.append('.');
      case '(' -> out.append("(?:");
      case '\\', '.', '^', '$' -> out.append('\\').appendCodePoint(c);
      case '[' -> {
        out.append('[');
        openBrackets = 1;
        bracketPosition = 1;
      }
      default -> out.appendCodePoint(c);
    }
  }
}
