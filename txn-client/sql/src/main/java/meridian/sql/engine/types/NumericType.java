package meridian.sql.engine.types;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;

/// The type `numeric`. A finite value is a [BigDecimal] whose scale, which is never negative, is
/// the number of decimal places to show. NaN and the infinities are [Double]s.
public final class NumericType extends Type<Number> {
  public static final NumericType NUMERIC = new NumericType();

  public static final int INTEGER_DIGITS_MAX = 131_072;
  public static final int SCALE_MAX = 16_383;

  private static final int DECLARED_MAX = 1000;
  private static final int HEADER = 4;
  private static final int EXPONENT_MAX = Integer.MAX_VALUE >> 1;

  /// The decimal digits that fit into the longest integer element of a tuple.
  private static final int STORED_DIGITS_MAX = 614;

  // The signs of the binary form.
  private static final int NEGATIVE = 0x4000;
  private static final int NAN = 0xC000;
  private static final int PLUS_INFINITY = 0xD000;
  private static final int MINUS_INFINITY = 0xF000;

  private static final Pattern FINITE =
      Pattern.compile("([+-]?(?:\\d++\\.?+\\d*+|\\.\\d++))(?:[eE]\\s*+([+-]?\\d++))?");

  private NumericType() {
    super(new Identity(1700, 1231, "numeric", "numeric", Category.NUMERIC, false));
  }

  /// Returns `number` as a value of this type, or refuses it if it has too many digits.
  public static BigDecimal of(BigDecimal number) {
    if (number.scale() > SCALE_MAX || (number.signum() != 0 && hasTooManyDigits(number))) {
      throw overflow();
    }
    return number.scale() < 0 ? number.setScale(0) : number;
  }

  private static boolean hasTooManyDigits(BigDecimal number) {
    return (long) number.precision() - number.scale() > INTEGER_DIGITS_MAX;
  }

  public static SqlError overflow() {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value overflows numeric format");
  }

  @Override
  public Number parse(String text, Context context) {
    String number = Ascii.strip(text);
    Matcher finite = FINITE.matcher(number);
    if (!finite.lookingAt()) {
      return switch (Ascii.toLowerCase(number)) {
        case "nan" -> Double.NaN;
        case "infinity", "+infinity", "inf", "+inf" -> Double.POSITIVE_INFINITY;
        case "-infinity", "-inf" -> Double.NEGATIVE_INFINITY;
        default -> throw invalidText(text);
      };
    }
    // PostgreSQL notices an absurd exponent before any text after it.
    boolean isAbsurd =
        finite.group(2) != null && Math.abs(Double.parseDouble(finite.group(2))) >= EXPONENT_MAX;
    if (finite.end() < number.length() && !isAbsurd) {
      throw invalidText(text);
    }
    return finite(finite);
  }

  /// Reads a finite number whose syntax is known to be valid.
  public static BigDecimal finite(String number) {
    Matcher finite = FINITE.matcher(number);
    if (!finite.matches()) {
      throw NUMERIC.invalidText(number);
    }
    return finite(finite);
  }

  private static BigDecimal finite(Matcher finite) {
    // Converting digits takes quadratic time, so hopeless lengths are refused first.
    if (finite.end() > 2 * (INTEGER_DIGITS_MAX + SCALE_MAX)) {
      throw overflow();
    }
    var mantissa = new BigDecimal(finite.group(1));
    if (finite.group(2) == null) {
      return of(mantissa);
    }
    double exponent = Double.parseDouble(finite.group(2));
    if (Math.abs(exponent) >= EXPONENT_MAX) {
      throw overflow();
    }
    return of(mantissa.scaleByPowerOfTen((int) exponent));
  }

  @Override
  public String format(Number value, Context context) {
    return value instanceof BigDecimal finite ? finite.toPlainString() : value.toString();
  }

  @Override
  protected Number receive(ByteBuffer in, Context context) {
    int count = Short.toUnsignedInt(in.getShort());
    int weight = in.getShort();
    int sign = Short.toUnsignedInt(in.getShort());
    int scale = Short.toUnsignedInt(in.getShort());
    var digits = new StringBuilder("0");
    for (int i = 0; i < count; i++) {
      int group = in.getShort();
      if (group < 0 || group > 9999) {
        throw invalidBinary();
      }
      digits.append(Integer.toString(10_000 + group), 1, 5);
    }
    if (scale > SCALE_MAX) {
      throw invalidBinary();
    }
    return switch (sign) {
      case NAN -> Double.NaN;
      case PLUS_INFINITY -> Double.POSITIVE_INFINITY;
      case MINUS_INFINITY -> Double.NEGATIVE_INFINITY;
      case 0, NEGATIVE -> {
        var size = new BigDecimal(new BigInteger(digits.toString()), 4 * (count - weight - 1));
        yield of((sign == 0 ? size : size.negate()).setScale(scale, RoundingMode.DOWN));
      }
      default -> throw invalidBinary();
    };
  }

  @Override
  public byte[] toBinary(Number value, Context context) {
    if (!(value instanceof BigDecimal finite)) {
      double special = value.doubleValue();
      int sign = special > 0 ? PLUS_INFINITY : special < 0 ? MINUS_INFINITY : NAN;
      return ByteBuffer.allocate(8).putShort(4, (short) sign).array();
    }
    int fractionGroups = Math.ceilDiv(finite.scale(), 4);
    String digits = finite.abs().setScale(4 * fractionGroups).unscaledValue().toString();
    digits = "0".repeat(-digits.length() & 3) + digits;
    int groups = digits.length() / 4;
    int count = groups;
    while (count > 0 && digits.startsWith("0000", 4 * count - 4)) {
      count--;
    }
    ByteBuffer out =
        ByteBuffer.allocate(8 + 2 * count)
            .putShort((short) count)
            .putShort((short) (count == 0 ? 0 : groups - fractionGroups - 1))
            .putShort((short) (finite.signum() < 0 ? NEGATIVE : 0))
            .putShort((short) finite.scale());
    for (int i = 0; i < count; i++) {
      out.putShort((short) Integer.parseInt(digits, 4 * i, 4 * i + 4, 10));
    }
    return out.array();
  }

