package meridian.sql.engine.routine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import meridian.sql.engine.catalog.Batches;
import org.jspecify.annotations.Nullable;

/// Computes the rows of a FOR loop as far ahead of its body as PostgreSQL does. That is one row if
/// the routine could end the transaction. Otherwise it is ten at first, and then fifty.
final class FetchedRows implements Iterator<@Nullable Object[]> {
  private final Batches query;
  private final boolean isAtomic = Routine.isAtomic();
  private final Deque<@Nullable Object[]> fetched = new ArrayDeque<>();
  private int count = isAtomic ? 10 : 1;
  private boolean hasEnded;

  FetchedRows(Batches query) {
    this.query = query;
  }

  @Override
  public boolean hasNext() {
    if (fetched.isEmpty()) {
      while (!hasEnded && fetched.size() < count) {
        List<@Nullable Object[]> rows = query.next(count - fetched.size());
        hasEnded = rows.isEmpty();
        fetched.addAll(rows);
      }
      count = isAtomic ? 50 : 1;
    }
    return !fetched.isEmpty();
  }

  @Override
  public @Nullable Object[] next() {
    var _ = hasNext();
    return fetched.removeFirst();
  }
}
