package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANYNONARRAY;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.syntax.Identifiers;

/// The comparisons, casts and functions of strings. Positions and lengths count code points.
final class TextFunctions {
  private TextFunctions() {}

  static void declare(Rows rows) {
    declareTypes(rows);
    rows.function("length char_length character_length", TEXT).returns(INT4, TextFunctions::length);
    rows.function("length char_length character_length", BPCHAR)
        .returns(INT4, text -> length(TextType.unpadded(text)));
    for (TextType type : List.of(TEXT, BPCHAR)) {
      rows.function("octet_length", type).returns(INT4, TextFunctions::octets);
    }
    rows.function("bit_length", TEXT).returns(INT4, text -> INT4.of(8L * octets(text)));
    rows.function("ascii", TEXT).returns(INT4, text -> text.isEmpty() ? 0 : text.codePointAt(0));
    rows.function("chr", INT4).returns(TEXT, TextFunctions::chr);

    rows.operator("||", TEXT, TEXT).returns(TEXT, TextFunctions::concat);
    rows.operator("||", ANYNONARRAY, TEXT).means(TEXT, "a::text || b").stable();
    rows.operator("||", TEXT, ANYNONARRAY).means(TEXT, "a || b::text").stable();
    rows.function("lower", TEXT)
        .computes(TEXT, call -> lower(call.get(0, TEXT), call.isAsciiOnly()));
    rows.function("upper", TEXT)
        .computes(
            TEXT, call -> mapCase(call.get(0, TEXT), call.isAsciiOnly(), Character::toUpperCase));
    rows.function("initcap", TEXT)
        .computes(TEXT, call -> initcap(call.get(0, TEXT), call.isAsciiOnly()));

    rows.function("substr substring", TEXT, INT4)
        .returns(TEXT, (text, from) -> slice(text, from - 1L, Long.MAX_VALUE));
    rows.function("substr substring", TEXT, INT4, INT4).returns(TEXT, TextFunctions::substring);
    rows.function("left", TEXT, INT4)
        .returns(TEXT, (text, n) -> slice(text, 0, n < 0 ? length(text) + n : n));
    // PostgreSQL negates the count, which leaves the least integer as it is.
    rows.function("right", TEXT, INT4)
        .returns(TEXT, (text, n) -> slice(text, n < 0 ? -n : length(text) - n, Long.MAX_VALUE));
    rows.function("overlay", TEXT, TEXT, INT4)
        .returns(TEXT, (text, part, from) -> overlay(text, part, from, length(part)));
    rows.function("overlay", TEXT, TEXT, INT4, INT4)
        .computes(
            TEXT,
            call ->
                overlay(
                    call.get(0, TEXT), call.get(1, TEXT), call.get(2, INT4), call.get(3, INT4)));
    rows.function("position strpos", TEXT, TEXT).returns(INT4, TextFunctions::position);
    rows.function("starts_with", TEXT, TEXT).returns(BOOL, String::startsWith);
    rows.operator("^@", TEXT, TEXT).returns(BOOL, String::startsWith);

    declareTrim(rows, "btrim", true, true);
    declareTrim(rows, "ltrim", true, false);
    declareTrim(rows, "rtrim", false, true);
    rows.function("lpad", TEXT, INT4)
        .returns(TEXT, (text, n) -> padding(text, n, " ") + slice(text, 0, n));
    rows.function("lpad", TEXT, INT4, TEXT)
        .returns(TEXT, (text, n, fill) -> padding(text, n, fill) + slice(text, 0, n));
    rows.function("rpad", TEXT, INT4)
        .returns(TEXT, (text, n) -> slice(text, 0, n) + padding(text, n, " "));
    rows.function("rpad", TEXT, INT4, TEXT)
        .returns(TEXT, (text, n, fill) -> slice(text, 0, n) + padding(text, n, fill));
    rows.function("repeat", TEXT, INT4).returns(TEXT, TextFunctions::repeat);
    rows.function("reverse", TEXT)
        .returns(TEXT, text -> new StringBuilder(text).reverse().toString());
    rows.function("replace", TEXT, TEXT, TEXT)
        .returns(TEXT, (text, from, to) -> join(split(text, from), to));
    rows.function("translate", TEXT, TEXT, TEXT).returns(TEXT, TextFunctions::translate);
    rows.function("split_part", TEXT, TEXT, INT4).returns(TEXT, TextFunctions::splitPart);
    rows.function("normalize", TEXT, TEXT)
        .returns(TEXT, (text, form) -> Normalizer.normalize(text, form(form)))
        .defaults("NFC");
    rows.function("is_normalized", TEXT, TEXT)
        .returns(BOOL, (text, form) -> Normalizer.isNormalized(text, form(form)))
        .defaults("NFC");
  }

