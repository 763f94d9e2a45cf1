package meridian.sql.engine.time;

/// The lengths of the units of time, in microseconds.
public final class Micros {
  public static final long MILLISECOND = 1000;
  public static final long SECOND = 1000 * MILLISECOND;
  public static final long MINUTE = 60 * SECOND;
  public static final long HOUR = 60 * MINUTE;
  public static final long DAY = 24 * HOUR;

  private static final long[] STEPS = {1_000_000, 100_000, 10_000, 1000, 100, 10, 1};

  private Micros() {}

  /// Rounds to `precision` decimal places of a second, with ties away from zero.
  static long round(long micros, int precision) {
    long step = STEPS[Math.min(precision, 6)];
    return Math.addExact(micros, Long.signum(micros) * (step / 2)) / step * step;
  }

  static long of(long hours, long minutes, long seconds, long micros) {
    return hours * HOUR + minutes * MINUTE + seconds * SECOND + micros;
  }

  /// Converts a whole number that was computed in floating point.
  ///
  /// @throws ArithmeticException if it does not fit
  static long exact(double number) {
    if (!(number >= -0x1p63 && number < 0x1p63)) {
      throw new ArithmeticException();
    }
    return (long) number;
  }
}
