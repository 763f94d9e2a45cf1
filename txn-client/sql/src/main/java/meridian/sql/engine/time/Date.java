package meridian.sql.engine.time;

import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.time.ZoneOffset;
import meridian.sql.engine.types.SqlState;

/// A day of the proleptic Gregorian calendar from 4714 BC to 5874897 AD, or an infinity.
///
/// Years are numbered as in ISO 8601 throughout this package: 0 is 1 BC.
///
/// @param days the days since 2000-01-01
public record Date(int days) implements Comparable<Date> {
  public static final Date INFINITY = new Date(Integer.MAX_VALUE);
  public static final Date MINUS_INFINITY = new Date(Integer.MIN_VALUE);

  /// The days from 1970-01-01 to 2000-01-01.
  public static final int UNIX_DAYS = 10_957;

  /// The Julian day of 2000-01-01. Julian day 0 is the first valid date.
  static final int JULIAN_DAYS = 2_451_545;

  private static final int END = 2_145_031_949;

  /// Returns the finite date that is `days` after 2000-01-01.
  public static Date ofDays(long days) {
    if (days < -JULIAN_DAYS || days >= END) {
      throw TimeErrors.outOfRange("date");
    }
    return new Date((int) days);
  }

  public static Date of(LocalDate day) {
    return ofDays(daysOf(day));
  }

  /// Implements `make_date`, for which a negative year is a year BC.
  public static Date make(int year, int month, int day) {
    long isoYear = year < 0 ? year + 1L : year;
    if (year == 0 || !exists(isoYear, month, day)) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error(
          "date field value out of range: %d-%02d-%02d", year, month, day);
    }
    return of(LocalDate.of((int) isoYear, month, day));
  }

  static boolean exists(long year, int month, int day) {
    return Math.abs(year) <= Year.MAX_VALUE
        && month >= 1
        && month <= 12
        && day >= 1
        && day <= Month.of(month).length(Year.isLeap(year));
  }

  static long daysOf(LocalDate day) {
    return day.toEpochDay() - UNIX_DAYS;
  }

  static LocalDate calendar(long days) {
    return LocalDate.ofEpochDay(days + UNIX_DAYS);
  }

  public LocalDate toLocalDate() {
    return calendar(days);
  }

  public boolean isFinite() {
    return days != Integer.MAX_VALUE && days != Integer.MIN_VALUE;
  }

  public Date plus(long count) {
    return isFinite() ? ofDays(days + count) : this;
  }

  public int minus(Date other) {
    if (!isFinite() || !other.isFinite()) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("cannot subtract infinite dates");
    }
    return days - other.days;
  }

  /// Returns the midnight at which this day begins.
  public Timestamp toTimestamp() {
    if (!isFinite()) {
      return days > 0 ? Timestamp.INFINITY : Timestamp.MINUS_INFINITY;
    }
    return Timestamp.of(days, 0);
  }

  public Timestamp at(Time time) {
    return isFinite() ? Timestamp.of(days, time.micros()) : toTimestamp();
  }

  public Timestamp at(TimeTz time) {
    return toTimestamp().plus(new Interval(0, 0, time.utcMicros()), ZoneOffset.UTC);
  }

  @Override
  public int compareTo(Date other) {
    return Integer.compare(days, other.days);
  }

  @Override
  public String toString() {
    return TimeText.date(this);
  }
}
