package meridian.sql.h2.function;

import static meridian.sql.h2.function.Functions.isNull;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Optional;
import meridian.sql.syntax.Literals;
import meridian.sql.types.PostgresTimeZones;
import org.h2.engine.SessionLocal;
import org.h2.expression.BinaryOperation;
import org.h2.expression.TimeZoneOperation;
import org.h2.expression.ValueExpression;
import org.h2.expression.function.DateTimeFunction;
import org.h2.jdbc.JdbcConnection;
import org.h2.message.DbException;
import org.h2.util.DateTimeUtils;
import org.h2.util.IntervalUtils;
import org.h2.util.JSR310Utils;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueInterval;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimestampTimeZone;
import org.jspecify.annotations.Nullable;

/// SQL functions on dates and times. They use ISO weeks in every locale, and read a TIMESTAMPTZ in
/// the session's time zone. H2 passes its connection to those that take one.
public final class DateFunctions {
  private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

  /// The range of PostgreSQL's timestamps, 4714 BC to 294276 AD, relative to that epoch.
  private static final double POSTGRES_MICROS_MIN = -211_813_488_000e6;

  private static final double POSTGRES_MICROS_END = 9_223_371_331_200e6;

  private DateFunctions() {}

  public static @Nullable Integer week(@Nullable LocalDate date) {
    return date == null ? null : date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
  }

  /// Returns the day of the week, with 1 for Sunday, like JDBC's DAYOFWEEK.
  public static @Nullable Integer dayOfWeek(@Nullable LocalDate date) {
    return date == null ? null : date.getDayOfWeek().getValue() % 7 + 1;
  }

  public static @Nullable LocalDate date(Connection connection, Value date) {
    return isNull(date)
        ? null
        : JSR310Utils.valueToLocalDate(checkedYear(date), session(connection));
  }

  public static @Nullable LocalDate makeDate(Value year, Value month, Value day) {
    if (isNull(year, month, day)) {
      return null;
    }
    if (year.getInt() == 0) {
      throw DbException.fromUser("22008", "invalid date: there is no year 0; 1 BC is -1");
    }
    if (year.getInt() < -4714 || year.getInt() > 5_874_897) {
      throw DbException.fromUser("22008", "date out of range: use a year from -4714 to 5874897");
    }
    try {
      return LocalDate.of(
          year.getInt() + (year.getInt() < 0 ? 1 : 0), month.getInt(), day.getInt());
    } catch (DateTimeException invalid) {
      throw DbException.fromUser("22008", "invalid date: " + invalid.getMessage());
    }
  }

  /// @param seconds the seconds since the Unix epoch
  public static @Nullable OffsetDateTime fromEpoch(Connection connection, Value seconds) {
    if (isNull(seconds)) {
      return null;
    }
    SessionLocal session = session(connection);
    // PostgreSQL rounds in floating point, relative to its own epoch.
    double micros = Math.rint((seconds.getDouble() - POSTGRES_EPOCH.getEpochSecond()) * 1e6);
    if (!(micros >= POSTGRES_MICROS_MIN && micros < POSTGRES_MICROS_END)) {
      throw DbException.fromUser("22008", "timestamp out of range: " + seconds.getString());
    }
    Value instant =
        JSR310Utils.instantToValue(POSTGRES_EPOCH.plus((long) micros, ChronoUnit.MICROS));
    return JSR310Utils.valueToOffsetDateTime(local(session, instant), session);
  }

  /// Returns the seconds field, including its fraction, multiplied by `perSecond`.
  public static @Nullable BigDecimal seconds(Connection connection, Value value, int perSecond) {
    if (isNull(value)) {
      return null;
    }
    SessionLocal session = session(connection);
    long nanos =
        apply(session, DateTimeFunction.EXTRACT, "SECOND", value).getLong() * 1_000_000_000
            + apply(session, DateTimeFunction.EXTRACT, "NANOSECOND", value).getLong();
    return BigDecimal.valueOf(nanos, 9).multiply(BigDecimal.valueOf(perSecond));
  }

