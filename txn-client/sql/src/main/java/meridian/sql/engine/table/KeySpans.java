package meridian.sql.engine.table;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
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

  static List<Wanted> of(List<Key> sorted, RowWriter.Expectation expectation) {
    var spans = new ArrayList<Wanted>();
    for (int from = 0, to = 1; to <= sorted.size(); to++) {
      if (to == sorted.size() || !canShare(sorted.get(to - 1), sorted.get(to), expectation)) {
        if (to - from >= KEYS_MIN) {
          spans.add(new Wanted(KeyRange.of(sorted.get(from), sorted.get(to - 1).next()), 1, false));
        } else {
          sorted.subList(from, to).forEach(key -> spans.add(Wanted.key(key)));
        }
        from = to;
      }
    }
    return spans;
  }

  /// A range conflicts with every insert into it, so only a load reads keys that it does not write.
  private static boolean canShare(Key lower, Key higher, RowWriter.Expectation expectation) {
    return switch (expectation) {
      case CONFLICTS -> false;
      case FREE_KEYS -> isSuccessor(lower, higher);
      case FREE_RANGES -> SqlKeyLayout.wholeIndex(KeyRange.point(lower)).contains(higher);
    };
  }

  /// Whether no key of an index can lie between two, such as those of 511 and 512.
  private static boolean isSuccessor(Key lower, Key higher) {
    return lower.size() == higher.size()
        && new BigInteger(lower.unsafeBytes())
            .add(BigInteger.ONE)
            .equals(new BigInteger(higher.unsafeBytes()));
  }
}
