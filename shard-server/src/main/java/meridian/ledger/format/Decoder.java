package meridian.ledger.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;

/// Reads the ledger's primitive types from untrusted bytes. Every method throws [InvalidChain] for
/// malformed input, and checks a length before it allocates.
public final class Decoder {
  /// The maximum size of a decoded key. It allows for range bounds, which may be slightly longer
  /// than stored keys.
  private static final int KEY_BYTES_MAX = 8 * 1024;

  private static final int VALUE_BYTES_MAX = 1024 * 1024;

  private final ByteBuffer buffer;

  public Decoder(byte[] bytes) {
    buffer = ByteBuffer.wrap(bytes);
  }

  /// Decodes exactly one item, as in `Decoder.decode(bytes, Head::read)`.
  public static <T> T decode(byte[] bytes, Function<Decoder, T> reader) {
    var in = new Decoder(bytes);
    T item = reader.apply(in);
    InvalidChain.require(!in.hasMore(), "unexpected bytes after the end of the data");
    return item;
  }

  public boolean hasMore() {
    return buffer.hasRemaining();
  }

  public int u8() {
    return Byte.toUnsignedInt(need(1).get());
  }

  public boolean flag() {
    int flag = u8();
    InvalidChain.require(flag <= 1, "a flag is neither 0 nor 1");
    return flag == 1;
  }

  public int i32() {
    return need(Integer.BYTES).getInt();
  }

  public long i64() {
    return need(Long.BYTES).getLong();
  }

  /// Reads a 64-bit number that must not be negative.
  public long u63() {
    long number = i64();
    InvalidChain.require(number >= 0, "a height or timestamp is negative");
    return number;
  }

  /// Reads a 32-bit number from 0 to a limit.
  public int count(int max) {
    int count = i32();
    if (count < 0 || count > max) {
      throw new InvalidChain(
          "a length or count of "
              + Integer.toUnsignedString(count)
              + " exceeds the limit of "
              + max);
    }
    return count;
  }

  public byte[] raw(int length) {
    ByteBuffer source = need(length);
    byte[] bytes = new byte[length];
    source.get(bytes);
    return bytes;
  }

  public byte[] bytes(int lengthMax) {
    return raw(count(lengthMax));
  }

  public Timestamp timestamp() {
    return new Timestamp(u63());
  }

  public Key key() {
    return Key.wrap(bytes(KEY_BYTES_MAX));
  }

  public Value value() {
    return Value.wrap(bytes(VALUE_BYTES_MAX));
  }

  /// Reads the value of a key in an ordinary cluster, which may be larger than any other.
  public Value storedValue() {
    return Value.wrap(bytes(2 * VALUE_BYTES_MAX));
  }

  public KeyRange range() {
    return new KeyRange(key(), optional(Decoder::key));
  }

  public TxnId txn() {
    return new TxnId(timestamp(), i64(), i64(), i32());
  }

  public <T> Optional<T> optional(Function<Decoder, T> reader) {
    return flag() ? Optional.of(reader.apply(this)) : Optional.empty();
  }

  public <T> List<T> list(int countMax, Function<Decoder, T> reader) {
    List<T> items = new ArrayList<>();
    for (int left = count(countMax); left > 0; left--) {
      items.add(reader.apply(this));
    }
    return items;
  }

  private ByteBuffer need(int bytes) {
    InvalidChain.require(bytes <= buffer.remaining(), "the data is truncated");
    return buffer;
  }
}
