package meridian.sql.engine.functions;

import static java.math.BigDecimal.ONE;
import static java.math.RoundingMode.HALF_UP;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import meridian.sql.engine.types.NumericType;

/// The operations on finite numerics whose result is not exact.
///
/// PostgreSQL gives such a result about 16 significant digits, and no fewer decimal places than its
/// operands have. It estimates the result's size from digits of base 10,000, so the same estimates
/// are made here. The value itself is computed with extra digits, and then rounded.
final class Decimals {
  private static final int SIGNIFICANT = 16;
  private static final int PLACES_MAX = 1_000;
  private static final int GROUP_DIGITS = 4;
  private static final int GUARD_DIGITS = 20;
  private static final double LOG10_E = 0.434294481903252;

  /// The exponential function overflows or vanishes beyond this argument.
  private static final int EXPONENT_MAX = 6_000;

  private Decimals() {}

  static BigDecimal multiply(BigDecimal a, BigDecimal b) {
    BigDecimal product = a.multiply(b);
    return product.scale() > NumericType.SCALE_MAX
        ? product.setScale(NumericType.SCALE_MAX, HALF_UP)
        : product;
  }

  static BigDecimal divide(BigDecimal a, BigDecimal b) {
    int weight = weight(a) - weight(divisor(b)) - (leading(a, 0) <= leading(b, 0) ? 1 : 0);
    return a.divide(b, places(weight * GROUP_DIGITS, a, b), HALF_UP);
  }

  static BigDecimal divisor(BigDecimal x) {
    if (x.signum() == 0) {
      throw IntegerFunctions.divisionByZero();
    }
    return x;
  }

  static boolean isWhole(BigDecimal x) {
    return x.setScale(0, RoundingMode.DOWN).compareTo(x) == 0;
  }

  static BigDecimal sqrt(BigDecimal x) {
    FloatFunctions.sqrt(x.signum());
    return sqrt(x, places((weight(x) + 1) * GROUP_DIGITS / 2 - 1, x, x));
  }

  static BigDecimal sqrt(BigDecimal x, int places) {
    BigInteger root = x.movePointRight(2 * places + 2).toBigInteger().sqrt();
    return new BigDecimal(root, places + 1).setScale(places, HALF_UP);
  }

  static BigDecimal exp(BigDecimal x) {
    int digits = (int) Math.clamp(x.doubleValue() * LOG10_E, -2 * PLACES_MAX, 2 * PLACES_MAX);
    return exp(x, places(digits, x, x));
  }

  static BigDecimal ln(BigDecimal x) {
    int places = places(digitsOfLn(x), x, x);
    return ln(x, places + GUARD_DIGITS).setScale(places, HALF_UP);
  }

  static BigDecimal log(BigDecimal base, BigDecimal x) {
    int ofBase = digitsOfLn(base);
    int digits = digitsOfLn(x) - ofBase;
    int places = places(digits, base, x);
    int working = places + Math.max(0, digits) + Math.max(0, -ofBase) + GUARD_DIGITS;
    return ln(x, working).divide(divisor(ln(base, working)), places, HALF_UP);
  }

  static BigDecimal power(BigDecimal base, BigDecimal exponent) {
    boolean isWhole = isWhole(exponent);
    FloatFunctions.checkPower(base.signum(), exponent.signum(), isWhole);
    if (isWhole && exponent.toBigInteger().bitLength() < Integer.SIZE) {
      return power(base, exponent.intValue(), places(0, base, base));
    }
    if (base.signum() == 0) {
      return BigDecimal.ZERO.setScale(SIGNIFICANT);
    }
    BigDecimal size = base.abs();
    int rough = Math.max(0, 8 - digitsOfLn(size));
    double logarithm =
        ln(size, rough + GUARD_DIGITS)
            .setScale(rough, HALF_UP)
            .multiply(exponent)
            .setScale(rough, HALF_UP)
            .doubleValue();
    if (Math.abs(logarithm) > EXPONENT_MAX + 20) {
      return vanished(logarithm, PLACES_MAX);
    }
    int digits = (int) (logarithm * LOG10_E);
    int places = places(digits, base, exponent);
    int working = places + Math.max(0, digits) + Math.max(0, magnitude(exponent)) + GUARD_DIGITS;
    BigDecimal result = exp(ln(size, working).multiply(exponent), places);
    return base.signum() < 0 && exponent.toBigInteger().testBit(0) ? result.negate() : result;
  }

