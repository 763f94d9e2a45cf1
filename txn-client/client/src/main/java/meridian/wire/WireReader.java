package meridian.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.model.WriteBlock;

/// Reads the fields of protobuf messages in field number order. An absent field yields zero, an
/// empty value or [BadMessage], depending on the method. Fields that are not requested are skipped,
/// so a newer sender may add fields. All lengths are checked before any allocation.
///
/// Not thread-safe, and unusable after it has thrown [BadMessage].
public final class WireReader {
  /// Reads the fields of one message type.
  @FunctionalInterface
  public interface Body<T> {
    T read(WireReader in) throws BadMessage;
  }

  /// The maximum total number of list elements in one message. An element encoded in two bytes can
  /// take about fifty times as much memory.
  private static final int ELEMENTS_MAX = 2_000_000;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int VARINT_BITS = 7;
  private static final int TYPE_MASK = (1 << WireWriter.TYPE_BITS) - 1;

  private final byte[] bytes;
  private int position;

  /// Where the message being read ends.
  private int limit;

  /// The last tag read, if its value is still unread; otherwise 0.
  private int tag;

  /// The last field requested in the current message. Requesting a lower one is a bug: it has been
  /// skipped, and would appear to be absent.
  private int asked;

  /// How many more list elements are accepted.
  private int elementsLeft = ELEMENTS_MAX;

  private int blockRowsMin = WriteBlock.ROWS_MIN;

  public WireReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  public WireReader(byte[] bytes, int start, int end) {
    this.bytes = bytes;
    this.position = start;
    this.limit = end;
  }

  /// Decodes an array that contains exactly one message.
  public static <T> T readAll(byte[] bytes, Body<T> body) throws BadMessage {
    return new WireReader(bytes).all(body);
  }

  /// Like [#readAll], but decodes as few as `rowsMin` puts into a [WriteBlock].
  public static <T> T readWithBlocks(byte[] bytes, int rowsMin, Body<T> body) throws BadMessage {
    WireReader in = new WireReader(bytes);
    in.blockRowsMin = rowsMin;
    return in.all(body);
  }

  /// Reads a record that this process has stored itself, however many list elements it has.
  public static <T> T readStored(byte[] bytes, Body<T> body) throws BadMessage {
    WireReader in = new WireReader(bytes);
    in.elementsLeft = Integer.MAX_VALUE;
    return in.all(body);
  }

  private <T> T all(Body<T> body) throws BadMessage {
    T thing = body.read(this);
    skipRest();
    return thing;
  }

  /// The number of the next field, or 0 at the end.
  public int field() throws BadMessage {
    if (tag == 0) {
      if (position == limit) {
        return 0;
      }
      tag = readTag();
    }
    return tag >>> WireWriter.TYPE_BITS;
  }

  /// Whether a field comes next, once those before it are skipped.
  public boolean has(int field) throws BadMessage {
    if (field < asked) {
      throw new IllegalStateException("field " + field + " was requested after field " + asked);
    }
    asked = field;
    int next = field();
    while (next != 0 && next < field) {
      skip();
      next = field();
    }
    return next == field;
  }

  /// Reads a 64-bit varint; 0 if the field is absent.
  public long number(int field) throws BadMessage {
    return has(field) ? takeVarint(field) : 0;
  }

  /// Reads a non-negative varint; 0 if the field is absent.
  public long natural(int field) throws BadMessage {
    long value = number(field);
    if (value < 0) {
      throw new BadMessage("a negative number: " + value).inField(field);
    }
    return value;
  }

