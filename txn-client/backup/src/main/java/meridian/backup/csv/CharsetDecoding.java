package meridian.backup.csv;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Decodes UTF-8, UTF-16, UTF-32 or a named encoding. Invalid bytes are replaced with a marker, so
/// that the caller can reject the CSV field that contains them and continue reading.
final class CharsetDecoding {
  /// The marker that replaces invalid bytes. It is an unpaired surrogate, which decoding valid
  /// input never produces.
  private static final char NOT_TEXT = Character.MIN_LOW_SURROGATE;

  private CharsetDecoding() {}

  /// The characters of a stream, without a byte order mark.
  static BufferedReader of(InputStream from, Optional<Charset> encoding) throws IOException {
    var bytes = new BufferedInputStream(from);
    var text =
        new BufferedReader(
            new InputStreamReader(
                bytes,
                encoding
                    .orElse(charset(bytes))
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE)
                    .replaceWith(String.valueOf(NOT_TEXT))));
    text.mark(1);
    if (text.read() != '\uFEFF') {
      text.reset();
    }
    return text;
  }

  /// Detects the encoding from the byte order mark, or from the zero bytes of the first character.
  private static Charset charset(InputStream in) throws IOException {
    in.mark(4);
    int[] start = {in.read(), in.read(), in.read(), in.read()};
    in.reset();
    if (start[0] == 0 || start[0] == 0xfe) {
      return start[1] == 0 ? StandardCharsets.UTF_32BE : StandardCharsets.UTF_16BE;
    }
    if (start[1] == 0 || (start[0] == 0xff && start[1] == 0xfe)) {
      return start[2] == 0 && start[3] == 0 ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  static boolean isValid(String field) {
    return field.indexOf(NOT_TEXT) < 0 || field.codePoints().noneMatch(c -> c == NOT_TEXT);
  }
}
