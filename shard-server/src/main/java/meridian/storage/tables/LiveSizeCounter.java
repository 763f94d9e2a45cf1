package meridian.storage.tables;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;

/// Measures the live keys and values of a range, and finds a key that halves it by size.
public final class LiveSizeCounter {
  private static final int MARKS_MAX = 256;

  private long bytes;

  /// Sampled keys, indexed by the number of bytes before each.
  private final NavigableMap<Long, Key> marks = new TreeMap<>();

  private long bytesPerMark = 1;
  private Key first = Key.EMPTY;

  LiveSizeCounter() {}

  void count(Key key, long rowBytes) {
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
    bytes += rowBytes;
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
