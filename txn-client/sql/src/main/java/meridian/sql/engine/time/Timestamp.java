package meridian.sql.engine.time;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// A value of `timestamp` or of `timestamptz`: a time from 4714 BC to 294276 AD, or an infinity.
/// The first type counts on a local clock, and the second in UTC. A method that takes a zone treats
/// this value as an instant; with UTC, it gives the result for a local time.
///
/// @param micros the microseconds since 2000-01-01 00:00:00
/// @param nanos the nanoseconds beyond them. Only a value in an upgraded table's column of more
///   than six decimal places has any, and computations drop them.
public record Timestamp(long micros, int nanos) implements Comparable<Timestamp> {
  public static final Timestamp INFINITY = new Timestamp(Long.MAX_VALUE);
  public static final Timestamp MINUS_INFINITY = new Timestamp(Long.MIN_VALUE);

  static final long UNIX_SECONDS = Date.UNIX_DAYS * 86_400L;

  private static final BigInteger THOUSAND = BigInteger.valueOf(1000);
  private static final BigInteger UNIX_NANOS = BigInteger.valueOf(UNIX_SECONDS * 1_000_000_000);

  private static final long FIRST = -Date.JULIAN_DAYS * Micros.DAY;
  private static final long END_DAYS = 106_751_983;
  private static final long END = END_DAYS * Micros.DAY;

  public Timestamp(long micros) {
    this(micros, 0);
  }

  /// Returns the finite timestamp that is `micros` after 2000-01-01.
  public static Timestamp ofMicros(long micros) {
    if (micros < FIRST || micros >= END) {
      throw TimeErrors.outOfRange("timestamp");
    }
    return new Timestamp(micros);
  }

  static Timestamp of(long days, long micros) {
    return ofMicros(count(days, micros));
  }

  /// Counts the microseconds of a local time, which may be just outside the range of instants.
  static long count(long days, long micros) {
    try {
      return Math.addExact(Math.multiplyExact(days, Micros.DAY), micros);
    } catch (ArithmeticException _) {
      throw TimeErrors.outOfRange("timestamp");
    }
  }

  public static Timestamp of(Instant instant) {
    long seconds = instant.getEpochSecond() - UNIX_SECONDS;
    return of(seconds / 86_400, seconds % 86_400 * Micros.SECOND + instant.getNano() / 1000);
  }

