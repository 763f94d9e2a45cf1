package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Value;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;

/// Changes the rows of a table and, with each, its entries in all indexes.
final class RowWriter {
  private final KvTable table;
  private final RowFormat format;
  private final Engine engine;
  private long lastExecution = -1;

  RowWriter(KvTable table, RowFormat format, Engine engine) {
    this.table = table;
    this.format = format;
    this.engine = engine;
  }

  /// Returns the ID of the last statement execution that changed a row.
  long lastExecution() {
    return lastExecution;
  }

  /// The old and new versions of an updated row.
  record Update(Row old, Row changed) {}

  /// Inserts a row and all its index entries, or nothing if it fails: H2 may catch the error and
  /// continue.
  void add(Row row) {
    lastExecution = engine.executionId();
    if (table.primary().isEmpty()) {
      do { // row numbers collide only very rarely
        row.setKey(engine.nextRowNumber());
      } while (table.isTaken(table.scan(), format.key(format.suffix(row))));
    }
    Key key = format.key(format.suffix(row));
    if (table.primary().isPresent()) {
      if (table.isTaken(table.scan(), key)) {
        throw table.primary().get().duplicate(row);
      }
      row.setKey(format.identity(row));
    }
    Value encoded = format.encode(row);
    var entered = new ArrayList<KvIndex>();
    try {
      for (KvIndex index : table.namedIndexes()) {
        if (!index.isRows()) {
          index.add(engine.session(), row);
          entered.add(index);
        }
      }
    } catch (DbException duplicate) {
      entered.forEach(index -> index.remove(engine.session(), row));
      throw duplicate;
    }
    table.willWrite(key, Optional::empty);
    table.copies().put(key, encoded);
    table.order().countRows(1);
  }

  /// Keeps the before image of a row that is about to be changed or deleted.
  private void willChange(Row old) {
    lastExecution = engine.executionId();
    Key key = format.key(format.suffix(old));
    table.footprint().ifPresent(run -> run.changedRows.add(key));
    if (table.beforeImages().isWrittenWithin(key)) {
      requireUnchanged(key, old);
    } else if (table.beforeImages().hides(key)) {
      // The statement read this row as it was before a cascade changed it, so writing it would undo
      // the cascade.
      throw DbException.fromUser(
          "0A000",
          "a statement cannot change a row of %s after a cascade or a WITH query has: change the row only once in each statement"
              .formatted(table.getName()));
    }
    table.willWrite(key, () -> Optional.of(format.encode(old)));
  }

  /// Writing a row that the statement read before a trigger changed it would undo that change, and
  /// leave its index entries behind.
  private void requireUnchanged(Key key, Row old) {
    if (table.run().getAll(List.of(key), true).stream()
        .noneMatch(
            entry -> format.encode(format.decode(entry.value())).equals(format.encode(old)))) {
      throw DbException.fromUser(
          "27000",
          "a row of %s was already changed by a trigger or a function of the same statement: use an AFTER trigger to change other rows"
              .formatted(table.getName()));
    }
  }

  void remove(Row row) {
    willChange(row);
    for (KvIndex index : table.namedIndexes()) {
      if (!index.isRows()) {
        index.remove(engine.session(), row);
      }
    }
    table.copies().delete(format.key(format.suffix(row)));
    table.order().countRows(1);
  }

  /// Updates rows. All old keys and index entries are deleted before any are added, since one row
  /// may take another's key; unchanged entries are left alone. An error here fails the statement,
  /// which undoes all its writes.
  void replaceAll(List<Update> rows, Runnable cancellationCheck) {
    if (rows.size() > 1) {
      table.getConstraints().forEach(constraint -> refuseChainedCascade(constraint, rows));
    }
    table.order().countRows(rows.size() - 1); // all these writes count as those of the last row
    rows.forEach(row -> willChange(row.old()));
    for (boolean isAdding : new boolean[] {false, true}) {
      for (Update update : rows) {
        Row old = update.old();
        Row changed = update.changed();
        boolean isMoved = !Arrays.equals(format.suffix(old), format.suffix(changed));
        if (isAdding) {
          Key key = format.key(format.suffix(changed));
          if (isMoved && table.isTaken(table.scan(), key)) {
            throw table.primary().orElseThrow().duplicate(changed);
          }
          table.willWrite(key, Optional::empty);
          table.copies().put(key, format.encode(changed));
        } else if (isMoved) {
          table.copies().delete(format.key(format.suffix(old)));
        }
        for (KvIndex index : table.namedIndexes()) {
          if (!index.isRows() && (isMoved || !index.areRowsEquivalent(old, changed))) {
            if (isAdding) {
              index.add(engine.session(), changed);
            } else {
              index.remove(engine.session(), old);
            }
          }
        }
      }
      cancellationCheck.run();
    }
    table.order().countRows(1);
  }

  /// Rejects an update with ON UPDATE CASCADE in which one parent row takes the old key of a later
  /// one. H2 cascades row by row and by value, so the first parent's children would move twice, and
  /// end at the wrong parent.
  private void refuseChainedCascade(Constraint constraint, List<Update> rows) {
    if (constraint instanceof ConstraintReferential key
        && key.getRefTable().equals(table)
        && key.getUpdateAction() == ConstraintActionType.CASCADE) {
      var index = (KvIndex) key.getReferencedConstraint().getIndex();
      var taken = new HashSet<Key>();
      for (Update row : rows) {
        if (taken.contains(index.entry(row.old(), format.suffix(row.old())))) {
          throw DbException.fromUser(
              "0A000",
              "a row of %s takes over the key of another updated row, which ON UPDATE CASCADE in %s cannot follow: move the keys to unused values first"
                  .formatted(table.getName(), key.getTable().getName()));
        }
        taken.add(index.entry(row.changed(), format.suffix(row.changed())));
      }
    }
  }

  /// @return the number of rows deleted
  long removeAll() {
    long rows = 0;
    for (Cursor cursor = table.scan().all(); cursor.next(); rows++) {
      remove(cursor.get());
    }
    return rows;
  }
}
