package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import meridian.sql.syntax.SqlError;

/// Collects the INSERT statements or the lines of COPY that a dump has for one table, and inserts
/// thousands of rows with one statement.
///
/// @param <R> the rows of one INSERT or one line, which succeed or fail together
final class RowLoader<R> {
  private final Consumer<List<R>> insert;
  private final BiPredicate<SqlError, String> failures;
  private final List<Unit<R>> pending = new ArrayList<>();
  private int rows;
  private long chars;
  private long loaded;

  private record Unit<R>(String where, R rows, int count) {}

  /// @param failures receives an error and the place of its rows, and returns whether to continue
  RowLoader(Consumer<List<R>> insert, BiPredicate<SqlError, String> failures) {
    this.insert = insert;
    this.failures = failures;
  }

  /// @return whether a batch is full
  boolean add(String where, R more, int count, long moreChars) {
    pending.add(new Unit<>(where, more, count));
    rows += count;
    chars += moreChars;
    return rows >= BulkInsert.ROWS_MAX || chars > BulkInsert.CHARS_MAX;
  }

  /// @return the number of rows that have been inserted so far
  long flush() {
    try {
      if (!pending.isEmpty()) {
        insert(pending);
      }
      return loaded;
    } finally {
      pending.clear();
      rows = 0;
      chars = 0;
    }
  }

  /// Inserts a batch. If it fails, bisects it until the failing unit is isolated.
  ///
  /// @return whether to continue
  private boolean insert(List<Unit<R>> units) {
    int count = units.stream().mapToInt(Unit::count).sum();
    try {
      insert.accept(units.stream().map(Unit::rows).toList());
      loaded += count;
      return true;
    } catch (SqlError error) {
      if (units.size() == 1) {
        return failures.test(error, units.getFirst().where());
      }
      if (BulkInsert.isUnrelatedToRows(error)) {
        return failures.test(
            error, units.getFirst().where() + "the " + count + " rows from here: ");
      }
      int half = units.size() / 2;
      return insert(units.subList(0, half)) && insert(units.subList(half, units.size()));
    }
  }
}
