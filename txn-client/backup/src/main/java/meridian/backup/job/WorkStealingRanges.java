package meridian.backup.job;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.backup.KeyUtils;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.RangeScan;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.txn.Entry;

/// Distributes key ranges among threads by work stealing. An idle thread takes about half of
/// another's remaining range, since the key distribution is not known in advance.
public final class WorkStealingRanges {
  /// The maximum number of probes in the search for a split point. Each probe bisects the interval
  /// of possible keys, not the set of existing keys, so unevenly distributed keys could otherwise
  /// require many probes.
  private static final int PROBES_MAX = 16;

  private final Database database;
  private final ReadOptions how;

  // The ranges that no thread has taken yet. Guarded by this object's monitor.

  private final Deque<KeyRange> waiting;
  private final List<AssignedRange> underWay = new ArrayList<>();

  public WorkStealingRanges(Database database, ReadOptions how, List<KeyRange> ranges) {
    this.database = database;
    this.how = how;
    this.waiting = new ArrayDeque<>(ranges);
  }

  /// A range that one thread reads in order. Another thread may take over its tail meanwhile.
  public final class AssignedRange {
    // The start of the unread part of the range. Guarded by the enclosing object's monitor.

    private Key next;
    private Optional<Key> end;

    private AssignedRange(KeyRange range) {
      this.next = range.start();
      this.end = range.end();
    }

    /// Returns the range that remains to be read.
    public KeyRange left() {
      synchronized (WorkStealingRanges.this) {
        return new KeyRange(next, end);
      }
    }

    /// Limits rows to this range, rechecking its end for each row.
    RowIterator of(RowIterator rows) {
      return new RowIterator() {
        @Override
        public Optional<Row> next() throws IOException {
          return rows.next().filter(row -> reaches(row.key()));
        }

        @Override
        public void close() throws IOException {
          rows.close();
        }
      };
    }

    private boolean reaches(Key key) {
      synchronized (WorkStealingRanges.this) {
        if (end.isPresent() && key.compareTo(end.get()) >= 0) {
          return false;
        }
        next = next.compareTo(key) > 0 ? next : key;
        return true;
      }
    }

    private Optional<AssignedRange> cut(Key middle) {
      synchronized (WorkStealingRanges.this) {
        if (next.compareTo(middle) >= 0 || !new KeyRange(next, end).contains(middle)) {
          return Optional.empty(); // the split point was already read or taken by another thread
        }
        AssignedRange rest = begin(new KeyRange(middle, end));
        end = Optional.of(middle);
        return Optional.of(rest);
      }
    }
  }

  /// Returns the next range to read, or empty if no remaining range is worth splitting.
  public Optional<AssignedRange> take() {
    List<AssignedRange> others;
    synchronized (this) {
      if (!waiting.isEmpty()) {
        return Optional.of(begin(waiting.poll()));
      }
      others = List.copyOf(underWay);
    }
    return others.stream().flatMap(other -> halfOf(other).stream()).findFirst();
  }

  private synchronized AssignedRange begin(KeyRange range) {
    var share = new AssignedRange(range);
    underWay.add(share);
    return share;
  }

  /// Marks a range as completely read.
  synchronized void done(AssignedRange share) {
    underWay.remove(share);
  }

  private Optional<AssignedRange> halfOf(AssignedRange other) {
    try {
      return middle(other.left()).flatMap(other::cut);
    } catch (MeridianException notNow) {
      return Optional.empty(); // the thread that reads the range will get the same error
    }
  }

  /// Finds a split key with at least one row before it and more than a page after it.
  private Optional<Key> middle(KeyRange range) {
    Optional<Key> first = first(database.scan(range, how));
    Optional<Key> last = first(database.scan(range, how).reverse());
    for (int look = 0; look < PROBES_MAX && first.isPresent() && last.isPresent(); look++) {
      Key middle = KeyUtils.between(first.get(), last.get());
      if (middle.compareTo(first.get()) <= 0) {
        break;
      }
      if (isMoreThanAPage(new KeyRange(middle, range.end()))) {
        return Optional.of(middle);
      }
      last = first(database.scan(KeyRange.of(first.get(), middle), how).reverse());
    }
    return Optional.empty();
  }

  private static Optional<Key> first(RangeScan scan) {
    return scan.limit(1).list().stream().map(Entry::key).findFirst();
  }

  private boolean isMoreThanAPage(KeyRange range) {
    Iterator<List<Entry>> pages = database.scan(range, how).pages().iterator();
    if (!pages.hasNext()) {
      return false;
    }
    pages.next();
    return pages.hasNext();
  }
}
