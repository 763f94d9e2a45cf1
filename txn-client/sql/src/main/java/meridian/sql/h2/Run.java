package meridian.sql.h2;

import java.util.List;
import meridian.client.Known;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.Entry;

/// One run of one statement: what its tables read and write of the store.
sealed interface Run permits GuessingRun, SnapshotRun {
  /// Notes that the statement relies on the definition of a table.
  void use(Key stampKey, long stamp);

  /// Whether something in the statement reads for the first time in this run, and had better wait
  /// for the answer. A check of a constraint need not: the run can go on as if it held.
  boolean isFirst(Object reader);

  /// Whether a key of an index has a value; most probably not.
  boolean isTaken(KvIndex index, Key key);

  /// The next rows of a range.
  ///
  /// @param waits whether they are to be the store's, and not a guess
  Known rows(Wanted wanted, boolean waits);

  /// What the transaction itself has written in a range that nobody else can know of.
  Known own(Wanted wanted);

  /// The entries of keys, or of as many as there can be told of now.
  List<Entry> getAll(List<Key> keys, boolean waits);

  void put(Key key, Value value);

  void delete(Key key);

  /// Checks a constraint of what is written.
  void check(Runnable constraint);
}
