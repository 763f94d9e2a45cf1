package meridian.model;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Internal: the notation of a key or a prefix in an option, an admin request or the console. It is
/// a tuple such as `("order", 42)`, or `0x` followed by hexadecimal digits, or otherwise text.
public final class KeyText {
  private static final String HEX = "0x";

  /// The character that decoders substitute for invalid UTF-8.
  private static final char LOST = '\uFFFD';

  private KeyText() {}

  /// Reads a key.
  ///
  /// @throws IllegalArgumentException if the text is an invalid tuple or invalid hexadecimal
  public static Key parse(String text) {
    if (text.indexOf(LOST) >= 0) {
      throw new IllegalArgumentException(
          "'" + text + "' is not UTF-8: write the key as 0x and hexadecimal digits");
    }
    if (!text.startsWith(HEX)) {
      return TupleParser.parse(text).orElseGet(() -> Key.utf8(text));
    }
    try {
      return Key.wrap(HexFormat.of().parseHex(text.substring(HEX.length())));
    } catch (IllegalArgumentException notHex) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a key: expected two hexadecimal digits per byte after 0x", notHex);
    }
  }

  /// Returns a text that [#parse] reads as the same key.
  public static String format(Key key) {
    String text =
        TupleText.of(key).orElseGet(() -> new String(key.unsafeBytes(), StandardCharsets.UTF_8));
    return text.chars().noneMatch(Character::isISOControl) && denotes(text, key)
        ? text
        : HEX + HexFormat.of().formatHex(key.unsafeBytes());
  }

  /// Whether a text is valid, and is read as the given key.
  public static boolean denotes(String text, Key key) {
    try {
      return parse(text).equals(key);
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }
}
