package meridian.sql.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the fields of a message.
final class WireOutput {
  /// The room for a message's type and length.
  private static final int HEADER_BYTES = 5;

  private ByteBuffer bytes = ByteBuffer.allocate(28).position(HEADER_BYTES);

  private final Charset charset;

  WireOutput(Charset charset) {
    this.charset = charset;
  }

  WireOutput int8(int value) {
    ensureCapacity(1).put((byte) value);
    return this;
  }

  WireOutput int16(int value) {
    ensureCapacity(2).putShort((short) value);
    return this;
  }

  WireOutput int32(int value) {
    ensureCapacity(4).putInt(value);
    return this;
  }

  WireOutput int64(long value) {
    ensureCapacity(8).putLong(value);
    return this;
  }

  WireOutput bytes(byte[] value) {
    ensureCapacity(value.length).put(value);
    return this;
  }

  /// Writes a length-prefixed value; null means NULL.
  WireOutput value(byte @Nullable [] value) {
    return value == null ? int32(-1) : int32(value.length).bytes(value);
  }

  /// Writes a zero-terminated string. Embedded zeros become `?`, since they would start another
  /// field. So do characters that the encoding lacks, since an error message must get through.
  WireOutput string(String value) {
    return bytes(value.replace('\0', '?').getBytes(charset)).int8(0);
  }

  <T extends @Nullable Object> WireOutput list(List<T> elements, Consumer<T> write) {
    int16(elements.size());
    elements.forEach(write);
    return this;
  }

  /// Returns the content, prefixed by the message type and length.
  byte[] toMessage(char type) {
    bytes.put(0, (byte) type).putInt(1, bytes.position() - 1);
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  private ByteBuffer ensureCapacity(int count) {
    if (bytes.remaining() < count) {
      bytes = ByteBuffer.allocate(2 * bytes.position() + count).put(bytes.flip());
    }
    return bytes;
  }
}
