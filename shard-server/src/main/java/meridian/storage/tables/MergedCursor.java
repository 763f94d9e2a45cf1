package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/// Merges the rows of several cursors, and omits duplicates. It advances a cursor only when the
/// next row is requested.
final class MergedCursor implements RowCursor {
  private record Head(Row row, RowCursor rest) {}

  private final Comparator<Row> order;
  private final PriorityQueue<Head> heads;
  private final List<RowCursor> unstarted;
  private Optional<Head> current = Optional.empty();

  MergedCursor(List<RowCursor> cursors, boolean reverse) {
    this.order = reverse ? Row.ORDER.reversed() : Row.ORDER;
    this.heads = new PriorityQueue<>(Comparator.comparing(Head::row, order));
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
      // Consecutive rows often come from one cursor, which then bypasses the queue.
      if (row.isPresent()
          && (heads.isEmpty() || order.compare(row.get(), heads.element().row) < 0)) {
        current = Optional.of(new Head(row.get(), last.rest));
        return row;
      }
      row.ifPresent(found -> heads.add(new Head(found, last.rest)));
    }
    current = Optional.ofNullable(heads.poll());
    return current.map(Head::row);
  }

  private void enqueue(RowCursor cursor) {
    cursor.next().ifPresent(row -> heads.add(new Head(row, cursor)));
  }
}
