package meridian.sql.engine.functions;

import meridian.sql.engine.types.SqlState;

/// The inverse hyperbolic functions. Each range of arguments has a form of the logarithm that
/// neither overflows nor cancels digits there.
final class Hyperbolic {
  /// Beyond this, adding 1 does not change the square of a number.
  private static final double LARGE = 0x1p28;

  private static final double LN_2 = Elementary.ln(2);

  private Hyperbolic() {}

  static double asinh(double signed) {
    double x = Math.abs(signed);
    if (!Double.isFinite(x) || x < 1 / LARGE) {
      return signed;
    }
    double root = Math.sqrt(x * x + 1);
    double result =
        x > LARGE
            ? Elementary.ln(x) + LN_2
            : x > 2
                ? Elementary.ln(2 * x + 1 / (root + x))
                : StrictMath.log1p(x + x * x / (1 + root));
    return Math.copySign(result, signed);
  }

  static double acosh(double x) {
    if (x < 1) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("input is out of range");
    }
    if (!Double.isFinite(x)) {
      return x;
    }
    if (x >= LARGE) {
      return Elementary.ln(x) + LN_2;
    }
    double excess = x - 1;
    return x > 2
        ? Elementary.ln(2 * x - 1 / (x + Math.sqrt(x * x - 1)))
        : StrictMath.log1p(excess + Math.sqrt(2 * excess + excess * excess));
  }

  static double atanh(double signed) {
    double x = Math.abs(signed);
    if (x < 1 / LARGE) {
      return signed;
    }
    double ratio = x < 0.5 ? 2 * x + 2 * x * x / (1 - x) : 2 * x / (1 - x);
    return Math.copySign(StrictMath.log1p(ratio) / 2, signed);
  }
}
