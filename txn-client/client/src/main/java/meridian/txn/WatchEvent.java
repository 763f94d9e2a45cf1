package meridian.txn;

import java.util.List;
import meridian.model.Change;
import meridian.model.Timestamp;

/// One event of a watch: either the changes committed at one timestamp, or the rows of the initial
/// snapshot. A large set of changes or rows is split over several events.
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
