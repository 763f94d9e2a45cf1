package meridian.history;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import meridian.model.Key;

/// Internal: the text by which a history names a key or a value. It is UTF-8 where that is
/// unambiguous, and `0x` with hexadecimal digits otherwise, so a checker can recover the byte
/// order.
public final class Names {
  private static final String HEX = "0x";
  private static final Pattern BINARY = Pattern.compile("0x[0-9a-f]+");

  private Names() {}

  /// Returns the text form of a key.
  public static String of(Key key) {
    return of(key.unsafeBytes());
  }

  /// Returns the unambiguous text form of a byte string.
  public static String of(byte[] bytes) {
    // Invalid UTF-8 decodes to the replacement character U+FFFD. The checker rejects that
    // character, so use hexadecimal for any text that contains it.
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.startsWith(HEX) || text.indexOf('\uFFFD') >= 0
        ? HEX + HexFormat.of().formatHex(bytes)
        : text;
  }

  /// Parses the text form of a key.
  public static Key key(String name) {
    return name.length() % 2 == 0 && BINARY.matcher(name).matches()
        ? Key.wrap(HexFormat.of().parseHex(name, HEX.length(), name.length()))
        : Key.utf8(name);
  }
}
