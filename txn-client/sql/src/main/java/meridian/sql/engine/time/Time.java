package meridian.sql.engine.time;

import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;

/// A time of day from 00:00:00 to 24:00:00 inclusive.
///
/// @param micros the microseconds since midnight
/// @param nanos as in a [Timestamp]
public record Time(long micros, int nanos) implements Comparable<Time> {
  public Time(long micros) {
    this(micros, 0);
  }

  public static Time ofMicros(long micros) {
    if (micros < 0 || micros > Micros.DAY) {
      throw TimeErrors.outOfRange("time");
    }
    return new Time(micros);
  }

  /// Implements `make_time`.
  public static Time make(int hour, int minute, double seconds) {
    double micros = Math.rint(seconds * Micros.SECOND);
    if (hour < 0 || minute < 0 || minute > 59 || !(micros >= 0 && micros <= Micros.MINUTE)) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error(
          "time field value out of range: %d:%02d:%s", hour, minute, seconds);
    }
    return ofMicros(Micros.of(hour, minute, 0, (long) micros));
  }

  /// Returns the time that a clock shows `micros` after some midnight.
  public static Time wrapping(long micros) {
    return new Time(Math.floorMod(micros, Micros.DAY));
  }

  public Time plus(Interval interval) {
    return wrapping(micros + interval.micros());
  }

  public Time minus(Interval interval) {
    return wrapping(micros - interval.micros());
  }

  public Interval minus(Time other) {
    return new Interval(0, 0, micros - other.micros);
  }

  /// Adds the offset that the session's zone has at this time of the current day.
  public TimeTz today(Context context) {
    Date today = Timestamp.of(context.transactionTime()).date(context.zone());
    return new TimeTz(this, Zones.offsetOfLocal(context.zone(), today.at(this).micros()));
  }

  public Time round(int precision) {
    return new Time(Micros.round(micros, precision));
  }

  @Override
  public int compareTo(Time other) {
    return micros == other.micros ? nanos - other.nanos : Long.compare(micros, other.micros);
  }

  @Override
  public String toString() {
    return TimeText.clock(new StringBuilder(), micros, nanos).toString();
  }
}
