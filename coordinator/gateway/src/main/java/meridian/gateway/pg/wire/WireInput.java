package meridian.gateway.pg.wire;

import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.copy.ClientEncoding;

/// Reads the fields of a message or a binary value. It checks each length that the client sends
/// before allocating memory for it.
final class WireInput {
  private final ByteBuffer bytes;
  private final String state;
  private final ClientEncoding encoding;

  interface Element<T> {
    T read() throws SQLException;
  }

  /// @param state the SQLSTATE for malformed content
  WireInput(byte[] bytes, String state, ClientEncoding encoding) {
    this.encoding = encoding;
    this.bytes = ByteBuffer.wrap(bytes);
    this.state = state;
  }

  byte int8() throws SQLException {
    return need(1).get();
  }

  short int16() throws SQLException {
    return need(2).getShort();
  }

  int int32() throws SQLException {
    return need(4).getInt();
  }

  long int64() throws SQLException {
    return need(8).getLong();
  }

  byte[] bytes(int count) throws SQLException {
    need(count);
    var some = new byte[count];
    bytes.get(some);
    return some;
  }

  byte[] rest() throws SQLException {
    return bytes(bytes.remaining());
  }

  /// Reads a length-prefixed value; empty for NULL.
  Optional<byte[]> value() throws SQLException {
    int length = int32();
    return length == -1 ? Optional.empty() : Optional.of(bytes(length));
  }

  /// A zero-terminated string.
  String string() throws SQLException {
    int end = bytes.position();
    while (end < bytes.limit() && bytes.get(end) != 0) {
      end++;
    }
    byte[] text = bytes(end - bytes.position());
    int8();
    return text(text, encoding);
  }

  /// Reads a list that is prefixed by its unsigned 16-bit count.
  <T> List<T> list(Element<T> element) throws SQLException {
    var all = new ArrayList<T>();
    for (int left = Short.toUnsignedInt(int16()); left > 0; left--) {
      all.add(element.read());
    }
    return all;
  }

  void end() throws SQLException {
    if (bytes.hasRemaining()) {
      throw malformed(bytes.remaining() + " unexpected bytes at the end");
    }
  }

  SQLException malformed(String why) {
    return new SQLException("invalid message or binary value: " + why, state);
  }

  private ByteBuffer need(int count) throws SQLException {
    if (count < 0 || count > bytes.remaining()) {
      throw malformed("insufficient data");
    }
    return bytes;
  }

  static String text(byte[] bytes, ClientEncoding encoding) throws SQLException {
    String text = encoding.decode(bytes);
    if (text.indexOf(0) >= 0) {
      throw new SQLException("invalid byte sequence for encoding \"UTF8\": 0x00", "22021");
    }
    return text;
  }
}