  /// Reads a varint from 0 to 2^31 - 1; 0 if the field is absent.
  public int smallNatural(int field) throws BadMessage {
    long value = number(field);
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw new BadMessage("a number out of range: " + Long.toUnsignedString(value)).inField(field);
    }
    return (int) value;
  }

  public long signed(int field) throws BadMessage {
    long value = number(field);
    return (value >>> 1) ^ -(value & 1);
  }

  public boolean flag(int field) throws BadMessage {
    return number(field) != 0;
  }

  public long fixed(int field) throws BadMessage {
    if (!has(field)) {
      return 0;
    }
    take(field, WireWriter.FIXED64);
    require(Long.BYTES);
    long value = (long) LONG.get(bytes, position);
    position += Long.BYTES;
    return value;
  }

  /// Reads an enum constant. Constants are numbered from 1 in declaration order.
  public <E extends Enum<E>> E choice(int field, E[] values) throws BadMessage {
    long number = number(field);
    if (number < 1 || number > values.length) {
      throw new BadMessage("unknown value " + Long.toUnsignedString(number)).inField(field);
    }
    return values[(int) number - 1];
  }

  public String text(int field) throws BadMessage {
    if (!has(field)) {
      return "";
    }
    int length = takeLength(field);
    position += length;
    return new String(bytes, position - length, length, StandardCharsets.UTF_8);
  }

  /// Reads at most `sizeMax` bytes, and rejects a longer field. Returns an empty array if the field
  /// is absent.
  public byte[] bytes(int field, int sizeMax, String what) throws BadMessage {
    if (!has(field)) {
      return new byte[0];
    }
    int length = takeLength(field);
    if (length > sizeMax) {
      throw new BadMessage(what + " of " + length + " bytes, the limit is " + sizeMax)
          .inField(field);
    }
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  /// Reads a required nested message.
  public <T> T message(int field, Body<T> body) throws BadMessage {
    if (!has(field)) {
      throw new BadMessage("missing").inField(field);
    }
    int end = limit;
    int length = takeLength(field);
    limit = position + length;
    asked = 0;
    try {
      T thing = body.read(this);
      skipRest();
      limit = end;
      asked = field;
      return thing;
    } catch (BadMessage bad) {
      throw bad.inField(field);
    }
  }

  public <T> Optional<T> optional(int field, Body<T> body) throws BadMessage {
    return has(field) ? Optional.of(message(field, body)) : Optional.empty();
  }

  public <T> List<T> list(int field, Body<T> body) throws BadMessage {
    if (!has(field)) {
      return List.of();
    }
    countElement(field);
    T first = message(field, body);
    if (!has(field)) {
      return List.of(first); // one element is by far the most frequent case
    }
    List<T> list = new ArrayList<>();
    list.add(first);
    do {
      countElement(field);
      list.add(message(field, body));
    } while (has(field));
    return list;
  }

  /// Begins to read a packed list of numbers, which ends when `morePacked` returns false. No other
  /// field may be read until then. Returns the argument for `closePacked`.
  public int openPacked(int field) throws BadMessage {
    int end = limit;
    int length = has(field) ? takeLength(field) : 0;
    limit = position + length;
    return end;
  }

  public boolean morePacked() {
    return position < limit;
  }

  public long packed(int field) throws BadMessage {
    countElement(field);
    return readVarint();
  }

  public void closePacked(int end) {
    limit = end;
  }

  /// Returns a copy of the unread bytes of the current message.
  public byte[] rest() {
    return Arrays.copyOfRange(bytes, position, limit);
  }

  /// Returns the number of unread bytes of the current message.
  public int remaining() {
    return limit - position;
  }

  int blockRowsMin() {
    return blockRowsMin;
  }

  /// Returns a reader that looks ahead without moving this one.
  WireReader fork() {
    WireReader ahead = new WireReader(bytes);
    ahead.continueFrom(this);
    return ahead;
  }

  /// Moves to the position of another reader of the same bytes.
  void continueFrom(WireReader other) {
    position = other.position;
    limit = other.limit;
    tag = other.tag;
    asked = other.asked;
    elementsLeft = other.elementsLeft;
  }

  /// Skips a field of bytes, and returns its length; 0 if it is absent.
  int skipBytes(int field) throws BadMessage {
    int length = has(field) ? takeLength(field) : 0;
    position += length;
    return length;
  }

  /// Reads a field of bytes into a block.
  void copyBytes(int field, WriteBlock.Builder block) throws BadMessage {
    int length = skipBytes(field);
    block.add(bytes, position - length, length);
  }

  void countElement(int field) throws BadMessage {
    if (--elementsLeft < 0) {
      throw new BadMessage("more than " + ELEMENTS_MAX + " elements in one message").inField(field);
    }
  }

  private void skipRest() throws BadMessage {
    while (field() != 0) {
      skip();
    }
  }

  private void skip() throws BadMessage {
    int field = tag >>> WireWriter.TYPE_BITS;
    switch (tag & TYPE_MASK) {
      case WireWriter.VARINT -> takeVarint(field);
      case WireWriter.FIXED64 -> skipFixed(Long.BYTES);
      case WireWriter.BYTES -> {
        int length = takeLength(field);
        position += length;
      }
      case WireWriter.FIXED32 -> skipFixed(Integer.BYTES);
      default -> throw new BadMessage("unknown wire type " + (tag & TYPE_MASK)).inField(field);
    }
  }

  private void skipFixed(int length) throws BadMessage {
    tag = 0;
    require(length);
    position += length;
  }

  private long takeVarint(int field) throws BadMessage {
    take(field, WireWriter.VARINT);
    return readVarint();
  }

  private int takeLength(int field) throws BadMessage {
    take(field, WireWriter.BYTES);
    long length = readVarint();
    if (length < 0 || length > limit - position) {
      throw new BadMessage(
              "a length of "
                  + Long.toUnsignedString(length)
                  + " bytes where "
                  + (limit - position)
                  + " are left")
          .inField(field);
    }
    return (int) length;
  }

  private void take(int field, int type) throws BadMessage {
    if ((tag & TYPE_MASK) != type) {
      throw new BadMessage("wire type " + (tag & TYPE_MASK) + " instead of " + type).inField(field);
    }
    tag = 0;
  }

  private int readTag() throws BadMessage {
    long read = readVarint();
    if (read >>> Integer.SIZE != 0
        || read >>> WireWriter.TYPE_BITS == 0
        || read > Integer.MAX_VALUE) {
      throw new BadMessage("not a tag: " + Long.toUnsignedString(read));
    }
    return (int) read;
  }

  private long readVarint() throws BadMessage {
    if (position < limit && bytes[position] >= 0) {
      return bytes[position++];
    }
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += VARINT_BITS) {
      require(1);
      byte next = bytes[position++];
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new BadMessage("a number of more than ten bytes");
  }

  private void require(int length) throws BadMessage {
    if (limit - position < length) {
      throw new BadMessage("truncated");
    }
  }
}
