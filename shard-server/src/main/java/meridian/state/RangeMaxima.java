package meridian.state;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Write;
import meridian.model.WriteBlock;

/// For each key, the largest value among the ranges that contain it. A transaction may read 100,000
/// ranges, and a pass over all of them for each key would stall the server for minutes (rule S12).
public final class RangeMaxima<V extends Comparable<V>> {
  /// The value of the keys from each entry up to the next one.
  private final NavigableMap<Key, V> steps = new TreeMap<>();

  private final V least;

  /// Creates an instance without ranges.
  ///
  /// @param least the value of a key that no range contains
  public RangeMaxima(V least) {
    this.least = least;
  }

  /// Returns a predicate for whether any of the ranges contains a key.
  public static Predicate<Key> union(Stream<KeyRange> ranges) {
    RangeMaxima<Boolean> covered = new RangeMaxima<>(false);
    ranges.forEach(range -> covered.raise(range, true));
    return covered::at;
  }

  /// Returns a predicate for whether a part's writes change a key in any of the ranges.
  public static Predicate<List<Write>> writesTo(Stream<KeyRange> ranges) {
    RangeMaxima<Boolean> covered = new RangeMaxima<>(false);
    ranges.forEach(range -> covered.raise(range, true));
    Predicate<Write> isCovered =
        write ->
            (write instanceof Write.DeleteRange || write instanceof Write.Staged)
                ? covered.overlaps(write.keys())
                : covered.at(write.key());
    return writes ->
        writes instanceof WriteBlock block
            ? covered.overlaps(block.span())
                && IntStream.range(0, block.size()).anyMatch(row -> covered.at(block.key(row)))
            : Loops.any(writes, isCovered);
  }

  /// Returns whether any key of a non-empty range has a value above `least`.
  public boolean overlaps(KeyRange range) {
    Key first = Objects.requireNonNullElse(steps.floorKey(range.start()), range.start());
    for (Map.Entry<Key, V> step : steps.tailMap(first, true).entrySet()) {
      if (step.getValue().compareTo(least) > 0) {
        return range.isBelowEnd(step.getKey());
      }
    }
    return false;
  }

  public V at(Key key) {
    Map.Entry<Key, V> step = steps.floorEntry(key);
    return step == null ? least : step.getValue();
  }

  /// Gives each key of a range at least this value.
  public void raise(KeyRange range, V value) {
    if (range.isEmpty()) {
      return;
    }
    range.end().ifPresent(end -> steps.put(end, at(end)));
    steps.put(range.start(), at(range.start()));
    boolean isAfterRaised = false;
    Iterator<Map.Entry<Key, V>> each = steps.tailMap(range.start(), true).entrySet().iterator();
    while (each.hasNext()) {
      Map.Entry<Key, V> step = each.next();
      if (!range.isBelowEnd(step.getKey())) {
        return;
      }
      boolean isRaised = step.getValue().compareTo(value) <= 0;
      if (isRaised && isAfterRaised) {
        each.remove(); // Merge the steps, so that overlapping ranges do not visit this one again.
      } else if (isRaised) {
        step.setValue(value);
      }
      isAfterRaised = isRaised;
    }
  }

  /// Applies [#raise] to many ranges, in time that does not depend on how they overlap. Separate
  /// calls would each traverse all larger values within their range.
  void raiseAll(Map<KeyRange, V> values) {
    RangeMaxima<V> disjoint = new RangeMaxima<>(least);
    values.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEachOrdered(range -> disjoint.raise(range.getKey(), range.getValue()));
    disjoint.steps.forEach(
        (start, value) -> {
          if (value.compareTo(least) > 0) {
            raise(new KeyRange(start, Optional.ofNullable(disjoint.steps.higherKey(start))), value);
          }
        });
  }

  void clear() {
    steps.clear();
  }
}
