package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigInteger;
import java.util.Iterator;
import java.util.function.BinaryOperator;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// The arithmetic of integers. It is computed in 64 bits, and checked against the result's type.
final class IntegerFunctions {
  private IntegerFunctions() {}

  static void declare(Rows rows) {
    for (IntegerType<?> left : IntegerType.ALL) {
      declare(rows, left);
      for (IntegerType<?> right : IntegerType.ALL) {
        IntegerType<?> wider = left.bits() > right.bits() ? left : right;
        declare(rows, left, right, wider);
      }
    }
    declareWide(rows, INT4);
    declareWide(rows, INT8);
    rows.function("to_hex", INT4).returns(TEXT, Integer::toHexString);
    rows.function("to_hex", INT8).returns(TEXT, Long::toHexString);
  }

  private static <T extends Number> void declare(Rows rows, IntegerType<T> type) {
    Body.Unary<T, T> abs = n -> n.longValue() < 0 ? type.of(subtract(0, n.longValue())) : n;
    Body.Binary<T, T, T> mod = (a, b) -> type.wrap(a.longValue() % divisor(b.longValue()));
    rows.operator("+", type).returns(type, n -> n);
    rows.operator("-", type).returns(type, n -> type.of(subtract(0, n.longValue())));
    rows.operator("@", type).returns(type, abs);
    rows.function("abs", type).returns(type, abs);
    rows.operator("%", type, type).returns(type, mod);
    rows.function("mod", type, type).returns(type, mod);

    BinaryOperator<T> and = (a, b) -> type.wrap(a.longValue() & b.longValue());
    BinaryOperator<T> or = (a, b) -> type.wrap(a.longValue() | b.longValue());
    BinaryOperator<T> xor = (a, b) -> type.wrap(a.longValue() ^ b.longValue());
    rows.operator("&", type, type).returns(type, and::apply);
    rows.operator("|", type, type).returns(type, or::apply);
    rows.operator("#", type, type).returns(type, xor::apply);
    rows.function("bit_and", type).reduces(and);
    rows.function("bit_or", type).reduces(or);
    rows.function("bit_xor", type).reduces(xor);
    rows.operator("~", type).returns(type, n -> type.wrap(~n.longValue()));
    // As in C, a smallint is shifted as an integer.
    int mask = (type.equals(INT2) ? INT4 : type).bits() - 1;
    rows.operator("<<", type, INT4)
        .returns(type, (n, by) -> type.wrap(n.longValue() << (by & mask)));
    rows.operator(">>", type, INT4)
        .returns(type, (n, by) -> type.wrap(n.longValue() >> (by & mask)));
    rows.minAndMax(type);
  }

  private static <A extends Number, B extends Number, R extends Number> void declare(
      Rows rows, IntegerType<A> left, IntegerType<B> right, IntegerType<R> result) {
    rows.comparisons(left, right, (a, b) -> Long.compare(a.longValue(), b.longValue()));
    rows.operator("+", left, right)
        .returns(result, (a, b) -> result.of(add(a.longValue(), b.longValue())));
    rows.operator("-", left, right)
        .returns(result, (a, b) -> result.of(subtract(a.longValue(), b.longValue())));
    rows.operator("*", left, right)
        .returns(result, (a, b) -> result.of(multiply(a.longValue(), b.longValue())));
    rows.operator("/", left, right)
        .returns(result, (a, b) -> result.of(divide(a.longValue(), b.longValue())));
    if (!left.equals(right)) {
      rows.cast(left.bits() < right.bits() ? IMPLICIT_CAST : ASSIGNMENT_CAST, left)
          .returns(right, n -> right.of(n.longValue()));
    }
  }

  /// Declares what `smallint` lacks.
  private static <T extends Number> void declareWide(Rows rows, IntegerType<T> type) {
    rows.function("gcd", type, type).returns(type, (a, b) -> narrow(type, big(a).gcd(big(b))));
    rows.function("lcm", type, type).returns(type, (a, b) -> narrow(type, lcm(big(a), big(b))));
    rows.function("generate_series", type, type).returnsSet(type, call -> series(type, call));
    rows.function("generate_series", type, type, type).returnsSet(type, call -> series(type, call));
  }

  private static <T extends Number> Iterator<T> series(IntegerType<T> type, Call call) {
    long last = call.get(1, type).longValue();
    long step = call.count() > 2 ? call.get(2, type).longValue() : 1;
    if (step == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("step size cannot equal zero");
    }
    return new Iterator<>() {
      private long next = call.get(0, type).longValue();
      private boolean hasWrapped;

      @Override
      public boolean hasNext() {
        return !hasWrapped && (step > 0 ? next <= last : next >= last);
      }

      @Override
      public T next() {
        long current = next;
        next += step;
        hasWrapped = (next < current) != (step < 0);
        return type.wrap(current);
      }
    };
  }

  static long add(long a, long b) {
    long sum = a + b;
    return checked(sum, ((a ^ sum) & (b ^ sum)) >= 0);
  }

  private static long subtract(long a, long b) {
    long difference = a - b;
    return checked(difference, ((a ^ b) & (a ^ difference)) >= 0);
  }

  private static long multiply(long a, long b) {
    long product = a * b;
    return checked(product, Math.multiplyHigh(a, b) == product >> 63);
  }

  private static long divide(long a, long b) {
    return b == -1 ? subtract(0, a) : a / divisor(b);
  }

  private static long checked(long result, boolean isExact) {
    if (!isExact) {
      throw INT8.outOfRange();
    }
    return result;
  }

  private static long divisor(long n) {
    if (n == 0) {
      throw divisionByZero();
    }
    return n;
  }

  static SqlError divisionByZero() {
    return SqlState.DIVISION_BY_ZERO.error("division by zero");
  }

  static BigInteger lcm(BigInteger a, BigInteger b) {
    return a.signum() == 0 ? a : a.divide(a.gcd(b)).multiply(b).abs();
  }

  private static BigInteger big(Number n) {
    return BigInteger.valueOf(n.longValue());
  }

  static <T extends Number> T narrow(IntegerType<T> type, BigInteger n) {
    if (n.bitLength() >= type.bits()) {
      throw type.outOfRange();
    }
    return type.wrap(n.longValue());
  }
}
