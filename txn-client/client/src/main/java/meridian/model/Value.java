package meridian.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.OptionalLong;

/// An immutable byte string stored under a key. Counters are stored as decimal text, so `add`
/// operates on human-readable numbers.
public final class Value {
  /// The value of length zero. It is an ordinary value, distinct from an absent one.
  public static final Value EMPTY = new Value(new byte[0]);

  private static final int DECIMAL_LENGTH_MAX = 20;

  private final byte[] bytes;

  private Value(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Returns a value that contains a copy of the given bytes.
  public static Value of(byte[] bytes) {
    return new Value(bytes.clone());
  }

  /// Returns a value backed by the given array. The caller must not modify the array afterwards.
  public static Value wrap(byte[] bytes) {
    return new Value(bytes);
  }

  /// Returns a value that contains the UTF-8 encoding of the given string.
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  public static Value utf8(String text) {
    return wrap(Utf8.encode(text));
  }

  /// Returns a counter value: the given number as decimal text.
  public static Value number(long number) {
    return wrap(Long.toString(number).getBytes(StandardCharsets.US_ASCII));
  }

  /// Returns this value as a number, or an empty optional if it is not a 64-bit decimal integer.
  public OptionalLong asNumber() {
    if (bytes.length == 0 || bytes.length > DECIMAL_LENGTH_MAX) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseLong(new String(bytes, StandardCharsets.US_ASCII)));
    } catch (NumberFormatException notANumber) {
      return OptionalLong.empty();
    }
  }

  /// Returns the length of this value in bytes.
  public int size() {
    return bytes.length;
  }

  /// Returns a copy of the bytes of this value.
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /// Returns the backing array, for use by encoders. The caller must not modify it.
  public byte[] unsafeBytes() {
    return bytes;
  }

  /// Returns the bytes of this value decoded as UTF-8.
  public String toUtf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Value value && Arrays.equals(bytes, value.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /// Returns a human-readable form that is not intended for parsing. Use [#toUtf8] to decode a
  /// value.
  @Override
  public String toString() {
    return Printable.of(bytes, HexFormat.of());
  }
}
