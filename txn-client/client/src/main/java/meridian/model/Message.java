package meridian.model;

/// Internal: a message from one process to another. The families are sealed: see `ClientMessage`,
/// `PaxosMessage`, `ParticipantMessage`, `CoordinatorMessage` and `SequencerMessage`.
public interface Message {
  /// Whether it must not leave before what its sender has written up to now is durable, since it
  /// tells of that.
  default boolean waitsForDisk() {
    return true;
  }
}
