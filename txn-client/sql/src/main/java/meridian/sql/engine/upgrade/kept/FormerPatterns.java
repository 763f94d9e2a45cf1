package meridian.sql.engine.upgrade.kept;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// Regular expressions with Java's matcher, and LIKE on UTF-16 code units.
public final class FormerPatterns {
  /// Quoted text, an escape, a named class, the start or the end of a set, or `$`.
  private static final Pattern SPECIAL =
      Pattern.compile("(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\.|\\[:([a-z]+):]|\\[\\^?]?|[]$]");

  private static final Pattern MULTILINE = Pattern.compile("\\(\\?[a-zA-Z]*m");
  private static final Pattern BACK_REFERENCE = Pattern.compile("(?s)\\\\(.)|[\\\\$]");

  private FormerPatterns() {}

  /// Takes a text, a pattern and flags.
  public static boolean matches(Call call) {
    return matcher(call, call.get(2, TEXT)).find();
  }

  /// Takes a text, a pattern, a replacement and flags.
  public static String replace(Call call) {
    String flags = call.get(3, TEXT);
    Matcher matcher = matcher(call, flags.replace("g", ""));
    String replacement =
        BACK_REFERENCE
            .matcher(call.get(2, TEXT))
            .replaceAll(found -> Matcher.quoteReplacement(reference(found.group(), matcher)));
    return flags.contains("g")
        ? matcher.replaceAll(replacement)
        : matcher.replaceFirst(replacement);
  }

  private static String reference(String special, Matcher matcher) {
    char last = special.charAt(special.length() - 1);
    if (last >= '1' && last <= '9') {
      return last - '0' <= matcher.groupCount() ? "$" + last : "";
    }
    return last == '&' ? "$0" : Matcher.quoteReplacement(last == '\\' ? "\\" : special);
  }

  private static Matcher matcher(Call call, String flags) {
    return call.memoized(
            List.of(call.get(1, TEXT), flags), key -> compile(key.getFirst(), key.getLast()))
        .matcher(new Cancelable(call.get(0, TEXT), call.context()));
  }

  private static Pattern compile(String pattern, String flags) {
    boolean isMultiline = flags.contains("m");
    try {
      return Pattern.compile(
          inJavaSyntax(pattern, isMultiline || MULTILINE.matcher(pattern).find()),
          Pattern.UNICODE_CASE
              | (flags.lastIndexOf('i') > flags.lastIndexOf('c') ? Pattern.CASE_INSENSITIVE : 0)
              | (flags.contains("n") || !isMultiline ? Pattern.DOTALL : 0)
              | (isMultiline ? Pattern.MULTILINE : 0));
    } catch (PatternSyntaxException invalid) {
      throw SqlState.INVALID_REGULAR_EXPRESSION.error(
          "invalid regular expression: %s", invalid.getDescription());
    }
  }

  /// Translates the named classes and the anchors of PostgreSQL.
  private static String inJavaSyntax(String pattern, boolean keepsEnd) {
    var java = new StringBuilder();
    Matcher special = SPECIAL.matcher(pattern);
    int depth = 0;
    while (special.find()) {
      String found = special.group();
      String name = special.group(1);
      String meant = found;
      if (name != null && depth > 0) {
        meant = characterClass(name);
      } else if (name == null && found.startsWith("[")) {
        depth++;
      } else if (found.equals("]")) {
        depth = Math.max(0, depth - 1);
      } else if (depth == 0 && !(keepsEnd && found.equals("$"))) {
        meant = anchor(found);
      }
      special.appendReplacement(java, Matcher.quoteReplacement(meant));
    }
    return special.appendTail(java).toString();
  }

  private static String anchor(String found) {
    return switch (found) {
      case "$" -> "\\z";
      case "\\y" -> "\\b";
      case "\\Y" -> "\\B";
      case "\\m" -> "\\b(?=\\w)";
      case "\\M" -> "\\b(?<=\\w)";
      default -> found;
    };
  }

  private static String characterClass(String name) {
    return switch (name) {
      case "word" -> "\\w";
      case "xdigit" -> "\\p{XDigit}";
      case "ascii" -> "\\p{ASCII}";
      default -> "\\p{" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "}";
    };
  }

  /// Takes a text, a pattern, an escape character or none, and whether to ignore case. A pattern
  /// that ends with its escape gives NULL.
  public static @Nullable Boolean like(Call call) {
    String text = call.get(0, TEXT);
    String pattern = call.get(1, TEXT);
    boolean ignoresCase = call.get(3, BOOL);
    // Whether the part of the pattern so far matches the first characters, for each count of them.
    boolean[] matches = new boolean[text.length() + 1];
    matches[0] = true;
    for (int at = 0; at < pattern.length(); at++) {
      call.context().checkCanceled();
      boolean isEscaped = call.get(2, TEXT).indexOf(pattern.charAt(at)) == 0;
      if (isEscaped && ++at == pattern.length()) {
        return null;
      }
      if (!isEscaped && pattern.charAt(at) == '%') {
        for (int count = 1; count <= text.length(); count++) {
          matches[count] |= matches[count - 1];
        }
      } else {
        boolean isAny = !isEscaped && pattern.charAt(at) == '_';
        for (int count = text.length(); count > 0; count--) {
          matches[count] =
              matches[count - 1]
                  && (isAny || text.regionMatches(ignoresCase, count - 1, pattern, at, 1));
        }
        matches[0] = false;
      }
    }
    return matches[text.length()];
  }

  /// Java's matcher can take exponential time, during which it only reads characters.
  private record Cancelable(String text, Context context) implements CharSequence {
    @Override
    public char charAt(int index) {
      context.checkCanceled();
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
