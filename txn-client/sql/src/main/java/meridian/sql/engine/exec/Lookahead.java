package meridian.sql.engine.exec;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Rows of which the next one can be seen without being consumed.

final class Lookahead {
  private final Iterator<@Nullable Object[]> rows;
  private @Nullable Object @Nullable [] next;

  Lookahead(Iterator<@Nullable Object[]> rows) {
    this.rows = rows;
  }

  boolean hasNext() {
    return next != null || rows.hasNext();
  }

  @Nullable Object[] peek() {
    if (next == null) {
      next = rows.next();
    }
    return next;
  }

  @Nullable Object[] next() {
    @Nullable Object[] row = peek();
    next = null;
    return row;
  }
}
