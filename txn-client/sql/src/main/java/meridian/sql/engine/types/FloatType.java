package meridian.sql.engine.types;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.function.DoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;

/// The types `real` and `double precision`. NaN equals itself and is above all other values, and
/// the two zeros are equal.
public final class FloatType<T extends Number> extends Type<T> {
  public static final FloatType<Float> FLOAT4 =
      new FloatType<>(
          new Identity(700, 1021, "float4", "real", Category.NUMERIC, false), 6, x -> (float) x);
  public static final FloatType<Double> FLOAT8 =
      new FloatType<>(
          new Identity(701, 1022, "float8", "double precision", Category.NUMERIC, true),
          15,
          x -> x);

  /// What C's `strtod` reads, in lower case. PostgreSQL checks its range before the text after it.
  private static final Pattern NUMBER =
      Pattern.compile(
          "[+-]?(?:0x(?<hex>[0-9a-f]++\\.?+[0-9a-f]*+|\\.[0-9a-f]++)(?<power>p[+-]?\\d++)?"
              + "|(?<decimal>\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?\\d++)?"
              + "|(?<infinity>inf(?:inity)?)|nan(?:\\(\\w*+\\))?)");

  private final int digits;
  private final DoubleFunction<T> narrow;

  private FloatType(Identity identity, int digits, DoubleFunction<T> narrow) {
    super(identity);
    this.digits = digits;
    this.narrow = narrow;
  }

  /// The number of decimal digits that the type always preserves.
  public int digits() {
    return digits;
  }

  /// Rounds to this type, without checking the range.
  public T of(double value) {
    return narrow.apply(value);
  }

  private boolean isSingle() {
    return digits == 6;
  }

  @Override
  public T parse(String text, Context context) {
    String lower = Ascii.toLowerCase(Ascii.strip(text));
    Matcher number = NUMBER.matcher(lower);
    if (!number.lookingAt()) {
      throw invalidText(text);
    }
    String hex = number.group("hex");
    String mantissa = hex != null ? hex : number.group("decimal");
    double value;
    if (mantissa == null) {
      double infinity = lower.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
      value = number.group("infinity") != null ? infinity : Double.NaN;
    } else {
      String java = number.group() + (hex != null && number.group("power") == null ? "p0" : "");
      value = isSingle() ? Float.parseFloat(java) : Double.parseDouble(java);
      if (Double.isInfinite(value) || (value == 0 && mantissa.chars().anyMatch(c -> c > '0'))) {
        throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
            "\"%s\" is out of range for type %s", text, this);
      }
    }
    if (number.end() < lower.length()) {
      throw invalidText(text);
    }
    return of(value);
  }

  @Override
  public String format(T value, Context context) {
    double x = value.doubleValue();
    if (!Double.isFinite(x)) {
      return Double.toString(x);
    }
    if (x == 0) {
      return 1 / x < 0 ? "-0" : "0";
    }
    int extra = context.extraFloatDigits();
    int shown = extra > 0 ? digits : Math.max(1, digits + extra);
    BigDecimal decimal =
        (extra > 0
                ? shortest(value)
                : new BigDecimal(x, new MathContext(shown, RoundingMode.HALF_EVEN)))
            .stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    if (exponent >= -4 && exponent < shown) {
      return decimal.toPlainString();
    }
    return decimal.movePointLeft(exponent).stripTrailingZeros().toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  /// Returns the shortest decimal that is strictly nearer to `value` than to its neighbors.
  private BigDecimal shortest(T value) {
    double size = Math.abs(value.doubleValue());
    // Java prints two digits where one would do, and accepts a decimal that lies halfway between
    // two values. The first matters only for subnormal values, and the second for large integers.
    if (isSingle()
        ? size >= Float.MIN_NORMAL && size < 0x1p24
        : size >= Double.MIN_NORMAL && size < 0x1p53) {
      return new BigDecimal(value.toString());
    }
    var exact = new BigDecimal(size);
    var half = new BigDecimal("0.5");
    double gapAbove = isSingle() ? Math.ulp((float) size) : Math.ulp(size);
    double gapBelow = size - (isSingle() ? Math.nextDown((float) size) : Math.nextDown(size));
    BigDecimal low = exact.subtract(new BigDecimal(gapBelow).multiply(half));
    BigDecimal high = exact.add(new BigDecimal(gapAbove).multiply(half));
    for (int precision = 1; ; precision++) {
      for (var mode : new RoundingMode[] {RoundingMode.HALF_EVEN, RoundingMode.UP}) {
        BigDecimal rounded = exact.round(new MathContext(precision, mode));
        if (rounded.compareTo(low) > 0 && rounded.compareTo(high) < 0) {
          return value.doubleValue() < 0 ? rounded.negate() : rounded;
        }
      }
    }
  }

  public static SqlError overflow() {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value out of range: overflow");
  }

  public static SqlError underflow() {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value out of range: underflow");
  }

  @Override
  protected T receive(ByteBuffer in, Context context) {
    return of(isSingle() ? in.getFloat() : in.getDouble());
  }

  @Override
  public byte[] toBinary(T value, Context context) {
    return isSingle()
        ? ByteBuffer.allocate(Float.BYTES).putFloat(value.floatValue()).array()
        : ByteBuffer.allocate(Double.BYTES).putDouble(value.doubleValue()).array();
  }

  @Override
  public int compare(T left, T right) {
    return compare(left.doubleValue(), right.doubleValue());
  }

  public static int compare(double left, double right) {
    return left == right ? 0 : Double.compare(left, right);
  }

  @Override
  public int hash(T value) {
    return Double.hashCode(value.doubleValue() + 0.0);
  }

  @Override
  public void store(TupleWriter out, T value, int modifier) {
    double number = value.doubleValue();
    if (Double.compare(number, -0.0) == 0 && !out.allowsNewForms()) {
      number = 0;
    }
    if (isSingle()) {
      out.real((float) number);
    } else {
      out.real(number);
    }
  }

  @Override
  public T load(TupleReader in, int modifier) {
    return of(isSingle() ? in.real32() : in.real64());
  }

  @Override
  public void storeKey(TupleWriter out, T value, int modifier) {
    store(out, of(value.doubleValue() + 0.0), modifier); // the sum turns -0 into 0
  }
}
