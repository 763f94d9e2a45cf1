package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.acceptingNull;
import static meridian.sql.h2.function.Library.strict;
import static meridian.sql.h2.function.Library.strictInFirst;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.TextHash;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;

/// Functions on strings and bytes.
final class TextLibrary {
  private static final Pattern SPECIFIER =
      Pattern.compile("(?s)%(?:([1-9]\\d{0,3})\\$)?(-)?(\\d{1,6})?(.?)");

  private TextLibrary() {}

  static void register() {
    strict("like", in -> like(in.text(0), in.text(1), in.text(2)));
    strict(
        "bytea_like",
        in -> like(latin(in.get(0)), latin(in.get(1)), in.has(2) ? latin(in.get(2)) : "\\"));
    strict(
        "ilike",
        in ->
            like(
                in.text(0).toLowerCase(Locale.ROOT),
                in.text(1).toLowerCase(Locale.ROOT),
                in.text(2)));
    strict("like_prefix", in -> Literals.likePrefix(in.text(0), in.text(1)));
    strict("similar_to_escape", in -> similar(in.text(0), in.has(1) ? escape(in.text(1)) : '\\'));
    strict("btrim", in -> trim(in, true, true));
    strict("ltrim", in -> trim(in, true, false));
    strict("rtrim", in -> trim(in, false, true));
    strict("hashtext", in -> (int) TextHash.of(in.text(0), 0));
    strict("hashtextextended", in -> TextHash.of(in.text(0), in.get(1).getLong()));
    strict("bytea_substr", TextLibrary::byteRange);
    strict("sequence_name", TextLibrary::sequenceName);
    strict("overlay", TextLibrary::overlay);
    acceptingNull("char_least", in -> extremeChar(in, -1));
    acceptingNull("char_greatest", in -> extremeChar(in, 1));
    strict("quote_ident", in -> Identifiers.quotedIfNeeded(in.text(0)));
    strict("quote_literal", in -> literal(in.get(0)));
    acceptingNull("quote_nullable", in -> literal(in.get(0)));
    strictInFirst("format", TextLibrary::format);
    strictInFirst(
        "concat_ws",
        in ->
            joined(
                in.text(0),
                in.values().stream().skip(1).map(Value::getString).filter(Objects::nonNull)));
    strictInFirst(
        "string_to_array",
        in ->
            split(in)
                .map(part -> in.has(2) && part.equals(in.text(2)) ? ValueNull.INSTANCE : part));
    strict("string_agg", TextLibrary::aggregated);
    strict("regexp_match", in -> matches(in).findFirst().map(TextLibrary::groups));
    strict("regexp_split_to_array", TextLibrary::splitAtMatches);
    strict(
        "bytea_position", in -> TextFunctions.indexOf(latin(in.get(1)), latin(in.get(0)), 0) + 1);
    strict("decode", TextLibrary::decode);
    strict("convert_to", TextLibrary::utf8);
    strict("convert_from", in -> new String(utf8(in), StandardCharsets.UTF_8));
    for (int bits : new int[] {224, 256, 384, 512}) {
      strict("sha" + bits, in -> digest("SHA-" + bits, in.get(0).getBytesNoCopy()));
    }
  }

  static String joined(String separator, Stream<String> parts) {
    var all = new StringJoiner(separator);
    parts.forEach(part -> LongTexts.check(all.add(part).length()));
    return all.toString();
  }

  private static int escape(String text) {
    if (text.codePointCount(0, text.length()) > 1) {
      throw DbException.fromUser("22025", "the escape must be empty or one character");
    }
    return text.isEmpty() ? -1 : text.codePointAt(0);
  }

  /// As with H2's operator, the result is NULL if the pattern ends with its escape character.
  private static Optional<Boolean> like(String text, String pattern, String mark) {
    int escape = escape(mark);
    return Literals.endsWithEscape(pattern, mark)
        ? Optional.empty()
        : Optional.of(isLike(text, pattern, escape));
  }

  /// Matches from left to right. After a mismatch, the last `%` takes one more character.
  private static boolean isLike(String text, String pattern, int escape) {
    int at = 0;
    int next = 0;
    int retryAt = 0;
    int retryNext = -1;
    while (at < text.length() || next < pattern.length()) {
      int wanted = next < pattern.length() ? pattern.codePointAt(next) : -2;
      next += Character.charCount(wanted);
      boolean isEscaped = wanted == escape;
      if (isEscaped && at < text.length()) {
        wanted = pattern.codePointAt(next);
        next += Character.charCount(wanted);
      }
      if (wanted == '%' && !isEscaped) {
        retryAt = at;
        retryNext = next;
      } else if (at < text.length()
          && (text.codePointAt(at) == wanted || (wanted == '_' && !isEscaped))) {
        at = text.offsetByCodePoints(at, 1);
      } else if (retryNext < 0 || at == text.length()) {
        return false;
      } else {
        Functions.checkCancelled();
        retryAt = text.offsetByCodePoints(retryAt, 1);
        at = retryAt;
        next = retryNext;
      }
    }
    return true;
  }

