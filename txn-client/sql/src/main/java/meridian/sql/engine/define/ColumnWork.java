package meridian.sql.engine.define;

import java.util.Optional;
import meridian.sql.engine.types.Field;

/// How a column gets its values if its table is changed in stages, and is therefore not copied.
sealed interface ColumnWork {
  /// The column keeps its bytes under another type.
  ///
  /// @param fits a condition with `%s` for the column, unless every value fits the type
  /// @param changesResults whether an expression may have another result with the new type
  record Keep(Field type, Optional<String> fits, boolean changesResults) implements ColumnWork {}

  /// The column moves to a new place in each row.
  ///
  /// @param sql a stored expression over the old columns
  /// @param zone the time zone in which all sessions evaluate it; empty if that does not matter
  record Convert(String sql, String zone) implements ColumnWork {}

  /// The column is new, and its values differ between rows.
  ///
  /// @param sql a stored expression over the new columns
  record Compute(String sql) implements ColumnWork {}
}
