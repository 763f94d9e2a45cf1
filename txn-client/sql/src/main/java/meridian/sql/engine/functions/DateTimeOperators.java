package meridian.sql.engine.functions;

import static java.time.ZoneOffset.UTC;
import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.functions.Overload.Volatility.STABLE;
import static meridian.sql.engine.time.DateType.DATE;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.time.TimeType.TIME;
import static meridian.sql.engine.time.TimeTzType.TIMETZ;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.IntegerType.INT4;

import java.util.List;
import meridian.sql.engine.time.Date;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.TimeTz;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;

/// The casts, comparisons and arithmetic of dates, times and timestamps.
final class DateTimeOperators {
  private DateTimeOperators() {}

  static void declare(Rows rows) {
    declareCasts(rows);
    declareComparisons(rows);

    sum(rows, DATE, INT4, DATE, (date, days) -> date.plus(days));
    rows.operator("-", DATE, INT4).returns(DATE, (date, days) -> date.plus(-(long) days));
    rows.operator("-", DATE, DATE).returns(INT4, Date::minus);
    sum(rows, DATE, TIME, TIMESTAMP, Date::at);
    sum(rows, DATE, TIMETZ, TIMESTAMPTZ, Date::at);
    sum(rows, DATE, INTERVAL, TIMESTAMP, (date, span) -> date.toTimestamp().plus(span, UTC));
    rows.operator("-", DATE, INTERVAL)
        .returns(TIMESTAMP, (date, span) -> date.toTimestamp().minus(span, UTC));

    sum(rows, TIME, INTERVAL, TIME, Time::plus);
    rows.operator("-", TIME, INTERVAL).returns(TIME, Time::minus);
    rows.operator("-", TIME, TIME).returns(INTERVAL, Time::minus);
    sum(rows, TIMETZ, INTERVAL, TIMETZ, (time, span) -> time.with(time.time().plus(span)));
    rows.operator("-", TIMETZ, INTERVAL)
        .returns(TIMETZ, (time, span) -> time.with(time.time().minus(span)));

    sum(rows, TIMESTAMP, INTERVAL, TIMESTAMP, (time, span) -> time.plus(span, UTC));
    rows.operator("-", TIMESTAMP, INTERVAL)
        .returns(TIMESTAMP, (time, span) -> time.minus(span, UTC));
    rows.operator("-", TIMESTAMP, TIMESTAMP).returns(INTERVAL, Timestamp::minus);
    rows.operator("+", TIMESTAMPTZ, INTERVAL)
        .stable(TIMESTAMPTZ, (context, time, span) -> time.plus(span, context.zone()));
    rows.operator("+", INTERVAL, TIMESTAMPTZ)
        .stable(TIMESTAMPTZ, (context, span, time) -> time.plus(span, context.zone()));
    rows.operator("-", TIMESTAMPTZ, INTERVAL)
        .stable(TIMESTAMPTZ, (context, time, span) -> time.minus(span, context.zone()));
    rows.operator("-", TIMESTAMPTZ, TIMESTAMPTZ).returns(INTERVAL, Timestamp::minus);
  }

  /// Declares `+` for both orders of its operands. As in PostgreSQL, both evaluate `left` first.
  private static <A, B, R> void sum(
      Rows rows, Type<A> left, Type<B> right, Type<R> result, Body.Binary<A, B, R> body) {
    rows.operator("+", left, right).returns(result, body);
    rows.operator("+", right, left).means(result, "b + a");
  }

