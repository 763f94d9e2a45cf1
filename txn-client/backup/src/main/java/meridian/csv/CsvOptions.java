package meridian.csv;

import java.nio.charset.Charset;
import java.util.Optional;

/// What a user has said about a file, because the file does not show it.
///
/// @param headerLine from 1
/// @param nullText means NULL where it has no quotes, as an empty field does
public record CsvOptions(
    Optional<Charset> encoding,
    Optional<Character> separator,
    Optional<Integer> headerLine,
    Optional<String> nullText) {
  public static final CsvOptions NONE =
      new CsvOptions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /// @throws IllegalArgumentException if no file could be read with these
  public CsvOptions {
    if (headerLine.orElse(1) < 1) {
      throw new IllegalArgumentException("--header-line counts from 1");
    }
    if ("\"\r\n".indexOf(separator.orElse(',')) >= 0) {
      throw new IllegalArgumentException("--separator cannot be a quote or a line break");
    }
  }
}
