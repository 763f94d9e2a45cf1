package meridian.sql.engine.time;

import java.util.function.Supplier;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// A span of time. Its three parts are independent, because months differ in their days, and days
/// in their hours. Only comparisons take a month for 30 days and a day for 24 hours, so intervals
/// that compare as equal need not be `equals`.
public record Interval(int months, int days, long micros) implements Comparable<Interval> {
  public static final Interval ZERO = new Interval(0, 0, 0);

  static final int MONTH_DAYS = 30;

  private static final double DAY_SECONDS = 86_400;

  /// Implements `make_interval`.
  public static Interval make(
      int years, int months, int weeks, int days, int hours, int minutes, double seconds) {
    if (!Double.isFinite(seconds)) {
      throw TimeErrors.outOfRange("interval");
    }
    try {
      return new Interval(
          Math.toIntExact(12L * years + months),
          Math.toIntExact(7L * weeks + days),
          Math.addExact(
              Micros.of(hours, minutes, 0, 0), Micros.exact(Math.rint(seconds * Micros.SECOND))));
    } catch (ArithmeticException _) {
      // PostgreSQL 15 wraps around here, and later releases fail.
      throw SqlError.unsupported("an interval of this size", "pass smaller numbers");
    }
  }

  public Interval plus(Interval other) {
    return checked(
        () ->
            new Interval(
                Math.addExact(months, other.months),
                Math.addExact(days, other.days),
                Math.addExact(micros, other.micros)));
  }

  public Interval minus(Interval other) {
    return checked(
        () ->
            new Interval(
                Math.subtractExact(months, other.months),
                Math.subtractExact(days, other.days),
                Math.subtractExact(micros, other.micros)));
  }

  /// Returns the time of day that lies this long after some midnight.
  public Time toTime() {
    if (micros < Long.MIN_VALUE + Micros.DAY) {
      throw TimeErrors.wrapsAround("the time of day of an interval");
    }
    return Time.wrapping(micros);
  }

  public Interval negate() {
    return ZERO.minus(this);
  }

  public Interval times(double factor) {
    return checked(() -> cascade(months * factor, days * factor, micros * factor));
  }

  public Interval dividedBy(double divisor) {
    if (divisor == 0) {
      throw SqlState.DIVISION_BY_ZERO.error("division by zero");
    }
    return checked(() -> cascade(months / divisor, days / divisor, micros / divisor));
  }

  /// Moves the fraction of the months to the days, and that of the days to the time.
  private static Interval cascade(double months, double days, double micros) {
    int wholeMonths = Math.toIntExact(Micros.exact(months));
    int wholeDays = Math.toIntExact(Micros.exact(days));
    double extraDays = sixPlaces((months - wholeMonths) * MONTH_DAYS);
    double seconds = sixPlaces((days - wholeDays + extraDays - (int) extraDays) * DAY_SECONDS);
    int carriedDays = (int) (seconds / DAY_SECONDS);
    seconds -= carriedDays * DAY_SECONDS;
    return new Interval(
        wholeMonths,
        Math.addExact(wholeDays, carriedDays + (int) extraDays),
        Micros.exact(Math.rint(micros + seconds * Micros.SECOND)));
  }

  private static double sixPlaces(double number) {
    return Math.rint(number * 1e6) / 1e6;
  }

  /// Turns each 24 hours into a day, and gives the days and the time one sign.
  public Interval justifyHours() {
    long allDays = days + micros / Micros.DAY;
    long rest = micros % Micros.DAY;
    int borrowed = borrow(allDays, rest);
    return checked(
        () ->
            new Interval(
                months, Math.toIntExact(allDays) - borrowed, rest + borrowed * Micros.DAY));
  }

  /// Turns each 30 days into a month, and gives the months and the days one sign.
  public Interval justifyDays() {
    long allMonths = (long) months + days / MONTH_DAYS;
    int rest = days % MONTH_DAYS;
    int borrowed = borrow(allMonths, rest);
    return checked(
        () ->
            new Interval(
                Math.toIntExact(allMonths) - borrowed, rest + borrowed * MONTH_DAYS, micros));
  }

  /// Justifies both, and gives all three parts one sign.
  public Interval justify() {
    long allDays = days + micros / Micros.DAY;
    long time = micros % Micros.DAY;
    int allMonths = checked(() -> Math.toIntExact(months + allDays / MONTH_DAYS));
    int restDays = (int) (allDays % MONTH_DAYS);
    int borrowed = borrow(allMonths, restDays != 0 ? restDays : time);
    return new Interval(allMonths - borrowed, restDays + borrowed * MONTH_DAYS, time)
        .justifyHours();
  }

  /// The units that the larger part must give to the smaller one if their signs differ.
  private static int borrow(long larger, long smaller) {
    return Long.signum(larger) * Long.signum(smaller) < 0 ? Long.signum(larger) : 0;
  }

  private static <T> T checked(Supplier<T> arithmetic) {
    try {
      return arithmetic.get();
    } catch (ArithmeticException _) {
      throw TimeErrors.outOfRange("interval");
    }
  }

  /// The length in whole days, rounded down. Together with [#spanMicros], it orders intervals.
  public long spanDays() {
    return (long) months * MONTH_DAYS + days + Math.floorDiv(micros, Micros.DAY);
  }

  /// The length beyond [#spanDays].
  public long spanMicros() {
    return Math.floorMod(micros, Micros.DAY);
  }

  @Override
  public int compareTo(Interval other) {
    int order = Long.compare(spanDays(), other.spanDays());
    return order != 0 ? order : Long.compare(spanMicros(), other.spanMicros());
  }

  @Override
  public String toString() {
    return IntervalStyle.POSTGRES.format(this);
  }
}