  private static BigDecimal power(BigDecimal base, int exponent, int places) {
    if (exponent == 0 || base.signum() == 0) {
      return BigDecimal.valueOf(exponent == 0 ? 1 : 0).setScale(places);
    }
    double digits = exponent * log10(base.abs());
    if (digits > NumericType.INTEGER_DIGITS_MAX + 1 || digits < -places - 2) {
      return vanished(digits, places);
    }
    var working = new MathContext(places + Math.max(0, (int) digits) + 2 * GUARD_DIGITS);
    BigDecimal result = ONE;
    for (int bit = Long.SIZE - Long.numberOfLeadingZeros(Math.abs((long) exponent)) - 1;
        bit >= 0;
        bit--) {
      result = result.multiply(result, working);
      result =
          (Math.abs((long) exponent) >> bit & 1) == 0 ? result : result.multiply(base, working);
    }
    return exponent < 0 ? ONE.divide(result, places, HALF_UP) : result.setScale(places, HALF_UP);
  }

  /// Returns the result of a power whose logarithm is too far from zero.
  private static BigDecimal vanished(double logarithm, int places) {
    if (logarithm > 0) {
      throw NumericType.overflow();
    }
    return BigDecimal.ZERO.setScale(places);
  }

  /// Sums the Taylor series for a small fraction of `x`, and squares the sum back.
  private static BigDecimal exp(BigDecimal x, int places) {
    double size = x.doubleValue();
    if (Math.abs(size) >= EXPONENT_MAX) {
      return vanished(size, places);
    }
    int halvings = Math.max(0, Math.getExponent(size) + 8);
    var working =
        new MathContext(places + Math.max(0, (int) (size * LOG10_E)) + halvings + GUARD_DIGITS);
    BigDecimal fraction = x.divide(BigDecimal.TWO.pow(halvings), working);
    BigDecimal sum = ONE;
    BigDecimal term = fraction;
    for (int n = 2; term.signum() != 0 && magnitude(term) > -working.getPrecision(); n++) {
      sum = sum.add(term, working);
      term = term.multiply(fraction, working).divide(BigDecimal.valueOf(n), working);
    }
    for (int i = 0; i < halvings; i++) {
      sum = sum.multiply(sum, working);
    }
    return sum.setScale(places, HALF_UP);
  }

  /// Returns the logarithm with an error below the given decimal place, by Halley's method.
  private static BigDecimal ln(BigDecimal x, int places) {
    FloatFunctions.logarithmArgument(x.signum());
    int shift = magnitude(x);
    if (Math.abs(shift) > 1) {
      return ln(x.scaleByPowerOfTen(-shift), places)
          .add(ln(BigDecimal.TEN, places + 6).multiply(BigDecimal.valueOf(shift)));
    }
    BigDecimal y = BigDecimal.valueOf(StrictMath.log(x.doubleValue()));
    // Each step nearly triples the number of correct places.
    for (int correct = 13; correct < places; ) {
      correct = Math.min(places, 5 * correct / 2);
      BigDecimal power = exp(y, correct + 5);
      y =
          y.add(
              x.subtract(power)
                  .multiply(BigDecimal.TWO)
                  .divide(x.add(power), correct + 5, HALF_UP));
    }
    return y;
  }

  /// Estimates the power of ten of the first digit of `ln(x)`.
  private static int digitsOfLn(BigDecimal x) {
    if (x.signum() <= 0) {
      return 0;
    }
    BigDecimal distance = x.subtract(ONE);
    if (distance.abs().compareTo(new BigDecimal("0.1")) <= 0) {
      return distance.signum() == 0 ? 0 : magnitude(distance);
    }
    double logarithm =
        StrictMath.log(leading(x, 1)) + (weight(x) - 1) * GROUP_DIGITS * StrictMath.log(10);
    return (int) StrictMath.log10(Math.abs(logarithm));
  }

  private static double log10(BigDecimal x) {
    return magnitude(x) + StrictMath.log10(x.scaleByPowerOfTen(-magnitude(x)).doubleValue());
  }

  /// The scale for a result that has about this many digits before the point.
  private static int places(int digits, BigDecimal a, BigDecimal b) {
    return Math.min(PLACES_MAX, Math.max(SIGNIFICANT - digits, Math.max(a.scale(), b.scale())));
  }

  /// The power of ten of the first digit.
  private static int magnitude(BigDecimal x) {
    return x.precision() - x.scale() - 1;
  }

  /// The power of 10,000 of the first group of digits.
  private static int weight(BigDecimal x) {
    return x.signum() == 0 ? 0 : Math.floorDiv(magnitude(x), GROUP_DIGITS);
  }

  /// The first group of digits, followed by some more groups.
  private static int leading(BigDecimal x, int more) {
    return x.abs().scaleByPowerOfTen((more - weight(x)) * GROUP_DIGITS).intValue();
  }
}
