package meridian.gateway.pg.wire;

import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// The wire format of a value: text or binary.
public enum Format {
  TEXT,
  BINARY;

  /// Decodes a value whose texts are UTF-8.
  public Value decode(Optional<byte[]> bytes, int type, ZoneId zone) throws SQLException {
    return decode(bytes, type, TextStyle.standard(zone));
  }

  /// Decodes a value of the type with the given OID.
  ///
  /// @param bytes the encoded value; empty for NULL
  public Value decode(Optional<byte[]> bytes, int type, TextStyle style) throws SQLException {
    if (bytes.isEmpty()) {
      return ValueNull.INSTANCE;
    }
    return this == TEXT
        ? TextInput.parse(WireInput.text(bytes.get(), style.encoding()), type, style.zone())
        : BinaryInput.decode(bytes.get(), type, style);
  }

  /// Encodes a value in the default text style. Returns empty for NULL.
  public Optional<byte[]> encode(Value value, int type, ZoneId zone) throws SQLException {
    return encode(value, type, TextStyle.standard(zone));
  }

  /// Encodes a value. Returns empty for NULL.
  public Optional<byte[]> encode(Value value, int type, TextStyle style) throws SQLException {
    if (value instanceof ValueNull) {
      return Optional.empty();
    }
    return Optional.of(
        this == TEXT
            ? style.encoding().encode(TextOutput.format(value, type, style))
            : BinaryOutput.encode(value, type, style));
  }

  /// Encodes a row, each value in the format and with the type of its column.
  public static List<Optional<byte[]>> encode(
      List<Value> row, List<Column> columns, List<Format> formats, TextStyle style)
      throws SQLException {
    var fields = new ArrayList<Optional<byte[]>>(row.size());
    for (int i = 0; i < row.size(); i++) {
      fields.add(formats.get(i).encode(row.get(i), columns.get(i).type(), style));
    }
    return fields;
  }

  /// Expands a Bind message's format codes to one per value. No code means text, and a single code
  /// applies to all values.
  public static List<Format> expand(List<Format> given, int count) throws SQLException {
    if (given.size() <= 1) {
      return Collections.nCopies(count, given.isEmpty() ? TEXT : given.getFirst());
    }
    if (given.size() != count) {
      throw new SQLException(
          "bind message has %d formats but %d values".formatted(given.size(), count), "08P01");
    }
    return given;
  }

  int code() {
    return this == TEXT ? 0 : 1;
  }
}
