package meridian.sql.h2;

import java.util.List;
import meridian.client.Known;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.Entry;

/// The interface through which tables and indexes access the store during one run of a statement.
sealed interface StatementRun permits SpeculativeRun, SnapshotRun {
  /// Notes that the statement relies on the definition of a table.
  void use(Key stampKey, long stamp);

  /// Notes that later searches may be for values that must stay in a tablespace.
  void useValuesOf(long tablespace);

  /// Returns whether `reader` (an index) is making its first read of this run. That read should
  /// wait for the store instead of speculating. Reads for constraint checks need not wait, because
  /// the run can assume for now that the checks pass.
  boolean isFirst(Object reader);

  /// Returns whether an index key exists. Optimized for keys that are expected to be absent.
  boolean isTaken(KvIndex index, Key key);

  /// Returns the next rows of a range.
  ///
  /// @param waits whether to wait for the store instead of speculating
  Known rows(Wanted wanted, boolean waits);

  /// Returns the transaction's own writes in a range, for a table that no other transaction can see
  /// yet.
  Known own(Wanted wanted);

  /// Returns the entries of the keys. Unless `waits` is set, keys not yet fetched may be assumed
  /// absent.
  List<Entry> getAll(List<Key> keys, boolean waits);

  void put(Key key, Value value);

  void delete(Key key);

  /// Runs a constraint check for a written row.
  void check(Runnable constraint);
}
