package meridian.model;

/// Internal: the timestamps that one commit may take: `last`, and those that precede it by a
/// multiple of [#PERIOD]. Commits in different lanes never share a timestamp (rule K20).
public record Lane(Timestamp last) {
  /// The number of lanes.
  public static final int COUNT = 4_096;

  /// The distance between the timestamps of neighbouring lanes.
  public static final int SPACING = 8;

  /// The distance between the timestamps of one lane, which is half a millisecond.
  public static final int PERIOD = COUNT * SPACING;

  /// Returns the timestamps up to `end` of the lane with a number.
  public static Lane of(int number, Timestamp end) {
    return new Lane(
        new Timestamp(
            end.packed() - Math.floorMod(end.packed() - (long) number * SPACING, PERIOD)));
  }

  /// Returns the lane's first timestamp from `least` on. The result lies beyond the lane's end if
  /// `least` does.
  public Timestamp roundUp(Timestamp least) {
    return new Timestamp(least.packed() + Math.floorMod(last.packed() - least.packed(), PERIOD));
  }

  /// Whether a timestamp lies beyond the lane's end.
  public boolean endsBefore(Timestamp ts) {
    return last.isBefore(ts);
  }
}
