package meridian.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Internal: parses tuples in the format of [TupleText].
public final class TupleParser {
  private static final String TEXT = "\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"";
  private static final String QUOTED = "(?:" + TEXT + "|" + TEXT.replace('"', '\'') + ")";
  private static final String PART =
      "(?:" + QUOTED + "|0x\\p{XDigit}*+|-?[0-9]+|true|false|uuid\\(" + QUOTED + "\\))";
  private static final Pattern PARTS = Pattern.compile(PART, Pattern.DOTALL);
  private static final Pattern TUPLE =
      Pattern.compile(
          "\\(\\s*+" + PART + "(?:\\s*+,\\s*+" + PART + ")*+\\s*+,?\\s*+\\)(?=[\\s;,]|$)",
          Pattern.DOTALL);
  private static final Pattern PIECE =
      Pattern.compile("\\\\x\\p{XDigit}{2}|\\\\.|[^\\\\]++", Pattern.DOTALL);
  private static final Pattern ID =
      Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private TupleParser() {}

  /// The text of the tuple that begins at an index, if one does.
  public static Optional<String> find(String text, int at) {
    Matcher tuple = TUPLE.matcher(text).region(at, text.length());
    return tuple.lookingAt() ? Optional.of(tuple.group()) : Optional.empty();
  }

  /// The key, if the whole text has the form of a tuple.
  ///
  /// @throws IllegalArgumentException if one of its parts is invalid
  public static Optional<Key> parse(String text) {
    return TUPLE.matcher(text).matches()
        ? Optional.of(
            Key.tuple(PARTS.matcher(text).results().map(found -> part(found.group())).toArray()))
        : Optional.empty();
  }

  /// A UUID in its 36-character form; `UUID.fromString` alone also accepts truncated ones.
  public static Optional<UUID> uuid(String text) {
    return ID.matcher(text).matches() ? Optional.of(UUID.fromString(text)) : Optional.empty();
  }

  private static Object part(String text) {
    return switch (text.charAt(0)) {
      case '"', '\'' -> unquoted(text);
      case 't' -> true;
      case 'f' -> false;
      case 'u' ->
          uuid(unquoted(text.substring("uuid(".length(), text.length() - 1)))
              .orElseThrow(() -> new IllegalArgumentException(text + " is not a UUID"));
      default -> text.startsWith("0x") ? bytes(text) : number(text);
    };
  }

  private static byte[] bytes(String text) {
    if (text.length() % 2 != 0) {
      throw new IllegalArgumentException(text + " needs two digits for each byte");
    }
    return HexFormat.of().parseHex(text.substring(2));
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException tooLarge) {
      throw new IllegalArgumentException(
          "a number in a tuple must fit in 64 bits: " + text, tooLarge);
    }
  }

  private static String unquoted(String text) {
    ByteBuffer out = ByteBuffer.allocate(Utf8.encode(text).length);
    for (Matcher pieces = PIECE.matcher(text).region(1, text.length() - 1); pieces.find(); ) {
      String piece = pieces.group();
      if (piece.startsWith("\\")) {
        out.put((byte) escaped(piece));
      } else {
        out.put(Utf8.encode(piece));
      }
    }
    return new String(out.array(), 0, out.position(), StandardCharsets.UTF_8);
  }

  private static int escaped(String escape) {
    if (escape.length() == "\\xHH".length()) {
      return HexFormat.fromHexDigits(escape.substring(2));
    }
    return switch (escape.charAt(1)) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case '\\', '\'', '"' -> escape.charAt(1);
      default ->
          throw new IllegalArgumentException(
              "unknown escape " + escape + "; expected \\n, \\t, \\r, \\\\, \\\", \\' or \\xHH");
    };
  }
}
