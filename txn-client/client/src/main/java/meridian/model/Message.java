package meridian.model;

/// What one process says to another. The families are sealed: see `ClientMessage`, `PaxosMessage`,
/// `ParticipantMessage`, `CoordinatorMessage` and `SequencerMessage`.
///
/// **Internal**: not part of the public API.
public interface Message {
  /// Whether it must not leave before what its sender has written up to now is durable, since it
  /// tells of that.
  default boolean waitsForDisk() {
    return true;
  }
}
