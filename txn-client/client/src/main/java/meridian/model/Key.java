package meridian.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// An immutable byte string that identifies a value. Keys are ordered lexicographically as unsigned
/// bytes, so a prefix sorts before its extensions. The empty key is valid only as the start of a
/// range (see [Limits]).
public final class Key implements Comparable<Key> {
  /// The smallest key, valid only as the start of a range.
  public static final Key EMPTY = new Key(new byte[0]);

  private final byte[] bytes;

  private Key(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Returns a key that contains a copy of the given bytes.
  public static Key of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Key(bytes.clone());
  }

  /// Returns a key backed by the given array. The caller must not modify the array afterwards.
  public static Key wrap(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Key(bytes);
  }

  /// Returns a key that contains the UTF-8 encoding of the given string.
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  public static Key utf8(String text) {
    return wrap(Utf8.encode(text));
  }

  /// Returns a key that encodes a tuple, such as `Key.tuple("order", 42)`. Tuple keys are ordered
  /// by the first part, then by the second, and so on; numbers are ordered numerically.
  /// [KeyRange#tuple] selects the keys with the same leading parts, as in
  /// `KeyRange.tuple("order")`.
  ///
  /// @param parts the parts, each a `String`, `Long`, `Integer`, byte array, `Boolean` or `UUID`
  /// @throws IllegalArgumentException if a part is null or has any other type
  public static Key tuple(Object... parts) {
    return wrap(Tuples.encode(parts));
  }

  /// Returns the smallest key greater than this one: this key followed by a zero byte.
  public Key next() {
    return new Key(Arrays.copyOf(bytes, bytes.length + 1));
  }

  /// Returns the length of this key in bytes.
  public int size() {
    return bytes.length;
  }

  /// Returns whether this key has length zero.
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /// Returns a copy of the bytes of this key.
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /// Returns the backing array, for use by encoders. The caller must not modify it.
  public byte[] unsafeBytes() {
    return bytes;
  }

  /// Returns the bytes of this key decoded as UTF-8.
  public String toUtf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /// Returns the parts of a key created by [#tuple]. Numbers are returned as `Long`.
  ///
  /// @throws IllegalArgumentException if this key does not encode a tuple
  public List<Object> toTuple() {
    return Tuples.decode(this);
  }

  /// Returns whether this key starts with the given prefix.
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

  /// Returns a hash code for this key. It differs from `Arrays.hashCode`, which maps a million
  /// binary numbers to only tens of thousands of distinct hashes.
  @Override
  public int hashCode() {
    return (int) new Digest().add(bytes).value();
  }

  /// Returns a human-readable form that is not intended for parsing: text for printable ASCII, the
  /// parts for a tuple, and hexadecimal otherwise. Use [#toUtf8] to decode a key.
  @Override
  public String toString() {
    return bytes.length <= Printable.SHOWN_MAX
        ? TupleText.of(this).orElseGet(() -> Printable.of(bytes, HexFormat.of()))
        : Printable.of(bytes, HexFormat.of());
  }
}
