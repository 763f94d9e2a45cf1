package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;

/// LIKE and ILIKE. Matching takes time in the product of the two lengths at worst.
final class LikePattern {
  private LikePattern() {}

  static void declare(Rows rows) {
    for (TextType type : List.of(TEXT, BPCHAR, NAME)) {
      rows.operator("~~", type, TEXT).computes(BOOL, call -> matches(call, false));
      rows.operator("!~~", type, TEXT).computes(BOOL, call -> !matches(call, false));
      rows.operator("~~*", type, TEXT).computes(BOOL, call -> matches(call, true));
      rows.operator("!~~*", type, TEXT).computes(BOOL, call -> !matches(call, true));
    }
    rows.function("like_escape", TEXT, TEXT).returns(TEXT, LikePattern::withBackslashes);
  }

  private static boolean matches(Call call, boolean ignoresCase) {
    String text = call.get(0, TEXT);
    String pattern = call.get(1, TEXT);
    if (!ignoresCase) {
      return matches(text, pattern, call.context());
    }
    boolean isAsciiOnly = call.isAsciiOnly();
    return matches(
        TextFunctions.lower(text, isAsciiOnly),
        call.memoized(pattern, _ -> TextFunctions.lower(pattern, isAsciiOnly)),
        call.context());
  }

  /// On a mismatch, the last `%` takes one more character. No earlier one needs to be retried.
  static boolean matches(String text, String pattern, Context context) {
    int at = 0;
    int next = 0;
    int retryAt = 0;
    int retryNext = -1;
    for (int steps = 1; at < text.length(); steps++) {
      if ((steps & 0xFFFFF) == 0) {
        context.checkCanceled();
      }
      int wanted = next < pattern.length() ? pattern.charAt(next++) : -1;
      if (wanted == '%') {
        if (next == pattern.length()) {
          return true;
        }
        retryAt = at;
        retryNext = next;
      } else if (wanted == '_') {
        at += Character.charCount(text.codePointAt(at));
      } else if ((wanted == '\\' ? escaped(pattern, next++) : wanted) == text.charAt(at)) {
        at++;
      } else if (retryNext < 0) {
        return false;
      } else {
        retryAt += Character.charCount(text.codePointAt(retryAt));
        at = retryAt;
        next = retryNext;
      }
    }
    while (next < pattern.length() && pattern.charAt(next) == '%') {
      next++;
    }
    return next == pattern.length();
  }

  private static char escaped(String pattern, int index) {
    if (index == pattern.length()) {
      throw SqlState.INVALID_ESCAPE_SEQUENCE.error(
          "LIKE pattern must not end with escape character");
    }
    return pattern.charAt(index);
  }

  /// Rewrites a pattern that has another escape character, or none.
  static String withBackslashes(String pattern, String escape) {
    if (TextFunctions.length(escape) > 1) {
      throw SqlState.INVALID_ESCAPE_SEQUENCE.error(
          "invalid escape string: it must be empty or one character");
    }
    if (escape.equals("\\")) {
      return pattern;
    }
    var out = new StringBuilder();
    boolean isEscaped = false;
    for (int c : pattern.codePoints().toArray()) {
      boolean escapes = !isEscaped && escape.indexOf(c) == 0;
      out.append(escapes ? "\\" : c == '\\' && !isEscaped ? "\\\\" : Character.toString(c));
      isEscaped = escapes;
    }
    return out.toString();
  }
}
