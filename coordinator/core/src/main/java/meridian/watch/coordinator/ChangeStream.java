package meridian.watch.coordinator;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;

/// Merges the changes of one range from all its shards, for all watchers at about the same
/// position.
final class ChangeStream {
  /// How far a watcher may be ahead of this stream and still join it.
  private static final long JOIN_MILLIS = 10_000;

  final WatchSpec spec;
  final ChangeBuffer buffer;
  final List<ShardSpan> spans = new ArrayList<>(1);
  final Set<WaitingPoll> polls = LinkedHashSet.newLinkedHashSet(1);

  /// The changes that are held back until the slowest shard has reached them.
  private final NavigableMap<ChangeCursor, Change> unmerged = new TreeMap<>();

  private long unmergedBytes;

  /// The timestamps that waiting polls need the stream to reach: the starts of new watches, and
  /// requested progress.
  private final NavigableSet<Timestamp> wanted = new TreeSet<>();

  ChangeStream(WatchSpec spec, ChangeCursor start) {
    this.spec = spec;
    this.buffer = new ChangeBuffer(start);
  }

  long bytes() {
    return buffer.bytes() + unmergedBytes;
  }

  boolean canServe(ChangeCursor after) {
    return !after.isBefore(buffer.start())
        && !buffer.end().timestamp().isBefore(after.timestamp().minusMillis(JOIN_MILLIS));
  }

  boolean canAnswer(WaitingPoll poll) {
    if (poll.request().until().filter(buffer.end()::covers).isPresent()) {
      return true;
    }
    return poll.isOpening()
        ? poll.after().isBefore(buffer.end())
        : buffer.hasChangesAfter(poll.after());
  }

  void add(WaitingPoll poll) {
    polls.add(poll);
    if (canAnswer(poll)) {
      return;
    }
    if (poll.isOpening()) {
      wanted.add(poll.after().timestamp().next());
    }
    poll.request().until().ifPresent(wanted::add);
  }

  /// Returns the timestamp that `span` must reach before the stream can deliver more, or
  /// `Timestamp.MAX` if nothing waits for it.
  Timestamp awaited(ShardSpan span) {
    ChangeCursor change = unmerged.higherKey(span.cursor);
    Timestamp next = wanted.ceiling(firstUncovered(span.cursor));
    return Timestamp.min(
        change == null ? Timestamp.MAX : change.timestamp(), next == null ? Timestamp.MAX : next);
  }

  private static Timestamp firstUncovered(ChangeCursor cursor) {
    return cursor.key().isPresent() ? cursor.timestamp() : cursor.timestamp().next();
  }

  /// Adds a span's next page. Releases only the changes that every span has passed, so that no
  /// transaction is delivered in part (rule W5).
  void merge(ShardSpan span, ChangePage page) {
    span.cursor = page.through();
    for (Change change : page.changes()) {
      span.lastChange = change.cursor();
      unmerged.put(span.lastChange, change);
      unmergedBytes += change.sizeBytes();
    }
    ChangeCursor through = span.cursor;
    for (ShardSpan other : spans) {
      through = ChangeCursor.min(through, other.cursor);
    }
    Map<ChangeCursor, Change> complete = unmerged.headMap(through, true);
    complete.values().forEach(change -> unmergedBytes -= change.sizeBytes());
    buffer.append(List.copyOf(complete.values()), through);
    complete.clear();
    wanted.headSet(firstUncovered(through)).clear();
  }
}
