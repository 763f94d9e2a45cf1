package meridian.server.console;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.admin.ResponseFormat;

/// A value, or its beginning, in the forms that the page can show.
///
/// @param text absent unless the bytes are UTF-8 in which [every character is visible][#isLegible]
/// @param size the length of the whole value, in bytes
public record Bytes(String hex, Optional<String> text, int size) {
  static final ResponseFormat<Bytes> FORMAT = ResponseFormat.compact(Bytes.class);

  /// Control and format characters, except for line ends, tabs, and the joiners and tags that emoji
  /// and several scripts need. They could hide or reorder text.
  private static final Pattern HIDDEN =
      Pattern.compile("[\\p{C}&&[^\\t\\r\\n\\u200C\\u200D\\x{E0020}-\\x{E007F}]]");

  static Bytes of(byte[] value, int shownMax) {
    int shown = Math.min(value.length, shownMax);
    CharBuffer text = CharBuffer.allocate(shown);
    // The decoder leaves out a character that the limit has cut.
    boolean isUtf8 =
        !StandardCharsets.UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(value, 0, shown), text, shown == value.length)
            .isError();
    return new Bytes(
        HexFormat.of().formatHex(value, 0, shown),
        Optional.of(text.flip().toString()).filter(all -> isUtf8 && isLegible(all)),
        value.length);
  }

  static boolean isLegible(String text) {
    return !HIDDEN.matcher(text).find();
  }
}
