package meridian.sql.engine.session;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.copy.CopyFormat;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// Encodes the rows of a portal as the data of COPY TO STDOUT. Clients expect one row in each
/// chunk, with the header of the binary format in the first.
public final class CopyOut {
  private final Copy copy;
  private final CopyFormat format;
  private final List<Field> fields;

  /// The positions of the copied columns in a row.
  private final List<Integer> positions;

  private boolean hasHeaderPending = true;

  CopyOut(Copy copy, List<Field> fields, List<Integer> positions) {
    this.copy = copy;
    this.format = copy.options().format();
    this.fields = fields;
    this.positions = positions;
  }

  public Format format() {
    return copy.valueFormat();
  }

  public int columns() {
    return positions.size();
  }

  /// Returns the line with the names of the columns, which is empty without HEADER.
  public byte[] names() {
    return copy.options().hasHeader()
        ? chunk(
            format.row(
                positions.stream()
                    .map(i -> Optional.of(fields.get(i).name().getBytes(StandardCharsets.UTF_8)))
                    .toList()))
        : new byte[0];
  }

  public byte[] row(@Nullable Object[] row, Context context) {
    var values = new ArrayList<Optional<byte[]>>(positions.size());
    for (int i : positions) {
      values.add(
          Optional.ofNullable(row[i])
              .map(
                  value ->
                      format().encode(value, fields.get(i).type(), copy.valueEncoding(), context)));
    }
    return chunk(format.row(values));
  }

  /// Returns what follows the last row, which may be nothing.
  public byte[] end() {
    return chunk(format.trailer());
  }

  private byte[] chunk(byte[] data) {
    var out = new ByteArrayOutputStream();
    if (hasHeaderPending) {
      hasHeaderPending = false;
      out.writeBytes(format.header());
    }
    out.writeBytes(copy.lineEncoding().fromUtf8(data));
    return out.toByteArray();
  }
}
