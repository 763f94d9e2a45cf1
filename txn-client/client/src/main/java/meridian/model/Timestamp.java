package meridian.model;

/// A hybrid logical clock timestamp: 48 bits of milliseconds since the Unix epoch, followed by a
/// 16-bit counter (Kulkarni et al., "Logical Physical Clocks", 2014). Counter overflow carries into
/// the milliseconds, which preserves order.
///
/// @param packed both fields as one non-negative number, by which timestamps are compared
public record Timestamp(long packed) implements Comparable<Timestamp> {
  /// The earliest timestamp.
  public static final Timestamp ZERO = new Timestamp(0);

  /// The latest timestamp.
  public static final Timestamp MAX = new Timestamp(Long.MAX_VALUE);

  private static final int COUNTER_BITS = 16;

  public Timestamp {
    if (packed < 0) {
      throw new IllegalArgumentException("a timestamp must not be negative: " + packed);
    }
  }

  /// Returns the first timestamp of the given millisecond since the Unix epoch. An argument that is
  /// too large is clamped to the last representable millisecond.
  public static Timestamp ofMillis(long millis) {
    return new Timestamp(Math.clamp(millis, -MAX.millis(), MAX.millis()) << COUNTER_BITS);
  }

  /// Returns the first timestamp of the millisecond that contains the given wall-clock time, in
  /// microseconds since the Unix epoch.
  public static Timestamp ofMicros(long micros) {
    return ofMillis(micros / 1_000);
  }

  /// Returns the later of two timestamps.
  public static Timestamp max(Timestamp a, Timestamp b) {
    return a.packed >= b.packed ? a : b;
  }

  /// Returns the earlier of two timestamps.
  public static Timestamp min(Timestamp a, Timestamp b) {
    return a.packed <= b.packed ? a : b;
  }

  /// Returns the physical component, in milliseconds since the Unix epoch.
  public long millis() {
    return packed >>> COUNTER_BITS;
  }

  /// Returns the logical component, which orders timestamps within a millisecond.
  public int counter() {
    return (int) (packed & ((1 << COUNTER_BITS) - 1));
  }

  /// Returns the smallest timestamp greater than this one.
  public Timestamp next() {
    return new Timestamp(packed + 1);
  }

  /// Returns this timestamp plus the given milliseconds.
  public Timestamp plusMillis(long millis) {
    return new Timestamp(packed + (millis << COUNTER_BITS));
  }

  /// Returns this timestamp minus the given milliseconds, or [#ZERO] if that would be negative.
  public Timestamp minusMillis(long millis) {
    return millis > millis() ? ZERO : new Timestamp(packed - (millis << COUNTER_BITS));
  }

  /// Returns whether this timestamp is strictly later than `other`.
  public boolean isAfter(Timestamp other) {
    return packed > other.packed;
  }

  /// Returns whether this timestamp is strictly earlier than `other`.
  public boolean isBefore(Timestamp other) {
    return packed < other.packed;
  }

  @Override
  public int compareTo(Timestamp other) {
    return Long.compare(packed, other.packed);
  }

  @Override
  public String toString() {
    return millis() + "." + counter();
  }
}
