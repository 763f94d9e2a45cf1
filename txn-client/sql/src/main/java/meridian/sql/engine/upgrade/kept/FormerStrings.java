package meridian.sql.engine.upgrade.kept;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.Token;

/// Spells the texts that tables of the formats 1 to 4 can hold, but no literal of PostgreSQL can
/// hold: those with a NUL character or half of a surrogate pair. Dumps use this to restore them
/// unchanged.
public final class FormerStrings {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(\\p{XDigit}{4})");

  private FormerStrings() {}

  public static boolean needsCall(String text) {
    return text.codePoints().anyMatch(c -> c == 0 || isSurrogate(c));
  }

  /// Returns a call whose result is the text.
  public static String call(String text) {
    var escaped = new StringBuilder();
    text.codePoints()
        .forEach(
            c ->
                escaped.append(
                    c == '\\' || Character.isISOControl(c) || isSurrogate(c)
                        ? "\\%04x".formatted(c)
                        : Character.toString(c)));
    return "former_unistr(" + Token.literal(escaped.toString()) + ")";
  }

  static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(
            escape ->
                Matcher.quoteReplacement(
                    Character.toString(Integer.parseInt(escape.group(1), 16))));
  }

  private static boolean isSurrogate(int c) {
    return Character.getType(c) == Character.SURROGATE;
  }
}
