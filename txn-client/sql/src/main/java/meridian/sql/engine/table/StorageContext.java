package meridian.sql.engine.table;

import java.util.List;
import java.util.function.Supplier;
import meridian.model.Key;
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

  /// Reports the rows that FOR UPDATE has locked for one row of its result.
  default void observeLock(Supplier<List<Key>> rows) {}

  /// Reports a row that has been updated or deleted.
  default void observeChange(Supplier<Key> row) {}

  /// The statement's access to its transaction.
  Storage storage();
}
