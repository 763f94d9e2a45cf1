package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;

import java.util.List;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// The arithmetic, casts and mathematical functions of `real` and `double precision`.
///
/// A finite operand never gives an infinite result, and a product or quotient of nonzero operands
/// never gives zero: both are errors.
final class FloatFunctions {
  private static final List<FloatType<?>> TYPES = List.of(FLOAT4, FLOAT8);

  private FloatFunctions() {}

  static void declare(Rows rows) {
    for (FloatType<?> left : TYPES) {
      declare(rows, left);
      for (FloatType<?> right : TYPES) {
        FloatType<?> result = left.equals(right) ? left : FLOAT8;
        declare(rows, left, right, result);
      }
      IntegerType.ALL.forEach(integer -> declareCasts(rows, left, integer));
    }
    rows.cast(IMPLICIT_CAST, FLOAT4).returns(FLOAT8, Float::doubleValue);
    rows.cast(ASSIGNMENT_CAST, FLOAT8)
        .returns(FLOAT4, x -> checked(FLOAT4, x, Double.isInfinite(x), x == 0));

    rows.function("ceil ceiling", FLOAT8).returns(FLOAT8, Math::ceil);
    rows.function("floor", FLOAT8).returns(FLOAT8, Math::floor);
    rows.function("round", FLOAT8).returns(FLOAT8, Math::rint);
    rows.function("trunc", FLOAT8).returns(FLOAT8, x -> x < 0 ? Math.ceil(x) : Math.floor(x));
    rows.function("sign", FLOAT8).returns(FLOAT8, x -> x > 0 ? 1.0 : x < 0 ? -1.0 : 0.0);
    rows.function("sqrt", FLOAT8).returns(FLOAT8, FloatFunctions::sqrt);
    rows.operator("|/", FLOAT8).returns(FLOAT8, FloatFunctions::sqrt);
    rows.function("cbrt", FLOAT8).returns(FLOAT8, StrictMath::cbrt);
    rows.operator("||/", FLOAT8).returns(FLOAT8, StrictMath::cbrt);
    rows.function("power pow", FLOAT8, FLOAT8).returns(FLOAT8, FloatFunctions::power);
    rows.operator("^", FLOAT8, FLOAT8).returns(FLOAT8, FloatFunctions::power);
    rows.function("exp", FLOAT8)
        .returns(FLOAT8, x -> checked(FLOAT8, Elementary.exp(x), x.isInfinite(), x.isInfinite()));
    rows.function("ln", FLOAT8).returns(FLOAT8, x -> Elementary.ln(logarithmArgument(x)));
    rows.function("log log10", FLOAT8).returns(FLOAT8, x -> Elementary.log10(logarithmArgument(x)));
    rows.function("pi").computes(FLOAT8, _ -> Math.PI);
    rows.function("degrees", FLOAT8).returns(FLOAT8, x -> divide(FLOAT8, x, Math.PI / 180));
    rows.function("radians", FLOAT8).returns(FLOAT8, x -> multiply(FLOAT8, x, Math.PI / 180));
    rows.function("sin", FLOAT8).returns(FLOAT8, x -> Elementary.sin(within(x, Double.MAX_VALUE)));
    rows.function("cos", FLOAT8).returns(FLOAT8, x -> Elementary.cos(within(x, Double.MAX_VALUE)));
    rows.function("tan", FLOAT8).returns(FLOAT8, x -> Elementary.tan(within(x, Double.MAX_VALUE)));
    rows.function("cot", FLOAT8)
        .returns(FLOAT8, x -> 1 / Elementary.tan(within(x, Double.MAX_VALUE)));
    rows.function("asin", FLOAT8).returns(FLOAT8, x -> Elementary.asin(within(x, 1)));
    rows.function("acos", FLOAT8).returns(FLOAT8, x -> Elementary.acos(within(x, 1)));
    rows.function("atan", FLOAT8).returns(FLOAT8, x -> Elementary.atan2(x, 1));
    rows.function("atan2", FLOAT8, FLOAT8).returns(FLOAT8, Elementary::atan2);
    rows.function("sinh", FLOAT8).returns(FLOAT8, StrictMath::sinh);
    rows.function("cosh", FLOAT8).returns(FLOAT8, StrictMath::cosh);
    rows.function("tanh", FLOAT8).returns(FLOAT8, StrictMath::tanh);
    rows.function("asinh", FLOAT8).returns(FLOAT8, Hyperbolic::asinh);
    rows.function("acosh", FLOAT8).returns(FLOAT8, Hyperbolic::acosh);
    rows.function("atanh", FLOAT8).returns(FLOAT8, x -> Hyperbolic.atanh(within(x, 1)));
    rows.function("width_bucket", FLOAT8, FLOAT8, FLOAT8, INT4)
        .computes(INT4, FloatFunctions::widthBucket);
    rows.function("random")
        .computes(FLOAT8, call -> call.context().random().nextDouble())
        .volatility(Overload.Volatility.VOLATILE);
  }

