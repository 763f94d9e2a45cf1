package meridian.sql.engine.tree;

import meridian.sql.engine.catalog.Table;

/// A table whose rows can be changed and locked.
public interface ChangeableTable extends Table {
  /// The position of a hidden `bytea` column. Its value identifies a row, and has all its columns.
  int VERSION = Integer.MAX_VALUE;

  TableDescription description();
}
