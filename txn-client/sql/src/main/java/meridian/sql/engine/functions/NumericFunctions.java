package meridian.sql.engine.functions;

import static java.math.RoundingMode.HALF_UP;
import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Iterator;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.SqlState;

/// The arithmetic and casts of `numeric`. [Decimals] has the rules for the scales of finite
/// results.
///
/// If an operand is NaN or infinite, the result follows the rules of floating-point numbers.
final class NumericFunctions {
  /// The factorial of the next number has too many digits.
  private static final int FACTORIAL_MAX = 32_177;

  private NumericFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(NUMERIC);
    rows.minAndMax(NUMERIC);
    IntegerType.ALL.forEach(integer -> declareCasts(rows, integer));
    declareCasts(rows, FLOAT4);
    declareCasts(rows, FLOAT8);

    rows.operator("+", NUMERIC).returns(NUMERIC, x -> x);
    rows.operator("-", NUMERIC).returns(NUMERIC, unary(BigDecimal::negate, x -> -x));
    rows.operator("@", NUMERIC).returns(NUMERIC, unary(BigDecimal::abs, Math::abs));
    rows.function("abs", NUMERIC).returns(NUMERIC, unary(BigDecimal::abs, Math::abs));
    rows.operator("+", NUMERIC, NUMERIC).returns(NUMERIC, NumericFunctions::add);
    rows.operator("-", NUMERIC, NUMERIC)
        .returns(NUMERIC, binary(BigDecimal::subtract, (a, b) -> a - b));
    rows.operator("*", NUMERIC, NUMERIC)
        .returns(NUMERIC, binary(Decimals::multiply, (a, b) -> a * b));
    rows.operator("/", NUMERIC, NUMERIC)
        .returns(NUMERIC, binary(Decimals::divide, NumericFunctions::divideSpecial));
    rows.function("div", NUMERIC, NUMERIC)
        .returns(
            NUMERIC,
            binary(
                (a, b) -> a.divide(Decimals.divisor(b), 0, RoundingMode.DOWN),
                NumericFunctions::divideSpecial));
    rows.operator("%", NUMERIC, NUMERIC).returns(NUMERIC, NumericFunctions::mod);
    rows.function("mod", NUMERIC, NUMERIC).returns(NUMERIC, NumericFunctions::mod);
    rows.function("gcd", NUMERIC, NUMERIC)
        .returns(NUMERIC, binary(unscaled(BigInteger::gcd), (_, _) -> Double.NaN));
    rows.function("lcm", NUMERIC, NUMERIC)
        .returns(NUMERIC, binary(unscaled(IntegerFunctions::lcm), (_, _) -> Double.NaN));

    rows.function("sign", NUMERIC)
        .returns(NUMERIC, unary(x -> BigDecimal.valueOf(x.signum()), Math::signum));
    rows.function("ceil ceiling", NUMERIC).returns(NUMERIC, x -> round(x, 0, RoundingMode.CEILING));
    rows.function("floor", NUMERIC).returns(NUMERIC, x -> round(x, 0, RoundingMode.FLOOR));
    rows.function("round", NUMERIC).returns(NUMERIC, x -> round(x, 0, HALF_UP));
    rows.function("round", NUMERIC, INT4).returns(NUMERIC, (x, scale) -> round(x, scale, HALF_UP));
    rows.function("trunc", NUMERIC).returns(NUMERIC, x -> round(x, 0, RoundingMode.DOWN));
    rows.function("trunc", NUMERIC, INT4)
        .returns(NUMERIC, (x, scale) -> round(x, scale, RoundingMode.DOWN));
    rows.function("scale", NUMERIC)
        .returns(INT4, x -> x instanceof BigDecimal finite ? finite.scale() : null);
    rows.function("min_scale", NUMERIC)
        .returns(
            INT4,
            x ->
                x instanceof BigDecimal finite
                    ? Math.max(0, finite.stripTrailingZeros().scale())
                    : null);
    rows.function("trim_scale", NUMERIC)
        .returns(NUMERIC, unary(BigDecimal::stripTrailingZeros, x -> x));