  private static <T extends Number> void declare(Rows rows, FloatType<T> type) {
    rows.operator("+", type).returns(type, x -> x);
    rows.operator("-", type).returns(type, x -> type.of(-x.doubleValue()));
    rows.operator("@", type).returns(type, x -> type.of(Math.abs(x.doubleValue())));
    rows.function("abs", type).returns(type, x -> type.of(Math.abs(x.doubleValue())));
    rows.function("sum", type).reduces((a, b) -> add(type, a.doubleValue(), b.doubleValue()));
    rows.minAndMax(type);
  }

  /// A double has enough digits that rounding its result to a real equals computing with reals.
  private static <A extends Number, B extends Number, R extends Number> void declare(
      Rows rows, FloatType<A> left, FloatType<B> right, FloatType<R> result) {
    rows.comparisons(left, right, (a, b) -> FloatType.compare(a.doubleValue(), b.doubleValue()));
    rows.operator("+", left, right)
        .returns(result, (a, b) -> add(result, a.doubleValue(), b.doubleValue()));
    rows.operator("-", left, right)
        .returns(result, (a, b) -> add(result, a.doubleValue(), -b.doubleValue()));
    rows.operator("*", left, right)
        .returns(result, (a, b) -> multiply(result, a.doubleValue(), b.doubleValue()));
    rows.operator("/", left, right)
        .returns(result, (a, b) -> divide(result, a.doubleValue(), b.doubleValue()));
  }

  private static <F extends Number, I extends Number> void declareCasts(
      Rows rows, FloatType<F> type, IntegerType<I> integer) {
    boolean isSingle = type.equals(FLOAT4);
    rows.cast(IMPLICIT_CAST, integer)
        .returns(type, n -> type.of(isSingle ? (double) n.floatValue() : n.doubleValue()));
    rows.cast(ASSIGNMENT_CAST, type)
        .returns(
            integer,
            x -> {
              double whole = Math.rint(x.doubleValue());
              if (!(whole >= -0x1p63 && whole < 0x1p63)) {
                throw integer.outOfRange();
              }
              return integer.of((long) whole);
            });
  }

  private static <T extends Number> T add(FloatType<T> type, double a, double b) {
    return checked(type, a + b, Double.isInfinite(a) || Double.isInfinite(b), true);
  }

  private static <T extends Number> T multiply(FloatType<T> type, double a, double b) {
    return checked(type, a * b, Double.isInfinite(a) || Double.isInfinite(b), a == 0 || b == 0);
  }

  private static <T extends Number> T divide(FloatType<T> type, double a, double b) {
    if (b == 0 && !Double.isNaN(a)) {
      throw IntegerFunctions.divisionByZero();
    }
    return checked(type, a / b, Double.isInfinite(a), a == 0 || Double.isInfinite(b));
  }

  private static <T extends Number> T checked(
      FloatType<T> type, double exact, boolean mayBeInfinite, boolean mayBeZero) {
    T result = type.of(exact);
    if (Double.isInfinite(result.doubleValue()) && !mayBeInfinite) {
      throw FloatType.overflow();
    }
    if (result.doubleValue() == 0 && !mayBeZero) {
      throw FloatType.underflow();
    }
    return result;
  }

  static double sqrt(double x) {
    if (x < 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION.error(
          "cannot take square root of a negative number");
    }
    return Math.sqrt(x);
  }

  static double power(double base, double exponent) {
    if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
      return 1;
    }
    if (!Double.isNaN(exponent)) {
      checkPower(Math.signum(base), Math.signum(exponent), Math.rint(exponent) == exponent);
    }
    boolean isExtreme = Double.isInfinite(base) || Double.isInfinite(exponent);
    return checked(FLOAT8, Elementary.power(base, exponent), isExtreme, isExtreme || base == 0);
  }

  static void checkPower(double signOfBase, double signOfExponent, boolean isWhole) {
    if (signOfBase == 0 && signOfExponent < 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION.error(
          "zero raised to a negative power is undefined");
    }
    if (signOfBase < 0 && !isWhole) {
      throw SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION.error(
          "a negative number raised to a non-integer power yields a complex result");
    }
  }

  static double logarithmArgument(double x) {
    if (x <= 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_LOGARITHM.error(
          "cannot take logarithm of %s", x == 0 ? "zero" : "a negative number");
    }
    return x;
  }

  private static double within(double x, double limit) {
    if (Math.abs(x) > limit) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("input is out of range");
    }
    return x;
  }

  private static int widthBucket(Call call) {
    double x = call.get(0, FLOAT8);
    double first = call.get(1, FLOAT8);
    double last = call.get(2, FLOAT8);
    int count = call.get(3, INT4);
    checkBuckets(
        count > 0
            && !Double.isNaN(x)
            && Double.isFinite(first)
            && Double.isFinite(last)
            && first != last);
    if (first < last ? x < first : x > first) {
      return 0;
    }
    if (first < last ? x >= last : x <= last) {
      return INT4.of(count + 1L);
    }
    double bucket = count * Math.abs(x - first) / Math.abs(last - first) + 1;
    if (!(bucket <= Integer.MAX_VALUE)) {
      throw SqlError.unsupported(
          "width_bucket with bounds this far apart", "cast the arguments to numeric");
    }
    return (int) bucket;
  }

  static void checkBuckets(boolean isValid) {
    if (!isValid) {
      throw SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET_FUNCTION.error(
          "width_bucket needs a number, two different finite bounds and a positive count");
    }
  }
}
