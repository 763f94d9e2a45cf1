package meridian.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The layout of COPY data, and its encoder. Delimiter, quote and escape are ASCII characters.
public record CopyFormat(Kind kind, char delimiter, String nullText, char quote, char escape) {
  public static final CopyFormat TEXT = new CopyFormat(Kind.TEXT, '\t', "\\N", '"', '"');
  public static final CopyFormat CSV = new CopyFormat(Kind.CSV, ',', "", '"', '"');
  public static final CopyFormat BINARY = new CopyFormat(Kind.BINARY, '\t', "", '"', '"');

  /// The control characters that text format escapes, and the letters that stand for them.
  static final String CONTROLS = "\b\f\n\r\t\013";

  static final String CONTROL_LETTERS = "bfnrtv";

  public enum Kind {
    TEXT,
    CSV,
    BINARY
  }

  public boolean isBinary() {
    return kind == Kind.BINARY;
  }

  static byte[] signature() {
    return new byte[] {'P', 'G', 'C', 'O', 'P', 'Y', '\n', -1, '\r', '\n', 0};
  }

  /// The bytes before the first row.
  public byte[] header() {
    return kind == Kind.BINARY
        ? Arrays.copyOf(
            signature(), signature().length + 2 * Integer.BYTES) // no flags or extension
        : new byte[0];
  }

  /// The bytes after the last row.
  public byte[] trailer() {
    return kind == Kind.BINARY ? new byte[] {-1, -1} : new byte[0];
  }

  /// Encodes one row. An empty field means NULL.
  public byte[] row(List<Optional<byte[]>> fields) {
    if (kind == Kind.BINARY) {
      return binaryRow(fields);
    }
    var out = new ByteArrayOutputStream();
    for (int i = 0; i < fields.size(); i++) {
      Optional<byte[]> field = fields.get(i);
      if (field.isEmpty()) {
        out.writeBytes(nullText.getBytes(UTF_8));
      } else if (kind == Kind.CSV) {
        writeCsv(field.get(), fields.size() == 1, out);
      } else {
        writeText(field.get(), out);
      }
      out.write(i == fields.size() - 1 ? '\n' : delimiter);
    }
    return out.toByteArray();
  }

  private static byte[] binaryRow(List<Optional<byte[]>> fields) {
    int bytes = fields.stream().flatMap(Optional::stream).mapToInt(field -> field.length).sum();
    var out = ByteBuffer.allocate(Short.BYTES + fields.size() * Integer.BYTES + bytes);
    out.putShort((short) fields.size());
    for (Optional<byte[]> field : fields) {
      field.ifPresentOrElse(value -> out.putInt(value.length).put(value), () -> out.putInt(-1));
    }
    return out.array();
  }

  private void writeText(byte[] field, ByteArrayOutputStream out) {
    for (byte b : field) {
      int control = CONTROLS.indexOf(b);
      if (control >= 0 || b == '\\' || b == delimiter) {
        out.write('\\');
      }
      out.write(control >= 0 ? CONTROL_LETTERS.charAt(control) : b);
    }
  }

  private void writeCsv(byte[] field, boolean isOnly, ByteArrayOutputStream out) {
    var text = new String(field, UTF_8);
    boolean isAmbiguous = text.equals(nullText) || (isOnly && text.equals("\\."));
    if (!isAmbiguous
        && text.chars().noneMatch(c -> c == delimiter || c == quote || c == '\n' || c == '\r')) {
      out.writeBytes(field);
      return;
    }
    out.write(quote);
    for (byte b : field) {
      if (b == quote || b == escape) {
        out.write(escape);
      }
      out.write(b);
    }
    out.write(quote);
  }
}