  @Override
  public int compare(Number left, Number right) {
    return left instanceof BigDecimal a && right instanceof BigDecimal b
        ? a.compareTo(b)
        : Integer.compare(rank(left), rank(right));
  }

  /// Orders the classes of values: -Infinity, negative, zero, positive, Infinity and NaN.
  private static int rank(Number value) {
    if (value instanceof BigDecimal finite) {
      return finite.signum();
    }
    return value.doubleValue() > 0 ? 2 : value.doubleValue() < 0 ? -2 : 3;
  }

  @Override
  public int hash(Number value) {
    return Double.hashCode(value.doubleValue());
  }

  @Override
  public int modifier(List<Integer> arguments) {
    int precision = arguments.getFirst();
    int scale = arguments.size() > 1 ? arguments.get(1) : 0;
    if (arguments.size() > 2
        || precision < 1
        || precision > DECLARED_MAX
        || Math.abs(scale) > DECLARED_MAX) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "NUMERIC takes a precision from 1 to %1$d, and a scale from -%1$d to %1$d", DECLARED_MAX);
    }
    return ((precision << 16) | (scale & 0x7ff)) + HEADER;
  }

  private static int precision(int modifier) {
    return (modifier - HEADER) >> 16;
  }

  /// The scale is a signed number of 11 bits.
  private static int scale(int modifier) {
    return (modifier - HEADER) << 21 >> 21;
  }

  @Override
  public String sqlName(int modifier) {
    return "numeric(" + precision(modifier) + "," + scale(modifier) + ")";
  }

  @Override
  public Number fit(Number value, int modifier, boolean isExplicit) {
    if (value instanceof BigDecimal finite) {
      BigDecimal rounded = finite.setScale(scale(modifier), RoundingMode.HALF_UP);
      if (rounded.precision() <= precision(modifier)) {
        return of(rounded);
      }
    } else if (Double.isNaN(value.doubleValue())) {
      return value;
    }
    throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
        "numeric field overflow: the value does not fit %s", sqlName(modifier));
  }

  /// A column with a declared scale stores the unscaled integer, and any other the text.
  @Override
  public void store(TupleWriter out, Number value, int modifier) {
    if (modifier == NO_MODIFIER) {
      out.text(value instanceof BigDecimal finite ? finite.toPlainString() : value.toString());
    } else if (value instanceof BigDecimal finite && finite.precision() <= STORED_DIGITS_MAX) {
      out.integer(finite.setScale(scale(modifier), RoundingMode.HALF_UP).unscaledValue());
    } else {
      throw SqlError.unsupported(
          "storing NaN or more than " + STORED_DIGITS_MAX + " digits as " + sqlName(modifier),
          "declare the column as numeric, without a precision");
    }
  }

  @Override
  public Number load(TupleReader in, int modifier) {
    if (modifier != NO_MODIFIER) {
      return of(new BigDecimal(in.big(), scale(modifier)));
    }
    String text = in.text();
    return Ascii.isDigit(text.charAt(text.length() - 1))
        ? of(new BigDecimal(text))
        : Double.valueOf(text);
  }

  /// Without a declared scale, a key has the value's class, exponent and significant digits. A
  /// negative number has their complements, and ends with a byte above all digits.
  @Override
  public void storeKey(TupleWriter out, Number value, int modifier) {
    if (modifier != NO_MODIFIER) {
      store(out, value, modifier);
      return;
    }
    int rank = rank(value);
    TupleWriter key = new TupleWriter().integer(rank);
    if (value instanceof BigDecimal finite) {
      BigDecimal number = finite.stripTrailingZeros();
      byte[] digits = number.unscaledValue().abs().toString().getBytes(StandardCharsets.US_ASCII);
      for (int i = 0; rank < 0 && i < digits.length; i++) {
        digits[i] = (byte) ('0' + '9' - digits[i]);
      }
      key.integer(rank * ((long) number.precision() - number.scale())).raw(digits);
      if (rank < 0) {
        key.beyond();
      }
    }
    out.bytes(key.toBytes());
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return modifier != NO_MODIFIER;
  }

  @Override
  public Number loadKey(TupleReader in, int modifier) {
    if (modifier != NO_MODIFIER) {
      return load(in, modifier);
    }
    var key = new TupleReader(in.bytes());
    long rank = key.integer();
    if (Math.abs(rank) > 1) {
      return rank == 3 ? Double.NaN : rank * Double.POSITIVE_INFINITY;
    }
    long exponent = rank * key.integer();
    byte[] rest = key.rest();
    var digits = new StringBuilder("0.");
    for (int i = 0; i < rest.length - (rank < 0 ? 1 : 0); i++) {
      digits.append((char) (rank < 0 ? '0' + '9' - rest[i] : rest[i]));
    }
    var magnitude = new BigDecimal(digits + "e" + exponent);
    return rank == 0 ? BigDecimal.ZERO : of(rank < 0 ? magnitude.negate() : magnitude);
  }
}
