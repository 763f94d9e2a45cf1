package meridian.sql.engine.catalog;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A stream of rows, which is read a batch at a time. Nobody changes a row or a batch that has been
/// returned.
public interface Batches {
  /// The number of rows to ask for if all will be needed.
  int SIZE = 1024;

  /// Returns from one to `max` rows, or none after the last one.
  ///
  /// Expressions are evaluated only for the rows that are asked for, so a row beyond a LIMIT causes
  /// no error and has no effects. A table may read ahead.
  List<@Nullable Object[]> next(int max);

  static Batches of(Iterator<@Nullable Object[]> rows) {
    return max -> {
      var batch = new ArrayList<@Nullable Object[]>();
      while (batch.size() < max && rows.hasNext()) {
        batch.add(rows.next());
      }
      return batch;
    };
  }

  /// Passes all remaining rows to `action`.
  default void forEach(Consumer<@Nullable Object[]> action) {
    for (var batch = next(SIZE); !batch.isEmpty(); batch = next(SIZE)) {
      batch.forEach(action);
    }
  }
}