  /// Implements `to_timestamp` of the seconds since 1970.
  public static Timestamp ofUnixSeconds(double seconds) {
    if (Double.isInfinite(seconds)) {
      return seconds > 0 ? INFINITY : MINUS_INFINITY;
    }
    if (Double.isNaN(seconds)) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("timestamp cannot be NaN");
    }
    return ofMicros((long) Math.rint((seconds - UNIX_SECONDS) * Micros.SECOND));
  }

  /// Returns the instant at which the clocks of `zone` show `localMicros`.
  static Timestamp ofLocal(long localMicros, ZoneId zone) {
    return ofMicros(localMicros - Zones.offsetOfLocal(zone, localMicros) * Micros.SECOND);
  }

  public Instant toInstant() {
    return Instant.ofEpochSecond(
        UNIX_SECONDS + micros / Micros.SECOND, micros % Micros.SECOND * 1000 + nanos);
  }

  /// Returns the nanoseconds since 1970, which is the stored form. It also orders the infinities.
  public BigInteger toUnixNanos() {
    return BigInteger.valueOf(micros)
        .multiply(THOUSAND)
        .add(UNIX_NANOS)
        .add(BigInteger.valueOf(nanos));
  }

  /// Reads the stored form.
  public static Timestamp ofUnixNanos(BigInteger nanos) {
    if (nanos.bitLength() < Long.SIZE) {
      return new Timestamp(
          Math.floorDiv(nanos.longValue(), 1000) - UNIX_SECONDS * Micros.SECOND,
          Math.floorMod(nanos.longValue(), 1000));
    }
    BigInteger micros = nanos.subtract(nanos.mod(THOUSAND)).subtract(UNIX_NANOS).divide(THOUSAND);
    if (micros.bitLength() >= Long.SIZE) {
      throw TimeErrors.outOfRange("stored timestamp");
    }
    return new Timestamp(micros.longValue(), nanos.mod(THOUSAND).intValue());
  }

  public boolean isFinite() {
    return micros != Long.MAX_VALUE && micros != Long.MIN_VALUE;
  }

  long localMicros(ZoneId zone) {
    return micros + Zones.offsetAt(zone, this) * Micros.SECOND;
  }

  /// Converts this instant to the local time of `zone`.
  public Timestamp toLocal(ZoneId zone) {
    return isFinite() ? ofMicros(localMicros(zone)) : this;
  }

  /// Converts this local time of `zone` to an instant.
  public Timestamp toUtc(ZoneId zone) {
    return isFinite() ? ofLocal(micros, zone) : this;
  }

  public Date date(ZoneId zone) {
    if (!isFinite()) {
      return micros > 0 ? Date.INFINITY : Date.MINUS_INFINITY;
    }
    long local = localMicros(zone);
    if (local < FIRST) {
      throw SqlError.unsupported("a local date before 4714-11-24 BC", "use the time zone UTC");
    }
    return new Date((int) Math.floorDiv(local, Micros.DAY));
  }

  /// Returns the time of day of a finite value.
  public TimeTz time(ZoneId zone) {
    int offset = Zones.offsetAt(zone, this);
    return new TimeTz(Time.wrapping(micros + offset * Micros.SECOND), offset);
  }

  /// Adds the months and then the days on the calendar of `zone`, and then the elapsed time.
  public Timestamp plus(Interval interval, ZoneId zone) {
    if (!isFinite()) {
      return this;
    }
    Timestamp sum = this;
    if (interval.months() != 0) {
      long local = sum.localMicros(zone);
      LocalDate day = Date.calendar(Math.floorDiv(local, Micros.DAY)).plusMonths(interval.months());
      sum = ofLocal(count(Date.daysOf(day), Math.floorMod(local, Micros.DAY)), zone);
    }
    if (interval.days() != 0) {
      long local = sum.localMicros(zone);
      long days = Math.floorDiv(local, Micros.DAY) + interval.days();
      sum = ofLocal(count(days, Math.floorMod(local, Micros.DAY)), zone);
    }
    // A sum that wraps around can be in range again, so the bounds move instead.
    long elapsed = interval.micros();
    if (elapsed > 0 ? sum.micros >= END - elapsed : sum.micros < FIRST - elapsed) {
      throw TimeErrors.outOfRange("timestamp");
    }
    return new Timestamp(sum.micros + elapsed);
  }

  public Timestamp minus(Interval interval, ZoneId zone) {
    return isFinite() ? plus(interval.negate(), zone) : this;
  }

  public Interval minus(Timestamp other) {
    if (!isFinite() || !other.isFinite()) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("cannot subtract infinite timestamps");
    }
    long elapsed = micros - other.micros;
    if ((elapsed < 0) != (micros < other.micros)) {
      throw TimeErrors.wrapsAround("a difference");
    }
    return new Interval(0, 0, elapsed).justifyHours();
  }

  /// Returns the years, months, days and time from `other` to this value, as `age` counts them.
  public Interval age(Timestamp other, ZoneId zone) {
    if (!isFinite() || !other.isFinite()) {
      throw equals(MINUS_INFINITY) || other.equals(MINUS_INFINITY)
          ? TimeErrors.outOfRange("timestamp")
          : TimeErrors.wrapsAround("an age");
    }
    if (micros < other.micros) {
      return other.age(this, zone).negate();
    }
    long later = localMicros(zone);
    long earlier = other.localMicros(zone);
    LocalDate to = Date.calendar(Math.floorDiv(later, Micros.DAY));
    LocalDate from = Date.calendar(Math.floorDiv(earlier, Micros.DAY));
    long time = Math.floorMod(later, Micros.DAY) - Math.floorMod(earlier, Micros.DAY);
    int days = to.getDayOfMonth() - from.getDayOfMonth() - (time < 0 ? 1 : 0);
    int months = 12 * (to.getYear() - from.getYear()) + to.getMonthValue() - from.getMonthValue();
    return new Interval(
        days < 0 ? months - 1 : months,
        days < 0 ? days + from.lengthOfMonth() : days,
        Math.floorMod(time, Micros.DAY));
  }

  /// Implements `date_bin`: returns the start of the stride that contains this value.
  public Timestamp bin(Interval stride, Timestamp origin) {
    if (!isFinite()) {
      return this;
    }
    if (!origin.isFinite()) {
      throw TimeErrors.outOfRange("origin");
    }
    if (stride.months() != 0) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "timestamps cannot be binned into intervals containing months or years");
    }
    long step = count(stride.days(), stride.micros());
    if (step <= 0) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("stride must be greater than zero");
    }
    try {
      long excess = Math.floorMod(Math.subtractExact(micros, origin.micros), step);
      return ofMicros(Math.subtractExact(micros, excess));
    } catch (ArithmeticException _) {
      throw TimeErrors.outOfRange("interval");
    }
  }

  public Timestamp round(int precision) {
    return isFinite() ? new Timestamp(Micros.round(micros, precision)) : this;
  }

  /// Compares this instant with a local time of `zone`, whose instant may be out of range.
  public int compareToLocal(Timestamp local, ZoneId zone) {
    if (!isFinite() || !local.isFinite()) {
      return compareTo(local);
    }
    return Long.compare(
        micros, local.micros - Zones.offsetOfLocal(zone, local.micros) * Micros.SECOND);
  }

  /// Compares this instant with the start of a day in `zone`, which may be out of range.
  public int compareTo(Date date, ZoneId zone) {
    if (date.isFinite() && date.days() >= END_DAYS) {
      return equals(INFINITY) ? 1 : -1;
    }
    return compareToLocal(date.toTimestamp(), zone);
  }

  @Override
  public int compareTo(Timestamp other) {
    return micros == other.micros ? nanos - other.nanos : Long.compare(micros, other.micros);
  }

  @Override
  public String toString() {
    return TimeText.timestamp(this, ZoneOffset.UTC, false);
  }
}
