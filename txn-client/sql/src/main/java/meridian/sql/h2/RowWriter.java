package meridian.sql.h2;

import java.util.Arrays;
import meridian.model.Key;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.result.LocalResult;
import org.h2.result.Row;

/// Changes the rows of a table and, with each, its entries in all indexes.
final class RowWriter {
  private final KvTable table;
  private final RowFormat format;
  private final Engine engine;

  RowWriter(KvTable table, RowFormat format, Engine engine) {
    this.table = table;
    this.format = format;
    this.engine = engine;
  }

  void add(SessionLocal session, Row row) {
    if (table.primary().isEmpty()) {
      do { // the first number is free, but for a strange chance
        row.setKey(engine.nextRowNumber());
      } while (table.isTaken(table.scan(), format.key(format.suffix(row))));
    }
    store(session, row);
  }

  private void store(SessionLocal session, Row row) {
    Key key = format.key(format.suffix(row));
    if (table.primary().isPresent()) {
      if (table.isTaken(table.scan(), key)) {
        throw table.primary().get().duplicate(row);
      }
      row.setKey(format.identity(row));
    }
    table.run().put(key, format.encode(row));
    for (KvIndex index : table.namedIndexes()) {
      if (!index.isRows()) {
        index.add(session, row);
      }
    }
  }

  void remove(SessionLocal session, Row row) {
    for (KvIndex index : table.namedIndexes()) {
      if (!index.isRows()) {
        index.remove(session, row);
      }
    }
    table.run().delete(format.key(format.suffix(row)));
  }

  void replace(SessionLocal session, Row old, Row changed) {
    remove(session, old);
    changed.setKey(old.getKey());
    store(session, changed);
  }

  /// Changes rows, each followed by what becomes of it. All old entries go before new ones come,
  /// since these may take the place of others; entries that stay the same are left alone.
  void replaceAll(SessionLocal session, LocalResult rows, Runnable cancellationCheck) {
    for (boolean isAdding : new boolean[] {false, true}) {
      rows.reset();
      while (rows.next()) {
        Row old = rows.currentRowForTable();
        rows.next();
        Row changed = rows.currentRowForTable();
        boolean isMoved = !Arrays.equals(format.suffix(old), format.suffix(changed));
        if (isAdding) {
          Key key = format.key(format.suffix(changed));
          if (isMoved && table.isTaken(table.scan(), key)) {
            throw table.primary().orElseThrow().duplicate(changed);
          }
          table.run().put(key, format.encode(changed));
        } else if (isMoved) {
          table.run().delete(format.key(format.suffix(old)));
        }
        for (KvIndex index : table.namedIndexes()) {
          if (!index.isRows() && (isMoved || !index.areRowsEquivalent(old, changed))) {
            if (isAdding) {
              index.add(session, changed);
            } else {
              index.remove(session, old);
            }
          }
        }
      }
      cancellationCheck.run();
    }
  }

  /// @return how many there were
  long removeAll(SessionLocal session) {
    long rows = 0;
    for (Cursor cursor = table.scan().all(); cursor.next(); rows++) {
      remove(session, cursor.get());
    }
    return rows;
  }
}
