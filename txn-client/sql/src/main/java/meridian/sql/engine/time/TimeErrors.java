package meridian.sql.engine.time;

import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// The errors that dates, times and intervals share.
final class TimeErrors {
  private TimeErrors() {}

  static SqlError outOfRange(String what) {
    return SqlState.DATETIME_FIELD_OVERFLOW.error("%s out of range", what);
  }

  /// Refuses a computation for which PostgreSQL 15 returns a number that has wrapped around.
  static SqlError wrapsAround(String what) {
    return SqlError.unsupported(what + " beyond 292,000 years", "use smaller, finite values");
  }

  static SqlError unknownZone(String name) {
    return SqlState.INVALID_PARAMETER_VALUE.error("time zone \"%s\" not recognized", name);
  }
}