  /// Translates a pattern of SIMILAR TO into a regular expression.
  private static String similar(String pattern, int escape) {
    var regex = new StringBuilder("^(?:");
    boolean isEscaped = false;
    int brackets = 0;
    for (int c : pattern.codePoints().toArray()) {
      String plain = Character.toString(c);
      if (isEscaped) {
        regex.append(c == '"' ? "" : "\\" + plain);
      } else if (c != escape) {
        brackets = Math.max(0, brackets + (c == '[' ? 1 : c == ']' ? -1 : 0));
        regex.append(
            switch (brackets > 0 && c != '\\' ? 0 : c) {
              case '%' -> ".*";
              case '_' -> ".";
              case '(' -> "(?:";
              case '\\', '.', '^', '$' -> "\\" + plain;
              default -> plain;
            });
      }
      isEscaped = !isEscaped && c == escape;
    }
    return regex + ")$";
  }

  private static String trim(Arguments in, boolean atStart, boolean atEnd) {
    String text = in.text(0);
    Set<Integer> removed = in.text(1).codePoints().boxed().collect(Collectors.toSet());
    int start = 0;
    int end = text.length();
    while (atStart && start < end && removed.contains(text.codePointAt(start))) {
      start = text.offsetByCodePoints(start, 1);
    }
    while (atEnd && start < end && removed.contains(text.codePointBefore(end))) {
      end = text.offsetByCodePoints(end, -1);
    }
    return text.substring(start, end);
  }

  private static String overlay(Arguments in) {
    long start = in.integer(2) - 1L;
    if (start < 0) {
      throw DbException.fromUser("22011", "the position of overlay must be positive");
    }
    return TextFunctions.slice(in.text(0), 0, start)
        + in.text(1)
        + TextFunctions.slice(
            in.text(0),
            start + (in.has(3) ? in.integer(3) : TextFunctions.count(in.text(1))),
            Long.MAX_VALUE);
  }

  private static String literal(Value value) {
    return Arguments.isNull(value)
        ? "NULL"
        : (value.getString().contains("\\") ? "E" : "")
            + Token.literal(value.getString().replace("\\", "\\\\"));
  }

  private static String format(Arguments in) {
    var out = new StringBuilder();
    Matcher specifier = SPECIFIER.matcher(in.text(0));
    for (int index = 0; specifier.find(); LongTexts.check(out.length())) {
      specifier.appendReplacement(out, "");
      if (specifier.group().equals("%%")) {
        out.append('%');
        continue;
      }
      index = specifier.group(1) == null ? index + 1 : Integer.parseInt(specifier.group(1));
      if (index >= in.values().size()) {
        throw Arguments.invalid("too few arguments for format()");
      }
      String text =
          switch (specifier.group(4)) {
            case "s" -> in.has(index) ? in.text(index) : "";
            case "L" -> literal(in.get(index));
            case "I" ->
                Identifiers.quotedIfNeeded(
                    Optional.ofNullable(in.text(index))
                        .orElseThrow(
                            () -> Arguments.invalid("NULL cannot be formatted as an identifier")));
            default ->
                throw Arguments.invalid(
                    "unrecognized format() specifier "
                        + specifier.group()
                        + ": use %s, %I, %L or %%");
          };
      int width = specifier.group(3) == null ? 0 : Integer.parseInt(specifier.group(3));
      String padding = " ".repeat((int) Math.max(0, width - TextFunctions.count(text)));
      out.append(specifier.group(2) == null ? padding + text : text + padding);
    }
    return specifier.appendTail(out).toString();
  }

  private static Stream<String> split(Arguments in) {
    String text = in.text(0);
    if (!in.has(1) || text.isEmpty()) {
      return text.codePoints().mapToObj(Character::toString);
    }
    return in.text(1).isEmpty()
        ? Stream.of(text)
        : Stream.of(text.split(Pattern.quote(in.text(1)), -1));
  }

