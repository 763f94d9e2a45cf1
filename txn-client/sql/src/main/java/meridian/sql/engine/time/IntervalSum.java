package meridian.sql.engine.time;

/// Adds up the quantities in the text of an interval. The fraction of a quantity goes to the
/// smaller parts, except that years are rounded to months. An overflow is an [ArithmeticException].
final class IntervalSum {
  private int years;
  private int months;
  private int days;
  private long micros;

  void add(long whole, double fraction, Unit unit) {
    switch (unit) {
      case MICROSECOND -> addMicros(whole, fraction, 1);
      case MILLISECOND -> addMicros(whole, fraction, Micros.MILLISECOND);
      case SECOND -> addMicros(whole, fraction, Micros.SECOND);
      case MINUTE -> addMicros(whole, fraction, Micros.MINUTE);
      case HOUR -> addMicros(whole, fraction, Micros.HOUR);
      case DAY -> addDays(whole, fraction, 1);
      case WEEK -> addDays(whole, fraction, 7);
      case MONTH -> {
        months = plus(months, whole, 1);
        addDays(0, fraction, Interval.MONTH_DAYS);
      }
      case YEAR -> addYears(whole, fraction, 1);
      case DECADE -> addYears(whole, fraction, 10);
      case CENTURY -> addYears(whole, fraction, 100);
      case MILLENNIUM -> addYears(whole, fraction, 1000);
      default -> throw BadInput.SYNTAX;
    }
  }

  /// Replaces the time. As in PostgreSQL, `1:00 1.5 days` thereby loses its half day.
  void setTime(long time) {
    micros = time;
  }

  void negate() {
    years = Math.negateExact(years);
    months = Math.negateExact(months);
    days = Math.negateExact(days);
    micros = Math.negateExact(micros);
  }

  Interval total() {
    long allMonths = 12L * years + months;
    if (allMonths != (int) allMonths) {
      throw TimeErrors.outOfRange("interval");
    }
    return new Interval((int) allMonths, days, micros);
  }

  private void addYears(long whole, double fraction, int scale) {
    years = plus(years, whole, scale);
    months = Math.addExact(months, (int) Math.rint(fraction * scale * 12));
  }

  private void addDays(long whole, double fraction, int scale) {
    double extra = fraction * scale;
    days = Math.addExact(plus(days, whole, scale), (int) extra);
    addMicros(0, extra - (int) extra, Micros.DAY);
  }

  private void addMicros(long whole, double fraction, long scale) {
    double extra = fraction * scale;
    double rest = extra - (long) extra;
    micros = Math.addExact(micros, Math.multiplyExact(whole, scale));
    micros = Math.addExact(micros, (long) extra + (long) Math.rint(rest));
  }

  private static int plus(int sum, long count, int scale) {
    return Math.addExact(sum, Math.multiplyExact(Math.toIntExact(count), scale));
  }
}
