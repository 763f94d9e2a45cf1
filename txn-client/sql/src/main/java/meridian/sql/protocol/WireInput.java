package meridian.sql.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Reads the fields of a message. It checks each length that the client sends before allocating
/// memory for it.
final class WireInput {
  private final ByteBuffer bytes;
  private final ClientEncoding encoding;

  WireInput(byte[] bytes, ClientEncoding encoding) {
    this.encoding = encoding;
    this.bytes = ByteBuffer.wrap(bytes);
  }

  byte int8() {
    return need(1).get();
  }

  short int16() {
    return need(2).getShort();
  }

  int int32() {
    return need(4).getInt();
  }

  long int64() {
    return need(8).getLong();
  }

  byte[] bytes(int count) {
    need(count);
    var some = new byte[count];
    bytes.get(some);
    return some;
  }

  byte[] rest() {
    return bytes(bytes.remaining());
  }

  /// Reads a length-prefixed value; null for NULL.
  byte @Nullable [] value() {
    int length = int32();
    return length == -1 ? null : bytes(length);
  }

  /// A zero-terminated string.
  String string() {
    int end = bytes.position();
    while (end < bytes.limit() && bytes.get(end) != 0) {
      end++;
    }
    byte[] text = bytes(end - bytes.position());
    int8();
    return encoding.decode(text);
  }

  /// Reads a list that is prefixed by its unsigned 16-bit count.
  <T extends @Nullable Object> List<T> list(Supplier<T> element) {
    var all = new ArrayList<T>();
    for (int left = Short.toUnsignedInt(int16()); left > 0; left--) {
      all.add(element.get());
    }
    return all;
  }

  void end() {
    if (bytes.hasRemaining()) {
      throw malformed(bytes.remaining() + " unexpected bytes at the end");
    }
  }

  SqlError malformed(String why) {
    return SqlState.PROTOCOL_VIOLATION.error("invalid message: %s", why);
  }

  private ByteBuffer need(int count) {
    if (count < 0 || count > bytes.remaining()) {
      throw malformed("insufficient data");
    }
    return bytes;
  }
}
