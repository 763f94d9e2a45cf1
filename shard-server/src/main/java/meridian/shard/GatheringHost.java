package meridian.shard;

/// What leader gathering needs from the process or the simulator. Called by the thread that steps
/// the node.
public interface GatheringHost {
  /// What the operator wants of this server.
  enum Mode {
    GATHER,
    /// Leaders that have gathered return to their first replicas.
    SPREAD,
    /// It neither takes nor gives leaders, as while it is drained.
    ABSTAIN
  }

  /// CPU time, in percent of one core.
  ///
  /// @param loopPercent used by the node's event loop
  /// @param idlePercent left unused on its machine
  record Usage(int loopPercent, int idlePercent) {}

  Mode mode();

  /// The usage since the last call.
  Usage usage();

  /// The time between two decisions.
  default long roundMicros() {
    return 500_000;
  }

  /// The longest round trip between nearby servers. It covers the zones of a cloud region.
  default long nearMicros() {
    return 2_000;
  }
}
