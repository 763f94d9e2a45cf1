package meridian.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.SqlError;

/// Splits COPY data into rows and fields. Rows may span any number of messages.
public final class CopyReader {
  /// The size limit of a row. It fits the store's largest row with every byte escaped.
  private static final int ROW_BYTES_MAX = 5 << 20;

  private static final int END = -1;

  private final CopyFormat format;
  private final int columns;
  private final Source source;
  private final byte[] nullText;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private boolean hasStarted;
  private boolean hasEnded;
  private boolean hasSeenMarker;
  private int rowBytes;
  private String lineEnd = "";

  /// The current field before unescaping, which determines whether it is NULL.
  private final ByteArrayOutputStream raw = new ByteArrayOutputStream();

  /// Supplies chunks of data, and returns empty at the end.
  public interface Source {
    Optional<ByteBuffer> next();
  }

  public CopyReader(CopyFormat format, int columns, Source source) {
    this.format = format;
    this.columns = columns;
    this.source = source;
    this.nullText = format.nullText().getBytes(UTF_8);
  }

  /// Whether it has read the mark that ends the data.
  public boolean hasSeenMarker() {
    return hasSeenMarker;
  }

  /// Returns the fields of the next row, with an empty field for NULL. Returns empty once the
  /// source is exhausted.
  public Optional<List<Optional<byte[]>>> next() {
    rowBytes = 0;
    List<Optional<byte[]>> row =
        hasSeenMarker ? List.of() : format.kind() == CopyFormat.Kind.BINARY ? binaryRow() : line();
    if (row.isEmpty()) {
      skipRest();
      return Optional.empty();
    }
    checkCount(row.size());
    return Optional.of(row);
  }

  /// Skips the first line of text or CSV, which may have any number of fields, or the header of
  /// binary data.
  public void skipHeader() {
    rowBytes = 0;
    if (format.kind() == CopyFormat.Kind.BINARY) {
      binaryHeader();
    } else if (line().isEmpty()) {
      skipRest();
    }
  }

  /// PostgreSQL ignores whatever follows the marker of a text, such as pg_restore's empty lines.
  private void skipRest() {
    hasSeenMarker = true;
    while (peek() != END) {
      if (format.kind() == CopyFormat.Kind.BINARY) {
        throw malformed("data after the end-of-copy marker");
      }
      chunk.position(chunk.limit());
    }
  }

  private void checkCount(int fields) {
    if (fields != columns) {
      throw malformed(
          (fields > columns ? "extra" : "missing") + " data: expected " + columns + " columns");
    }
  }

  private List<Optional<byte[]>> line() {
    var fields = new ArrayList<Optional<byte[]>>();
    if (peek() == END) {
      return fields;
    }
    while (true) {
      Optional<byte[]> field = field();
      if (fields.size() <= columns) { // one too many is enough to refuse the row
        fields.add(field);
      }
      boolean isMarker = fields.size() == 1 && raw.size() == 2 && raw.toString(UTF_8).equals("\\.");
      if (!accept(format.delimiter())) {
        endLine();
        return isMarker ? List.of() : fields;
      }
    }
  }

  /// Consumes a line ending. Rejects a change of line ending style, which most likely indicates
  /// unescaped data.
  private void endLine() {
    String found = (accept('\r') ? "\r" : "") + (accept('\n') ? "\n" : "");
    if (!found.isEmpty() && !lineEnd.isEmpty() && !found.equals(lineEnd)) {
      throw malformed("literal carriage return or newline found in data: escape or quote it");
    }
    lineEnd = found;
  }

  private Optional<byte[]> field() {
    raw.reset();
    var out = new ByteArrayOutputStream();
    boolean isCsv = format.kind() == CopyFormat.Kind.CSV;
    for (int c = peek();
        c != END && c != format.delimiter() && c != '\n' && c != '\r';
        c = peek()) {
      take();
      if (isCsv && c == format.quote()) {
        quoted(out);
      } else {
        out.write(!isCsv && c == '\\' ? escaped() : c);
      }
    }
    return Arrays.equals(raw.toByteArray(), nullText)
        ? Optional.empty()
        : Optional.of(out.toByteArray());
  }

  private void quoted(ByteArrayOutputStream out) {
    while (true) {
      int c = take();
      if (c == format.escape() && (peek() == format.quote() || peek() == format.escape())) {
        out.write(take());
      } else if (c == format.quote()) {
        return;
      } else {
        out.write(c);
      }
    }
  }

  private int escaped() {
    if (Character.digit(peek(), 8) >= 0) {
      return digits(8, 3);
    }
    int c = take();
    if (c == 'x' && Character.digit(peek(), 16) >= 0) {
      return digits(16, 2);
    }
    int control = CopyFormat.CONTROL_LETTERS.indexOf(c);
    return control >= 0 ? CopyFormat.CONTROLS.charAt(control) : c;
  }

  private int digits(int radix, int countMax) {
    int value = 0;
    for (int i = 0; i < countMax && Character.digit(peek(), radix) >= 0; i++) {
      value = value * radix + Character.digit(take(), radix);
    }
    return value;
  }

  private void binaryHeader() {
    byte[] signature = CopyFormat.signature();
    if (!Arrays.equals(bytes(signature.length), signature) || (int32() >>> 16) != 0) {
      throw malformed("COPY file signature or flags not recognized");
    }
    bytes(int32()); // the header extension
    hasStarted = true;
  }

  private List<Optional<byte[]>> binaryRow() {
    if (!hasStarted) {
      binaryHeader();
    }
    int count = peek() == END ? -1 : ByteBuffer.wrap(bytes(2)).getShort();
    if (count != -1) {
      checkCount(count);
    }
    var fields = new ArrayList<Optional<byte[]>>();
    while (fields.size() < count) {
      int length = int32();
      fields.add(length == -1 ? Optional.empty() : Optional.of(bytes(length)));
    }
    return fields;
  }

  private int int32() {
    return ByteBuffer.wrap(bytes(4)).getInt();
  }

  private byte[] bytes(int count) {
    if (count < 0) {
      throw malformed("invalid field size");
    }
    raw.reset();
    for (int i = 0; i < count; i++) {
      take();
    }
    return raw.toByteArray();
  }

  private boolean accept(char expected) {
    return peek() == expected && take() == expected;
  }

  private int take() {
    int c = peek();
    if (c == END) {
      throw malformed("unexpected end of COPY data within a field");
    }
    if (++rowBytes > ROW_BYTES_MAX) {
      throw new SqlError(
          "54000",
          "a row of COPY data exceeds %d MiB: check its quotes and line ends"
              .formatted(ROW_BYTES_MAX >> 20));
    }
    raw.write(chunk.get());
    return c;
  }

  private int peek() {
    while (!chunk.hasRemaining() && !hasEnded) {
      Optional<ByteBuffer> next = source.next();
      hasEnded = next.isEmpty();
      chunk = next.orElse(chunk);
    }
    return hasEnded ? END : Byte.toUnsignedInt(chunk.get(chunk.position()));
  }

  private static SqlError malformed(String why) {
    return new SqlError("22P04", why);
  }
}
