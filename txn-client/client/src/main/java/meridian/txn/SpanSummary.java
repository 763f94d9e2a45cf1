package meridian.txn;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;

/// A bounded number of ranges that include any number of others. Beyond its bound, it closes the
/// gaps between the keys with the longest common prefixes, so that tables and indexes stay apart.
final class SpanSummary {
  static final int SPANS_MAX = 256;

  /// In key order, and disjoint.
  private List<KeyRange> spans = List.of();

  List<KeyRange> spans() {
    return spans;
  }

  void add(List<KeyRange> ranges) {
    List<KeyRange> all = new DeletedRanges(spans).with(ranges).ranges();
    spans = all.size() <= SPANS_MAX ? all : joinClosest(all);
  }

  boolean overlaps(KeyRange range) {
    int low = 0;
    int high = spans.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (spans.get(middle).isBelowEnd(range.start())) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low < spans.size() && spans.get(low).overlaps(range);
  }

  private static List<KeyRange> joinClosest(List<KeyRange> all) {
    int[] shared = new int[all.size()];
    for (int i = 1; i < shared.length; i++) {
      shared[i] = commonPrefix(all.get(i - 1).end().orElseThrow(), all.get(i).start());
    }
    int[] firsts =
        IntStream.range(0, shared.length)
            .boxed()
            .sorted(Comparator.comparingInt(i -> shared[i]))
            .limit(SPANS_MAX)
            .mapToInt(Integer::intValue)
            .sorted()
            .toArray();
    List<KeyRange> joined = new ArrayList<>(firsts.length);
    for (int i = 0; i < firsts.length; i++) {
      int next = i + 1 < firsts.length ? firsts[i + 1] : all.size();
      joined.add(new KeyRange(all.get(firsts[i]).start(), all.get(next - 1).end()));
    }
    return joined;
  }

  private static int commonPrefix(Key lower, Key higher) {
    return Arrays.mismatch(lower.unsafeBytes(), higher.unsafeBytes());
  }
}
