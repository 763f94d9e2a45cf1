package meridian.sql.h2.internals;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;

/// A cursor over the rows of a supplier, which returns nothing after the last one.
public final class SupplierCursor implements Cursor {
  private final Supplier<Optional<Row>> source;
  private Optional<Row> current = Optional.empty();

  public SupplierCursor(Supplier<Optional<Row>> source) {
    this.source = source;
  }

  public static Cursor of(Iterator<Row> rows) {
    return new SupplierCursor(() -> rows.hasNext() ? Optional.of(rows.next()) : Optional.empty());
  }

  /// Returns the rows of one cursor after another.
  public static Cursor concat(List<Cursor> cursors) {
    var pending = new ArrayDeque<>(cursors);
    return new SupplierCursor(
        () -> {
          while (!pending.isEmpty() && !pending.getFirst().next()) {
            pending.removeFirst();
          }
          return Optional.ofNullable(pending.peekFirst()).map(Cursor::get);
        });
  }

  public static Cursor filter(Cursor rows, Predicate<Row> isWanted) {
    return new SupplierCursor(
        () -> {
          while (rows.next()) {
            if (isWanted.test(rows.get())) {
              return Optional.of(rows.get());
            }
          }
          return Optional.empty();
        });
  }

  @Override
  public Row get() {
    return current.orElseThrow();
  }

  @Override
  public SearchRow getSearchRow() {
    return get();
  }

  @Override
  public boolean next() {
    current = source.get();
    return current.isPresent();
  }

  @Override
  public boolean previous() {
    throw DbException.getUnsupportedException("previous");
  }
}
