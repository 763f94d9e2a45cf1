package meridian.storage.cells;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;

/// Measures the live keys and values of a range, and finds a key that halves it by size. Scans in
/// small batches, so that it does not block other readers.
public final class LiveSizeCounter {
  private static final int KEYS = 256;
  private static final int MARKS_MAX = 256;

  private final ShardId shard;
  private KeyRange rest;
  private long bytes;

  /// Sampled keys, indexed by the number of bytes before each.
  private final NavigableMap<Long, Key> marks = new TreeMap<>();

  private long bytesPerMark = 1;
  private Key first = Key.EMPTY;

  LiveSizeCounter(ShardId shard, KeyRange keys) {
    this.shard = shard;
    this.rest = keys;
  }

  /// Counts the next batch of keys, and returns whether more may remain.
  boolean countNextBatch(Cells.Cursor cells) {
    Optional<Key> next = VersionCells.from(cells, shard, rest.start());
    for (int i = 0; i < KEYS; i++) {
      if (next.filter(rest::contains).isEmpty()) {
        return false;
      }
      if (VersionContent.head(cells).filter(head -> !VersionContent.isDeletion(head)).isPresent()) {
        // Exclude the pointers to older versions, whose size differs between replicas.
        int pointerBytes = VersionPointer.bytesIn(cells.contentStart(CellNameVerifier.START_BYTES));
        count(next.get(), cells.contentBytes() - pointerBytes);
      }
      rest = new KeyRange(next.get().next(), rest.end());
      next = VersionCells.after(cells, shard, next.get());
    }
    return true;
  }

  private void count(Key key, long contentBytes) {
    first = bytes == 0 ? key : first;
    if (bytes >= (marks.isEmpty() ? 0 : marks.lastKey()) + bytesPerMark) {
      marks.put(bytes, key);
    }
    if (marks.size() > MARKS_MAX) {
      List<Long> all = List.copyOf(marks.keySet());
      for (int i = 1; i < all.size(); i += 2) {
        marks.remove(all.get(i));
      }
      bytesPerMark = bytes / marks.size();
    }
    bytes += key.size() + contentBytes;
  }

  public long bytes() {
    return bytes;
  }

  /// Returns a short key near the middle; empty if the range has fewer than two keys.
  public Optional<Key> middle() {
    return marks.entrySet().stream()
        .min(Comparator.comparingLong(mark -> Math.abs(bytes / 2 - mark.getKey())))
        .map(mark -> SplitKeyFinder.between(before(mark.getKey()), mark.getValue()));
  }

  private Key before(long mark) {
    return Optional.ofNullable(marks.lowerEntry(mark)).map(Map.Entry::getValue).orElse(first);
  }
}
