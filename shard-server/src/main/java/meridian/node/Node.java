package meridian.node;

import meridian.model.Timestamp;

/// A deterministic state machine that turns inputs into effects. Meridian's entire protocol
/// consists of such nodes. A node never blocks, reads no clock or file, and takes randomness only
/// from a supplied generator, so equal inputs give equal effects in production and in simulation.
///
/// One driver owns a node. It calls `step` for each pending input and then `finish` once, makes the
/// writes durable, and releases the sends. Calls are never concurrent.
public interface Node {
  /// Processes one input.
  void step(Input input, Now now, Effects out);

  /// Emits batched output. Called after all pending inputs have been processed.
  void finish(Now now, Effects out);

  /// Returns the hybrid logical clock reading to stamp on outgoing messages.
  Timestamp clock(Now now);

  /// Returns the newest known clock rule, to stamp on outgoing messages.
  default ClockRule clockRule() {
    return ClockRule.UNCHANGED;
  }

  /// Called when an upper bound that the node wrote for its clock is durable, before any output
  /// that waited for that write is released.
  default void clockBounded(Timestamp bound) {}

  /// Returns how rarely the node may be ticked until its next input, or zero if it needs every
  /// tick.
  default long tickIntervalMicrosMax(Now now) {
    return 0;
  }
}
