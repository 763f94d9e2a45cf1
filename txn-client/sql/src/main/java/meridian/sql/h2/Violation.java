package meridian.sql.h2;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.txn.Entry;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.IndexColumn;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// A key that a statement has left in violation of a deferred constraint. Checking it again looks
/// only at the present rows, so it passes if that statement has been undone.
sealed interface Violation {
  /// The constraint's stored name. H2's objects do not outlive a reload of the catalog.
  String name();

  /// Returns the error, unless the violation has been repaired.
  Optional<DbException> recheck(Engine engine);

  default Constraint constraint(Engine engine) {
    Constraint found =
        engine.database().getSchema(Engine.SCHEMA).findConstraint(engine.session(), name());
    if (found == null) {
      throw DbException.fromUser(
          "40001", "another session has changed constraint " + name() + ": try again");
    }
    return found;
  }

  /// The numbers of the tables that the constraint concerns.
  default List<Long> tables(Engine engine) {
    for (TableDefinition table : engine.catalog().all(TableDefinition.class)) {
      Optional<ConstraintDefinition> found = table.constraint(name());
      if (found.isPresent()) {
        return found.get() instanceof ConstraintDefinition.ForeignKey key
            ? List.of(table.number(), key.parent())
            : List.of(table.number());
      }
    }
    return List.of();
  }

  /// A child row was given a key that no parent has.
  record MissingParent(String name, Row child) implements Violation {
    @Override
    public Optional<DbException> recheck(Engine engine) {
      var key = (ConstraintReferential) constraint(engine);
      return failure((KvTable) key.getTable(), key, null, child)
          .filter(any -> exists(key.getIndex(), key.getColumns(), child));
    }
  }

  /// A parent row with children was deleted, or its key was changed.
  record Orphans(String name, Row old, Optional<Row> changed) implements Violation {
    @Override
    public Optional<DbException> recheck(Engine engine) {
      var key = (ConstraintReferential) constraint(engine);
      return failure((KvTable) key.getRefTable(), key, old, changed.orElse(null))
          .filter(
              any -> !exists(key.getReferencedConstraint().getIndex(), key.getRefColumns(), old));
    }
  }

  /// A row's key in a unique index was taken. The row has a *spare entry* instead, under that key
  /// followed by its own. Spare entries are never committed: the last one moves to the freed key.
  record Duplicate(String name, Key key, Row row) implements Violation {
    @Override
    public Optional<DbException> recheck(Engine engine) {
      var index = (KvIndex) constraint(engine).getIndex();
      var table = (KvTable) index.getTable();
      List<Entry> spares =
          table
              .run()
              .own(new Wanted(SqlKeyLayout.under(key.unsafeBytes()), 0, false))
              .rows()
              .stream()
              .filter(entry -> !entry.key().equals(key))
              .toList();
      if (spares.size() > 1 || (spares.size() == 1 && table.isTaken(index, key))) {
        return Optional.of(index.duplicate(row));
      }
      for (Entry spare : spares) {
        table.copies().delete(spare.key());
        table.copies().put(key, spare.value());
      }
      return Optional.empty();
    }
  }

  /// Checks a deferred foreign key after a row has changed, and returns its violations. As in
  /// PostgreSQL, only NO ACTION waits for the commit: other actions apply at once.
  static List<Violation> of(
      KvTable table, ConstraintReferential key, @Nullable Row old, @Nullable Row changed) {
    Optional<Violation> ofChild = Optional.empty();
    if (changed != null
        && key.getTable().equals(table)
        && MixedTypeForeignKeys.differ(key.getColumns(), old, changed)) {
      ofChild =
          failure(table, key, null, changed)
              .map(any -> new MissingParent(key.getName(), copy(changed)));
    }
    Optional<Violation> ofParent = Optional.empty();
    if (old != null && key.getRefTable().equals(table)) {
      Optional<Row> next = Optional.ofNullable(changed).map(row -> asParentOnly(key, row));
      if ((changed == null ? key.getDeleteAction() : key.getUpdateAction())
          == ConstraintActionType.NO_ACTION) {
        ofParent =
            failure(table, key, old, next.orElse(null))
                .map(any -> new Orphans(key.getName(), copy(old), next));
      } else {
        MixedTypeForeignKeys.checkRow(table, key, old, next.orElse(null));
      }
    }
    return Stream.concat(ofChild.stream(), ofParent.stream()).toList();
  }

  /// Removes a row's own reference, which H2 would check too if the table references itself.
  private static Row asParentOnly(ConstraintReferential key, Row row) {
    Row parent = copy(row);
    if (key.getTable().equals(key.getRefTable())) {
      for (IndexColumn part : key.getColumns()) {
        if (Arrays.stream(key.getRefColumns()).noneMatch(one -> one.column.equals(part.column))) {
          parent.setValue(part.column.getColumnId(), ValueNull.INSTANCE);
        }
      }
    }
    return parent;
  }

  /// H2 may reuse the row that it passes to a table.
  static Row copy(Row row) {
    return Row.get(row.getValueList().clone(), 1, row.getKey());
  }

  private static Optional<DbException> failure(
      KvTable table, ConstraintReferential key, @Nullable Row old, @Nullable Row changed) {
    try {
      MixedTypeForeignKeys.checkRow(table, key, old, changed);
      return Optional.empty();
    } catch (DbException failed) {
      if (!String.valueOf(failed.getSQLException().getSQLState()).startsWith("235")) {
        throw failed;
      }
      return Optional.of(failed);
    }
  }

  /// Whether an index has a row that agrees with another in some columns.
  private static boolean exists(Index index, IndexColumn[] columns, Row like) {
    var table = (KvTable) index.getTable();
    int[] ids = Arrays.stream(columns).mapToInt(part -> part.column.getColumnId()).toArray();
    Row sought = table.getTemplateRow();
    Arrays.stream(ids).forEach(id -> sought.setValue(id, like.getValue(id)));
    for (Cursor found = index.find(table.session(), sought, sought, false); found.next(); ) {
      Row row = found.get();
      if (Arrays.stream(ids)
          .allMatch(id -> table.session().areEqual(row.getValue(id), like.getValue(id)))) {
        return true;
      }
    }
    return false;
  }
}
