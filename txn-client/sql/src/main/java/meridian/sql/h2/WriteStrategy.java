package meridian.sql.h2;

import java.util.List;
import java.util.function.IntFunction;
import org.h2.result.Row;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Determines how the rows that H2 passes to a table during a statement are written. By default
/// they are written immediately.
public sealed class WriteStrategy permits Upsert, MergeWrites {
  static final WriteStrategy DIRECT = new WriteStrategy();

  WriteStrategy() {}

  /// Starts a run of the statement.
  ///
  /// @param parameters the values, numbered as in the user's statement
  void begin(IntFunction<Value> parameters) {}

  void add(KvTable table, Row row) {
    table.writer().add(row);
  }

  void remove(KvTable table, Row row) {
    table.writer().remove(row);
  }

  void replace(KvTable table, List<RowWriter.Update> rows, Runnable cancellationCheck) {
    table.writer().replaceAll(rows, cancellationCheck);
  }

  /// Whether a row that H2 takes for inserted was skipped, or turned into an update.
  boolean hasSkipped(@Nullable Row row) {
    return false;
  }

  /// Checks the foreign keys of a written row, and cascades.
  void afterRow(Runnable constraints) {
    constraints.run();
  }

  /// Called after H2 has passed the last row of a data change.
  void finish() {}
}