  // --- called only by stored views ---

  public static @Nullable Integer extract(Connection connection, String field, Value value) {
    SessionLocal session = session(connection);
    return isNull(value)
        ? null
        : apply(session, DateTimeFunction.EXTRACT, field, local(session, value)).getInt();
  }

  /// Returns `DATE_TRUNC(field, value)` minus `value`, in nanoseconds. The result is zero or
  /// negative.
  public static @Nullable Long truncation(Connection connection, String field, Value value) {
    if (isNull(value)) {
      return null;
    }
    SessionLocal session = session(connection);
    Value start = apply(session, DateTimeFunction.DATE_TRUNC, field, local(session, value));
    if (value instanceof ValueTimestampTimeZone) {
      // Recompute the UTC offset, which may differ at the start of a day. Truncation to an hour
      // keeps the offset, since a clock change can repeat an hour.
      Value zoned = field.equals("HOUR") ? start : localPart(session, start);
      return Duration.between(
              JSR310Utils.valueToInstant(value, session),
              JSR310Utils.valueToInstant(zoned, session))
          .toNanos();
    }
    return Duration.between(
            JSR310Utils.valueToLocalDateTime(value, session),
            JSR310Utils.valueToLocalDateTime(start, session))
        .toNanos();
  }

  private static Value localPart(SessionLocal session, Value value) {
    return JSR310Utils.localDateTimeToValue(
        JSR310Utils.valueToOffsetDateTime(value, session).toLocalDateTime());
  }

  // --- shared steps ---

  private static Value apply(SessionLocal session, int function, String field, Value value) {
    return new DateTimeFunction(
            function, DateTimeFunction.getField(field), ValueExpression.get(value), null)
        .optimize(session)
        .getValue(session);
  }

  /// Converts a TIMESTAMPTZ to the offset of the session's time zone. Returns other values
  /// unchanged.
  static Value local(SessionLocal session, Value value) {
    return value instanceof ValueTimestampTimeZone
        ? new TimeZoneOperation(ValueExpression.get(value), null)
            .optimize(session)
            .getValue(session)
        : value;
  }

  static SessionLocal session(Connection connection) {
    return (SessionLocal) ((JdbcConnection) connection).getSession();
  }

  // --- time zones ---

  public static @Nullable String withOffset(@Nullable String timestamp) {
    return timestamp == null
        ? null
        : Functions.forH2(() -> PostgresTimeZones.withOffset(timestamp));
  }

  public static @Nullable String withoutOffset(@Nullable String timestamp) {
    return timestamp == null
        ? null
        : Functions.forH2(() -> PostgresTimeZones.withoutOffset(timestamp));
  }

  /// A TIMESTAMPTZ plus an interval. Months and days keep the local time in the session's zone.
  public static @Nullable OffsetDateTime shift(Connection connection, Value time, Value interval) {
    if (isNull(time, interval)) {
      return null;
    }
    SessionLocal session = session(connection);
    ZoneId zone = ZoneId.of(session.currentTimeZone().getId());
    var span = (ValueInterval) interval;
    BigInteger size = IntervalUtils.intervalToAbsolute(span);
    boolean isMonths = span.getQualifier().isYearMonth();
    BigInteger[] parts =
        size.divideAndRemainder(BigInteger.valueOf(isMonths ? 1 : DateTimeUtils.NANOS_PER_DAY));
    OffsetDateTime start = JSR310Utils.valueToOffsetDateTime(time, session);
    LocalDateTime day =
        start
            .atZoneSameInstant(zone)
            .toLocalDateTime()
            .plus(parts[0].longValueExact(), isMonths ? ChronoUnit.MONTHS : ChronoUnit.DAYS);
    return (parts[0].signum() == 0 ? start : PostgresTimeZones.instant(day, zone))
        .plusNanos(parts[1].longValue());
  }

