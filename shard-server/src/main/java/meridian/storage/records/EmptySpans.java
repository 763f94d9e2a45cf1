package meridian.storage.records;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;

/// Remembers spans of names in which a search has found no record. The store keeps a deleted record
/// until a merge drops it, and each search across a pruned chain would pass all of them again.
final class EmptySpans {
  private static final int SPANS_MAX = 4_096;

  /// The end of each span, by its start. The spans neither overlap nor touch.
  private final NavigableMap<Key, Key> ends = new TreeMap<>();

  /// Returns the first name at or after the given one that may have a record.
  Key skipForward(Key name) {
    return containing(name).map(Map.Entry::getValue).orElse(name);
  }

  /// Returns the lowest name from which no record precedes the given one.
  Key skipBackward(Key name) {
    Map.Entry<Key, Key> span = ends.lowerEntry(name);
    return span != null && span.getValue().compareTo(name) >= 0 ? span.getKey() : name;
  }

  private Optional<Map.Entry<Key, Key>> containing(Key name) {
    return Optional.ofNullable(ends.floorEntry(name))
        .filter(span -> name.compareTo(span.getValue()) < 0);
  }

  /// Records that no record has a name from `start` up to, but excluding, `end`.
  void add(Key start, Key end) {
    if (start.compareTo(end) < 0) {
      Key from = skipBackward(start);
      Key to = skipForward(end);
      ends.subMap(from, to).clear();
      put(from, to);
    }
  }

  /// Returns whether the name was in a span.
  boolean written(Key name) {
    Optional<Map.Entry<Key, Key>> split = containing(name);
    split.ifPresent(
        span -> {
          ends.remove(span.getKey());
          put(span.getKey(), name);
          put(name.next(), span.getValue());
        });
    return split.isPresent();
  }

  private void put(Key start, Key end) {
    if (ends.size() == SPANS_MAX) {
      ends.clear();
    }
    if (start.compareTo(end) < 0) {
      ends.put(start, end);
    }
  }
}
