package meridian.sql.engine.functions;

import static java.time.ZoneOffset.UTC;
import static meridian.sql.engine.time.DateType.DATE;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.time.TimeType.TIME;
import static meridian.sql.engine.time.TimeTzType.TIMETZ;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.BooleanType.BOOL;

import java.time.ZoneId;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Micros;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// The functions `in_range(value, base, offset, subtracts, isLess)` of times, which find the bounds
/// of a window frame such as `RANGE '1 day' PRECEDING`.
final class TimeFrames {
  private TimeFrames() {}

  static void declare(Rows rows) {
    declare(
        rows,
        DATE,
        (call, value, base) -> value.toTimestamp().compareTo(shift(call, base.toTimestamp(), UTC)));
    declare(rows, TIMESTAMP, (call, value, base) -> value.compareTo(shift(call, base, UTC)));
    declare(
            rows,
            TIMESTAMPTZ,
            (call, value, base) -> value.compareTo(shift(call, base, call.context().zone())))
        .stable();
    declare(rows, TIME, (call, value, base) -> value.compareTo(shift(call, base)));
    declare(
        rows, TIMETZ, (call, value, base) -> value.compareTo(base.with(shift(call, base.time()))));
    declare(
        rows,
        INTERVAL,
        (call, value, base) ->
            value.compareTo(subtracts(call) ? base.minus(offset(call)) : base.plus(offset(call))));
  }

  /// Compares a value with the bound of the frame around `base`.
  private interface Order<T> {
    int compare(Call call, T value, T base);
  }

  private static <T> Rows.Row declare(Rows rows, Type<T> type, Order<T> order) {
    return rows.function("in_range", type, type, INTERVAL, BOOL, BOOL)
        .computes(
            BOOL,
            call -> {
              int sign = order.compare(call, call.get(0, type), call.get(1, type));
              return call.get(4, BOOL) ? sign <= 0 : sign >= 0;
            });
  }

  private static Timestamp shift(Call call, Timestamp base, ZoneId zone) {
    return subtracts(call) ? base.minus(offset(call), zone) : base.plus(offset(call), zone);
  }

  /// A frame of times ignores days and months, and does not wrap around at midnight.
  private static Time shift(Call call, Time base) {
    long micros = notNegative(new Interval(0, 0, call.get(2, INTERVAL).micros())).micros();
    if (micros > Long.MAX_VALUE - 2 * Micros.DAY) {
      throw SqlError.unsupported("a frame of times beyond 292,000 years", "use UNBOUNDED");
    }
    return new Time(base.micros() + (subtracts(call) ? -micros : micros));
  }

  private static boolean subtracts(Call call) {
    return call.get(3, BOOL);
  }

  private static Interval offset(Call call) {
    return notNegative(call.get(2, INTERVAL));
  }

  private static Interval notNegative(Interval offset) {
    if (offset.compareTo(Interval.ZERO) < 0) {
      throw SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE.error(
          "invalid preceding or following size in window function");
    }
    return offset;
  }
}
