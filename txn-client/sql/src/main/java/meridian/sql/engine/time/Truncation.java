package meridian.sql.engine.time;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;

/// Implements `date_trunc`.
public final class Truncation {
  private Truncation() {}

  /// Truncates an instant on the calendar of `zone`. Units below a day keep its offset, so that the
  /// two passes through a repeated hour stay apart.
  public static Timestamp of(String field, Timestamp value, ZoneId zone, String type) {
    if (!value.isFinite()) {
      return value;
    }
    Unit unit = Unit.ofTruncation(field, type);
    long local = value.localMicros(zone);
    if (unit.compareTo(Unit.DAY) < 0) {
      return Timestamp.ofMicros(value.micros() - Math.floorMod(local, length(unit)));
    }
    LocalDate day = Date.calendar(Math.floorDiv(local, Micros.DAY));
    int year = day.getYear();
    LocalDate first =
        switch (unit) {
          case DAY -> day;
          case WEEK -> day.with(DayOfWeek.MONDAY);
          case MONTH -> day.withDayOfMonth(1);
          case QUARTER -> LocalDate.of(year, day.getMonth().firstMonthOfQuarter(), 1);
          case YEAR -> day.withDayOfYear(1);
          case DECADE -> LocalDate.ofYearDay(year - Math.floorMod(year, 10), 1);
          case CENTURY -> LocalDate.ofYearDay(year - Math.floorMod(year - 1, 100), 1);
          case MILLENNIUM -> LocalDate.ofYearDay(year - Math.floorMod(year - 1, 1000), 1);
          default -> throw Unit.unsupported(field, type);
        };
    return Timestamp.ofLocal(Timestamp.count(Date.daysOf(first), 0), zone);
  }

  public static Interval of(String field, Interval value) {
    Unit unit = Unit.ofTruncation(field, "interval");
    if (unit == Unit.WEEK || unit.compareTo(Unit.MILLENNIUM) > 0) {
      throw Unit.unsupported(field, "interval");
    }
    return of(unit, value);
  }

  static Interval of(Unit unit, Interval value) {
    if (unit.compareTo(Unit.DAY) <= 0) {
      long micros = unit == Unit.DAY ? 0 : value.micros() - value.micros() % length(unit);
      return new Interval(value.months(), value.days(), micros);
    }
    int months =
        switch (unit) {
          case QUARTER -> 3;
          case YEAR -> 12;
          case DECADE -> 120;
          case CENTURY -> 1200;
          case MILLENNIUM -> 12_000;
          default -> 1;
        };
    return new Interval(value.months() - value.months() % months, 0, 0);
  }

  private static long length(Unit unit) {
    return switch (unit) {
      case HOUR -> Micros.HOUR;
      case MINUTE -> Micros.MINUTE;
      case SECOND -> Micros.SECOND;
      case MILLISECOND -> Micros.MILLISECOND;
      default -> 1;
    };
  }
}
