package meridian.backup;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/// Decodes a file to import. Its byte order mark determines the encoding. Without one, the file is
/// in the encoding that the user has named, or else in UTF-8.
///
/// Invalid bytes become a marker, so that the caller can reject their row and continue reading.
public final class TextInput {
  /// The reason to give for a line that is not valid in the file's encoding.
  public static final String WRONG_ENCODING =
      "it is not UTF-8: convert the file, or name its encoding, as in --encoding windows-1252 or"
          + " --encoding UTF-16LE";

  /// The marker that replaces invalid bytes. It is an unpaired surrogate, which decoding valid
  /// input never produces.
  private static final char NOT_TEXT = Character.MIN_LOW_SURROGATE;

  private TextInput() {}

  /// Returns the characters of a stream, without a byte order mark.
  public static BufferedReader open(InputStream from, Optional<Charset> encoding)
      throws IOException {
    BOMInputStream bytes = withoutMark(from);
    Charset charset =
        bytes.hasBOM()
            ? Charset.forName(bytes.getBOMCharsetName())
            : encoding.orElse(StandardCharsets.UTF_8);
    return new BufferedReader(
        new InputStreamReader(
            bytes,
            charset
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(NOT_TEXT))));
  }

  /// Returns the bytes of a script without a byte order mark, and in UTF-8 if it had one. The bytes
  /// of any other script stay unchanged, since it may declare their encoding itself.
  public static InputStream script(InputStream from) throws IOException {
    BOMInputStream bytes = withoutMark(from);
    if (!bytes.hasBOM() || bytes.hasBOM(ByteOrderMark.UTF_8)) {
      return bytes;
    }
    return ReaderInputStream.builder()
        .setReader(
            new InputStreamReader(bytes, Charset.forName(bytes.getBOMCharsetName()).newDecoder()))
        .setCharset(StandardCharsets.UTF_8)
        .get();
  }

  private static BOMInputStream withoutMark(InputStream from) throws IOException {
    return BOMInputStream.builder()
        .setInputStream(from)
        .setByteOrderMarks(
            ByteOrderMark.UTF_8,
            ByteOrderMark.UTF_16BE,
            ByteOrderMark.UTF_16LE,
            ByteOrderMark.UTF_32BE,
            ByteOrderMark.UTF_32LE)
        .get();
  }

  /// Whether a text was decoded from valid bytes.
  public static boolean isValid(String text) {
    return text.indexOf(NOT_TEXT) < 0 || text.codePoints().noneMatch(c -> c == NOT_TEXT);
  }

  /// Like [#isValid], for text that never contains a zero character, such as a header or JSON.
  /// UTF-16 without a byte order mark is often valid UTF-8, but full of zeros.
  public static boolean isValidWithoutZeros(String text) {
    return text.indexOf('\0') < 0 && isValid(text);
  }
}
