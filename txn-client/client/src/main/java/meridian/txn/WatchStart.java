package meridian.txn;

/// Where a watch begins.
public sealed interface WatchStart {
  /// At the coordinator's time, and after all that the session has seen (rule W9).
  record Present(boolean hasSnapshot) implements WatchStart {}

  /// At an earlier position.
  record After(WatchToken token) implements WatchStart {}
}
