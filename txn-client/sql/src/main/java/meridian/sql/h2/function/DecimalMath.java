package meridian.sql.h2.function;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.Function;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.NumberRange;
import org.h2.message.DbException;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueDecfloat;

/// Powers and logarithms of NUMERIC. A result has at least 16 significant digits, and at least the
/// decimal places of its operand.
public final class DecimalMath {
  private static final int SIGNIFICANT = 16;
  private static final int GUARD_DIGITS = 15;

  /// Bounds the work, which cannot be cancelled. It applies to each side of the point.
  private static final int DIGITS_MAX = 1_000;

  private DecimalMath() {}

  /// Returns a value, unless it is a decimal or a text beyond the [NumberRange].
  public static Value inRange(Value value) {
    try {
      if (value instanceof ValueDecfloat number && number.isFinite()) {
        NumberRange.check(number.getBigDecimal());
      } else if (DataType.isCharacterStringType(value.getValueType())) {
        NumberRange.check(value.getString());
      }
      return value;
    } catch (SqlError beyond) {
      throw DbException.fromUser(beyond.state(), beyond.getMessage());
    }
  }

  static BigDecimal sqrt(BigDecimal x) {
    if (x.signum() < 0) {
      throw DbException.fromUser("2201F", "cannot take square root of a negative number");
    }
    return x.signum() == 0
        ? x
        : rounded(log10(x) / 2, x.scale(), digits -> x.round(digits).sqrt(digits));
  }

  static BigDecimal exp(BigDecimal x) {
    return rounded(x.doubleValue() / Math.log(10), x.scale(), digits -> exp(x, digits));
  }

  static BigDecimal ln(BigDecimal x) {
    return rounded(
        0,
        Math.max(0, -magnitude(x.subtract(BigDecimal.ONE))) + Math.max(SIGNIFICANT, x.scale()),
        digits -> ln(x, digits));
  }

  static BigDecimal log(BigDecimal base, BigDecimal x) {
    if (base.compareTo(BigDecimal.ONE) == 0) {
      throw DbException.fromUser("22012", "division by zero");
    }
    int places =
        Math.max(0, -magnitude(x.subtract(BigDecimal.ONE))) + Math.max(SIGNIFICANT, x.scale());
    return rounded(
        Math.max(0, -2 * magnitude(base.subtract(BigDecimal.ONE))),
        places,
        digits -> ln(x, digits).divide(ln(base, digits), digits));
  }

  static BigDecimal power(BigDecimal base, BigDecimal exponent) {
    boolean isWhole = exponent.stripTrailingZeros().scale() <= 0;
    if ((base.signum() == 0 && exponent.signum() < 0) || (base.signum() < 0 && !isWhole)) {
      throw undefinedPower();
    }
    if (base.signum() == 0) {
      return exponent.signum() == 0 ? BigDecimal.ONE : base;
    }
    int exponentDigits = Math.max(0, checked(magnitude(exponent)));
    double size =
        ln(base.abs(), new MathContext(GUARD_DIGITS + exponentDigits))
                .multiply(exponent)
                .doubleValue()
            / Math.log(10);
    BigDecimal result =
        rounded(
            size,
            Math.max(isWhole ? SIGNIFICANT : exponent.scale(), base.scale()),
            digits ->
                isWhole && exponentDigits < 9
                    ? base.abs().pow(exponent.intValue(), digits)
                    : exp(
                        ln(base.abs(), new MathContext(digits.getPrecision() + exponentDigits))
                            .multiply(exponent),
                        digits));
    return base.signum() < 0 && exponent.toBigInteger().testBit(0) ? result.negate() : result;
  }

  static DbException undefinedPower() {
    return DbException.fromUser(
        "2201F", "zero has no negative power, and a negative number no fractional one");
  }

  /// @param size the approximate decimal logarithm of the result
  private static BigDecimal rounded(
      double size, int places, Function<MathContext, BigDecimal> compute) {
    if (size < -DIGITS_MAX - 1) {
      return BigDecimal.ZERO;
    }
    int whole = checked((int) size);
    int scale = Math.clamp(Math.max(SIGNIFICANT - whole, places), 0, DIGITS_MAX);
    return compute
        .apply(new MathContext(whole + scale + GUARD_DIGITS))
        .setScale(scale, RoundingMode.HALF_UP);
  }

  private static int checked(int digits) {
    if (digits > DIGITS_MAX) {
      throw DbException.fromUser(
          "22003", "a power or logarithm would need more than " + DIGITS_MAX + " digits");
    }
    return digits;
  }

  private static int magnitude(BigDecimal x) {
    return x.signum() == 0 ? 0 : x.precision() - x.scale();
  }

  private static double log10(BigDecimal x) {
    return magnitude(x) + Math.log10(x.scaleByPowerOfTen(-magnitude(x)).doubleValue());
  }

  /// Sums Taylor's series for a small fraction of `x`, and raises the sum to the matching power.
  private static BigDecimal exp(BigDecimal x, MathContext wanted) {
    var digits = new MathContext(wanted.getPrecision() + GUARD_DIGITS);
    int parts = 64 * (1 + x.abs().intValue());
    BigDecimal small = x.divide(BigDecimal.valueOf(parts), digits);
    BigDecimal sum = BigDecimal.ONE;
    BigDecimal term = small;
    for (int n = 2; term.signum() != 0 && magnitude(term) > -digits.getPrecision(); n++) {
      sum = sum.add(term, digits);
      term = term.multiply(small).divide(BigDecimal.valueOf(n), digits);
    }
    return sum.pow(parts, digits);
  }

  /// Newton's method, which doubles the correct digits in each step.
  private static BigDecimal ln(BigDecimal x, MathContext digits) {
    if (x.signum() <= 0) {
      throw DbException.fromUser("2201E", "cannot take logarithm of zero or a negative number");
    }
    BigDecimal y = BigDecimal.valueOf(log10(x) * Math.log(10));
    for (int correct = 10; correct < digits.getPrecision(); correct *= 2) {
      y = y.add(x.divide(exp(y, digits), digits).subtract(BigDecimal.ONE), digits);
    }
    return y;
  }
}
