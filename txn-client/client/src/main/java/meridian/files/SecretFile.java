package meridian.files;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a password or a token from the first line of a file. A misread secret is never shown, so
/// it would lock its user out without a trace.
public final class SecretFile {
  private static final int BYTES_MAX = 8 * 1024;

  private SecretFile() {}

  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in);
    }
  }

  /// Returns the first line, without its terminator and without a byte order mark.
  ///
  /// @throws CharConversionException if that line is not UTF-8
  public static String read(InputStream in) throws IOException {
    String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
    String line = text.replaceFirst("^\uFEFF", "").lines().findFirst().orElse("");
    // Invalid bytes decode to U+FFFD, and UTF-16 without a byte order mark is full of zeros.
    if (line.contains("\uFFFD") || line.contains("\0")) {
      throw new CharConversionException("line 1 is not UTF-8: save the file as UTF-8");
    }
    return line;
  }
}
