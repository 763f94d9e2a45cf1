package meridian.txn;

import java.util.List;
import meridian.model.Change;
import meridian.model.Timestamp;

/// The changes of one timestamp, or the rows of a snapshot, or a part of either.
///
/// @param token the position after the event
public record WatchEvent(List<Change> changes, WatchToken token, boolean isSnapshot) {
  public WatchEvent {
    changes = List.copyOf(changes);
  }

  public Timestamp timestamp() {
    return token.cursor().timestamp();
  }

  /// Whether no further part follows.
  public boolean isComplete() {
    return token.cursor().key().isEmpty();
  }
}