  private static void declareTypes(Rows rows) {
    for (TextType type : List.of(TEXT, BPCHAR, NAME)) {
      rows.comparisons(type);
    }
    rows.comparisons(TEXT, NAME, TEXT::compare);
    rows.comparisons(NAME, TEXT, TEXT::compare);
    for (TextType type : List.of(TEXT, BPCHAR)) {
      rows.operator("~<~", type, type).returns(BOOL, (a, b) -> type.compare(a, b) < 0);
      rows.operator("~<=~", type, type).returns(BOOL, (a, b) -> type.compare(a, b) <= 0);
      rows.operator("~>=~", type, type).returns(BOOL, (a, b) -> type.compare(a, b) >= 0);
      rows.operator("~>~", type, type).returns(BOOL, (a, b) -> type.compare(a, b) > 0);
    }
    rows.minAndMax(TEXT);
    // Of texts that differ only in their padding, the first is the result.
    rows.function("min", BPCHAR).reduces((a, b) -> BPCHAR.compare(a, b) <= 0 ? a : b);
    rows.function("max", BPCHAR).reduces((a, b) -> BPCHAR.compare(a, b) >= 0 ? a : b);
    rows.cast(IMPLICIT_CAST, TEXT).relabels(VARCHAR);
    rows.cast(IMPLICIT_CAST, VARCHAR).relabels(TEXT);
    for (TextType type : List.of(TEXT, VARCHAR)) {
      rows.cast(IMPLICIT_CAST, type).relabels(BPCHAR);
      rows.cast(IMPLICIT_CAST, BPCHAR).returns(type, TextType::unpadded);
      rows.cast(IMPLICIT_CAST, type).returns(NAME, Identifiers::truncated);
    }
    rows.cast(IMPLICIT_CAST, BPCHAR)
        .returns(NAME, text -> TextType.unpadded(Identifiers.truncated(text)));
    rows.cast(IMPLICIT_CAST, NAME).relabels(TEXT);
    rows.cast(ASSIGNMENT_CAST, NAME).relabels(VARCHAR);
    rows.cast(ASSIGNMENT_CAST, NAME).relabels(BPCHAR);
  }

  private static void declareTrim(Rows rows, String name, boolean atStart, boolean atEnd) {
    Body.Binary<String, String, String> trim =
        (text, characters) -> {
          var removed = new BitSet();
          characters.codePoints().forEach(removed::set);
          int start = 0;
          int end = text.length();
          while (atStart && start < end && removed.get(text.codePointAt(start))) {
            start = text.offsetByCodePoints(start, 1);
          }
          while (atEnd && start < end && removed.get(text.codePointBefore(end))) {
            end = text.offsetByCodePoints(end, -1);
          }
          return text.substring(start, end);
        };
    rows.function(name, TEXT).returns(TEXT, text -> trim.apply(text, " "));
    rows.function(name, TEXT, TEXT).returns(TEXT, trim);
  }

