package meridian.node;

/// How coordinators go by the clocks, as one step of a change that an operator has asked for. Every
/// node stamps the newest that it knows on all that it sends (rule K7).
///
/// @param version greater for each step; 0 for what the cluster file says
/// @param bound what answers wait for (rule K5)
/// @param readsByClock whether the present may be read by the clock (rule S9)
public record ClockRule(long version, ClockBound bound, boolean readsByClock) {
  /// Of a sender that goes by the cluster file, whatever that says.
  public static final ClockRule UNCHANGED = ofFile(ClockBound.NONE);

  public static ClockRule ofFile(ClockBound bound) {
    return new ClockRule(0, bound, bound.isKnown());
  }

  public boolean isChanged() {
    return version > 0;
  }

  /// The step after this one.
  public ClockRule next(ClockBound nextBound, boolean nextReadsByClock) {
    return new ClockRule(version + 1, nextBound, nextReadsByClock);
  }
}