    rows.function("sqrt", NUMERIC).returns(NUMERIC, unary(Decimals::sqrt, FloatFunctions::sqrt));
    rows.function("exp", NUMERIC).returns(NUMERIC, unary(Decimals::exp, Math::exp));
    rows.function("ln", NUMERIC)
        .returns(NUMERIC, unary(Decimals::ln, FloatFunctions::logarithmArgument));
    Body.Binary<Number, Number, Number> log = binary(Decimals::log, NumericFunctions::logSpecial);
    rows.function("log", NUMERIC, NUMERIC).returns(NUMERIC, log);
    rows.function("log log10", NUMERIC).returns(NUMERIC, x -> log.apply(BigDecimal.TEN, x));
    rows.function("power pow", NUMERIC, NUMERIC).returns(NUMERIC, NumericFunctions::power);
    rows.operator("^", NUMERIC, NUMERIC).returns(NUMERIC, NumericFunctions::power);
    rows.function("factorial", INT8).returns(NUMERIC, NumericFunctions::factorial);
    rows.function("width_bucket", NUMERIC, NUMERIC, NUMERIC, INT4)
        .computes(INT4, NumericFunctions::widthBucket);
    rows.function("generate_series", NUMERIC, NUMERIC)
        .returnsSet(NUMERIC, NumericFunctions::series);
    rows.function("generate_series", NUMERIC, NUMERIC, NUMERIC)
        .returnsSet(NUMERIC, NumericFunctions::series);
  }

  private static <T extends Number> void declareCasts(Rows rows, IntegerType<T> integer) {
    rows.cast(IMPLICIT_CAST, integer).returns(NUMERIC, n -> BigDecimal.valueOf(n.longValue()));
    rows.cast(ASSIGNMENT_CAST, NUMERIC)
        .returns(
            integer,
            x -> {
              if (!(x instanceof BigDecimal finite)) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot convert %s to %s", x, integer);
              }
              return IntegerFunctions.narrow(integer, finite.setScale(0, HALF_UP).unscaledValue());
            });
  }

  private static <T extends Number> void declareCasts(Rows rows, FloatType<T> type) {
    var digits = new MathContext(type.digits(), RoundingMode.HALF_EVEN);
    rows.cast(ASSIGNMENT_CAST, type)
        .returns(
            NUMERIC,
            x ->
                Double.isFinite(x.doubleValue())
                    ? NumericType.of(new BigDecimal(x.doubleValue(), digits).stripTrailingZeros())
                    : special(x.doubleValue()));
    boolean isSingle = type.equals(FLOAT4);
    rows.cast(IMPLICIT_CAST, NUMERIC)
        .returns(
            type,
            x -> {
              double rounded = isSingle ? x.floatValue() : x.doubleValue();
              if (x instanceof BigDecimal finite
                  && (Double.isInfinite(rounded) || (rounded == 0 && finite.signum() != 0))) {
                throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
                    "the number is out of range for type %s", type);
              }
              return type.of(rounded);
            });
  }

  private static Body.Unary<Number, Number> unary(
      UnaryOperator<BigDecimal> finite, DoubleUnaryOperator special) {
    return x ->
        x instanceof BigDecimal a
            ? NumericType.of(finite.apply(a))
            : special(special.applyAsDouble(x.doubleValue()));
  }

  /// @param special receives the sign in place of a finite operand
  private static Body.Binary<Number, Number, Number> binary(
      BinaryOperator<BigDecimal> finite, DoubleBinaryOperator special) {
    return (x, y) ->
        x instanceof BigDecimal a && y instanceof BigDecimal b
            ? NumericType.of(finite.apply(a, b))
            : special(special.applyAsDouble(sign(x), sign(y)));
  }

  static Number add(Number x, Number y) {
    return x instanceof BigDecimal a && y instanceof BigDecimal b
        ? NumericType.of(a.add(b))
        : special(sign(x) + sign(y));
  }

  private static double sign(Number x) {
    return x instanceof BigDecimal finite ? finite.signum() : x.doubleValue();
  }

  /// Returns the value for NaN, an infinity or a small integer.
  private static Number special(double x) {
    return Double.isFinite(x) ? BigDecimal.valueOf((long) x) : (Number) x;
  }

  private static double divideSpecial(double a, double b) {
    if (b == 0 && !Double.isNaN(a)) {
      throw IntegerFunctions.divisionByZero();
    }
    return a / b;
  }

  private static double logSpecial(double base, double x) {
    if (Double.isNaN(base) || Double.isNaN(x)) {
      return Double.NaN;
    }
    double logarithmOfBase = FloatFunctions.logarithmArgument(base);
    return FloatFunctions.logarithmArgument(x) / logarithmOfBase;
  }

  private static Number mod(Number x, Number y) {
    if (x instanceof BigDecimal a && y instanceof BigDecimal b) {
      return unscaled(BigInteger::remainder).apply(a, Decimals.divisor(b));
    }
    return divideSpecial(sign(x), sign(y)) == 0 ? x : (Number) Double.NaN;
  }

  /// Applies an operation on integers to two numbers, at the larger of their scales.
  private static BinaryOperator<BigDecimal> unscaled(BinaryOperator<BigInteger> operation) {
    return (a, b) -> {
      int scale = Math.max(a.scale(), b.scale());
      return new BigDecimal(
          operation.apply(a.setScale(scale).unscaledValue(), b.setScale(scale).unscaledValue()),
          scale);
    };
  }

  private static Number round(Number x, int scale, RoundingMode mode) {
    if (!(x instanceof BigDecimal finite)) {
      return x;
    }
    // Rounding any further left gives zero too, and would only take longer.
    int least = Math.min(0, finite.scale() - finite.precision() - 1);
    return NumericType.of(finite.setScale(Math.clamp(scale, least, NumericType.SCALE_MAX), mode));
  }

  private static Number power(Number x, Number y) {
    if (x instanceof BigDecimal a && y instanceof BigDecimal b) {
      return NumericType.of(Decimals.power(a, b));
    }
    // Small numbers with the same properties stand for the finite operand.
    double base =
        x instanceof BigDecimal a
            ? a.signum() * Math.pow(2, a.abs().compareTo(BigDecimal.ONE))
            : x.doubleValue();
    double exponent = y.doubleValue();
    if (y instanceof BigDecimal b) {
      exponent = b.signum() * (!Decimals.isWhole(b) ? 0.5 : b.toBigInteger().testBit(0) ? 1 : 2);
    }
    return special(FloatFunctions.power(base, exponent));
  }

  private static Number factorial(long n) {
    if (n < 0 || n > FACTORIAL_MAX) {
      throw n < 0
          ? SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("factorial of a negative number is undefined")
          : NumericType.overflow();
    }
    return new BigDecimal(
        LongStream.rangeClosed(2, n)
            .mapToObj(BigInteger::valueOf)
            .reduce(BigInteger.ONE, BigInteger::multiply));
  }

  private static int widthBucket(Call call) {
    Number x = call.get(0, NUMERIC);
    Number first = call.get(1, NUMERIC);
    Number last = call.get(2, NUMERIC);
    int count = call.get(3, INT4);
    int direction = Integer.signum(NUMERIC.compare(last, first));
    FloatFunctions.checkBuckets(
        count > 0
            && !Double.isNaN(sign(x))
            && first instanceof BigDecimal
            && last instanceof BigDecimal
            && direction != 0);
    if (Integer.signum(NUMERIC.compare(first, x)) == direction) {
      return 0;
    }
    if (Integer.signum(NUMERIC.compare(last, x)) != direction) {
      return INT4.of(count + 1L);
    }
    var start = (BigDecimal) first;
    BigDecimal scaled = ((BigDecimal) x).subtract(start).multiply(BigDecimal.valueOf(count));
    return INT4.of(Decimals.divide(scaled, ((BigDecimal) last).subtract(start)).longValue() + 1);
  }

  private static Iterator<Number> series(Call call) {
    if (!(call.get(0, NUMERIC) instanceof BigDecimal first
        && call.get(1, NUMERIC) instanceof BigDecimal last
        && (call.count() > 2 ? call.get(2, NUMERIC) : BigDecimal.ONE) instanceof BigDecimal step
        && step.signum() != 0)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "generate_series needs finite bounds, and a finite step other than zero");
    }
    return Stream.iterate(first, x -> x.compareTo(last) != step.signum(), step::add)
        .<Number>map(NumericType::of)
        .iterator();
  }
}
