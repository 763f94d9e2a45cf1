package meridian.sql.engine.change;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.RowWriter;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// Changes the rows of one table for one command. It fires the BEFORE triggers, and queues what
/// follows each change.
interface RowChanges {
  static RowChanges of(
      KeyValueTable table, Storage storage, StorageContext context, AfterEvents after) {
    return table.isPartitioned()
        ? new PartitionedChanges(table, storage, context, after)
        : new TableChanges(table, storage, context, after);
  }

  /// Fires the BEFORE triggers of the statement, unless it has fired them for this table.
  void begin(Event event, List<Integer> assigned);

  /// Queues the AFTER triggers of the statement, in place of any that are still waiting.
  void end(Event event, List<Integer> assigned);

  /// Reads the keys that the constraints of some new versions of rows will need.
  void readAhead(List<RowWriter.Proposal> proposals, RowWriter.Expectation expectation);

  /// Returns the complete row to insert, unless a trigger skips it.
  Optional<@Nullable Object[]> prepareInsert(@Nullable Object[] values);

  /// Returns the row that has the same key as a new one in one of some unique indexes.
  Optional<StoredRow> conflicting(@Nullable Object[] complete, List<Integer> indexes);

  StoredRow insert(@Nullable Object[] complete);

  /// Returns the new row, unless a trigger skips the change.
  Optional<StoredRow> update(StoredRow old, @Nullable Object[] values, List<Integer> assigned);

  /// Like [#update], for ON CONFLICT, which cannot move a row to another partition.
  default Optional<StoredRow> updateInPlace(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    return update(old, values, assigned);
  }

  /// Returns the old row, unless a trigger skips the change.
  Optional<StoredRow> delete(StoredRow old);

  /// Makes the statement lock a row even if it does not change it.
  void lock(StoredRow row);

  Storage.Changer changerOf(StoredRow row);

  /// Fails if a trigger has changed a row since it was read, because writing it would undo that
  /// change.
  StoredRow unchanged(StoredRow row);

  @Nullable Object defaultOf(int position);

  /// Whether a table that it has changed has a BEFORE trigger for each row.
  boolean hasBeforeTriggers();
}
