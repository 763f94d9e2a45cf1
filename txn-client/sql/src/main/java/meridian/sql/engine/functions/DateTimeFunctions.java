package meridian.sql.engine.functions;

import static java.time.ZoneOffset.UTC;
import static meridian.sql.engine.functions.Overload.Volatility.IMMUTABLE;
import static meridian.sql.engine.functions.Overload.Volatility.STABLE;
import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.time.DateType.DATE;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.time.TimeType.TIME;
import static meridian.sql.engine.time.TimeTzType.TIMETZ;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;

import java.time.ZoneId;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import meridian.sql.engine.time.Date;
import meridian.sql.engine.time.Extraction;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Template;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.time.TimestampType;
import meridian.sql.engine.time.Truncation;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// The functions that make, take apart, convert and format dates, times and timestamps.
final class DateTimeFunctions {
  private DateTimeFunctions() {}

  static void declare(Rows rows) {
    rows.function("now transaction_timestamp")
        .computes(TIMESTAMPTZ, call -> Timestamp.of(call.context().transactionTime()))
        .stable();
    rows.function("statement_timestamp")
        .computes(TIMESTAMPTZ, call -> Timestamp.of(call.context().statementTime()))
        .stable();
    rows.function("clock_timestamp")
        .computes(TIMESTAMPTZ, call -> Timestamp.of(call.context().clockTime()))
        .volatility(VOLATILE);
    rows.function("isfinite", DATE).returns(BOOL, Date::isFinite);
    rows.function("extract", TEXT, DATE).returns(NUMERIC, Extraction.EXACT::of);
    rows.function("date_part", TEXT, DATE)
        .returns(
            FLOAT8,
            (field, date) ->
                (Double) Extraction.FLOATING.of(field, date.toTimestamp(), Optional.empty()));
    declareFields(rows, "extract", NUMERIC, Extraction.EXACT, Number.class);
    declareFields(rows, "date_part", FLOAT8, Extraction.FLOATING, Double.class);
    declareConstructors(rows);
    declareZones(rows);
    declareFormats(rows);
    declareTimestamps(rows, TIMESTAMP, IMMUTABLE);
    declareTimestamps(rows, TIMESTAMPTZ, STABLE);
    rows.function("date_trunc", TEXT, TIMESTAMPTZ, TEXT)
        .computes(
            TIMESTAMPTZ,
            call ->
                truncate(
                    call, TIMESTAMPTZ, call.get(1, TIMESTAMPTZ).isFinite() ? zone(call, 2) : UTC))
        .stable();
  }

  private static <R> void declareFields(
      Rows rows, String name, Type<R> result, Extraction extraction, Class<R> values) {
    rows.function(name, TEXT, TIME)
        .returns(result, (field, time) -> values.cast(extraction.of(field, time)));
    rows.function(name, TEXT, TIMETZ)
        .returns(result, (field, time) -> values.cast(extraction.of(field, time)));
    rows.function(name, TEXT, INTERVAL)
        .returns(result, (field, span) -> values.cast(extraction.of(field, span)));
    rows.function(name, TEXT, TIMESTAMP)
        .returns(
            result, (field, time) -> values.cast(extraction.of(field, time, Optional.empty())));
    rows.function(name, TEXT, TIMESTAMPTZ)
        .stable(
            result,
            (context, field, time) ->
                values.cast(extraction.of(field, time, Optional.of(context.zone()))));
  }

  private static void declareConstructors(Rows rows) {
    rows.function("make_date", INT4, INT4, INT4)
        .returns(DATE, Date::make)
        .named("year", "month", "day");
    rows.function("make_time", INT4, INT4, FLOAT8)
        .returns(TIME, Time::make)
        .named("hour", "min", "sec");
    rows.function("make_timestamp", INT4, INT4, INT4, INT4, INT4, FLOAT8)
        .computes(TIMESTAMP, DateTimeFunctions::make)
        .named("year", "month", "mday", "hour", "min", "sec");
    rows.function("make_timestamptz", INT4, INT4, INT4, INT4, INT4, FLOAT8)
        .computes(TIMESTAMPTZ, call -> make(call).toUtc(call.context().zone()))
        .named("year", "month", "mday", "hour", "min", "sec")
        .stable();
    rows.function("make_timestamptz", INT4, INT4, INT4, INT4, INT4, FLOAT8, TEXT)
        .computes(
            TIMESTAMPTZ,
            call -> make(call).toUtc(call.memoized(call.get(6, TEXT), Zones::ofNameOrOffset)))
        .named("year", "month", "mday", "hour", "min", "sec", "timezone")
        .stable();
    rows.function("to_timestamp", FLOAT8).returns(TIMESTAMPTZ, Timestamp::ofUnixSeconds);
  }

