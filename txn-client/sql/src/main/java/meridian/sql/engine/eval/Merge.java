package meridian.sql.engine.eval;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// Merges sorted sequences of rows. Of equal rows, that of the earlier sequence comes first.

final class Merge implements Iterator<@Nullable Object[]> {
  private record Head(@Nullable Object[] row, int source) {}

  private final List<Iterator<@Nullable Object[]>> sources;
  private final PriorityQueue<Head> heads;
  private final Context context;
  private int count;

  Merge(
      List<Iterator<@Nullable Object[]>> sources,
      Comparator<@Nullable Object[]> order,
      Context context) {
    this.sources = sources;
    this.context = context;
    this.heads =
        new PriorityQueue<>(
            (left, right) -> {
              int sign = order.compare(left.row(), right.row());
              return sign != 0 ? sign : Integer.compare(left.source(), right.source());
            });
    for (int source = 0; source < sources.size(); source++) {
      advance(source);
    }
  }

  @Override
  public boolean hasNext() {
    return !heads.isEmpty();
  }

  @Override
  public @Nullable Object[] next() {
    if (++count % Batches.SIZE == 0) {
      context.checkCanceled();
    }
    Head head = heads.remove();
    advance(head.source());
    return head.row();
  }

  private void advance(int source) {
    if (sources.get(source).hasNext()) {
      heads.add(new Head(sources.get(source).next(), source));
    }
  }
}
