package meridian.model;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/// Internal: formats tuple keys as text, such as `("order","gala",42)`. Quoted strings use the
/// escapes `\"`, `\\`, `\n`, `\t` and `\xHH` (one byte).
public final class TupleText {
  private static final int SPACE = 0x20;
  private static final int DELETE = 0x7f;

  private TupleText() {}

  /// Returns the text of a key, or empty if it is not recognized as a tuple.
  public static Optional<String> of(Key key) {
    return Tuples.parts(key).map(TupleText::text);
  }

  private static String text(List<Object> parts) {
    // Byte strings, booleans and UUIDs are hard to tell apart without spaces.
    boolean isBasic =
        parts.stream().allMatch(part -> part instanceof String || part instanceof Long);
    return parts.stream()
        .map(TupleText::part)
        .collect(Collectors.joining(isBasic ? "," : ", ", "(", ")"));
  }

  private static String part(Object part) {
    return switch (part) {
      case String text -> quoted(text);
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case UUID id -> "uuid(\"" + id + "\")";
      default -> part.toString();
    };
  }

  /// Returns the text in double quotes, escaped so that it fits on one line.
  public static String quoted(String text) {
    var quoted = new StringBuilder("\"");
    text.codePoints().forEach(c -> append(c, quoted));
    return quoted.append('"').toString();
  }

  private static void append(int c, StringBuilder to) {
    switch (c) {
      case '"', '\\' -> to.append('\\').appendCodePoint(c);
      case '\n' -> to.append("\\n");
      case '\t' -> to.append("\\t");
      default -> {
        if (c >= SPACE && (c < DELETE || !Character.isISOControl(c))) {
          to.appendCodePoint(c);
        } else {
          for (byte b : Character.toString(c).getBytes(StandardCharsets.UTF_8)) {
            to.append("\\x%02x".formatted(b));
          }
        }
      }
    }
  }
}
