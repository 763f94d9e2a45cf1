package meridian.jdbc;

import java.sql.Date;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.Optional;
import java.util.TimeZone;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcResultSet;
import org.h2.util.JSR310Utils;
import org.h2.util.LegacyDateTimeUtils;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Converts `java.util.Date` and its subclasses. JDBC gives their fields in the zone of the
/// caller's `Calendar`, or else of the JVM. H2 would use the session's zone.
final class LegacyTimes {
  private LegacyTimes() {}

  /// The date, the time or both in a zone.
  @SuppressWarnings("JavaUtilDate") // JDBC's own types
  static Value local(JdbcConnection h2, java.util.Date given, TimeZone zone) {
    return switch (given) {
      case Date date -> LegacyDateTimeUtils.fromDate(h2, zone, date);
      case Time time -> LegacyDateTimeUtils.fromTime(h2, zone, time);
      case Timestamp timestamp -> LegacyDateTimeUtils.fromTimestamp(h2, zone, timestamp);
      default -> LegacyDateTimeUtils.fromTimestamp(h2, zone, new Timestamp(given.getTime()));
    };
  }

  /// A timestamp as a TIMESTAMPTZ, if the session would read its local time as another instant.
  static Optional<Value> otherInstant(JdbcConnection h2, java.util.Date given, Value local) {
    if (local.getValueType() != Value.TIMESTAMP || given instanceof Date || given instanceof Time) {
      return Optional.empty();
    }
    Instant instant = given.toInstant();
    int offset = h2.currentTimeZone().getTimeZoneOffsetUTC(instant.getEpochSecond());
    return JSR310Utils.valueToInstant(local, h2).equals(instant)
        ? Optional.empty()
        : Optional.of(
            JSR310Utils.offsetDateTimeToValue(instant.atOffset(ZoneOffset.ofTotalSeconds(offset))));
  }

  /// What H2 has returned for a column, with a date or a time read again in the JVM's zone.
  ///
  /// @param column a number or a label
  static @Nullable Object inDefaultZone(@Nullable Object value, ResultSet rows, Object column)
      throws SQLException {
    if (!(value instanceof java.util.Date) || !(rows instanceof JdbcResultSet)) {
      return value;
    }
    int index = column instanceof String label ? rows.findColumn(label) : (Integer) column;
    Calendar calendar = new GregorianCalendar();
    return switch (value) {
      case Date _ -> rows.getDate(index, calendar);
      case Time _ -> rows.getTime(index, calendar);
      case Timestamp _ -> rows.getTimestamp(index, calendar);
      default -> java.util.Date.from(rows.getTimestamp(index, calendar).toInstant());
    };
  }
}
