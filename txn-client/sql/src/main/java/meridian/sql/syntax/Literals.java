package meridian.sql.syntax;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses PostgreSQL's string, array and `bytea` literals.
public final class Literals {
  private static final Pattern ESCAPE =
      Pattern.compile(
          "(?s)\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|u(\\p{XDigit}{4})|U(\\p{XDigit}{8})|(.))|''");

  private static final Pattern BYTE_ESCAPE = Pattern.compile("\\\\(\\\\|[0-3][0-7]{2})?");

  private static final Pattern SHORT_YEAR = Pattern.compile("\\s*\\d{1,2}-\\d{1,2}-\\d");

  private static final Pattern ELEMENT =
      Pattern.compile(
          "(?s)\\s*+(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|((?:\\s*+(?:[^\\s\"\\\\{},]|\\\\.))++))\\s*+(?:,(?!\\z)|\\z)|\\s*+(\\{)");
  private static final Pattern ESCAPED = Pattern.compile("(?s)\\\\(.)");

  /// The maximum length of an array, as in H2.
  private static final int ELEMENTS_MAX = 65_536;

  private Literals() {}

  /// Refuses a date such as `04-03-21`, which H2 would place in the year 4.
  public static void checkYear(String date) throws SQLException {
    if (SHORT_YEAR.matcher(date).lookingAt()) {
      throw new SQLDataException(
          "the date '" + date + "' is ambiguous: write it as YYYY-MM-DD", "22007");
    }
  }

  /// Replaces the first wildcard of a pattern, and all that follows it, by `%`.
  public static String likePrefix(String pattern, String escape) {
    if (endsWithEscape(pattern, escape)) {
      return pattern; // invalid, and must stay so
    }
    for (int i = 0;
        i < pattern.length();
        i += !escape.isEmpty() && pattern.startsWith(escape, i) ? 2 : 1) {
      if (pattern.charAt(i) == '_' || pattern.charAt(i) == '%') {
        return pattern.substring(0, i) + "%";
      }
    }
    return pattern;
  }

  /// Whether a LIKE pattern ends with an escape character that escapes nothing.
  public static boolean endsWithEscape(String pattern, String escape) {
    int count = 0;
    while (!escape.isEmpty()
        && pattern.startsWith(escape, pattern.length() - (count + 1) * escape.length())) {
      count++;
    }
    return count % 2 == 1;
  }

  /// Parses an array literal such as `{a,"b c",NULL}` into its elements.
  public static List<Optional<String>> array(String text) throws SQLException {
    String all = text.trim();
    if (!all.startsWith("{") || !all.endsWith("}")) {
      throw invalidArray(text);
    }
    String body = all.substring(1, all.length() - 1);
    var elements = new ArrayList<Optional<String>>();
    Matcher element = ELEMENT.matcher(body);
    for (int at = body.trim().isEmpty() ? body.length() : 0;
        at < body.length();
        at = element.end()) {
      if (!element.region(at, body.length()).lookingAt()) {
        throw invalidArray(text);
      }
      if (element.group(3) != null) {
        throw multidimensional();
      }
      elements.add(
          Optional.ofNullable(element.group(1))
              .or(() -> Optional.of(element.group(2)).filter(one -> !one.equalsIgnoreCase("NULL")))
              .map(one -> ESCAPED.matcher(one).replaceAll("$1")));
      checkArrayLength(elements.size());
    }
    return elements;
  }

  private static SQLException invalidArray(String text) {
    return new SQLDataException(
        "invalid array '%.100s': write it like '{1,2,3}'".formatted(text), "22P02");
  }

  public static SQLException multidimensional() {
    return new SQLException(
        "only arrays of one dimension that start at index 1 are supported", "0A000");
  }

  public static void checkArrayLength(int count) throws SQLException {
    if (count > ELEMENTS_MAX) {
      throw new SQLException(
          "an array may have at most " + ELEMENTS_MAX + " elements: send it in parts", "54000");
    }
  }

  /// Decodes the text between the quotes of an escape string, `E'...'`.
  static String escaped(String body) {
    var text = new StringBuilder();
    // Octal and hexadecimal escapes are bytes, and several in a row may be one character.
    var bytes = new ByteArrayOutputStream();
    int at = 0;
    for (Matcher escape = ESCAPE.matcher(body); escape.find(); at = escape.end()) {
      boolean isByte = escape.group(1) != null || escape.group(2) != null;
      if (!isByte || escape.start() > at) {
        text.append(drain(bytes)).append(body, at, escape.start());
      }
      if (escape.group(1) != null) {
        bytes.write(Integer.parseInt(escape.group(1), 8));
      } else if (escape.group(2) != null) {
        bytes.write(Integer.parseInt(escape.group(2), 16));
      } else {
        text.append(character(escape));
      }
    }
    return text.append(drain(bytes)).append(body, at, body.length()).toString();
  }

  private static String character(Matcher escape) {
    String digits = escape.group(3) != null ? escape.group(3) : escape.group(4);
    if (digits != null && Long.parseLong(digits, 16) <= Character.MAX_CODE_POINT) {
      return Character.toString(Integer.parseInt(digits, 16));
    }
    String plain = escape.group(5);
    if (digits != null || "u".equalsIgnoreCase(plain)) {
      throw new SqlError("22025", "invalid Unicode escape: write \\uXXXX or \\UXXXXXXXX");
    }

    return switch (plain) {
      case null -> "'";
      case "b" -> "\b";
      case "f" -> "\f";
      case "n" -> "\n";
      case "r" -> "\r";
      case "t" -> "\t";
      default -> plain;
    };
  }

  private static CharSequence drain(ByteArrayOutputStream bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray()));
    } catch (CharacterCodingException invalid) {
      throw new SqlError("22021", "the byte escapes in E'...' are not UTF-8");
    } finally {
      bytes.reset();
    }
  }

  /// Decodes a `bytea` literal in PostgreSQL's hex format or its escape format.
  public static byte[] bytea(String text) throws SQLException {
    if (text.startsWith("\\x")) {
      try {
        return HexFormat.of().parseHex(text.substring(2).replaceAll("\\s", ""));
      } catch (IllegalArgumentException invalid) {
        throw new SQLDataException(
            "invalid bytea: \\x must be followed by pairs of hexadecimal digits", "22P02", invalid);
      }
    }
    var bytes = new ByteArrayOutputStream();
    int at = 0;
    for (Matcher escape = BYTE_ESCAPE.matcher(text); escape.find(); at = escape.end()) {
      String code = escape.group(1);
      if (code == null) {
        throw new SQLDataException(
            "invalid bytea: write a backslash as \\\\, and a byte as \\ooo in octal", "22P02");
      }
      bytes.writeBytes(text.substring(at, escape.start()).getBytes(StandardCharsets.UTF_8));
      bytes.write(code.length() == 1 ? '\\' : Integer.parseInt(code, 8));
    }
    bytes.writeBytes(text.substring(at).getBytes(StandardCharsets.UTF_8));
    return bytes.toByteArray();
  }

  /// Adds the blanks that `jsonb` has after commas and colons.
  public static String jsonb(String compact) {
    var out = new StringBuilder();
    boolean isInString = false;
    boolean isEscaped = false;
    for (int i = 0; i < compact.length(); i++) {
      char c = compact.charAt(i);
      out.append(c).append(!isInString && (c == ',' || c == ':') ? " " : "");
      isInString ^= c == '"' && !isEscaped;
      isEscaped = c == '\\' && !isEscaped;
    }
    return out.toString();
  }
}
