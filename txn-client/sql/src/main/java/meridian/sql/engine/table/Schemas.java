package meridian.sql.engine.table;

import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.types.SystemObjects;

/// The engine's view of one version of the stored definitions, under one search path. A plan stays
/// valid as long as its session has the same instance.
public interface Schemas extends Catalog {
  meridian.sql.catalog.Catalog stored();

  /// The same definitions, as the system catalogs describe them.
  SystemObjects objects();

  /// Returns the table that has a number: always the same instance, which [#table] returns too.
  KeyValueTable table(long number);

  /// Returns a stored expression as the user would write it now.
  String printed(String expression);
}
