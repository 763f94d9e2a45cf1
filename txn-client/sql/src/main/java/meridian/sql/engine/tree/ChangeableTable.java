package meridian.sql.engine.tree;

import java.util.Map;
import meridian.sql.engine.catalog.Table;

/// A table whose rows can be changed and locked.
public interface ChangeableTable extends Table {
  /// The position of a hidden `bytea` column. Its value identifies a row, and has all its columns.
  int VERSION = Integer.MAX_VALUE;

  TableDescription description();

  /// Returns the partial and expression indexes, which [#indexes] leaves out, with their folded
  /// expressions.
  Map<Index, TableDescription.ComputedIndex> computedIndexes();
}
