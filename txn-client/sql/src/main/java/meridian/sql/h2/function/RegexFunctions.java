package meridian.sql.h2.function;

import static meridian.sql.h2.function.Functions.isNull;

import java.util.Comparator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// SQL functions with regular expressions. Unlike those of H2, they can be cancelled.
public final class RegexFunctions {
  private static final Pattern BACK_REFERENCE = Pattern.compile("(?s)\\\\(.)|[\\\\$]");

  private static final Pattern SPECIAL =
      Pattern.compile(
          "(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\.|\\[\\[:[<>]:]]|\\[:([a-z]+):]|\\[([.=]).\\2]|\\[\\^?]?|[]$]"
              + "|(?<!\\\\[pPxNb])\\{(?!\\d)");

  private static final Pattern SPECIAL_IN_TABLES =
      Pattern.compile("(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\.|\\[:([a-z]+):]|\\[\\^?]?|[]$]");

  /// Matches an alternation of plain words that forms a whole pattern, or its final group.
  private static final Pattern LAST_WORDS =
      Pattern.compile(
          "(?<=^|^\\(\\?i\\)|(?<!\\\\)\\(|(?<!\\\\)\\(\\?:)[\\w ]++\\|[\\w |]*+(?=\\)*+\\z)");

  /// Detects a lazy quantifier or `\Q` quoting, either of which disables the reordering of
  /// alternatives. With a lazy quantifier, PostgreSQL prefers the shortest match.
  private static final Pattern LAZY_OR_QUOTED = Pattern.compile("[*+?}]\\?|\\\\Q");

  /// A bound with nothing to repeat, which Java ignores.
  private static final Pattern LEADING_BOUND = Pattern.compile("\\{\\d");

  private static final Pattern MULTILINE = Pattern.compile("\\(\\?[a-zA-Z]*m");

  private static final RegexFunctions IN_QUERIES = new RegexFunctions(false);
  private static final RegexFunctions IN_TABLES = new RegexFunctions(true);

  private final boolean isInTable;

  private RegexFunctions(boolean isInTable) {
    this.isInTable = isInTable;
  }

  /// The variants of these functions for defaults, checks and generated columns. Their results must
  /// not change between releases: rows and indexes store them, and earlier drivers write to the
  /// same tables.
  public static final class InTables {
    private InTables() {}

    public static @Nullable Boolean regexpLike(Value text, Value pattern, Value... flags) {
      return IN_TABLES.like(text, pattern, flags);
    }

    public static @Nullable String regexpReplace(
        Value text, Value pattern, Value replacement, Value... options) {
      return IN_TABLES.replace(text, pattern, replacement, options);
    }

    public static @Nullable String regexpSubstr(Value text, Value pattern, Value... options) {
      return IN_TABLES.substr(text, pattern, options);
    }
  }

  public static @Nullable Boolean regexpLike(Value text, Value pattern, Value... flags) {
    return IN_QUERIES.like(text, pattern, flags);
  }

  public static @Nullable String regexpReplace(
      Value text, Value pattern, Value replacement, Value... options) {
    return IN_QUERIES.replace(text, pattern, replacement, options);
  }

  public static @Nullable String regexpSubstr(Value text, Value pattern, Value... options) {
    return IN_QUERIES.substr(text, pattern, options);
  }

  private @Nullable Boolean like(Value text, Value pattern, Value... flags) {
    return (isNull(text, pattern) || isNull(flags))
        ? null
        : matcher(text, pattern, flags.length > 0 ? flags[0].getString() : "").find();
  }

  private @Nullable String replace(Value text, Value pattern, Value replacement, Value... options) {
    if (isNull(text, pattern, replacement) || isNull(options)) {
      return null;
    }
    if (options.length > 1) {
      throw DbException.get(ErrorCode.INVALID_PARAMETER_COUNT_2, "REGEXP_REPLACE", "3..4");
    }
    String flags = options.length > 0 ? options[0].getString() : "";
    Matcher matcher = matcher(text, pattern, flags.replace("g", ""));
    String inJava =
        BACK_REFERENCE
            .matcher(replacement.getString())
            .replaceAll(found -> Matcher.quoteReplacement(inJava(found.group(), matcher)));
    return flags.contains("g")
        ? matcher.replaceAll(match -> !isInTable && splitsCharacter(text, match) ? "" : inJava)
        : matcher.replaceFirst(inJava);
  }

  /// Translates PostgreSQL's `\1` and `\&` to Java's replacement syntax, and escapes characters
  /// that are special only in Java.
  private static String inJava(String special, Matcher matcher) {
    char last = special.charAt(special.length() - 1);
    if (last >= '1' && last <= '9') {
      return last - '0' <= matcher.groupCount() ? "$" + last : "";
    }
    return last == '&' ? "$0" : Matcher.quoteReplacement(last == '\\' ? "\\" : special);
  }

  /// @param options the position, the occurrence, the flags and the group
  private @Nullable String substr(Value text, Value pattern, Value... options) {
    boolean hasFlags = options.length > 2 && !isNull(options[2]);
    for (int i = 0; i < options.length; i++) {
      if (i != 2 && isNull(options[i])) {
        return null;
      }
    }
    if (isNull(text, pattern)) {
      return null;
    }
    Matcher matcher = matcher(text, pattern, hasFlags ? options[2].getString() : "");
    int start = options.length > 0 ? options[0].getInt() - 1 : 0;
    int group = options.length > 3 ? options[3].getInt() : 0;
    String whole = text.getString();
    boolean isFound =
        start >= 0
            && start <= (isInTable ? whole.length() : TextFunctions.count(whole))
            && matcher.find(isInTable ? start : whole.offsetByCodePoints(0, start));
    for (int left = options.length > 1 ? options[1].getInt() : 1; left > 1 && isFound; left--) {
      isFound = matcher.find();
    }
    return isFound && group >= 0 && group <= matcher.groupCount() ? matcher.group(group) : null;
  }