  /// Returns the nanoseconds to add to H2's sum of a value and an interval to get the result of
  /// [#shift]. Only stored views call it.
  public static long shiftCorrection(Connection connection, Value time, Value interval) {
    OffsetDateTime shifted =
        time instanceof ValueTimestampTimeZone ? shift(connection, time, interval) : null;
    if (shifted == null) {
      return 0;
    }
    SessionLocal session = session(connection);
    Value sum =
        new BinaryOperation(
                BinaryOperation.OpType.PLUS,
                ValueExpression.get(time),
                ValueExpression.get(interval))
            .optimize(session)
            .getValue(session);
    return Duration.between(JSR310Utils.valueToInstant(sum, session), shifted.toInstant())
        .toNanos();
  }

  public static @Nullable OffsetDateTime inZone(
      @Nullable LocalDateTime time, @Nullable String zone) {
    return time == null || zone == null
        ? null
        : PostgresTimeZones.instant(time, zone(zone)).withOffsetSameInstant(ZoneOffset.UTC);
  }

  /// Returns the local time in a zone at an instant.
  public static @Nullable LocalDateTime localTime(
      @Nullable OffsetDateTime instant, @Nullable String zone) {
    return instant == null || zone == null
        ? null
        : instant.atZoneSameInstant(zone(zone)).toLocalDateTime();
  }

  /// Parses a time zone's name or abbreviation. Numeric offsets are rejected, because PostgreSQL
  /// gives their sign the opposite meaning from ISO 8601 and H2.
  private static ZoneId zone(String name) {
    Optional<ZoneOffset> offset = PostgresTimeZones.abbreviation(name);
    if (offset.isPresent()) {
      return offset.get();
    }
    try {
      if (name.contains("/") || !name.matches(".*[+-].*")) {
        return ZoneId.of(name);
      }
    } catch (DateTimeException unknown) {
      // reported below
    }
    throw DbException.fromUser(
        "22023", "unknown time zone '" + name + "': use a name such as 'UTC' or 'Europe/Paris'");
  }

  public static Value checkedYear(Value value) {
    try {
      if (DataType.isCharacterStringType(value.getValueType())) {
        Literals.checkYear(value.getString());
      }
      return value;
    } catch (SQLException ambiguous) {
      throw DbException.fromUser(ambiguous.getSQLState(), ambiguous.getMessage());
    }
  }

  public static OffsetDateTime clockTimestamp() {
    return OffsetDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MICROS);
  }

  /// Prepares a timestamp for rounding. PostgreSQL rounds a half away from the year 2000, and H2
  /// up.
  public static Value forRounding(Value time, SessionLocal session) {
    boolean isZoned = time instanceof ValueTimestampTimeZone;
    OffsetDateTime instant =
        isZoned
            ? JSR310Utils.valueToOffsetDateTime(time, session)
            : JSR310Utils.valueToLocalDateTime(time, session).atOffset(ZoneOffset.UTC);
    if (instant.getNano() == 0 || instant.withOffsetSameInstant(ZoneOffset.UTC).getYear() >= 2000) {
      return time;
    }
    OffsetDateTime earlier = instant.minusNanos(1);
    return isZoned
        ? JSR310Utils.offsetDateTimeToValue(earlier)
        : JSR310Utils.localDateTimeToValue(earlier.toLocalDateTime());
  }

  /// Refuses a time that PostgreSQL would round to 24:00:00, which H2 cannot hold.
  public static Value beforeEndOfDay(Value time, int places, SessionLocal session) {
    if (time.convertTo(Value.TIME, session) instanceof ValueTime exact
        && DateTimeUtils.convertScale(exact.getNanos(), places, Long.MAX_VALUE)
            >= DateTimeUtils.NANOS_PER_DAY) {
      throw DbException.fromUser(
          "0A000",
          "the time "
              + exact.getString()
              + " rounds to 24:00:00, which is not supported: truncate it, or keep more decimal places");
    }
    return time;
  }
}
