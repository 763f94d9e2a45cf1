package meridian.shell.sql;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/// Reads the lines of a script with their terminators. They stay bytes, since a script can change
/// its encoding.
final class ScriptLineReader {
  private final InputStream in;
  private final byte[] buffer = new byte[8_192];
  private int at;
  private int filled;
  private long number;

  /// @param end a line feed, a carriage return, both, or nothing at the end of the script
  @SuppressWarnings("ArrayRecordComponent") // decoded at once, and never compared
  record Line(long number, byte[] bytes, String end) {
    boolean startsWith(byte... prefix) {
      return bytes.length >= prefix.length
          && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }
  }

  ScriptLineReader(InputStream in) {
    this.in = in;
  }

  /// The number of lines that have been read.
  long count() {
    return number;
  }

  Optional<Line> next() throws IOException {
    var text = new ByteArrayOutputStream();
    String end = "";
    while (end.isEmpty() && hasMore()) {
      int start = at;
      while (at < filled && buffer[at] != '\r' && buffer[at] != '\n') {
        at++;
      }
      text.write(buffer, start, at - start);
      if (at < filled) {
        end = buffer[at++] == '\n' ? "\n" : takeLineFeed() ? "\r\n" : "\r";
      }
    }
    return text.size() == 0 && end.isEmpty()
        ? Optional.empty()
        : Optional.of(new Line(++number, text.toByteArray(), end));
  }

  private boolean takeLineFeed() throws IOException {
    boolean isNext = hasMore() && buffer[at] == '\n';
    at += isNext ? 1 : 0;
    return isNext;
  }

  private boolean hasMore() throws IOException {
    if (at == filled) {
      at = 0;
      filled = Math.max(0, in.read(buffer));
    }
    return at < filled;
  }
}