  static Stream<MatchResult> matches(Value text, Value pattern, String flags) {
    return IN_QUERIES
        .matcher(text, pattern, flags)
        .results()
        .filter(match -> !splitsCharacter(text, match));
  }

  /// After an empty match, Java advances by only half of a character beyond U+FFFF.
  private static boolean splitsCharacter(Value text, MatchResult match) {
    String whole = text.getString();
    return match.start() == match.end()
        && match.start() < whole.length()
        && Character.isLowSurrogate(whole.charAt(match.start()));
  }

  /// `substring(text from pattern)`: the first group of the first match, or all of it.
  public static @Nullable String substring(Value text, Value pattern) {
    if (isNull(text, pattern)) {
      return null;
    }
    Matcher matcher = IN_QUERIES.matcher(text, pattern, "");
    return matcher.find() ? matcher.group(Math.min(1, matcher.groupCount())) : null;
  }

  /// Translates a pattern to Java's syntax. Java would read `[[:digit:]]` as a set of letters and a
  /// colon, and lets `$` match before a final line break.
  private String inJavaSyntax(String pattern, boolean isMultiline) {
    boolean keepsEnd = isMultiline || MULTILINE.matcher(pattern).find();
    var java = new StringBuilder();
    Matcher special = (isInTable ? SPECIAL_IN_TABLES : SPECIAL).matcher(pattern);
    int depth = 0;
    while (special.find()) {
      String found = special.group();
      String meant = found;
      if (special.group(1) != null && depth > 0) {
        meant = characterClass(special.group(1));
      } else if (found.equals("{")) {
        meant = "\\{"; // without a digit it begins no bound
      } else if (!isInTable && found.equals("\\v")) {
        meant = "\\x0B";
      } else if (!isInTable && special.group(2) != null) {
        // Within a set, [.x.] and [=x=] are the character x.
        meant = depth > 0 ? "\\x{" + Integer.toHexString(found.codePointAt(2)) + "}" : found;
      } else if (special.group(1) == null && found.startsWith("[") && !found.startsWith("[[")) {
        meant =
            !isInTable && depth == 0 && keepsEnd && found.startsWith("[^")
                ? "[^\\n" + firstOfSet(pattern, special)
                : found;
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

  /// Returns the escape for a `]` or `-` directly after `[^`, where either is a literal.
  private static String firstOfSet(String pattern, Matcher start) {
    return start.group().endsWith("]") ? "\\]" : pattern.startsWith("-", start.end()) ? "\\" : "";
  }

  /// Translates an anchor. Returns other text unchanged.
  private static String anchor(String found) {
    return switch (found) {
      case "$" -> "\\z";
      case "\\y" -> "\\b";
      case "\\Y" -> "\\B";
      case "\\m", "[[:<:]]" -> "\\b(?=\\w)";
      case "\\M", "[[:>:]]" -> "\\b(?<=\\w)";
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

  /// Sorts a pattern's final alternation of plain words by descending length. Java takes the first
  /// alternative that matches, and PostgreSQL the longest.
  private static String longestFirst(String pattern) {
    if (pattern.indexOf('|') < 0 || LAZY_OR_QUOTED.matcher(pattern).find()) {
      return pattern;
    }
    return LAST_WORDS
        .matcher(pattern)
        .replaceFirst(
            words ->
                Stream.of(words.group().split("\\|", -1))
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .collect(Collectors.joining("|")));
  }

  private Matcher matcher(Value text, Value pattern, String written) {
    // In PostgreSQL, the flag `n` is a synonym for `m` (multiline).
    String letters = isInTable ? written : written.replace('n', 'm');
    String regex = isInTable ? pattern.getString() : longestFirst(pattern.getString());
    boolean isMultiline =
        letters.contains("m") || (!isInTable && MULTILINE.matcher(pattern.getString()).lookingAt());
    int flags =
        Pattern.UNICODE_CASE
            | (isInTable ? 0 : Pattern.UNIX_LINES)
            | (isMultiline ? 0 : Pattern.DOTALL);
    for (int i = 0; i < letters.length(); i++) {
      flags =
          switch (letters.charAt(i)) {
            case 'i' -> flags | Pattern.CASE_INSENSITIVE;
            case 'c' -> flags & ~Pattern.CASE_INSENSITIVE;
            case 'n' -> flags | Pattern.DOTALL;
            case 'm' -> flags | Pattern.MULTILINE;
            default -> throw DbException.getInvalidValueException("flags", letters);
          };
    }
    try {
      if (!isInTable && LEADING_BOUND.matcher(regex).lookingAt()) {
        throw new PatternSyntaxException("quantifier operand invalid", regex, 0);
      }
      return Pattern.compile(inJavaSyntax(regex, letters.contains("m")), flags)
          .matcher(new Interruptible(text.getString()));
    } catch (PatternSyntaxException invalid) {
      throw DbException.fromUser(
          "2201B", "invalid regular expression: " + invalid.getDescription());
    }
  }

  /// A string that aborts a match when the thread is interrupted, since backtracking may take very
  /// long.
  private record Interruptible(String text) implements CharSequence {
    @Override
    public char charAt(int index) {
      Functions.checkCancelled();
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
