package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.time.TimeTzType.TIMETZ;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.ByteaType.BYTEA;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneId;
import java.util.Random;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// The functions that PostgreSQL 16 to 18 have added. A call finds one only if it would otherwise
/// fail, so an application's own `uuidv7()` keeps its meaning.
final class LaterFunctions {
  private LaterFunctions() {}

  static void declare(Rows rows) {
    rows.function("any_value", ANYELEMENT).reduces((first, _) -> first);
    rows.minAndMax(BYTEA);

    rows.function("to_bin", INT4).returns(TEXT, Integer::toBinaryString);
    rows.function("to_bin", INT8).returns(TEXT, Long::toBinaryString);
    rows.function("to_oct", INT4).returns(TEXT, Integer::toOctalString);
    rows.function("to_oct", INT8).returns(TEXT, Long::toOctalString);
    rows.function("crc32", BYTEA).returns(INT8, bytes -> checksum(new CRC32(), bytes));
    rows.function("crc32c", BYTEA).returns(INT8, bytes -> checksum(new CRC32C(), bytes));

    // With the C library's locales, folding is lowering.
    rows.function("casefold", TEXT)
        .computes(TEXT, call -> TextFunctions.lower(call.get(0, TEXT), call.isAsciiOnly()));

    declareTimes(rows);
    declareChance(rows);
    ArrayOrders.declare(rows);
    UuidFunctions.declareLater(rows);
    JsonBuilders.declareLater(rows);
  }

  private static long checksum(Checksum sum, byte[] bytes) {
    sum.update(bytes);
    return sum.getValue();
  }

  private static void declareTimes(Rows rows) {
    rows.function("date_add", TIMESTAMPTZ, INTERVAL)
        .stable(TIMESTAMPTZ, (context, time, span) -> time.plus(span, context.zone()));
    rows.function("date_add", TIMESTAMPTZ, INTERVAL, TEXT)
        .returns(TIMESTAMPTZ, (time, span, zone) -> time.plus(span, Zones.of(zone)));
    rows.function("date_subtract", TIMESTAMPTZ, INTERVAL)
        .stable(TIMESTAMPTZ, (context, time, span) -> before(time, span, context.zone()));
    rows.function("date_subtract", TIMESTAMPTZ, INTERVAL, TEXT)
        .returns(TIMESTAMPTZ, (time, span, zone) -> before(time, span, Zones.of(zone)));

    // These are AT LOCAL.
    rows.function("timezone", TIMESTAMP)
        .stable(TIMESTAMPTZ, (context, time) -> time.toUtc(context.zone()));
    rows.function("timezone", TIMESTAMPTZ)
        .stable(TIMESTAMP, (context, time) -> time.toLocal(context.zone()));
    rows.function("timezone", TIMETZ)
        .stable(
            TIMETZ,
            (context, time) ->
                time.atOffset(
                    Zones.offsetAt(context.zone(), Timestamp.of(context.transactionTime()))));
  }

  /// Unlike the operator of release 15, it negates the interval even if the time is infinite.
  private static Timestamp before(Timestamp time, Interval span, ZoneId zone) {
    return time.plus(span.negate(), zone);
  }

  private static void declareChance(Rows rows) {
    rows.function("random", INT4, INT4)
        .computes(INT4, call -> between(call, INT4).intValue())
        .volatility(VOLATILE)
        .named("min", "max");
    rows.function("random", INT8, INT8)
        .computes(INT8, call -> between(call, INT8).longValue())
        .volatility(VOLATILE)
        .named("min", "max");
    rows.function("random", NUMERIC, NUMERIC)
        .computes(NUMERIC, call -> between(call, NUMERIC))
        .volatility(VOLATILE)
        .named("min", "max");
    rows.function("random_normal", FLOAT8, FLOAT8)
        .computes(
            FLOAT8,
            call ->
                call.get(1, FLOAT8) * call.context().random().nextGaussian() + call.get(0, FLOAT8))
        .volatility(VOLATILE)
        .named("mean", "stddev")
        .defaults("0", "1");
  }

  /// Draws a number from one argument to the other, with as many decimal places as either has.
  private static BigDecimal between(Call call, Type<? extends Number> type) {
    BigDecimal low = finite(call.get(0, type));
    BigDecimal width = finite(call.get(1, type)).subtract(low);
    if (width.signum() < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "lower bound must be less than or equal to upper bound");
    }

    BigInteger steps = width.unscaledValue();
    Random bits = Random.from(call.context().random());
    BigInteger drawn;
    do {
      drawn = new BigInteger(steps.bitLength(), bits);
    } while (drawn.compareTo(steps) > 0);

    return low.add(new BigDecimal(drawn, width.scale()));
  }

  private static BigDecimal finite(Number bound) {
    return switch (bound) {
      case BigDecimal decimal -> decimal;
      case Double _ ->
          throw SqlState.INVALID_PARAMETER_VALUE.error("a bound cannot be NaN or infinity");
      default -> BigDecimal.valueOf(bound.longValue());
    };
  }
}
