package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import org.junit.jupiter.api.Test;

class SpanSummaryTest {
  private final SpanSummary summary = new SpanSummary();

  @Test
  void includesEveryRangeWithinItsBound() {
    var random = new Random(1);
    List<KeyRange> all = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      List<KeyRange> more = random.longs(500).mapToObj(n -> row(n % 3, n)).toList();
      summary.add(more);
      all.addAll(more);
      assertTrue(summary.spans().size() <= SpanSummary.SPANS_MAX);
      assertTrue(all.stream().allMatch(summary::overlaps));
    }
  }

  @Test
  void theRowsAheadOfAnAscendingLoadStayOutside() {
    summary.add(LongStream.range(0, 4_000).mapToObj(n -> row(n % 2, n)).toList());
    assertFalse(summary.overlaps(row(0, 4_000)));
  }

  private static KeyRange row(long table, long number) {
    return KeyRange.point(Key.tuple(table, number));
  }
}
