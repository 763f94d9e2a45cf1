package meridian.sql.engine.functions;

import static java.time.ZoneOffset.UTC;
import static meridian.sql.engine.functions.Overload.Volatility.IMMUTABLE;
import static meridian.sql.engine.functions.Overload.Volatility.STABLE;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.time.TimeType.TIME;
import static meridian.sql.engine.time.TimeTzType.TIMETZ;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.time.Truncation;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The operators, functions and aggregates of intervals, and `OVERLAPS`.
final class IntervalFunctions {
  private IntervalFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(INTERVAL);
    rows.minAndMax(INTERVAL);
    rows.operator("+", INTERVAL, INTERVAL).returns(INTERVAL, Interval::plus);
    rows.operator("-", INTERVAL, INTERVAL).returns(INTERVAL, Interval::minus);
    rows.operator("-", INTERVAL).returns(INTERVAL, Interval::negate);
    rows.operator("*", INTERVAL, FLOAT8).returns(INTERVAL, Interval::times);
    rows.operator("*", FLOAT8, INTERVAL).returns(INTERVAL, (factor, span) -> span.times(factor));
    rows.operator("/", INTERVAL, FLOAT8).returns(INTERVAL, Interval::dividedBy);
    rows.function("justify_hours", INTERVAL).returns(INTERVAL, Interval::justifyHours);
    rows.function("justify_days", INTERVAL).returns(INTERVAL, Interval::justifyDays);
    rows.function("justify_interval", INTERVAL).returns(INTERVAL, Interval::justify);
    rows.function("isfinite", INTERVAL).returns(BOOL, _ -> true);
    rows.function("date_trunc", TEXT, INTERVAL).returns(INTERVAL, Truncation::of);
    rows.function("make_interval", INT4, INT4, INT4, INT4, INT4, INT4, FLOAT8)
        .computes(INTERVAL, IntervalFunctions::make)
        .named("years", "months", "weeks", "days", "hours", "mins", "secs")
        .defaults("0", "0", "0", "0", "0", "0", "0.0");
    rows.function("sum", INTERVAL).reduces(Interval::plus);
    rows.function("avg", INTERVAL).aggregates(INTERVAL, Average::new);

    rows.function("overlaps", TIMETZ, TIMETZ, TIMETZ, TIMETZ)
        .computes(BOOL, call -> overlaps(call, TIMETZ.erased()))
        .acceptsNulls();
    for (Type<?> type : List.of(TIME, TIMESTAMP, TIMESTAMPTZ)) {
      for (Type<?> firstEnd : List.of(type, INTERVAL)) {
        for (Type<?> secondEnd : List.of(type, INTERVAL)) {
          boolean adds = firstEnd.equals(INTERVAL) || secondEnd.equals(INTERVAL);
          rows.function("overlaps", type, firstEnd, type, secondEnd)
              .computes(BOOL, call -> overlaps(call, type.erased()))
              .acceptsNulls()
              .volatility(adds && type.equals(TIMESTAMPTZ) ? STABLE : IMMUTABLE);
        }
      }
    }
  }

  private static Interval make(Call call) {
    return Interval.make(
        call.get(0, INT4),
        call.get(1, INT4),
        call.get(2, INT4),
        call.get(3, INT4),
        call.get(4, INT4),
        call.get(5, INT4),
        call.get(6, FLOAT8));
  }

  /// A period that includes its start, and excludes its end unless the two are equal.
  private record Period(Object start, @Nullable Object end) {}

  private static @Nullable Boolean overlaps(Call call, Type<Object> type) {
    Period first = period(call, 0, type);
    Period second = period(call, 2, type);
    if (first == null || second == null) {
      return null;
    }
    int order = type.compare(first.start(), second.start());
    Period earlier = order < 0 ? first : second;
    Period later = order < 0 ? second : first;
    if (earlier.end() == null) {
      return null;
    }
    if (order != 0 && type.compare(later.start(), earlier.end()) < 0) {
      return true;
    }
    return later.end() == null ? null : order == 0;
  }

  /// Orders the bounds of a period. If only one is known, it counts as the start.
  private static @Nullable Period period(Call call, int index, Type<Object> type) {
    Object a = call.value(index);
    Object b = call.value(index + 1);
    if (b instanceof Interval length) {
      b =
          switch (a) {
            case Time time -> time.plus(length);
            case Timestamp time ->
                time.plus(length, type.equals(TIMESTAMP) ? UTC : call.context().zone());
            case null, default -> null;
          };
    }
    if (a == null) {
      return b == null ? null : new Period(b, null);
    }
    return b != null && type.compare(a, b) > 0 ? new Period(b, a) : new Period(a, b);
  }

  private static final class Average implements Accumulator<Interval> {
    private Interval sum = Interval.ZERO;
    private long count;

    @Override
    public void add(Call row) {
      sum = sum.plus(row.get(0, INTERVAL));
      count++;
    }

    @Override
    public @Nullable Interval result(Call call) {
      return count == 0 ? null : sum.dividedBy((double) count);
    }
  }
}
