package meridian.sql.engine.table;

import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.types.Context;
import meridian.sql.stats.TableStatistics;

/// The [Context] of a statement that can use stored tables.
public interface StorageContext extends Context {
  Schemas catalog();

  /// Returns what is known of the rows in a table, for a plan.
  TableStatistics statistics(TableDefinition table);

  /// Reports how many rows a scan has found so far, and whether the table has no others.
  default void observe(TableDefinition table, long rows, boolean isAll) {}

  /// Reports new rows, which may outdate the statistics.
  default void countInserts(TableDefinition table, long rows) {}

  /// The statement's access to its transaction.
  Storage storage();
}
