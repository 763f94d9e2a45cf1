package meridian.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Writes the fields of protobuf messages into one growing array, in call order. As in protobuf,
/// zero numbers and empty strings are omitted, except by the `...Always` methods.
///
/// Not thread-safe. Reusable after `reset`.
public final class WireWriter {
  /// Writes the fields of one message type.
  @FunctionalInterface
  public interface Body<T> {
    void write(WireWriter out, T thing);
  }

  static final int VARINT = 0;
  static final int FIXED64 = 1;
  static final int BYTES = 2;
  static final int FIXED32 = 5;
  static final int TYPE_BITS = 3;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int SIZE_FIRST = 256;

  /// The largest buffer that `reset` keeps, so that one large message does not pin memory.
  private static final int SIZE_KEPT_MAX = 1 << 20;

  private static final int VARINT_BYTES_MAX = 10;
  private static final int ONE_BYTE_MAX = 0x7f;

  private byte[] bytes = new byte[SIZE_FIRST];
  private int size;

  /// Bytes written so far.
  public int size() {
    return size;
  }

  /// Discards the output.
  public void reset() {
    size = 0;
    if (bytes.length > SIZE_KEPT_MAX) {
      bytes = new byte[SIZE_FIRST];
    }
  }

  /// Discards the output after a position returned by `size`.
  public void truncate(int sizeBefore) {
    size = sizeBefore;
  }

  /// Returns a copy of the output.
  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /// Writes an unsigned 64-bit varint.
  public void number(int field, long value) {
    if (value != 0) {
      numberAlways(field, value);
    }
  }

  /// Like `number`, but written even if it is 0.
  public void numberAlways(int field, long value) {
    tag(field, VARINT);
    varint(value);
  }

  /// Writes a signed number in ZigZag encoding, which keeps small magnitudes short.
  public void signed(int field, long value) {
    if (value != 0) {
      signedAlways(field, value);
    }
  }

  public void signedAlways(int field, long value) {
    numberAlways(field, (value << 1) ^ (value >> 63));
  }

  public void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  /// Writes an enum constant. Constants are numbered from 1 in declaration order, so new ones must
  /// be declared last.
  @SuppressWarnings("EnumOrdinal") // ordinals are part of the wire format, which a test checks
  public void choice(int field, Enum<?> value) {
    number(field, value.ordinal() + 1L);
  }

  /// Writes a fixed eight-byte number, for values that are typically large.
  public void fixed(int field, long value) {
    if (value != 0) {
      fixedAlways(field, value);
    }
  }

  public void fixedAlways(int field, long value) {
    tag(field, FIXED64);
    reserve(Long.BYTES);
    LONG.set(bytes, size, value);
    size += Long.BYTES;
  }

  public void text(int field, String text) {
    bytes(field, text.getBytes(StandardCharsets.UTF_8));
  }

  public void bytes(int field, byte[] value) {
    if (value.length != 0) {
      bytesAlways(field, value);
    }
  }

  /// Writes bytes even if they are empty. Also used for an already encoded message.
  public void bytesAlways(int field, byte[] value) {
    slice(field, value, 0, value.length);
  }

  /// Like `bytesAlways`, for a part of an array.
  void slice(int field, byte[] source, int start, int end) {
    int length = end - start;
    tag(field, BYTES);
    varint(length);
    reserve(length);
    System.arraycopy(source, start, bytes, size, length);
    size += length;
  }

  /// Writes a nested message.
  public <T> void message(int field, T thing, Body<? super T> body) {
    tag(field, BYTES);
    int start = open();
    body.write(this, thing);
    close(start);
  }

  public <T> void optional(int field, Optional<T> thing, Body<? super T> body) {
    if (thing.isPresent()) {
      message(field, thing.get(), body);
    }
  }

  /// Writes a repeated field, with one nested message per element.
  public <T> void list(int field, List<T> things, Body<? super T> body) {
    for (int i = 0; i < things.size(); i++) {
      message(field, things.get(i), body);
    }
  }

  /// Begins a packed list of numbers, each to be added by `packed`, before `close`.
  public int openPacked(int field) {
    tag(field, BYTES);
    return open();
  }

  public void packed(long value) {
    varint(value);
  }

  /// Fills in the length prefix of the data written since `start`. Only one byte was reserved,
  /// since most nested messages are short, so a longer prefix shifts the data.
  public void close(int start) {
    int length = size - start;
    if (length <= ONE_BYTE_MAX) {
      bytes[start - 1] = (byte) length;
      return;
    }
    int more = (38 - Integer.numberOfLeadingZeros(length)) / 7 - 1;
    reserve(more);
    System.arraycopy(bytes, start, bytes, start + more, length);
    size = start - 1;
    varint(length);
    size += length;
  }

  private int open() {
    reserve(1);
    return ++size;
  }

  private void tag(int field, int type) {
    varint((long) field << TYPE_BITS | type);
  }

  private void varint(long value) {
    reserve(VARINT_BYTES_MAX);
    byte[] to = bytes;
    int at = size;
    long rest = value;
    while ((rest & ~(long) ONE_BYTE_MAX) != 0) {
      to[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    to[at++] = (byte) rest;
    size = at;
  }

  void reserve(int more) {
    if (bytes.length - size < more) {
      int wanted = Math.addExact(size, more);
      bytes =
          Arrays.copyOf(
              bytes, Math.max(wanted, (int) Math.min(2L * bytes.length, Integer.MAX_VALUE - 8)));
    }
  }
}
