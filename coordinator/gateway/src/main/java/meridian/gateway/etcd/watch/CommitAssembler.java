package meridian.gateway.etcd.watch;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.KeyValue;
import java.util.ArrayList;
import java.util.List;
import meridian.gateway.etcd.kv.KeyValues;
import meridian.model.Change;
import meridian.model.EtcdSpace;
import meridian.model.Timestamp;

/// Turns the revisions of a native watch with old values into whole commits (rule W31).
final class CommitAssembler {
  private static final long EVENT_OVERHEAD_BYTES = 256;

  private final boolean hasPrevious;
  private final List<Commit> complete = new ArrayList<>();
  private long completeBytes;
  private List<Event> partial = new ArrayList<>();
  private long partialBytes;
  private long through;
  private long lastCopy;

  CommitAssembler(boolean hasPrevious, long after) {
    this.hasPrevious = hasPrevious;
    this.through = after;
  }

  /// @param isComplete whether no further part with this timestamp follows
  void add(Timestamp timestamp, List<Change> changes, boolean isComplete) {
    long revision = EtcdSpace.revision(timestamp);
    for (Change change : changes) {
      // etcd has no event for the deletion of an absent key.
      if (!change.isDeletion() || change.oldValue().isPresent()) {
        partial.add(event(change, revision));
        partialBytes += EVENT_OVERHEAD_BYTES + partial.getLast().getSerializedSize();
      }
    }
    through = isComplete ? revision : revision - 1;
    if (isComplete && !partial.isEmpty()) {
      complete.add(new Commit(revision, partial, partialBytes));
      completeBytes += partialBytes;
      partial = new ArrayList<>();
      partialBytes = 0;
    }
  }

  private Event event(Change change, long revision) {
    Event.Builder event = Event.newBuilder();
    if (change.isDeletion()) {
      var key = ByteString.copyFrom(EtcdSpace.visible(change.key()));
      event
          .setType(Event.EventType.DELETE)
          .setKv(KeyValue.newBuilder().setKey(key).setModRevision(revision));
    } else {
      event.setKv(KeyValues.of(change.key(), change.value().orElseThrow(), change.timestamp()));
      lastCopy = event.getKv().getModRevision() == revision ? lastCopy : revision;
    }
    if (hasPrevious && change.oldValue().isPresent()) {
      event.setPrevKv(
          KeyValues.of(change.key(), change.oldValue().get(), change.oldTimestamp().orElseThrow()));
    }
    return event.build();
  }

  /// The revision up to which all commits are complete.
  long through() {
    return through;
  }

  /// The revision of the last complete commit that has not been taken, or 0.
  long lastRevision() {
    return complete.isEmpty() ? 0 : complete.getLast().revision();
  }

  /// The revision of the last commit of an import or restore, or 0. Their keys bring earlier
  /// revisions along, so they cannot be shown as events (rule W34).
  long lastCopy() {
    return lastCopy;
  }

  long partialBytes() {
    return partialBytes;
  }

  long completeBytes() {
    return completeBytes;
  }

  List<Commit> take() {
    List<Commit> taken = List.copyOf(complete);
    complete.clear();
    completeBytes = 0;
    return taken;
  }
}
