package meridian.sql.syntax;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decodes PostgreSQL's escape strings, and its integers in other bases.
public final class Literals {
  private static final Pattern ESCAPE =
      Pattern.compile(
          "(?s)\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|u(\\p{XDigit}{4})|U(\\p{XDigit}{8})|(.))|''");

  /// Converting more digits would take time in the square of their number.
  private static final int PREFIXED_DIGITS_MAX = 10_000;

  private Literals() {}

  /// Returns the decimal digits of an integer such as `0xFF`, `0o17` or `0b1010_0101`.
  static String prefixedInteger(String text) {
    if (text.length() > PREFIXED_DIGITS_MAX) {
      throw SqlError.unsupported(
          "an integer of this length in another base", "write it in decimal digits");
    }

    int radix =
        switch (text.charAt(1)) {
          case 'x', 'X' -> 16;
          case 'o', 'O' -> 8;
          default -> 2;
        };
    return new BigInteger(text.substring(2).replace("_", ""), radix).toString();
  }

  /// Decodes the text between the quotes of an escape string, `E'...'`.
  public static String escaped(String body) {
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

  /// Decodes the text of `U&'...'` or `U&"..."`, in which doubled quotes are already single.
  public static String unicode(String body, String mark) {
    var escapes =
        Pattern.compile(
            "%1$s(?:%1$s|(\\p{XDigit}{4}|\\+(?:0\\p{XDigit}|10)\\p{XDigit}{4}))?"
                .formatted(Pattern.quote(mark)));
    return escapes
        .matcher(body)
        .replaceAll(
            escape -> {
              if (escape.group().equals(mark)) {
                throw new SqlError("42601", "invalid Unicode escape: write \\XXXX or \\+XXXXXX");
              }
              return Matcher.quoteReplacement(
                  escape.group(1) == null
                      ? mark
                      : Character.toString(Integer.parseInt(escape.group(1), 16)));
            });
  }

  private static String character(Matcher escape) {
    String digits = escape.group(3) != null ? escape.group(3) : escape.group(4);
    if (digits != null && Long.parseLong(digits, 16) <= Character.MAX_CODE_POINT) {
      return Character.toString(Integer.parseInt(digits, 16));
    }
    String plain = escape.group(5);
    if (digits != null) {
      throw new SqlError("42601", "invalid Unicode escape value: the last code point is 10FFFF");
    }
    if ("u".equalsIgnoreCase(plain)) {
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
}
