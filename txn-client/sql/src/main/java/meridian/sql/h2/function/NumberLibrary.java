package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.acceptingNull;
import static meridian.sql.h2.function.Library.strict;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.Locale;
import meridian.sql.syntax.SqlError;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// Functions on numbers.
final class NumberLibrary {

  private NumberLibrary() {}

  static void register() {
    strict("float+", in -> finite(in, in.get(0).getDouble() + in.get(1).getDouble()));
    strict("float-", in -> finite(in, in.get(0).getDouble() - in.get(1).getDouble()));
    strict("float*", in -> finite(in, in.get(0).getDouble() * in.get(1).getDouble()));
    strict("float/", in -> finite(in, in.get(0).getDouble() / divisor(in.get(1)).getDouble()));
    strict("in_range", in -> DecimalMath.inRange(in.get(0)));
    strict("float_to_whole", in -> FloatConversions.toWhole(in.get(0)));
    strict("float_to_real", in -> FloatConversions.toReal(in.get(0)));
    strict(
        "statistical_input",
        in -> {
          if (!Double.isFinite(in.get(0).getDouble())) {
            throw SqlError.unsupported(
                "NaN or Infinity in a statistical aggregate", "exclude such values with WHERE");
          }
          return in.get(0);
        });
    strict("cbrt", in -> Math.cbrt(in.get(0).getDouble()));
    strict(
        "div", in -> in.number(0).divide(divisor(in.get(1)).getBigDecimal(), 0, RoundingMode.DOWN));
    strict("float_exp", in -> finite(in, Math.exp(in.get(0).getDouble())));
    strict("float_pow", NumberLibrary::floatPower);
    strict(
        "power",
        in -> areFinite(in) ? DecimalMath.power(in.number(0), in.number(1)) : floatPower(in));
    strict(
        "exp",
        in -> areFinite(in) ? DecimalMath.exp(in.number(0)) : Math.exp(in.get(0).getDouble()));
    strict("sqrt", in -> DecimalMath.sqrt(in.number(0)));
    strict("ln", in -> DecimalMath.ln(in.number(0)));
    strict(
        "log",
        in ->
            in.has(1)
                ? DecimalMath.log(in.number(0), in.number(1))
                : DecimalMath.log(BigDecimal.TEN, in.number(0)));
    strict("scientific", in -> scientific(in.get(0).getBigDecimal(), in.integer(1)));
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
        in.has(1)
            && in.get(0).getValueType() == Value.REAL
            && in.get(1).getValueType() == Value.REAL;
    if (Double.isInfinite(isReal ? (float) result : result)
        && in.values().stream().allMatch(one -> Double.isFinite(one.getDouble()))) {
      throw DbException.fromUser("22003", "value out of range: overflow");
    }
    return result;
  }

  private static boolean areFinite(Arguments in) {
    return in.values().stream().noneMatch(one -> one.getString().matches("NaN|-?Infinity"));
  }

  private static double floatPower(Arguments in) {
    double base = in.get(0).getDouble();
    double exponent = in.get(1).getDouble();
    if ((base == 0 && exponent < 0) || (base < 0 && Math.abs(exponent % 1) > 0)) {
      throw DecimalMath.undefinedPower();
    }
    // Java has NaN where C has 1.
    return base == 1 || (base == -1 && Double.isInfinite(exponent))
        ? 1
        : finite(in, Math.pow(base, exponent));
  }

  /// TO_CHAR with EEEE.
  private static String scientific(BigDecimal number, int places) {
    BigDecimal rounded = number.round(new MathContext(places + 1));
    int exponent = number.signum() == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
    return String.format(
        Locale.ROOT, "% ." + places + "fe%+03d", rounded.scaleByPowerOfTen(-exponent), exponent);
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
