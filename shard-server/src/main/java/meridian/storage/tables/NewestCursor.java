package meridian.storage.tables;

import java.util.Optional;

/// Reduces a cursor in either direction to the newest row of each key.

final class NewestCursor {
  private final RowCursor rows;
  private Optional<Row> ahead = Optional.empty();
  private boolean isStarted;

  NewestCursor(RowCursor rows) {
    this.rows = rows;
  }

  boolean hasNext() {
    if (!isStarted) {
      isStarted = true;
      ahead = rows.next();
    }
    return ahead.isPresent();
  }

  /// Returns the next key's newest row. [#hasNext] must have returned true.
  Row next() {
    Row newest = ahead.orElseThrow();
    for (ahead = rows.next();
        ahead.isPresent() && ahead.get().key().equals(newest.key());
        ahead = rows.next()) {
      newest = ahead.get().ts() > newest.ts() ? ahead.get() : newest;
    }
    return newest;
  }
}