  static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  private static int octets(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static String chr(int code) {
    if (code < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("character number must be positive");
    }
    if (code == 0
        || !Character.isValidCodePoint(code)
        || Character.getType(code) == Character.SURROGATE) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "requested character not valid for encoding: %d", code);
    }
    return Character.toString(code);
  }

  private static String concat(String left, String right) {
    TextType.checkLength((long) left.length() + right.length());
    return left.concat(right);
  }

  static String join(List<String> parts, String separator) {
    TextType.checkLength(
        parts.stream().mapToLong(part -> (long) part.length() + separator.length()).sum());
    return String.join(separator, parts);
  }

  static String lower(String text, boolean isAsciiOnly) {
    return mapCase(text, isAsciiOnly, Character::toLowerCase);
  }

  /// Maps one character at a time, as the C library does: `ß` does not become `SS`.
  private static String mapCase(String text, boolean isAsciiOnly, IntUnaryOperator change) {
    var out = new StringBuilder(text.length());
    text.codePoints()
        .forEach(c -> out.appendCodePoint(isAsciiOnly && c > 127 ? c : change.applyAsInt(c)));
    return out.toString();
  }

  private static String initcap(String text, boolean isAsciiOnly) {
    var out = new StringBuilder(text.length());
    boolean isInWord = false;
    for (int c : text.codePoints().toArray()) {
      boolean isKnown = !isAsciiOnly || c <= 127;
      out.appendCodePoint(
          !isKnown ? c : isInWord ? Character.toLowerCase(c) : Character.toUpperCase(c));
      isInWord = isKnown && (Character.isAlphabetic(c) || Character.isDigit(c));
    }
    return out.toString();
  }

  /// Returns the characters from `start` to before `end`, as far as they exist. Both count from 0.
  private static String slice(String text, long start, long end) {
    int length = length(text);
    int first = Math.clamp(start, 0, length);
    int count = Math.clamp(end, first, length) - first;
    if (length == text.length()) {
      return text.substring(first, first + count);
    }
    int offset = text.offsetByCodePoints(0, first);
    return text.substring(offset, text.offsetByCodePoints(offset, count));
  }

  private static String substring(String text, int from, int count) {
    if (count < 0) {
      throw SqlState.SUBSTRING_ERROR.error("negative substring length not allowed");
    }
    return slice(text, from - 1L, from - 1L + count);
  }

  private static String overlay(String text, String part, int from, int count) {
    String before = substring(text, 1, Math.max(from, 0) - 1);
    return concat(before + part, slice(text, INT4.of((long) from + count) - 1L, Long.MAX_VALUE));
  }

  private static int position(String text, String part) {
    int index = new Substring(part).indexIn(text, 0);
    return index < 0 ? 0 : text.codePointCount(0, index) + 1;
  }

  private static String padding(String text, int width, String fill) {
    long missing = (long) width - length(text);
    if (missing <= 0 || fill.isEmpty()) {
      return "";
    }
    return slice(
        repeat(fill, Math.ceilDiv(TextType.checkLength(missing), length(fill))), 0, missing);
  }

  private static String repeat(String text, int count) {
    TextType.checkLength((long) text.length() * count);
    return text.repeat(Math.max(0, count));
  }

  /// Splits at each occurrence of a delimiter. An empty one does not occur.
  static List<String> split(String text, String delimiter) {
    var parts = new ArrayList<String>();
    int start = 0;
    var search = new Substring(delimiter);
    for (int end = search.indexIn(text, 0);
        end >= 0 && !delimiter.isEmpty();
        end = search.indexIn(text, start)) {
      parts.add(text.substring(start, end));
      start = end + delimiter.length();
    }
    parts.add(text.substring(start));
    return parts;
  }

  private static String splitPart(String text, String delimiter, int number) {
    if (number == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("field position must not be zero");
    }
    List<String> parts = split(text, delimiter);
    int index = number > 0 ? number - 1 : parts.size() + number;
    return index >= 0 && index < parts.size() ? parts.get(index) : "";
  }

  private static String translate(String text, String from, String to) {
    int[] sources = from.codePoints().toArray();
    int[] targets = to.codePoints().toArray();
    var changes = new HashMap<Integer, String>();
    for (int i = 0; i < sources.length; i++) {
      changes.putIfAbsent(sources[i], i < targets.length ? Character.toString(targets[i]) : "");
    }
    return text.codePoints()
        .mapToObj(c -> changes.getOrDefault(c, Character.toString(c)))
        .collect(Collectors.joining());
  }

  private static Normalizer.Form form(String name) {
    return Stream.of(Normalizer.Form.values())
        .filter(form -> form.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () -> SqlState.INVALID_PARAMETER_VALUE.error("invalid normalization form: %s", name));
  }
}
