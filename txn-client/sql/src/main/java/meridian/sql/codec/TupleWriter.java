package meridian.sql.codec;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/// Encodes tuples in the order-preserving format of FoundationDB's tuple layer (its
/// design/tuple.md).
///
/// There is one difference: characters beyond U+FFFF are written as two surrogates of three bytes
/// each, so that strings sort as Java and H2 compare them. No element begins with `ff`, so a tuple
/// followed by `ff` is an upper bound for all of its extensions.
public final class TupleWriter {
  private static final int LONG_BYTES = 8;
  private static final int BIG_BYTES_MAX = 255;

  private byte[] out = new byte[48];
  private int size;

  private final BooleanSupplier isUpgraded;

  public TupleWriter() {
    this(() -> true);
  }

  /// @param isUpgraded see [#allowsNewForms]. It is asked only if a value needs such a form.
  public TupleWriter(BooleanSupplier isUpgraded) {
    this.isUpgraded = isUpgraded;
  }

  /// Whether values may have forms that release 0.5.0 does not write.
  public boolean allowsNewForms() {
    return isUpgraded.getAsBoolean();
  }

  /// Appends bytes without encoding them.
  public TupleWriter raw(byte[] bytes) {
    ensureCapacity(bytes.length);
    System.arraycopy(bytes, 0, out, size, bytes.length);
    size += bytes.length;
    return this;
  }

  /// Appends a null element, which sorts before all others.
  public TupleWriter nullValue() {
    return put(TupleTypeCodes.NULL);
  }

  /// Appends a byte that sorts after every element, to form an upper bound for this prefix.
  public TupleWriter beyond() {
    return put(TupleTypeCodes.BEYOND);
  }

  public TupleWriter bytes(byte[] bytes) {
    put(TupleTypeCodes.BYTES);
    for (byte b : bytes) {
      escaped(b);
    }
    return put(0);
  }

  public TupleWriter text(String text) {
    put(TupleTypeCodes.TEXT);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        escaped(c);
      } else if (c < 0x800) {
        put(0xc0 | (c >> 6)).put(0x80 | (c & 0x3f));
      } else {
        put(0xe0 | (c >> 12)).put(0x80 | ((c >> 6) & 0x3f)).put(0x80 | (c & 0x3f));
      }
    }
    return put(0);
  }

  /// Appends an integer. The first byte encodes its length and sign.
  public TupleWriter integer(long n) {
    if (n == Long.MIN_VALUE) { // its magnitude overflows a long
      return put(TupleTypeCodes.ZERO - LONG_BYTES).fixed(~n, LONG_BYTES);
    }
    long magnitude = Math.abs(n);
    int length = (Long.SIZE - Long.numberOfLeadingZeros(magnitude) + 7) / 8;
    put(n < 0 ? TupleTypeCodes.ZERO - length : TupleTypeCodes.ZERO + length);
    return fixed(n < 0 ? ~magnitude : magnitude, length);
  }

  /// Appends an integer of up to 255 bytes.
  public TupleWriter integer(BigInteger n) {
    if (n.bitLength() < Long.SIZE) {
      return integer(n.longValue());
    }
    boolean isNegative = n.signum() < 0;
    byte[] magnitude = n.abs().toByteArray();
    int from = magnitude[0] == 0 ? 1 : 0;
    int length = magnitude.length - from;
    if (length > BIG_BYTES_MAX) {
      throw new IllegalArgumentException("a number of " + length + " bytes; the limit is 255");
    }
    int flip = isNegative ? 0xff : 0;
    if (length <= LONG_BYTES) {
      put(isNegative ? TupleTypeCodes.ZERO - length : TupleTypeCodes.ZERO + length);
    } else {
      put(isNegative ? TupleTypeCodes.BIG_NEGATIVE : TupleTypeCodes.BIG_POSITIVE)
          .put(length ^ flip);
    }
    for (int i = from; i < magnitude.length; i++) {
      put(magnitude[i] ^ flip);
    }
    return this;
  }

  /// Appends a double. Negative zero sorts before zero.
  public TupleWriter real(double n) {
    long bits = Double.doubleToLongBits(n);
    return put(TupleTypeCodes.DOUBLE).fixed(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE, Double.BYTES);
  }

  /// Appends a float. Negative zero sorts before zero.
  public TupleWriter real(float n) {
    int bits = Float.floatToIntBits(n);
    return put(TupleTypeCodes.FLOAT)
        .fixed(bits < 0 ? ~bits : bits ^ Integer.MIN_VALUE, Float.BYTES);
  }

  public TupleWriter bool(boolean b) {
    return put(b ? TupleTypeCodes.TRUE : TupleTypeCodes.FALSE);
  }

  public TupleWriter uuid(long high, long low) {
    return put(TupleTypeCodes.UUID).fixed(high, Long.BYTES).fixed(low, Long.BYTES);
  }

  /// Returns a copy of the bytes written so far.
  public byte[] toBytes() {
    return Arrays.copyOf(out, size);
  }

  private TupleWriter fixed(long n, int length) {
    for (int shift = (length - 1) * 8; shift >= 0; shift -= 8) {
      put((int) (n >>> shift));
    }
    return this;
  }

  private void escaped(int b) {
    put(b);
    if (b == 0) {
      put(TupleTypeCodes.ESCAPED);
    }
  }

  private TupleWriter put(int b) {
    ensureCapacity(1);
    out[size] = (byte) b;
    size++;
    return this;
  }

  private void ensureCapacity(int more) {
    if (size + more > out.length) {
      out = Arrays.copyOf(out, Math.max(out.length * 2, size + more));
    }
  }
}
