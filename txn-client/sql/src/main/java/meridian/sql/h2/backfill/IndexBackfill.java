package meridian.sql.h2.backfill;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.Engine;
import meridian.sql.h2.KvIndex;
import meridian.sql.h2.KvTable;
import meridian.sql.h2.RowFormat;
import meridian.sql.h2.snapshot.TablePages;
import meridian.txn.Entry;
import org.h2.message.DbException;
import org.h2.result.Row;

/// Backfills an index in many transactions. All clients already maintain the index and none reads
/// it, so each row gets the same entry from either the backfill or its next writer.
///
/// @param activity a description of the work, for progress reports
public record IndexBackfill(
    Database kv, Engine engine, long tableNumber, int indexNumber, String activity) {
  /// The maximum number of backfill passes. A pass fails only if a duplicate row was deleted during
  /// it, so few are needed.
  private static final int PASSES_MAX = 5;

  /// Fills the index. The engine's definitions must contain it.
  ///
  /// @return false if the index was dropped meanwhile
  /// @throws SQLException if the index is unique and two rows have the same values
  public boolean fill() throws SQLException {
    Key position = SqlKeyLayout.fillPosition(tableNumber, indexNumber);
    var rows = new BackfillPass(kv, engine, tableNumber, position, activity);
    for (int pass = 1; pass <= PASSES_MAX; pass++) {
      boolean isThere =
          rows.run(
              pass == 1,
              table -> table.index(indexNumber).map(index -> (tx, page) -> write(tx, index, page)));
      if (!isThere) {
        return false;
      }
      KvIndex index = rows.table().flatMap(table -> table.index(indexNumber)).orElseThrow();
      if (!index.getIndexType().isUnique() || hasAllEntries(index)) {
        return true;
      }
    }
    throw new SQLTransactionRollbackException(
        "other sessions kept writing duplicates while " + activity + ": try again", "40001");
  }

  /// Writes the index entries of a page of rows. It does not check for existing entries, because
  /// the commit would have to validate each of those reads. In a unique index it may therefore
  /// overwrite the entry of a duplicate row from another page; [#hasAllEntries] detects that
  /// afterwards.
  private static long write(Transaction tx, KvIndex index, List<Entry> page) throws SQLException {
    long bytes = 0;
    for (Map.Entry<Key, Row> entry : entries(index, page).entrySet()) {
      Value suffix = suffix(index, entry.getValue());
      bytes += ((KvTable) index.getTable()).copies().put(tx, entry.getKey(), suffix);
    }
    return bytes;
  }

  /// Checks in one snapshot that every row has its own entry in a unique index. Once that holds,
  /// writers keep it true. Throws if two rows share an entry, and returns false if an entry is
  /// missing. An entry can be missing even after a full pass: if two duplicate rows have shared an
  /// entry, the deletion of one may have removed it although it pointed to the other.
  private boolean hasAllEntries(KvIndex index) throws SQLException {
    long done = 0;
    try (Snapshot then = kv.snapshotOfSession()) {
      for (List<Entry> page : TablePages.ofRows(then, (KvTable) index.getTable())) {
        Map<Key, Row> expected = entries(index, page);
        Map<Key, Value> found = then.getAll(List.copyOf(expected.keySet()));
        if (found.size() < expected.size()) {
          return false;
        }
        for (Map.Entry<Key, Row> entry : expected.entrySet()) {
          if (!Objects.equals(found.get(entry.getKey()), suffix(index, entry.getValue()))) {
            throw DbException.toSQLException(index.duplicate(entry.getValue()));
          }
        }
        done += page.size();
        engine.steps().advance(activity + ", verifying", done);
      }
    }
    return true;
  }

  /// The rows of a page by the keys of their entries.
  private static Map<Key, Row> entries(KvIndex index, List<Entry> page) throws SQLException {
    RowFormat format = ((KvTable) index.getTable()).format();
    var entries = new LinkedHashMap<Key, Row>();
    for (Entry stored : page) {
      Row row = format.decode(stored.value());
      try {
        if (index.covers(row) && entries.put(index.entry(row, format.suffix(row)), row) != null) {
          throw index.duplicate(row);
        }
      } catch (DbException failed) {
        throw DbException.toSQLException(failed);
      }
    }
    return entries;
  }

  private static Value suffix(KvIndex index, Row row) {
    return Value.wrap(((KvTable) index.getTable()).format().suffix(row));
  }
}
