package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.SqlKeyLayout;

/// Collects the keys that a speculative run of a statement assumes to be absent: those of its new
/// rows and unique index entries.
///
/// Reading and validating each key costs the store more than writing it, so the keys are grouped
/// into ranges. One empty range confirms all keys in it.
final class AssumedAbsentKeys {
  /// The minimum number of keys that are checked with one range read. If the range is not empty, a
  /// second request must read its keys individually; for fewer keys, the saving is not worth that
  /// risk.
  private static final int KEYS_PER_RANGE_MIN = 8;

  private final Map<KvIndex, Set<Key>> byIndex = new LinkedHashMap<>();

  /// Sorted keys of one index that are checked with one range read.
  record Span(List<Key> keys) {
    /// Returns the range read, limited to one row, which suffices to show that the range is not
    /// empty.
    Wanted wanted() {
      return new Wanted(KeyRange.of(keys.getFirst(), keys.getLast().next()), 1, false);
    }
  }

  void add(KvIndex index, Key key) {
    byIndex.computeIfAbsent(index, any -> new LinkedHashSet<>()).add(key);
  }

  /// Groups all keys into as few spans as possible.
  ///
  /// @param withGaps whether a span may cover other keys; a concurrent write to such a key
  ///   conflicts with this transaction
  List<Span> spans(boolean withGaps) {
    var spans = new ArrayList<Span>();
    for (Set<Key> distinct : byIndex.values()) {
      var keys = new ArrayList<>(distinct);
      Collections.sort(keys);
      int from = 0;
      for (int to = 1; to <= keys.size(); to++) {
        if (to == keys.size() || !canShare(keys.get(to - 1), keys.get(to), withGaps)) {
          List<Key> some = keys.subList(from, to);
          if (some.size() >= KEYS_PER_RANGE_MIN) {
            spans.add(new Span(some));
          } else {
            some.forEach(key -> spans.add(new Span(List.of(key))));
          }
          from = to;
        }
      }
    }
    return spans;
  }

  /// A range across tablespaces would cover other tables.
  private static boolean canShare(Key lower, Key higher, boolean withGaps) {
    return withGaps
        ? SqlKeyLayout.tablespaceOf(lower) == SqlKeyLayout.tablespaceOf(higher)
        : areNeighbours(lower, higher);
  }

  /// Returns whether no index key can lie between two keys, such as those of 511 and 512: read as
  /// one integer, the second key's bytes are greater by one.
  private static boolean areNeighbours(Key lower, Key higher) {
    byte[] next = lower.toByteArray();
    int at = next.length - 1;
    for (next[at]++; next[at] == 0 && at > 0; next[at]++) {
      at--;
    }
    return Arrays.equals(next, higher.unsafeBytes());
  }
}
