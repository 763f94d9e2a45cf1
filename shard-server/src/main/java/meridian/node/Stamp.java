package meridian.node;

import meridian.model.Timestamp;

/// What a node's clocks showed when it sent something.
///
/// @param clock its hybrid logical clock, which every clock that it has heard of may have led on
/// @param time what its machine's own wall clock says, whatever time it goes by. Only such readings
///   can be compared with each other: what others have led on would come back to them as another's
///   opinion
/// @param rule how it went by the clocks
public record Stamp(Timestamp clock, Timestamp time, ClockRule rule) {
  /// Of a sender whose clock is of no interest.
  public static final Stamp NONE = new Stamp(Timestamp.ZERO, Timestamp.ZERO);

  /// In a cluster that goes by its file.
  public Stamp(Timestamp clock, Timestamp time) {
    this(clock, time, ClockRule.UNCHANGED);
  }

  /// What a node stamps on all that it sends now.
  public static Stamp of(Node node, Now now) {
    return new Stamp(node.clock(now), Timestamp.ofMicros(now.wallMicros()), node.clockRule());
  }
}
