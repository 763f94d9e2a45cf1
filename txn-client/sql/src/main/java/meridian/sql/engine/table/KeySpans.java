package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.SqlKeyLayout;

/// Groups new keys into ranges. Reading and validating a key costs the store more than writing it,
/// and one empty range shows that all its keys are free.
final class KeySpans {
  /// The fewest keys that are checked by one read of their range. If the range is not empty, a
  /// second request must read them singly.
  private static final int KEYS_MIN = 8;

  private KeySpans() {}

  /// Sorted keys that one read checks.
  record Span(List<Key> keys) {
    Wanted wanted() {
      return keys.size() == 1
          ? Wanted.key(keys.getFirst())
          : new Wanted(KeyRange.of(keys.getFirst(), keys.getLast().next()), 1, false);
    }
  }

  static List<Span> of(List<Key> sorted, RowWriter.Expectation expectation) {
    var spans = new ArrayList<Span>();
    for (int from = 0; from < sorted.size(); ) {
      List<Key> keys = sorted.subList(from, end(sorted, from, expectation));
      if (keys.size() >= KEYS_MIN) {
        spans.add(new Span(keys));
      } else {
        keys.forEach(key -> spans.add(new Span(List.of(key))));
      }
      from += keys.size();
    }
    return spans;
  }

  /// Returns the index after the keys that can share a range with one. A range conflicts with every
  /// insert into it, so only a load reads keys that it does not write.
  private static int end(List<Key> sorted, int from, RowWriter.Expectation expectation) {
    IntPredicate joins =
        switch (expectation) {
          case CONFLICTS -> _ -> false;
          case FREE_KEYS -> at -> isSuccessor(sorted.get(at - 1), sorted.get(at));
          case FREE_RANGES -> {
            KeyRange index = SqlKeyLayout.wholeIndex(KeyRange.point(sorted.get(from)));
            yield at -> index.contains(sorted.get(at));
          }
        };
    int end = from + 1;
    while (end < sorted.size() && joins.test(end)) {
      end++;
    }
    return end;
  }

  /// Whether no key of an index can lie between two, such as those of 511 and 512.
  private static boolean isSuccessor(Key lower, Key higher) {
    byte[] next = lower.toByteArray();
    int at = next.length - 1;
    for (next[at]++; next[at] == 0 && at > 0; next[at]++) {
      at--;
    }
    return Arrays.equals(next, higher.unsafeBytes());
  }
}
