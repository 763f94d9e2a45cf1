package meridian.sql.engine.time;

/// A time of day with an offset from UTC. Two values are equal only if their offsets are.
///
/// @param offsetSeconds the offset, which is positive east of Greenwich
public record TimeTz(Time time, int offsetSeconds) implements Comparable<TimeTz> {
  /// The microseconds since midnight in UTC, which may be negative or exceed a day.
  public long utcMicros() {
    return time.micros() - offsetSeconds * Micros.SECOND;
  }

  public TimeTz with(Time other) {
    return new TimeTz(other, offsetSeconds);
  }

  /// Returns the same moment as a clock with another offset shows it.
  public TimeTz atOffset(int seconds) {
    return new TimeTz(Time.wrapping(utcMicros() + seconds * Micros.SECOND), seconds);
  }

  @Override
  public int compareTo(TimeTz other) {
    int order = Long.compare(utcMicros(), other.utcMicros());
    return order != 0 ? order : Integer.compare(other.offsetSeconds, offsetSeconds);
  }

  @Override
  public String toString() {
    return TimeText.offset(TimeText.clock(new StringBuilder(), time.micros()), offsetSeconds)
        .toString();
  }
}
