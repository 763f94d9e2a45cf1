package meridian.watch.replica;

import java.util.ArrayList;
import java.util.List;
import meridian.commit.ParticipantMessage.ChangesRequest;
import meridian.entry.Stage;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;

/// One coordinator's interest in a range of a replica. It outlasts each request, so that the next
/// one needs no scan.
final class Subscription {
  final NodeId coordinator;
  final ChangeIndex index;

  /// The latest request, and whether it is unanswered.
  ChangesRequest request;

  boolean isWaiting;

  /// How many scan steps the index has taken after its first.
  long scanSteps;

  Subscription(NodeId coordinator, ChangesRequest request, ChangeIndex index) {
    this.coordinator = coordinator;
    this.request = request;
    this.index = index;
  }

  KeyRange range() {
    return request.spec().range();
  }

  /// Returns the timestamp that must be closed before the pending request can be answered, or
  /// `Timestamp.MAX` while the range is idle.
  Timestamp awaited() {
    return index.positions().isEmpty()
        ? request.until()
        : Timestamp.min(request.until(), index.positions().first().timestamp());
  }

  boolean isAnsweredBy(ChangePage page) {
    return !page.changes().isEmpty()
        || page.through().covers(request.until())
        || index.endsAt(page.through());
  }

  /// The next changes up to the resolved timestamp.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is damaged
  ChangePage page(ShardState state, int changesMax) {
    ChangeCursor through =
        ChangeCursor.min(index.completeThrough(), ChangeCursor.after(resolved(state)));
    List<Change> changes = new ArrayList<>();
    var reader = new PageReader(state, request.spec().hasOldValues());
    long bytes = 0;
    for (ChangeCursor position : index.positions().headSet(through, true)) {
      if (changes.size() >= changesMax
          || bytes >= Math.clamp(request.bytesMax(), 1, Limits.PAGE_BYTES_MAX)) {
        return new ChangePage(index.after(), changes, changes.getLast().cursor());
      }
      changes.add(reader.read(position.key().orElseThrow(), position.timestamp()));
      bytes += changes.getLast().sizeBytes();
    }
    return new ChangePage(index.after(), changes, ChangeCursor.max(index.after(), through));
  }

  /// Returns the range's resolved timestamp, at or below which no further version can appear (rules
  /// W1, W2).
  private Timestamp resolved(ShardState state) {
    Timestamp resolved = state.closedTimestamp();
    for (ShardMetadata.Prepared undecided : state.prepared().values()) {
      if (!undecided.ts().isAfter(resolved) && Write.anyIn(undecided.part().writes(), range())) {
        resolved = before(undecided.ts());
      }
    }
    for (Stage stage : state.stages().all()) { // The index learns of rows as they are installed.
      if (stage.phase() instanceof Stage.Committed commit
          && !commit.ts().isAfter(resolved)
          && index.after().isBefore(ChangeCursor.after(commit.ts()))
          && stage.written().overlaps(range())) {
        resolved = before(commit.ts());
      }
    }
    return resolved;
  }

  static Timestamp before(Timestamp ts) {
    return new Timestamp(ts.packed() - 1);
  }
}
