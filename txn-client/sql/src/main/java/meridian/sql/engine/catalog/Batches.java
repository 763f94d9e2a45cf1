package meridian.sql.engine.catalog;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stream of rows, which is read a batch at a time. Nobody changes a row or a batch that has been
/// returned.
public interface Batches {
  /// The usual number of rows in a batch.
  int SIZE = 1024;

  /// Returns some rows, or none after the last one.
  List<@Nullable Object[]> next();

  /// Returns the rows of an iterator. A row is computed only when its batch is asked for.
  static Batches of(Iterator<@Nullable Object[]> rows, int size) {
    return () -> {
      var batch = new ArrayList<@Nullable Object[]>();
      while (batch.size() < size && rows.hasNext()) {
        batch.add(rows.next());
      }
      return batch;
    };
  }
}
