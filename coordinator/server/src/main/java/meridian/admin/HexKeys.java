package meridian.admin;

import java.util.HexFormat;
import meridian.model.Key;

/// Keys as lowercase hexadecimal text, which sorts like the keys.
public final class HexKeys {
  private HexKeys() {}

  public static String format(Key key) {
    return HexFormat.of().formatHex(key.unsafeBytes());
  }

  /// @throws IllegalArgumentException if the text is malformed
  public static Key parse(String hex) {
    try {
      return Key.wrap(HexFormat.of().parseHex(hex));
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "expected a key as two hexadecimal digits per byte", malformed);
    }
  }
}
