package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.sql.engine.regex.Alphabet;
import meridian.sql.engine.regex.Matcher;
import meridian.sql.engine.regex.Options;
import meridian.sql.engine.regex.Regex;
import meridian.sql.engine.regex.SimilarPattern;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The operators and functions of regular expressions. The text is the first argument of each, and
/// the pattern the second.
final class RegexFunctions {
  /// What a compiled pattern is remembered by.
  private record Source(String pattern, String flags, boolean isAsciiOnly) {
    Regex compile() {
      Options options = new Options(isAsciiOnly ? Alphabet.ASCII : Alphabet.UNICODE);
      for (int flag : flags.replace("g", "").codePoints().toArray()) {
        options =
            options
                .with(flag)
                .orElseThrow(
                    () ->
                        SqlState.INVALID_PARAMETER_VALUE.error(
                            "invalid regular expression option: \"%c\"", flag));
      }
      return new Regex(pattern, options);
    }
  }

  private RegexFunctions() {}

  static void declare(Rows rows) {
    for (TextType type : List.of(TEXT, BPCHAR, NAME)) {
      rows.operator("~", type, TEXT).computes(BOOL, call -> matcher(call, "").matches());
      rows.operator("~*", type, TEXT).computes(BOOL, call -> matcher(call, "i").matches());
      rows.operator("!~", type, TEXT).computes(BOOL, call -> !matcher(call, "").matches());
      rows.operator("!~*", type, TEXT).computes(BOOL, call -> !matcher(call, "i").matches());
    }
    rows.function("similar_to_escape", TEXT)
        .returns(TEXT, pattern -> SimilarPattern.toRegex(pattern, "\\"));
    rows.function("similar_to_escape", TEXT, TEXT).returns(TEXT, SimilarPattern::toRegex);
    rows.function("substring", TEXT, TEXT)
        .computes(TEXT, call -> substring(call, call.get(1, TEXT)));
    rows.function("substring", TEXT, TEXT, TEXT)
        .means(TEXT, "substring(a, pg_catalog.similar_to_escape(b, c))");

    withOptional(
        rows,
        "regexp_like",
        List.of(TEXT),
        head -> head.computes(BOOL, call -> matcher(call, singleFlags(call, 2)).matches()));
    withOptional(
        rows,
        "regexp_match",
        List.of(TEXT),
        head -> head.computes(TEXT.array(), RegexFunctions::match));
    withOptional(
        rows,
        "regexp_matches",
        List.of(TEXT),
        head -> head.returnsSet(TEXT.array(), RegexFunctions::matches));
    withOptional(
        rows,
        "regexp_split_to_array",
        List.of(TEXT),
        head -> head.computes(TEXT.array(), call -> ArrayValue.of(split(call))));
    withOptional(
        rows,
        "regexp_split_to_table",
        List.of(TEXT),
        head -> head.returnsSet(TEXT, call -> split(call).iterator()));
    withOptional(
        rows,
        "regexp_count",
        List.of(INT4, TEXT),
        head -> head.computes(INT4, RegexFunctions::count));
    withOptional(
        rows,
        "regexp_instr",
        List.of(INT4, INT4, INT4, TEXT, INT4),
        head -> head.computes(INT4, RegexFunctions::position));
    withOptional(
        rows,
        "regexp_substr",
        List.of(INT4, INT4, TEXT, INT4),
        head -> head.computes(TEXT, RegexFunctions::extract));
    for (List<Type<?>> rest :
        List.<List<Type<?>>>of(
            List.of(),
            List.of(TEXT),
            List.of(INT4),
            List.of(INT4, INT4),
            List.of(INT4, INT4, TEXT))) {
      rows.function("regexp_replace", parameters(List.of(TEXT, TEXT, TEXT), rest))
          .computes(TEXT, RegexFunctions::replace);
    }
  }

  /// Declares a function of a text, a pattern, and each prefix of the optional parameters.
  private static void withOptional(
      Rows rows, String name, List<Type<?>> optional, Consumer<Rows.Head> declaration) {
    for (int count = 0; count <= optional.size(); count++) {
      declaration.accept(
          rows.function(name, parameters(List.of(TEXT, TEXT), optional.subList(0, count))));
    }
  }

  private static Type<?>[] parameters(List<Type<?>> first, List<Type<?>> rest) {
    return Stream.concat(first.stream(), rest.stream()).toArray(Type<?>[]::new);
  }

  private static Matcher matcher(Call call, String flags) {
    return matcher(call, call.get(1, TEXT), flags);
  }

  private static Matcher matcher(Call call, String pattern, String flags) {
    return call.memoized(new Source(pattern, flags, call.isAsciiOnly()), Source::compile)
        .matcher(call.get(0, TEXT), call.context());
  }

  private static String flags(Call call, int index) {
    return index < call.count() ? call.get(index, TEXT) : "";
  }