  private static void declareCasts(Rows rows) {
    cast(rows, IMPLICIT_CAST, DATE, TIMESTAMP, Date::toTimestamp);
    cast(rows, IMPLICIT_CAST, TIME, INTERVAL, time -> new Interval(0, 0, time.micros()));
    cast(rows, ASSIGNMENT_CAST, TIMESTAMP, DATE, time -> time.date(UTC));
    cast(
        rows,
        ASSIGNMENT_CAST,
        TIMESTAMP,
        TIME,
        time -> time.isFinite() ? time.time(UTC).time() : null);
    cast(rows, ASSIGNMENT_CAST, INTERVAL, TIME, Interval::toTime);
    cast(rows, ASSIGNMENT_CAST, TIMETZ, TIME, TimeTz::time);

    stableCast(
        rows,
        IMPLICIT_CAST,
        DATE,
        TIMESTAMPTZ,
        (context, date) -> date.toTimestamp().toUtc(context.zone()));
    stableCast(rows, IMPLICIT_CAST, TIME, TIMETZ, (context, time) -> time.today(context));
    stableCast(
        rows, IMPLICIT_CAST, TIMESTAMP, TIMESTAMPTZ, (context, time) -> time.toUtc(context.zone()));
    stableCast(
        rows, ASSIGNMENT_CAST, TIMESTAMPTZ, DATE, (context, time) -> time.date(context.zone()));
    stableCast(
        rows,
        ASSIGNMENT_CAST,
        TIMESTAMPTZ,
        TIMESTAMP,
        (context, time) -> time.toLocal(context.zone()));
    stableCast(
        rows,
        ASSIGNMENT_CAST,
        TIMESTAMPTZ,
        TIME,
        (context, time) -> time.isFinite() ? time.time(context.zone()).time() : null);
    stableCast(
        rows,
        ASSIGNMENT_CAST,
        TIMESTAMPTZ,
        TIMETZ,
        (context, time) -> time.isFinite() ? time.time(context.zone()) : null);

    rows.function("timestamp", DATE, TIME).returns(TIMESTAMP, Date::at);
    rows.function("timestamptz", DATE, TIMETZ).returns(TIMESTAMPTZ, Date::at);
    rows.function("timestamptz", DATE, TIME)
        .stable(TIMESTAMPTZ, (context, date, time) -> date.at(time).toUtc(context.zone()));
  }

  /// Each cast is also a function with the name of its target, as in `date(created_at)`.
  private static <A, R> void cast(
      Rows rows, Overload.Kind kind, Type<A> source, Type<R> target, Body.Unary<A, R> body) {
    rows.cast(kind, source).returns(target, body);
    rows.function(target.name(), source).returns(target, body);
  }

  private static <A, R> void stableCast(
      Rows rows,
      Overload.Kind kind,
      Type<A> source,
      Type<R> target,
      Body.Binary<Context, A, R> body) {
    rows.cast(kind, source).stable(target, body);
    rows.function(target.name(), source).stable(target, body);
  }

  private static void declareComparisons(Rows rows) {
    for (Type<?> type : List.of(DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ)) {
      rows.comparisons(type);
      rows.minAndMax(type);
    }
    rows.comparisons(TIMESTAMP, DATE, (time, date) -> time.compareTo(date, UTC));
    rows.comparisons(
        DATE, TIMESTAMP, (date, time) -> Integer.compare(0, time.compareTo(date, UTC)));
    rows.comparisons(TIMESTAMPTZ, DATE, STABLE, call -> compareToDate(call, 0, 1));
    rows.comparisons(DATE, TIMESTAMPTZ, STABLE, call -> -compareToDate(call, 1, 0));
    rows.comparisons(TIMESTAMPTZ, TIMESTAMP, STABLE, call -> compareToLocal(call, 0, 1));
    rows.comparisons(TIMESTAMP, TIMESTAMPTZ, STABLE, call -> -compareToLocal(call, 1, 0));
  }

  private static int compareToDate(Call call, int instant, int date) {
    return call.get(instant, TIMESTAMPTZ).compareTo(call.get(date, DATE), call.context().zone());
  }

  private static int compareToLocal(Call call, int instant, int local) {
    return call.get(instant, TIMESTAMPTZ)
        .compareToLocal(call.get(local, TIMESTAMP), call.context().zone());
  }
}
