package meridian.node;

import meridian.model.Timestamp;

/// A node that wraps another and delegates the clock methods to it.
public interface ForwardingNode extends Node {
  /// The wrapped node.
  Node node();

  @Override
  default Timestamp clock(Now now) {
    return node().clock(now);
  }

  @Override
  default ClockRule clockRule() {
    return node().clockRule();
  }

  @Override
  default void clockBounded(Timestamp bound) {
    node().clockBounded(bound);
  }

  @Override
  default long tickIntervalMicrosMax(Now now) {
    return node().tickIntervalMicrosMax(now);
  }
}
