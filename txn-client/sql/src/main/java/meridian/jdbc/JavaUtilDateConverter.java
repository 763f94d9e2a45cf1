package meridian.jdbc;

import java.sql.Date;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.Optional;
import java.util.TimeZone;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcResultSet;
import org.h2.util.DateTimeUtils;
import org.h2.util.JSR310Utils;
import org.h2.util.LegacyDateTimeUtils;
import org.h2.value.Value;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimestamp;
import org.h2.value.ValueTimestampTimeZone;
import org.jspecify.annotations.Nullable;

/// Converts `java.util.Date` and its subclasses. JDBC gives their fields in the zone of the
/// caller's `Calendar`, or else of the JVM. H2 would use the session's zone.
final class JavaUtilDateConverter {
  private static final long START_OF_ZONE_HISTORY =
      Instant.parse("1900-01-01T00:00:00Z").toEpochMilli();

  private JavaUtilDateConverter() {}

  /// Returns the caller's time zone, given the arguments of a getter or setter.
  static TimeZone zone(Object[] arguments) {
    return arguments[arguments.length - 1] instanceof Calendar calendar
        ? calendar.getTimeZone()
        : TimeZone.getDefault();
  }

  /// Converts a value to its local date, time or timestamp in `zone`.
  @SuppressWarnings("JavaUtilDate") // JDBC's date types extend java.util.Date
  static Value local(JdbcConnection h2, java.util.Date given, TimeZone zone) {
    return switch (given) {
      case Date date -> LegacyDateTimeUtils.fromDate(h2, zone, date);
      case Time time -> LegacyDateTimeUtils.fromTime(h2, zone, time);
      case Timestamp timestamp -> LegacyDateTimeUtils.fromTimestamp(h2, zone, timestamp);
      default -> LegacyDateTimeUtils.fromTimestamp(h2, zone, new Timestamp(given.getTime()));
    };
  }

  /// Returns the instant that `given` denotes, as a TIMESTAMPTZ; for a date, that is the start of
  /// the day in `zone`. Returns empty for a time of day, or if `local` (the local date and time of
  /// `given`) already denotes that instant in the session's time zone.
  static Optional<Value> otherInstant(
      JdbcConnection h2, java.util.Date given, TimeZone zone, Value local) {
    if (given instanceof Time
        || (local.getValueType() != Value.TIMESTAMP && local.getValueType() != Value.DATE)) {
      return Optional.empty();
    }
    Instant instant =
        given instanceof Date || local.getValueType() == Value.DATE
            ? LegacyDateTimeUtils.toTimestamp(h2, zone, local).toInstant()
            : given.toInstant();
    int offset = h2.currentTimeZone().getTimeZoneOffsetUTC(instant.getEpochSecond());
    return JSR310Utils.valueToInstant(local, h2).equals(instant)
        ? Optional.empty()
        : Optional.of(
            JSR310Utils.offsetDateTimeToValue(instant.atOffset(ZoneOffset.ofTotalSeconds(offset))));
  }

  /// Returns a column value from H2, with dates and times converted to the caller's time zone.
  ///
  /// @param arguments the getter's arguments: a column number or label, and optionally a calendar
  @SuppressWarnings("JavaUtilDate") // JDBC's date types extend java.util.Date
  static @Nullable Object inCallersZone(
      JdbcConnection h2, @Nullable Object value, ResultSet rows, Object... arguments)
      throws SQLException {
    if (!(value instanceof java.util.Date) || !(rows instanceof JdbcResultSet result)) {
      return value;
    }
    TimeZone zone = zone(arguments);
    Value stored = ResultSetHandler.stored(result, arguments[0]);
    if (stored instanceof ValueTime time) {
      stored =
          ValueTimestamp.fromDateValueAndNanos(DateTimeUtils.EPOCH_DATE_VALUE, time.getNanos());
    } else if (stored instanceof ValueTimestampTimeZone
        && (value instanceof Date || value instanceof Time)) {
      stored = local(h2, LegacyDateTimeUtils.toTimestamp(h2, zone, stored), zone);
    }
    return switch (value) {
      case Date unused -> new Date(timestamp(h2, zone, stored.convertToDate(h2)).getTime());
      case Time unused -> LegacyDateTimeUtils.toTime(h2, zone, stored);
      case Timestamp unused -> timestamp(h2, zone, stored);
      default -> new java.util.Date(timestamp(h2, zone, stored).getTime());
    };
  }

  /// Converts a stored value to a timestamp, preserving its fields for years before 1900. H2 uses
  /// the rules of `java.time`, which has local mean time for early years, whereas a `TimeZone` has
  /// no history before 1900. The mismatch would shift the fields, and a date would become the
  /// previous day.
  @SuppressWarnings("JavaUtilDate") // JDBC's date types extend java.util.Date
  private static Timestamp timestamp(JdbcConnection h2, TimeZone zone, Value stored) {
    Timestamp read = LegacyDateTimeUtils.toTimestamp(h2, zone, stored);
    if (stored instanceof ValueTimestampTimeZone || read.getTime() >= START_OF_ZONE_HISTORY) {
      return read;
    }
    long local =
        LegacyDateTimeUtils.toTimestamp(h2, TimeZone.getTimeZone(ZoneOffset.UTC), stored).getTime();
    var early = new Timestamp(local - zone.getOffset(read.getTime()));
    early.setNanos(read.getNanos());
    return early;
  }
}
