package meridian.sql.h2;

import static meridian.sql.h2.ReferencingRowChecks.rowLike;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.sql.h2.internals.H2Field;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// A key that a statement has left in violation of a deferred foreign key. Checking it again looks
/// only at the present rows, so it passes if that statement has been undone.
///
/// @param name the constraint's stored name. H2's objects do not outlive a reload of the catalog
/// @param tables the numbers of the tables that the constraint concerns
/// @param check returns the error, unless the violation has been repaired
record Violation(
    String name, List<Long> tables, Function<ConstraintReferential, Optional<DbException>> check) {
  private static final H2Field<ConstraintActionType> ON_DELETE =
      H2Field.of(ConstraintReferential.class, "deleteAction");
  private static final H2Field<ConstraintActionType> ON_UPDATE =
      H2Field.of(ConstraintReferential.class, "updateAction");

  ConstraintReferential constraint(Engine engine) {
    if (engine.database().getSchema(Engine.SCHEMA).findConstraint(engine.session(), name)
        instanceof ConstraintReferential key) {
      return key;
    }
    throw DbException.fromUser(
        "40001", "another session has changed constraint " + name + ": try again");
  }

  /// Checks a deferred foreign key after a row has changed, and returns its violations. As in
  /// PostgreSQL, only NO ACTION waits for the commit: other actions apply at once.
  static List<Violation> of(
      KvTable table, ConstraintReferential key, @Nullable Row old, @Nullable Row changed) {
    var found = new ArrayList<Violation>();
    if (changed != null
        && key.getTable().equals(table)
        && MixedTypeForeignKeys.differ(key.getColumns(), old, changed)
        && failure(table, key, null, changed).isPresent()) {
      Row child = copy(changed);
      found.add(
          of(
              key,
              now ->
                  failure(now.getTable(), now, null, child)
                      .filter(
                          any -> rowLike(now.getIndex(), now.getColumns(), child).isPresent())));
    }
    if (old != null && key.getRefTable().equals(table)) {
      Row next = changed == null ? null : asParentOnly(key, changed);
      if (table.checksForeignKeys() && action(next).get(key) != ConstraintActionType.NO_ACTION) {
        MixedTypeForeignKeys.checkRow(table, key, old, next);
      } else if (failure(table, key, old, next).isPresent()) {
        Row parent = copy(old);
        found.add(
            of(
                key,
                now ->
                    failure(now.getRefTable(), now, parent, next)
                        .filter(any -> isGone(now, parent))));
      }
    }
    return found;
  }

  private static Violation of(
      ConstraintReferential key, Function<ConstraintReferential, Optional<DbException>> check) {
    return new Violation(
        key.getName(),
        Stream.of(key.getTable(), key.getRefTable())
            .map(one -> ((KvTable) one).layout().number())
            .toList(),
        check);
  }

  private static boolean isGone(ConstraintReferential key, Row parent) {
    return rowLike(key.getReferencedConstraint().getIndex(), key.getRefColumns(), parent).isEmpty();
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
  private static Row copy(Row row) {
    return Row.get(row.getValueList().clone(), 1, row.getKey());
  }

  private static H2Field<ConstraintActionType> action(@Nullable Row changed) {
    return changed == null ? ON_DELETE : ON_UPDATE;
  }

  /// Checks a change without running the key's action.
  private static Optional<DbException> failure(
      Table table, ConstraintReferential key, @Nullable Row old, @Nullable Row changed) {
    ConstraintActionType declared = action(changed).get(key);
    action(changed).set(key, ConstraintActionType.NO_ACTION);
    try {
      MixedTypeForeignKeys.checkRow((KvTable) table, key, old, changed);
      return Optional.empty();
    } catch (DbException failed) {
      if (!String.valueOf(failed.getSQLException().getSQLState()).startsWith("235")) {
        throw failed;
      }
      return Optional.of(failed);
    } finally {
      action(changed).set(key, declared);
    }
  }
}
