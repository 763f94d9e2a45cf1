package meridian.sql.engine.upgrade.kept;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.SqlState;

/// Quotients and powers of `numeric`, which had other numbers of digits than PostgreSQL's.
public final class FormerNumbers {
  private static final int POWER_DIGITS = 16;
  private static final int PLACES_MAX = 1_000;

  private FormerNumbers() {}

  /// Divides numbers of declared scales, to a fixed number of decimal places.
  public static Number divide(Number dividend, Number divisor, int places) {
    requireDivisor(divisor, places);
    return dividend instanceof BigDecimal a && divisor instanceof BigDecimal b
        ? shortest(a.divide(b, places, RoundingMode.HALF_DOWN))
        : ofInfinities(dividend, divisor);
  }

  /// Divides numbers of `digits` significant digits, to one more digit.
  public static Number quotient(Number dividend, Number divisor, int digits) {
    requireDivisor(divisor, digits);
    if (!(dividend instanceof BigDecimal exact && divisor instanceof BigDecimal exactDivisor)) {
      return ofInfinities(dividend, divisor);
    }
    BigDecimal a = exact.round(new MathContext(digits));
    BigDecimal b = exactDivisor.round(new MathContext(digits));
    int places = a.scale() - a.precision() + b.precision() - b.scale() + digits + 1;
    return shortest(a.divide(b, places, RoundingMode.HALF_DOWN).round(new MathContext(digits + 1)));
  }

  /// Rounds a power that has been computed to more digits.
  public static Number roundPower(Number power, Number base, Number exponent) {
    if (!(power instanceof BigDecimal result
        && result.signum() != 0
        && base instanceof BigDecimal x
        && exponent instanceof BigDecimal y)) {
      return power;
    }
    int magnitude = result.precision() - result.scale();
    int whole =
        (int) (magnitude + Math.log10(result.abs().scaleByPowerOfTen(-magnitude).doubleValue()));
    int places = Math.max(shortest(y).scale() == 0 ? POWER_DIGITS : y.scale(), x.scale());
    return shortest(
        result.setScale(
            Math.clamp(Math.max(POWER_DIGITS - whole, places), 0, PLACES_MAX),
            RoundingMode.HALF_UP));
  }

  private static void requireDivisor(Number divisor, int digits) {
    if (digits < 0 || digits > NumericType.SCALE_MAX) {
      throw NumericType.overflow();
    }
    if (divisor instanceof BigDecimal finite && finite.signum() == 0) {
      throw SqlState.DIVISION_BY_ZERO.error("division by zero");
    }
  }

  private static Number ofInfinities(Number dividend, Number divisor) {
    double quotient = dividend.doubleValue() / divisor.doubleValue();
    return Double.isFinite(quotient) ? BigDecimal.ZERO : (Number) quotient;
  }

  private static BigDecimal shortest(BigDecimal number) {
    return NumericType.of(number.stripTrailingZeros());
  }
}
