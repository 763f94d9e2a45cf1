package meridian.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// A key: a string of bytes, ordered as unsigned bytes, the shorter first where one begins the
/// other. Immutable. The empty key is legal as the start of a range and nowhere else (see
/// [Limits]).
public final class Key implements Comparable<Key> {
  /// The smallest key; only ever the start of a range.
  public static final Key EMPTY = new Key(new byte[0]);

  private final byte[] bytes;

  private Key(byte[] bytes) {
    this.bytes = bytes;
  }

  /// A key of a copy of these bytes.
  public static Key of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Key(bytes.clone());
  }

  /// A key that takes these bytes over: the caller must never change them again.
  public static Key wrap(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Key(bytes);
  }

  /// The UTF-8 encoding of a text.
  ///
  /// @throws IllegalArgumentException if the text has half a character
  public static Key utf8(String text) {
    return wrap(Utf8.encode(text));
  }

  /// A key made of several parts: `Key.tuple("order", 42)`. Keys of tuples are ordered by the first
  /// part, then by the second, and so on, numbers by their size. Those that begin with the same
  /// parts are `KeyRange.tuple("order")`.
  ///
  /// @param parts each a String, Long, Integer, byte array, Boolean or UUID
  /// @throws IllegalArgumentException if one is anything else
  public static Key tuple(Object... parts) {
    return wrap(Tuples.encode(parts));
  }

  /// The smallest key above this one: itself followed by a zero byte.
  public Key next() {
    return new Key(Arrays.copyOf(bytes, bytes.length + 1));
  }

  /// Length in bytes.
  public int size() {
    return bytes.length;
  }

  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /// A copy of the bytes.
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /// The bytes themselves, for encoders; never to be written to.
  public byte[] unsafeBytes() {
    return bytes;
  }

  /// The bytes decoded as UTF-8.
  public String toUtf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /// The parts that `tuple` made this key of, numbers as Long.
  ///
  /// @throws IllegalArgumentException if it was not made so
  public List<Object> toTuple() {
    return Tuples.decode(this);
  }

  public boolean startsWith(Key prefix) {
    return bytes.length >= prefix.bytes.length
        && Arrays.equals(bytes, 0, prefix.bytes.length, prefix.bytes, 0, prefix.bytes.length);
  }

  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key key && Arrays.equals(bytes, key.bytes);
  }

  /// Not `Arrays.hashCode`, which gives a million binary numbers a few ten thousand hashes.
  @Override
  public int hashCode() {
    return (int) new Digest().add(bytes).value();
  }

  /// For people, and not to be parsed: the text where the bytes are printable ASCII, the parts of a
  /// tuple, hexadecimal otherwise. See `toUtf8`.
  @Override
  public String toString() {
    return bytes.length <= Printable.SHOWN_MAX
        ? TupleText.of(this).orElseGet(() -> Printable.of(bytes, HexFormat.of()))
        : Printable.of(bytes, HexFormat.of());
  }
}
