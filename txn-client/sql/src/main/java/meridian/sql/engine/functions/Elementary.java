package meridian.sql.engine.functions;

import java.util.function.DoubleUnaryOperator;

/// The elementary functions of doubles, rounded to the nearest result.
///
/// [Math] may give other bits on another machine, which an index or a check cannot tolerate.
/// [StrictMath] is reproducible, but often misses the nearest result, even for `exp(1)`, while the
/// C library under PostgreSQL nearly always finds it. So ordinary arguments are computed here with
/// about 100 bits, and `StrictMath` decides the special cases.
final class Elementary {
  /// A number that is the unevaluated sum of two doubles.
  private record Wide(double high, double low) {
    static Wide of(double x) {
      return new Wide(x, 0);
    }

    static Wide sum(double a, double b) {
      double sum = a + b;
      double ofB = sum - a;
      return new Wide(sum, (a - (sum - ofB)) + (b - ofB));
    }

    Wide plus(Wide other) {
      Wide rough = sum(high, other.high);
      return sum(rough.high, rough.low + low + other.low);
    }

    Wide minus(Wide other) {
      return plus(other.negated());
    }

    Wide negated() {
      return new Wide(-high, -low);
    }

    Wide times(Wide other) {
      double product = high * other.high;
      return sum(
          product, Math.fma(high, other.high, -product) + high * other.low + low * other.high);
    }

    Wide times(double factor) {
      return times(of(factor));
    }

    Wide over(Wide divisor) {
      double quotient = high / divisor.high;
      return sum(quotient, minus(divisor.times(quotient)).high / divisor.high);
    }

    Wide scaled(int exponent) {
      return new Wide(Math.scalb(high, exponent), Math.scalb(low, exponent));
    }
  }

  private static final Wide ONE = Wide.of(1);
  private static final Wide LN_2 = new Wide(0x1.62e42fefa39efp-1, 0x1.abc9e3b39803fp-56);
  private static final Wide LN_10 = wideLn(10);

  /// Three doubles whose sum is π/2.
  private static final double[] HALF_PI = {
    0x1.921fb54442d18p0, 0x1.1a62633145c07p-54, -0x1.f1976b7ed8fbcp-110
  };

  private Elementary() {}

  static double exp(double x) {
    return refined(StrictMath.exp(x), _ -> wideExp(Wide.of(x)).high);
  }

  static double ln(double x) {
    return refined(StrictMath.log(x), _ -> wideLn(x).high);
  }

  static double log10(double x) {
    return refined(StrictMath.log10(x), _ -> wideLn(x).over(LN_10).high);
  }

  static double power(double base, double exponent) {
    double rough = StrictMath.pow(base, exponent);
    return exponent == 0 || exponent == 2
        ? rough
        : refined(
            rough, _ -> Math.copySign(wideExp(wideLn(Math.abs(base)).times(exponent)).high, rough));
  }

  static double sin(double x) {
    return refined(StrictMath.sin(x), rough -> isReducible(x) ? wideSin(x, 0).high : rough);
  }

  static double cos(double x) {
    return refined(StrictMath.cos(x), rough -> isReducible(x) ? wideSin(x, 1).high : rough);
  }

  static double tan(double x) {
    return refined(
        StrictMath.tan(x),
        rough -> isReducible(x) ? wideSin(x, 0).over(wideSin(x, 1)).high : rough);
  }

  // The inverse functions improve a rough angle by one step of Newton's method.

  static double asin(double x) {
    return refined(
        StrictMath.asin(x),
        a -> Math.abs(x) == 1 ? a : a + Wide.of(x).minus(wideSin(a, 0)).high / wideSin(a, 1).high);
  }

  static double acos(double x) {
    return refined(
        StrictMath.acos(x),
        a -> Math.abs(x) == 1 ? a : a + wideSin(a, 1).minus(Wide.of(x)).high / wideSin(a, 0).high);
  }

  static double atan2(double y, double x) {
    return refined(
        StrictMath.atan2(y, x),
        a -> {
          int scale = -Math.getExponent(Math.max(Math.abs(x), Math.abs(y)));
          double across = Math.scalb(x, scale);
          double up = Math.scalb(y, scale);
          Wide sin = wideSin(a, 0);
          Wide cos = wideSin(a, 1);
          return a
              + cos.times(up).minus(sin.times(across)).high / (across * cos.high + up * sin.high);
        });
  }

  /// Keeps a rough result that is extreme or not a number, and otherwise improves it.
  private static double refined(double rough, DoubleUnaryOperator improve) {
    double result =
        Math.abs(rough) > 0x1p-900 && Math.abs(rough) < Double.MAX_VALUE
            ? improve.applyAsDouble(rough)
            : rough;
    return Double.isFinite(result) ? result : rough;
  }

  private static Wide wideExp(Wide x) {
    int exponent = (int) Math.rint(x.high / LN_2.high);
    Wide small = x.minus(LN_2.times(exponent)).scaled(-8);
    // This is e^small - 1, which keeps its precision while it is squared.
    Wide excess = Wide.of(0);
    for (int n = 9; n > 0; n--) {
      excess = excess.plus(ONE).times(small).over(Wide.of(n));
    }
    for (int i = 0; i < 8; i++) {
      excess = excess.times(excess.plus(Wide.of(2)));
    }
    return excess.plus(ONE).scaled(exponent);
  }

  private static Wide wideLn(double x) {
    double distance = x - 1;
    if (Math.abs(distance) < 0x1p-24) {
      Wide square = Wide.of(distance).times(distance);
      return Wide.of(distance)
          .plus(square.times(-0.5))
          .plus(square.times(distance * (1 / 3.0 - distance / 4)));
    }
    int exponent = Math.getExponent(x * 0.75) + 1;
    double mantissa = Math.scalb(x, -exponent);
    double rough = StrictMath.log(mantissa);
    return Wide.of(rough)
        .plus(wideExp(Wide.of(-rough)).times(mantissa).minus(ONE))
        .plus(LN_2.times(exponent));
  }

  private static boolean isReducible(double x) {
    return Math.abs(x) < 0x1p50;
  }

  /// The sine of `x` plus some quarter turns.
  private static Wide wideSin(double x, int quarters) {
    double turns = Math.rint(x / HALF_PI[0]);
    Wide angle = Wide.of(x);
    for (double part : HALF_PI) {
      angle = angle.minus(Wide.of(part).times(turns));
    }
    long quadrant = (long) turns + quarters;
    boolean isSine = quadrant % 2 == 0;
    Wide square = angle.times(angle);
    Wide series = ONE;
    for (int n = isSine ? 23 : 22; n > 1; n -= 2) {
      series = ONE.minus(series.times(square).over(Wide.of(n * (n - 1.0))));
    }
    Wide result = isSine ? series.times(angle) : series;
    return (quadrant & 2) == 0 ? result : result.negated();
  }
}
