package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/// Merges the rows of several cursors, and omits duplicates. It advances a cursor only when the
/// next row is requested.
final class MergedCursor implements RowCursor {
  /// A cursor and its latest row, which changes only outside the queue.
  private static final class Head {
    final RowCursor rest;
    Row row;

    Head(Row row, RowCursor rest) {
      this.row = row;
      this.rest = rest;
    }
  }

  private final Comparator<Row> order;
  private final PriorityQueue<Head> heads;
  private final List<RowCursor> unstarted;
  private Optional<Head> current = Optional.empty();

  MergedCursor(List<RowCursor> cursors, boolean reverse) {
    this.order = reverse ? Row.ORDER.reversed() : Row.ORDER;
    this.heads = new PriorityQueue<>((a, b) -> order.compare(a.row, b.row));
    this.unstarted = new ArrayList<>(cursors);
  }

  @Override
  public Optional<Row> next() {
    while (!unstarted.isEmpty()) {
      enqueue(unstarted.removeLast());
    }
    if (current.isPresent()) {
      Head last = current.get();
      while (!heads.isEmpty() && order.compare(heads.element().row, last.row) == 0) {
        enqueue(heads.remove().rest);
      }
      Optional<Row> row = last.rest.next();
      if (row.isPresent()) {
        last.row = row.get();
        // Consecutive rows often come from one cursor, which then bypasses the queue.
        if (heads.isEmpty() || order.compare(last.row, heads.element().row) < 0) {
          return row;
        }
        heads.add(last);
      }
    }
    current = Optional.ofNullable(heads.poll());
    return current.map(head -> head.row);
  }

  private void enqueue(RowCursor cursor) {
    cursor.next().ifPresent(row -> heads.add(new Head(row, cursor)));
  }
}
