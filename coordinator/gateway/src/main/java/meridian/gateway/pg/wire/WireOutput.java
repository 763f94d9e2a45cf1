package meridian.gateway.pg.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Writes the fields of a message or a binary value.
final class WireOutput {
  /// The room for a message's type and length.
  private static final int HEADER_BYTES = 5;

  private ByteBuffer bytes = ByteBuffer.allocate(28).position(HEADER_BYTES);

  private final Charset charset;

  /// Creates the output of a value, which has no strings.
  WireOutput() {
    this(UTF_8);
  }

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

  /// Writes a length-prefixed value; empty means NULL.
  WireOutput value(Optional<byte[]> value) {
    return value.isEmpty() ? int32(-1) : int32(value.get().length).bytes(value.get());
  }

  /// Writes a zero-terminated string. Embedded zeros become `?`, since they would start another
  /// field. So do characters that the encoding lacks, since an error message must get through.
  WireOutput string(String value) {
    return bytes(value.replace('\0', '?').getBytes(charset)).int8(0);
  }

  <T> WireOutput list(List<T> elements, Consumer<T> write) {
    int16(elements.size());
    elements.forEach(write);
    return this;
  }

  byte[] toBytes() {
    return Arrays.copyOfRange(bytes.array(), HEADER_BYTES, bytes.position());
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
