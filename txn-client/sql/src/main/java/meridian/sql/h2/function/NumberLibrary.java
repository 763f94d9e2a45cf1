package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.acceptingNull;
import static meridian.sql.h2.function.Library.strict;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Collections;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// Functions on numbers.
final class NumberLibrary {
  private static final int POWER_SCALE = 16;

  private NumberLibrary() {}

  static void register() {
    strict("float+", in -> finite(in, in.get(0).getDouble() + in.get(1).getDouble()));
    strict("float-", in -> finite(in, in.get(0).getDouble() - in.get(1).getDouble()));
    strict("float*", in -> finite(in, in.get(0).getDouble() * in.get(1).getDouble()));
    strict("float/", in -> finite(in, in.get(0).getDouble() / divisor(in.get(1)).getDouble()));
    strict("cbrt", in -> Math.cbrt(in.get(0).getDouble()));
    strict(
        "div", in -> in.number(0).divide(divisor(in.get(1)).getBigDecimal(), 0, RoundingMode.DOWN));
    strict("power", NumberLibrary::power);
    strict(
        "width_bucket",
        in ->
            bucket(
                in.number(0).subtract(in.number(1)),
                in.number(2).subtract(in.number(1)),
                in.integer(3)));
    strict("to_hex", in -> Long.toHexString(in.get(0).getLong()));
    strict("to_hex32", in -> Integer.toHexString(in.integer(0)));
    acceptingNull("num_nulls", in -> Collections.frequency(in.values(), ValueNull.INSTANCE));
    acceptingNull(
        "num_nonnulls",
        in -> in.values().size() - Collections.frequency(in.values(), ValueNull.INSTANCE));
  }

  static Value divisor(Value value) {
    if (value.getSignum() == 0 && !Double.isNaN(value.getDouble())) {
      throw DbException.fromUser("22012", "division by zero");
    }
    return value;
  }

  private static double finite(Arguments in, double result) {
    boolean isReal =
        in.get(0).getValueType() == Value.REAL && in.get(1).getValueType() == Value.REAL;
    if (Double.isInfinite(isReal ? (float) result : result)
        && in.values().stream().allMatch(one -> Double.isFinite(one.getDouble()))) {
      throw DbException.fromUser("22003", "value out of range: overflow");
    }
    return result;
  }

  /// A power of NUMERIC. It is decimal if the exponent is a small integer, as in compound interest.
  private static Object power(Arguments in) {
    double exponent = in.get(1).getDouble();
    double estimate = Math.pow(in.get(0).getDouble(), exponent);
    if (Double.isNaN(estimate)) {
      throw DbException.fromUser("2201F", "a negative number has no real power with this exponent");
    }
    if (exponent != Math.rint(exponent)
        || Math.abs(exponent) > 100_000
        || Double.isInfinite(estimate)
        || estimate == 0) {
      return finite(in, estimate);
    }
    return in.number(0)
        .pow((int) exponent, new MathContext(400))
        .setScale(Math.max(POWER_SCALE, in.number(0).scale()), RoundingMode.HALF_UP);
  }

  private static int bucket(BigDecimal offset, BigDecimal width, int count) {
    if (count < 1 || width.signum() == 0) {
      throw DbException.fromUser(
          "2201G", "width_bucket needs two different bounds and a positive count");
    }
    BigDecimal buckets = BigDecimal.valueOf(count);
    return offset
        .multiply(buckets)
        .divide(width, 0, RoundingMode.FLOOR)
        .min(buckets)
        .add(BigDecimal.ONE)
        .max(BigDecimal.ZERO)
        .intValueExact();
  }
}
