package meridian.state;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.storage.RangeTombstone;

/// Tracks the ranges that are still empty after a range deletion (rule X17). An application that
/// trims a queue deletes from the same start key every time. Without this class, each such deletion
/// would scan all keys that the queue has had since the horizon.
///
/// This is a bounded cache of one replica. Forgetting a range only makes a later scan longer.
final class EmptyRanges {
  private static final long BYTES_MAX = 1024 * 1024;
  private static final int KEY_OVERHEAD_BYTES = 100;

  /// A range that is empty except for the keys that were written since its deletion.
  private record Deleted(KeyRange range, NavigableSet<Key> written) {
    Deleted within(KeyRange bounds) {
      var kept = new TreeSet<Key>();
      written.stream().filter(bounds::contains).forEach(kept::add);
      return new Deleted(range.intersect(bounds), kept);
    }

    long sizeBytes() {
      return RangeTombstone.sizeBytes(range)
          + written.stream().mapToLong(EmptyRanges::sizeBytes).sum();
    }
  }

  private final long bytesMax;

  /// Disjoint ranges by their first key.
  private final NavigableMap<Key, Deleted> byStart = new TreeMap<>();

  /// The same ranges, the least recently deleted first.
  private final SequencedMap<Key, Deleted> byAge = new LinkedHashMap<>();

  private long bytes;

  EmptyRanges() {
    this(BYTES_MAX);
  }

  EmptyRanges(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// The parts of a range that may hold values, in key order.
  List<KeyRange> occupied(KeyRange range) {
    List<KeyRange> parts = new ArrayList<>();
    KeyRange rest = range;
    for (Deleted deleted : overlapping(range)) {
      parts.add(KeyRange.of(rest.start(), deleted.range.start()));
      deleted.written.tailSet(range.start()).stream()
          .takeWhile(range::contains)
          .map(KeyRange::point)
          .forEach(parts::add);
      rest = rest.intersect(above(deleted.range));
    }
    parts.add(rest);
    parts.removeIf(KeyRange::isEmpty);
    return parts;
  }

  void deleted(KeyRange range) {
    overlapping(range).forEach(earlier -> cut(earlier, range));
    add(new Deleted(range, new TreeSet<>()));
    evict();
  }

  void written(Key key) {
    Map.Entry<Key, Deleted> floor = byStart.floorEntry(key);
    if (floor == null || !floor.getValue().range.contains(key)) {
      return;
    }
    Deleted deleted = floor.getValue();
    if (deleted.written.add(key)) {
      bytes += sizeBytes(key);
    }
    if (bytes > bytesMax) {
      // Forget only the span of the written keys. If keys are written in ascending order, the long
      // empty range below them stays cached.
      cut(deleted, KeyRange.of(deleted.written.first(), deleted.written.last().next()));
      evict();
    }
  }

  private List<Deleted> overlapping(KeyRange range) {
    Key first = Objects.requireNonNullElse(byStart.floorKey(range.start()), range.start());
    List<Deleted> found = new ArrayList<>();
    for (Deleted deleted : byStart.tailMap(first).values()) {
      if (!range.isBelowEnd(deleted.range.start())) {
        break;
      }
      if (deleted.range.overlaps(range)) {
        found.add(deleted);
      }
    }
    return found;
  }

  private void cut(Deleted deleted, KeyRange removed) {
    remove(deleted);
    add(deleted.within(KeyRange.of(Key.EMPTY, removed.start())));
    add(deleted.within(above(removed)));
  }

  /// Evicts the oldest ranges until half of the memory limit is free for tracking written keys.
  private void evict() {
    while (bytes > bytesMax / 2) {
      remove(byAge.firstEntry().getValue());
    }
  }

  private void add(Deleted deleted) {
    if (!deleted.range.isEmpty()) {
      byStart.put(deleted.range.start(), deleted);
      byAge.put(deleted.range.start(), deleted);
      bytes += deleted.sizeBytes();
    }
  }

  private void remove(Deleted deleted) {
    byStart.remove(deleted.range.start());
    byAge.remove(deleted.range.start());
    bytes -= deleted.sizeBytes();
  }

  private static KeyRange above(KeyRange range) {
    return range.end().map(KeyRange::from).orElse(KeyRange.NONE);
  }

  private static long sizeBytes(Key key) {
    return (long) KEY_OVERHEAD_BYTES + key.size();
  }

  boolean hasRanges() {
    return !byStart.isEmpty();
  }
}