  /// Returns the flags of a function for which `g` makes no sense.
  private static String singleFlags(Call call, int index) {
    String flags = flags(call, index);
    if (flags.contains("g")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "this function does not support the \"global\" option");
    }
    return flags;
  }

  /// Returns an optional number, whose default is also its least value.
  private static int number(Call call, int index, String name, int least) {
    int value = index < call.count() ? call.get(index, INT4) : least;
    if (value < least) {
      throw invalid(name, value);
    }
    return value;
  }

  private static SqlError invalid(String name, int value) {
    return SqlState.INVALID_PARAMETER_VALUE.error(
        "invalid value for parameter \"%s\": %d", name, value);
  }

  private static @Nullable String substring(Call call, String pattern) {
    Matcher matcher = matcher(call, pattern, "");
    return matcher.find() ? matcher.group(Math.min(matcher.groups(), 1)) : null;
  }

  private static @Nullable ArrayValue match(Call call) {
    Matcher matcher = matcher(call, singleFlags(call, 2));
    return matcher.find() ? groups(matcher) : null;
  }

  private static Iterator<ArrayValue> matches(Call call) {
    String flags = flags(call, 2);
    Matcher matcher = matcher(call, flags);
    return Stream.generate(matcher::find)
        .limit(flags.contains("g") ? Long.MAX_VALUE : 1)
        .takeWhile(isFound -> isFound)
        .map(_ -> groups(matcher))
        .iterator();
  }

  /// Returns what the groups have captured, or the whole match if there are none.
  private static ArrayValue groups(Matcher matcher) {
    var groups = new ArrayList<@Nullable String>();
    for (int group = Math.min(matcher.groups(), 1); group <= matcher.groups(); group++) {
      groups.add(matcher.group(group));
    }
    return ArrayValue.of(groups);
  }

  /// An empty match does not split at the ends of the text, or directly after another match.
  private static List<String> split(Call call) {
    String text = call.get(0, TEXT);
    Matcher matcher = matcher(call, singleFlags(call, 2));
    var pieces = new ArrayList<String>();
    int start = 0;
    while (matcher.find()) {
      if (matcher.start(0) < text.length() && matcher.end(0) > start) {
        ArrayValue.checkSize(pieces.size() + 2L);
        pieces.add(text.substring(start, matcher.start(0)));
        start = matcher.end(0);
      }
    }
    pieces.add(text.substring(start));
    return pieces;
  }

  private static int count(Call call) {
    int start = number(call, 2, "start", 1);
    Matcher matcher = matcher(call, singleFlags(call, 3)).skip(start - 1);
    int count = 0;
    while (matcher.find()) {
      count++;
    }
    return count;
  }

  private static int position(Call call) {
    int end = number(call, 4, "endoption", 0);
    if (end > 1) {
      throw invalid("endoption", end);
    }
    return chosenGroup(call, 5)
        .map(span -> call.get(0, TEXT).codePointCount(0, end == 0 ? span.start() : span.end()) + 1)
        .orElse(0);
  }

  private static @Nullable String extract(Call call) {
    return chosenGroup(call, 4)
        .map(span -> call.get(0, TEXT).substring(span.start(), span.end()))
        .orElse(null);
  }

  private record Span(int start, int end) {}

  /// Finds the group that follows the flags, in the match that the third and fourth argument
  /// select.
  private static Optional<Span> chosenGroup(Call call, int flagsIndex) {
    int start = number(call, 2, "start", 1);
    int occurrence = number(call, 3, "n", 1);
    int wanted = number(call, flagsIndex + 1, "subexpr", 0);
    Matcher matcher = matcher(call, singleFlags(call, flagsIndex)).skip(start - 1);
    for (int i = 0; i < occurrence; i++) {
      if (!matcher.find()) {
        return Optional.empty();
      }
    }
    int group = wanted == 1 ? Math.min(matcher.groups(), 1) : wanted;
    return group > matcher.groups() || matcher.start(group) < 0
        ? Optional.empty()
        : Optional.of(new Span(matcher.start(group), matcher.end(group)));
  }

  private static String replace(Call call) {
    boolean hasOnlyFlags = call.count() == 4 && call.value(3) instanceof String;
    int start = hasOnlyFlags ? 1 : number(call, 3, "start", 1);
    String flags = flags(call, hasOnlyFlags ? 3 : 5);
    // Occurrence 0 stands for all.
    int occurrence = call.count() > 4 ? number(call, 4, "n", 0) : flags.contains("g") ? 0 : 1;
    String text = call.get(0, TEXT);
    Matcher matcher = matcher(call, flags).skip(start - 1);
    var out = new StringBuilder();
    int copied = 0;
    for (int n = 1; (occurrence == 0 || n <= occurrence) && matcher.find(); n++) {
      if (occurrence == 0 || n == occurrence) {
        substitute(out.append(text, copied, matcher.start(0)), call.get(2, TEXT), matcher);
        copied = matcher.end(0);
      }
    }
    return out.append(text, copied, text.length()).toString();
  }

  /// Appends a replacement, in which `\1` to `\9` are groups, and `\&` is the match.
  private static void substitute(StringBuilder out, String replacement, Matcher matcher) {
    for (int i = 0; i < replacement.length(); i++) {
      char c = replacement.charAt(i);
      int escape =
          c == '\\' && i + 1 < replacement.length()
              ? "&123456789\\".indexOf(replacement.charAt(i + 1))
              : -1;
      if (escape < 0 || escape > 9) {
        out.append(c);
      } else if (escape <= matcher.groups()) {
        out.append(Objects.requireNonNullElse(matcher.group(escape), ""));
      }
      i += escape < 0 ? 0 : 1;
      TextType.checkLength(out.length());
    }
  }
}
