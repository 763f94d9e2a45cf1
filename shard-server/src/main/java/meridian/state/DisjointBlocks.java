package meridian.state;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.WriteBlock;

/// Indexes items by the keys of their [WriteBlock]s. The blocks' spans never overlap, so a lookup
/// is two binary searches. The caller indexes the rows of a refused block one by one.
public final class DisjointBlocks<T> {
  private final Function<T, WriteBlock> blockOf;
  private final NavigableMap<Key, T> byFirstKey = new TreeMap<>();

  public DisjointBlocks(Function<T, WriteBlock> blockOf) {
    this.blockOf = blockOf;
  }

  /// Adds an item unless its span overlaps another's, and returns whether it did.
  public boolean tryAdd(T item) {
    if (overlaps(span(item))) {
      return false;
    }
    byFirstKey.put(span(item).start(), item);
    return true;
  }

  /// Removes and returns the item that has a key, if it meets a condition.
  public Optional<T> remove(Key key, Predicate<T> condition) {
    Optional<T> found = withKey(key).filter(condition);
    if (found.isPresent()) {
      byFirstKey.remove(span(found.get()).start());
    }
    return found;
  }

  public Optional<T> withKey(Key key) {
    Map.Entry<Key, T> floor = byFirstKey.floorEntry(key);
    return floor != null
            && span(floor.getValue()).isBelowEnd(key)
            && blockOf.apply(floor.getValue()).hasKey(key)
        ? Optional.of(floor.getValue())
        : Optional.empty();
  }

  public boolean overlaps(KeyRange range) {
    return !overlapping(range).isEmpty();
  }

  /// Returns a view of the items whose spans overlap a range, in key order.
  public SequencedCollection<T> overlapping(KeyRange range) {
    if (isEmpty() || range.isEmpty()) {
      return List.of();
    }
    Map.Entry<Key, T> floor = byFirstKey.floorEntry(range.start());
    Key first =
        floor != null && span(floor.getValue()).overlaps(range) ? floor.getKey() : range.start();
    NavigableMap<Key, T> tail = byFirstKey.tailMap(first, true);
    return range.end().map(end -> tail.headMap(end, false)).orElse(tail).sequencedValues();
  }

  public boolean isEmpty() {
    return byFirstKey.isEmpty();
  }

  private KeyRange span(T item) {
    return blockOf.apply(item).span();
  }
}
