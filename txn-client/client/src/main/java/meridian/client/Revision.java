package meridian.client;

import java.util.List;
import meridian.model.Change;
import meridian.model.Timestamp;
import meridian.txn.WatchEvent;

/// All changes of a watched range at one commit timestamp. They come from one transaction, or from
/// several that do not conflict. A revision without changes reports progress.
public final class Revision {
  private final WatchEvent event;

  Revision(WatchEvent event) {
    this.event = event;
  }

  /// Returns the commit timestamp. All earlier changes have been delivered.
  public Timestamp timestamp() {
    return event.timestamp();
  }

  /// Returns the changes in key order.
  public List<Change> changes() {
    return event.changes();
  }

  /// Returns a token, without whitespace, with which [From#after(String)] resumes after this
  /// revision.
  public String token() {
    return event.token().format();
  }

  /// Returns whether the changes are rows of the initial snapshot. Each row has the timestamp of
  /// its last write.
  public boolean isSnapshot() {
    return event.isSnapshot();
  }

  /// Returns `false` if another part with the same timestamp follows. Snapshots, and revisions of
  /// more than 16 MiB, come in parts. The last part may be empty.
  public boolean isComplete() {
    return event.isComplete();
  }

  @Override
  public String toString() {
    return (isSnapshot() ? "snapshot " : "revision ") + timestamp() + " " + changes();
  }
}
