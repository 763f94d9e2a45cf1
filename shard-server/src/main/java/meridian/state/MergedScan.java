package meridian.state;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateReader;
import meridian.storage.Version;

/// One scan over the versions in memory and those on disk. Its work is in proportion to the keys
/// that it visits: it reads a little ahead on disk, and only the versions that it shows.
final class MergedScan {
  private static final int FIRST_READ_KEYS = 16;

  /// Each read searches all runs again, so the reads of a long scan grow to this size.
  private static final int KEYS_PER_READ_MAX = 2_048;

  private static final long BYTES_PER_READ = 256 * 1024;

  /// Keys in the order of the scan, each with versions, the newest first.
  private abstract static class Source {
    /// The source's current key with its versions; empty at the end.
    Optional<Map.Entry<Key, List<Version>>> head = Optional.empty();

    /// Whether `head` was taken. The next is read only when it is needed.
    boolean isTaken = true;

    abstract Optional<Map.Entry<Key, List<Version>>> read();

    final Optional<Key> key() {
      if (isTaken) {
        head = read();
        isTaken = false;
      }
      return head.map(Map.Entry::getKey);
    }

    /// Consumes and returns the versions of a key if it is the source's current key, and otherwise
    /// returns none.
    final List<Version> take(Key key) {
      isTaken = head.isPresent() && head.get().getKey().equals(key);
      return isTaken ? head.orElseThrow().getValue() : List.of();
    }
  }

  private static final class InMemory extends Source {
    private final Iterator<Map.Entry<Key, List<Version>>> entries;

    InMemory(Iterator<Map.Entry<Key, List<Version>>> entries) {
      this.entries = entries;
    }

    @Override
    Optional<Map.Entry<Key, List<Version>>> read() {
      return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
    }
  }

  private final class OnDisk extends Source {
    private KeyRange unread;
    private int keysPerRead = FIRST_READ_KEYS;
    private Iterator<SnapshotRow> rows = Collections.emptyIterator();

    OnDisk(KeyRange range) {
      this.unread = range;
    }

    @Override
    Optional<Map.Entry<Key, List<Version>>> read() {
      if (!rows.hasNext() && !unread.isEmpty()) {
        StateChunk page = flushed.page(shard, unread, reverse, at, keysPerRead, BYTES_PER_READ);
        keysPerRead = Math.min(2 * keysPerRead, KEYS_PER_READ_MAX);
        rows = page.rows().iterator();
        unread = page.isLast() ? KeyRange.NONE : beyond(page.rows().getLast().key());
      }
      return rows.hasNext()
          ? Optional.of(rows.next()).map(row -> Map.entry(row.key(), row.versions()))
          : Optional.empty();
    }

    private KeyRange beyond(Key key) {
      return reverse ? KeyRange.of(unread.start(), key) : new KeyRange(key.next(), unread.end());
    }
  }

  private final ShardId shard;
  private final StateReader flushed;
  private final boolean reverse;
  private final Timestamp at;

  MergedScan(ShardId shard, StateReader flushed, boolean reverse, Timestamp at) {
    this.shard = shard;
    this.flushed = flushed;
    this.reverse = reverse;
    this.at = at;
  }

  /// Visits a range's keys in scan order, merging the versions in memory with those on disk.
  ///
  /// @param fresh the range's versions in the active memtable
  /// @param flushing the range's versions in the memtable that is being flushed
  /// @return false if the visitor has stopped the scan
  boolean run(
      KeyRange range,
      Iterator<Map.Entry<Key, List<Version>>> fresh,
      Iterator<Map.Entry<Key, List<Version>>> flushing,
      VersionStore.PastVisitor visitor) {
    List<Source> newestFirst =
        List.of(new InMemory(fresh), new InMemory(flushing), new OnDisk(range));
    for (Optional<Key> next = first(newestFirst); next.isPresent(); next = first(newestFirst)) {
      Optional<Version> newest = Optional.empty();
      Optional<Version> then = Optional.empty();
      for (Source source : newestFirst) {
        List<Version> versions = source.take(next.get());
        if (!versions.isEmpty()) {
          newest = newest.isPresent() ? newest : Optional.of(versions.getFirst());
          then = then.isPresent() ? then : VersionStore.newest(versions, at);
        }
      }
      if (!visitor.visit(next.get(), then, newest.orElseThrow())) {
        return false;
      }
    }
    return true;
  }

  private Optional<Key> first(List<Source> sources) {
    Optional<Key> first = Optional.empty();
    for (Source source : sources) {
      Optional<Key> key = source.key();
      if (key.isPresent() && (first.isEmpty() || key.get().compareTo(first.get()) < 0 != reverse)) {
        first = key;
      }
    }
    return first;
  }
}
