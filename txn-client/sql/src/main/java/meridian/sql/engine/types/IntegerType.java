package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongFunction;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;

/// The types `smallint`, `integer` and `bigint`.
public final class IntegerType<T extends Number> extends Type<T> {
  public static final IntegerType<Short> INT2 =
      new IntegerType<>(21, 1005, "smallint", 2, n -> (short) n);
  public static final IntegerType<Integer> INT4 =
      new IntegerType<>(23, 1007, "integer", 4, n -> (int) n);
  public static final IntegerType<Long> INT8 = new IntegerType<>(20, 1016, "bigint", 8, n -> n);

  /// From the narrowest to the widest.
  public static final List<IntegerType<?>> ALL = List.of(INT2, INT4, INT8);

  private final int bytes;
  private final long max;
  private final LongFunction<T> narrow;

  private IntegerType(int oid, int arrayOid, String sqlName, int bytes, LongFunction<T> narrow) {
    super(new Identity(oid, arrayOid, "int" + bytes, sqlName, Category.NUMERIC, false));
    this.bytes = bytes;
    this.max = Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * bytes);
    this.narrow = narrow;
  }

  public int bits() {
    return bytes * Byte.SIZE;
  }

  /// Returns `n` as a value of this type, or refuses it.
  public T of(long n) {
    if (!holds(n)) {
      throw outOfRange();
    }
    return narrow.apply(n);
  }

  /// Returns the value that has the low bits of `n`.
  public T wrap(long n) {
    return narrow.apply(n);
  }

  public boolean holds(long n) {
    return n <= max && n >= ~max;
  }

  public SqlError outOfRange() {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("%s out of range", this);
  }

  @Override
  public T parse(String text, Context context) {
    String number = Ascii.strip(text);
    boolean isNegative = number.startsWith("-");
    int start = isNegative || number.startsWith("+") ? 1 : 0;
    // The sum is kept negative, because the least value has no positive counterpart.
    long negated = 0;
    int end = start;
    for (; end < number.length() && Ascii.isDigit(number.charAt(end)); end++) {
      int digit = number.charAt(end) - '0';
      if (negated < (~max + digit) / 10) {
        throw outOfRange(text);
      }
      negated = negated * 10 - digit;
    }
    if (end == start || end < number.length()) {
      throw invalidText(text);
    }
    if (!isNegative && negated == ~max) {
      throw outOfRange(text);
    }
    return narrow.apply(isNegative ? negated : -negated);
  }

  private SqlError outOfRange(String text) {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
        "value \"%s\" is out of range for type %s", text, this);
  }

  @Override
  public String format(T value, Context context) {
    return value.toString();
  }

  @Override
  protected T receive(ByteBuffer in, Context context) {
    return narrow.apply(bytes == 2 ? in.getShort() : bytes == 4 ? in.getInt() : in.getLong());
  }

  @Override
  public byte[] toBinary(T value, Context context) {
    byte[] out = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      out[i] = (byte) (value.longValue() >> (Byte.SIZE * (bytes - 1 - i)));
    }
    return out;
  }

  @Override
  public int compare(T left, T right) {
    return Long.compare(left.longValue(), right.longValue());
  }

  @Override
  public void store(TupleWriter out, T value, int modifier) {
    out.integer(value.longValue());
  }

  @Override
  public T load(TupleReader in, int modifier) {
    return narrow.apply(in.integer());
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}
