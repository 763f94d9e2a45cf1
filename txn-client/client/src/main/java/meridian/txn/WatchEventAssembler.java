package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Timestamp;

/// Groups the pages of a watch into events, since a page may end within a transaction.
final class WatchEventAssembler {
  /// The size above which a revision (all changes with one commit timestamp) is split over several
  /// events.
  private static final long REVISION_BYTES_MAX = 16L * 1024 * 1024;

  private final WatchToken start;
  private final Consumer<WatchEvent> events;
  private final List<Change> held = new ArrayList<>();
  private long heldBytes;

  /// The timestamp of the revision being assembled, until its last part has been delivered.
  private Optional<Timestamp> open;

  /// The position after the last event.
  private ChangeCursor delivered;

  WatchEventAssembler(WatchToken start, Consumer<WatchEvent> events) {
    this.start = start;
    this.events = events;
    this.delivered = start.cursor();
    this.open =
        start
            .cursor()
            .key()
            .filter(key -> !start.isInSnapshot())
            .map(key -> start.cursor().timestamp());
  }

  /// The size of the changes that wait for the rest of their transaction or snapshot.
  long heldBytes() {
    return heldBytes;
  }

  void add(ChangePage page) {
    for (Change change : page.changes()) {
      completeBefore(change.cursor());
      open = Optional.of(change.timestamp());
      held.add(change);
      heldBytes += change.sizeBytes();
    }
    completeBefore(page.through());
    if (heldBytes > REVISION_BYTES_MAX) {
      deliver(held.getLast().cursor(), false);
    }
  }

  /// Adds a page. If it advances the cursor without changes, delivers a progress event.
  void addWithProgress(ChangePage page) {
    if (open.isEmpty() && page.changes().isEmpty() && page.advances()) {
      reportProgress(page.through());
    } else {
      add(page);
    }
  }

  /// Delivers a progress event, unless the last event tells as much or a revision is incomplete.
  ///
  /// @param through the position up to which all changes have been added
  void reportProgress(ChangeCursor through) {
    if (open.isEmpty() && through.key().isEmpty() && delivered.isBefore(through)) {
      deliver(through, false);
    }
  }

  /// Adds rows of the initial snapshot. The last rows are held until [#completeSnapshot].
  void addSnapshot(ClientMessage.RangeResult result) {
    for (Reading.Page page : result.pages()) {
      for (Reading.Row row : page.rows()) {
        held.add(
            new Change(
                row.key(),
                row.version(),
                Optional.of(row.value()),
                Optional.empty(),
                row.lifetime()));
        heldBytes += held.getLast().sizeBytes();
      }
    }
    if (result.rest().isPresent() && !held.isEmpty()) {
      deliver(ChangeCursor.after(start.cursor().timestamp(), held.getLast().key()), true);
    }
  }

  void completeSnapshot() {
    deliver(ChangeCursor.after(start.cursor().timestamp()), true);
  }

  private void completeBefore(ChangeCursor cursor) {
    if (open.isPresent() && cursor.covers(open.get())) {
      deliver(ChangeCursor.after(open.get()), false);
      open = Optional.empty();
    }
  }

  private void deliver(ChangeCursor cursor, boolean isSnapshot) {
    var token =
        new WatchToken(
            start.cluster(), start.range(), cursor, isSnapshot && cursor.key().isPresent());
    delivered = cursor;
    events.accept(new WatchEvent(held, token, isSnapshot));
    held.clear();
    heldBytes = 0;
  }
}
