package meridian.sql.codec;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Decodes the elements that a [TupleWriter] wrote, in order. The caller must know their types. The
/// methods throw IllegalArgumentException if the bytes do not match the expected type.
public final class TupleReader {
  private final byte[] in;
  private int at;

  public TupleReader(byte[] in) {
    this(in, 0);
  }

  /// Begins with the element at an earlier reader's [#position].
  public TupleReader(byte[] in, int start) {
    this.in = in;
    this.at = start;
  }

  public int position() {
    return at;
  }

  /// The bytes that have not been read.
  public byte[] rest() {
    return Arrays.copyOfRange(in, at, in.length);
  }

  /// Returns the next element without decoding it.
  public byte[] element() {
    int start = at;
    skip();
    return Arrays.copyOfRange(in, start, at);
  }

  public boolean isAtEnd() {
    return at >= in.length;
  }

  /// Consumes the next element if it is null, and returns whether it was.
  public boolean skipIfNull() {
    boolean isNothing = !isAtEnd() && in[at] == TupleTypeCodes.NULL;
    at += isNothing ? 1 : 0;
    return isNothing;
  }

  /// Consumes the byte of [TupleWriter#beyond] if it comes next, and returns whether it did.
  public boolean skipIfBeyond() {
    boolean isBeyond = !isAtEnd() && in[at] == (byte) TupleTypeCodes.BEYOND;
    at += isBeyond ? 1 : 0;
    return isBeyond;
  }

  /// Reads an integer that fits in a long.
  public long integer() {
    int code = next();
    int length = Math.abs(code - TupleTypeCodes.ZERO);
    if (length > Long.BYTES) {
      throw damaged("a number");
    }
    long magnitude = fixed(length);
    if (code >= TupleTypeCodes.ZERO) {
      if (magnitude < 0) {
        throw damaged("a 63-bit number");
      }
      return magnitude;
    }
    // A negative number is stored as the one's complement of its magnitude, in `length` bytes.
    long n = length == Long.BYTES ? magnitude + 1 : magnitude + 1 - (1L << (length * 8));
    if (n >= 0) {
      throw damaged("a 63-bit number");
    }
    return n;
  }

  /// Reads an integer of any size.
  public BigInteger big() {
    int code = next();
    int length = Math.abs(code - TupleTypeCodes.ZERO);
    boolean isNegative = code < TupleTypeCodes.ZERO;
    int flip = isNegative ? 0xff : 0;
    if (code == TupleTypeCodes.BIG_POSITIVE || code == TupleTypeCodes.BIG_NEGATIVE) {
      length = next() ^ flip;
    } else if (length > Long.BYTES) {
      throw damaged("a number");
    }
    byte[] magnitude = new byte[length];
    for (int i = 0; i < length; i++) {
      magnitude[i] = (byte) (next() ^ flip);
    }
    var n = new BigInteger(1, magnitude);
    return isNegative ? n.negate() : n;
  }

  public float real32() {
    expect(TupleTypeCodes.FLOAT, "a 32-bit number");
    int bits = (int) fixed(Float.BYTES);
    return Float.intBitsToFloat(bits < 0 ? bits ^ Integer.MIN_VALUE : ~bits);
  }

  public double real64() {
    expect(TupleTypeCodes.DOUBLE, "a 64-bit number");
    long bits = fixed(Double.BYTES);
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }

  public boolean bool() {
    int code = next();
    if (code != TupleTypeCodes.TRUE && code != TupleTypeCodes.FALSE) {
      throw damaged("true or false");
    }
    return code == TupleTypeCodes.TRUE;
  }

  public java.util.UUID uuid() {
    expect(TupleTypeCodes.UUID, "a UUID");
    return new java.util.UUID(fixed(Long.BYTES), fixed(Long.BYTES));
  }

  public byte[] bytes() {
    expect(TupleTypeCodes.BYTES, "bytes");
    int end = end();
    byte[] bytes = new byte[end - at];
    int size = 0;
    for (; at < end; size++) {
      bytes[size] = in[at];
      at += in[at] == 0 ? 2 : 1;
    }
    at = end + 1;
    return Arrays.copyOf(bytes, size);
  }

  public String text() {
    expect(TupleTypeCodes.TEXT, "a string");
    int end = end();
    boolean isPlain = true;
    for (int i = at; i < end && isPlain; i++) {
      isPlain = in[i] > 0;
    }
    String text =
        isPlain ? new String(in, at, end - at, StandardCharsets.ISO_8859_1) : decoded(end);
    at = end + 1;
    return text;
  }

  /// Skips one element of any type.
  public void skip() {
    int code = next();
    switch (code) {
      case TupleTypeCodes.NULL, TupleTypeCodes.TRUE, TupleTypeCodes.FALSE -> {}
      case TupleTypeCodes.BYTES, TupleTypeCodes.TEXT -> at = end() + 1;
      case TupleTypeCodes.BIG_POSITIVE -> advance(next());
      case TupleTypeCodes.BIG_NEGATIVE -> advance(next() ^ 0xff);
      case TupleTypeCodes.FLOAT -> advance(Float.BYTES);
      case TupleTypeCodes.DOUBLE -> advance(Double.BYTES);
      case TupleTypeCodes.UUID -> advance(2 * Long.BYTES);
      default -> {
        if (Math.abs(code - TupleTypeCodes.ZERO) > Long.BYTES) {
          throw damaged("an element");
        }
        advance(Math.abs(code - TupleTypeCodes.ZERO));
      }
    }
  }

  private String decoded(int end) {
    var text = new StringBuilder(end - at);
    while (at < end) {
      int b = next();
      if (b < 0x80) {
        text.append((char) b);
        at += b == 0 ? 1 : 0;
      } else if (b < 0xe0) {
        text.append((char) ((b & 0x1f) << 6 | (next() & 0x3f)));
      } else {
        text.append((char) ((b & 0x0f) << 12 | (next() & 0x3f) << 6 | (next() & 0x3f)));
      }
    }
    return text.toString();
  }

  /// Returns the offset of a string's terminator: the first unescaped zero byte.
  private int end() {
    int end = at;
    while (end < in.length && (in[end] != 0 || isEscaped(end))) {
      end += in[end] == 0 ? 2 : 1;
    }
    if (end >= in.length) {
      throw damaged("the end of a string");
    }
    return end;
  }

  private boolean isEscaped(int zero) {
    return zero + 1 < in.length && in[zero + 1] == (byte) TupleTypeCodes.ESCAPED;
  }

  private long fixed(int length) {
    long n = 0;
    for (int i = 0; i < length; i++) {
      n = n << 8 | next();
    }
    return n;
  }

  private void expect(int code, String what) {
    if (isAtEnd() || (in[at] & 0xff) != code) {
      throw damaged(what);
    }
    at++;
  }

  private void advance(int bytes) {
    if (at + bytes > in.length) {
      throw damaged("more bytes");
    }
    at += bytes;
  }

  private int next() {
    if (isAtEnd()) {
      throw damaged("more bytes");
    }
    int b = in[at] & 0xff;
    at++;
    return b;
  }

  private IllegalArgumentException damaged(String wanted) {
    byte[] around = Arrays.copyOfRange(in, Math.max(0, at - 10), Math.min(in.length, at + 10));
    return new IllegalArgumentException(
        "expected %s at byte %d of %d, near %s"
            .formatted(wanted, at, in.length, HexFormat.of().formatHex(around)));
  }
}
