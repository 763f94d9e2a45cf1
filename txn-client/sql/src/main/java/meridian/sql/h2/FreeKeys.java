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

/// The keys that a run has taken to be free: those of its new rows and unique index entries.
///
/// To read and validate each costs the store more than to write it. One range that is found empty
/// speaks for all keys in it.
final class FreeKeys {
  /// Fewer keys do not pay for the second request that a range costs when it is not empty.
  private static final int KEYS_A_RANGE_LEAST = 8;

  private final Map<KvIndex, Set<Key>> byIndex = new LinkedHashMap<>();

  /// Keys of one index, in order, that are asked for together.
  record Span(List<Key> keys) {
    /// One row is enough to say that the range is not empty.
    Wanted wanted() {
      return new Wanted(KeyRange.of(keys.getFirst(), keys.getLast().next()), 1, false);
    }
  }

  void add(KvIndex index, Key key) {
    byIndex.computeIfAbsent(index, any -> new LinkedHashSet<>()).add(key);
  }

  /// All keys, in as few spans as may be.
  ///
  /// @param withGaps whether a span may cover other keys. Who writes one of those meanwhile is in
  ///   conflict with this transaction.
  List<Span> spans(boolean withGaps) {
    var spans = new ArrayList<Span>();
    for (Set<Key> distinct : byIndex.values()) {
      var keys = new ArrayList<>(distinct);
      Collections.sort(keys);
      int from = 0;
      for (int to = 1; to <= keys.size(); to++) {
        if (to == keys.size() || !(withGaps || areNeighbours(keys.get(to - 1), keys.get(to)))) {
          List<Key> some = keys.subList(from, to);
          if (some.size() >= KEYS_A_RANGE_LEAST) {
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

  /// Whether no key of an index can lie between two, as between those of the numbers 511 and 512:
  /// taken as one number, the bytes of the second are greater by one.
  private static boolean areNeighbours(Key lower, Key higher) {
    byte[] next = lower.toByteArray();
    int at = next.length - 1;
    for (next[at]++; next[at] == 0 && at > 0; next[at]++) {
      at--;
    }
    return Arrays.equals(next, higher.unsafeBytes());
  }
}