  private static Timestamp make(Call call) {
    return Date.make(call.get(0, INT4), call.get(1, INT4), call.get(2, INT4))
        .at(Time.make(call.get(3, INT4), call.get(4, INT4), call.get(5, FLOAT8)));
  }

  /// Declares `AT TIME ZONE`. An infinity does not look at the zone.
  private static void declareZones(Rows rows) {
    for (Type<?> name : List.of(TEXT, INTERVAL)) {
      rows.function("timezone", name, TIMESTAMP)
          .computes(TIMESTAMPTZ, call -> convert(call, Timestamp::toUtc));
      rows.function("timezone", name, TIMESTAMPTZ)
          .computes(TIMESTAMP, call -> convert(call, Timestamp::toLocal));
      rows.function("timezone", name, TIMETZ)
          .computes(
              TIMETZ,
              call -> call.get(1, TIMETZ).atOffset(Zones.offsetAt(zone(call, 0), now(call))))
          .volatility(name.equals(TEXT) ? STABLE : IMMUTABLE);
    }
  }

  private static Timestamp convert(Call call, BiFunction<Timestamp, ZoneId, Timestamp> conversion) {
    Timestamp time = call.get(1, TIMESTAMP);
    return time.isFinite() ? conversion.apply(time, zone(call, 0)) : time;
  }

  private static ZoneId zone(Call call, int index) {
    return call.value(index) instanceof Interval offset
        ? Zones.of(offset)
        : call.memoized(call.get(index, TEXT), Zones::of);
  }

  private static void declareFormats(Rows rows) {
    rows.function("to_char", TIMESTAMP, TEXT)
        .computes(TEXT, call -> template(call).format(call.get(0, TIMESTAMP), Optional.empty()))
        .stable();
    rows.function("to_char", TIMESTAMPTZ, TEXT)
        .computes(
            TEXT,
            call ->
                template(call).format(call.get(0, TIMESTAMPTZ), Optional.of(call.context().zone())))
        .stable();
    rows.function("to_char", INTERVAL, TEXT)
        .computes(TEXT, call -> template(call).format(call.get(0, INTERVAL)))
        .stable();
    rows.function("to_date", TEXT, TEXT)
        .computes(DATE, call -> template(call).parseDate(call.get(0, TEXT)))
        .stable();
    rows.function("to_timestamp", TEXT, TEXT)
        .computes(
            TIMESTAMPTZ,
            call -> template(call).parseTimestamp(call.get(0, TEXT), call.context().zone()))
        .stable();
  }

  private static Template template(Call call) {
    return call.memoized(call.get(1, TEXT), Template::new);
  }

  /// @param onCalendar the volatility of a function that uses the type's calendar
  private static void declareTimestamps(
      Rows rows, TimestampType type, Overload.Volatility onCalendar) {
    rows.function("isfinite", type).returns(BOOL, Timestamp::isFinite);
    rows.function("date_bin", INTERVAL, type, type)
        .returns(type, (stride, time, origin) -> time.bin(stride, origin));
    rows.function("date_trunc", TEXT, type)
        .computes(type, call -> truncate(call, type, type.zone(call.context())))
        .volatility(onCalendar);
    rows.function("age", type, type)
        .computes(
            INTERVAL, call -> call.get(0, type).age(call.get(1, type), type.zone(call.context())));
    rows.function("age", type)
        .computes(
            INTERVAL,
            call -> {
              ZoneId zone = type.zone(call.context());
              Timestamp midnight = now(call).date(call.context().zone()).toTimestamp().toUtc(zone);
              return midnight.age(call.get(0, type), zone);
            })
        .stable();
    rows.function("generate_series", type, type, INTERVAL)
        .returnsSet(type, call -> series(call, type))
        .volatility(onCalendar);
  }

  private static Timestamp truncate(Call call, TimestampType type, ZoneId zone) {
    return Truncation.of(call.get(0, TEXT), call.get(1, type), zone, type.sqlName());
  }

  private static Iterator<Timestamp> series(Call call, TimestampType type) {
    Timestamp last = call.get(1, type);
    Interval step = call.get(2, INTERVAL);
    int direction = step.compareTo(Interval.ZERO);
    if (direction == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("step size cannot equal zero");
    }
    ZoneId zone = type.zone(call.context());
    return Stream.iterate(
            call.get(0, type),
            time -> direction > 0 ? time.compareTo(last) <= 0 : time.compareTo(last) >= 0,
            time -> time.plus(step, zone))
        .iterator();
  }

  private static Timestamp now(Call call) {
    return Timestamp.of(call.context().transactionTime());
  }
}