  /// Joins rows of a value and the separator that precedes it.
  private static Object aggregated(Arguments in) {
    List<Value[]> rows =
        in.list(0).stream()
            .map(row -> ((ValueRow) row).getList())
            .filter(row -> !Arguments.isNull(row[0]))
            .toList();
    return rows.isEmpty()
        ? ValueNull.INSTANCE
        : joined(
            "",
            rows.stream()
                .flatMap(row -> Stream.of(row[1], row[0]))
                .skip(1)
                .map(Value::getString)
                .filter(Objects::nonNull));
  }

  static Stream<MatchResult> matches(Arguments in) {
    return RegexFunctions.matches(
        in.get(0), in.get(1), in.has(2) ? in.text(2).replace("g", "") : "");
  }

  static Stream<Optional<String>> groups(MatchResult match) {
    return IntStream.rangeClosed(Math.min(1, match.groupCount()), match.groupCount())
        .mapToObj(i -> Optional.ofNullable(match.group(i)));
  }

  private static Stream<String> splitAtMatches(Arguments in) {
    String text = in.text(0);
    var parts = new ArrayList<String>();
    int done = 0;
    for (MatchResult match : matches(in).toList()) {
      if (match.start() < text.length()
          && match.end() > done
          && !Character.isLowSurrogate(text.charAt(match.start()))) {
        parts.add(text.substring(done, match.start()));
        done = match.end();
      }
    }
    parts.add(text.substring(done));
    return parts.stream();
  }

  private static String latin(Value bytes) {
    return new String(bytes.getBytesNoCopy(), StandardCharsets.ISO_8859_1);
  }

  private static byte[] decode(Arguments in) {
    try {
      return switch (in.text(1).toLowerCase(Locale.ROOT)) {
        case "hex" -> HexFormat.of().parseHex(in.text(0).replaceAll("\\s", ""));
        case "base64" -> Base64.getDecoder().decode(in.text(0).replaceAll("\\s", ""));
        case "escape" -> SqlError.unchecked(() -> Literals.bytea(in.text(0)));
        default ->
            throw Arguments.invalid(
                "unrecognized encoding " + in.text(1) + ": use hex, base64 or escape");
      };
    } catch (IllegalArgumentException invalid) {
      throw Arguments.invalid("invalid " + in.text(1) + " text: " + invalid.getMessage());
    }
  }

  private static byte[] utf8(Arguments in) {
    if (!in.text(1).matches("(?i)utf-?8")) {
      throw SqlError.unsupported("the encoding " + in.text(1), "use UTF8");
    }
    byte[] bytes = in.get(0).getBytes();
    if (!Arrays.equals(bytes, in.text(0).getBytes(StandardCharsets.UTF_8))) {
      throw DbException.fromUser("22021", "invalid byte sequence for encoding UTF8");
    }
    return bytes;
  }

  static byte[] digest(String algorithm, byte[] bytes) {
    try {
      return MessageDigest.getInstance(algorithm).digest(bytes);
    } catch (NoSuchAlgorithmException missing) {
      throw DbException.convert(missing);
    }
  }

  /// Positions before the first byte count towards the length. H2 would count them from the end.
  private static byte[] byteRange(Arguments in) {
    if (in.has(2) && in.integer(2) < 0) {
      throw DbException.fromUser("22011", "the length of a substring must not be negative");
    }
    byte[] bytes = in.get(0).getBytesNoCopy();
    long from = in.integer(1) - 1L;
    return Arrays.copyOfRange(
        bytes,
        Math.clamp(from, 0, bytes.length),
        in.has(2) ? Math.clamp(from + in.integer(2), 0, bytes.length) : bytes.length);
  }

  /// Translates the name of a sequence for H2, which keeps all of them in one schema.
  private static String sequenceName(Arguments in) {
    List<String> parts = Identifiers.parts(in.text(0), Profile.GATEWAY);
    String schema = parts.size() > 1 ? parts.get(parts.size() - 2) : QualifiedName.DEFAULT_SCHEMA;
    String database = parts.size() > 2 ? Token.quoted(parts.getFirst()) + "." : "";
    return database + "main." + Token.quoted(new QualifiedName(schema, parts.getLast()).stored());
  }

  /// Compares CHARs without their blanks, and returns the first of equal ones.
  private static Optional<String> extremeChar(Arguments in, int sign) {
    Comparator<String> order = Comparator.comparing(text -> text.replaceFirst("(?<! ) ++\\z", ""));
    return in.values().stream()
        .map(Value::getString)
        .filter(Objects::nonNull)
        .reduce((first, next) -> Integer.signum(order.compare(next, first)) == sign ? next : first);
  }
}
