package meridian.sql.h2;

import java.util.Arrays;
import java.util.Optional;
import meridian.client.Wanted;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// Enforces foreign keys for TRUNCATE and for the referential action SET DEFAULT. H2 checks no rows
/// in these cases, and could leave child rows without a parent.
final class ReferencingRowChecks {
  private ReferencingRowChecks() {}

  /// @throws DbException if another table that has rows references this one, or a check is pending
  static void checkEmpty(KvTable table) {
    table.engine().deferred().refuseChange(other -> other.number() == table.layout().number());
    for (Constraint constraint : table.getConstraints()) {
      if (constraint.getTable() instanceof KvTable child
          && !child.equals(table)
          && child.checksForeignKeys()) {
        child.lock(table.session(), Table.READ_LOCK);
        if (child.layout().keys().rows().stream()
            .anyMatch(
                rows -> !child.run().rows(new Wanted(rows, 1, false), true).rows().isEmpty())) {
          throw DbException.fromUser(
              "0A000",
              "cannot truncate %s, which the rows of %s reference: truncate that first, or use DELETE"
                  .formatted(table.getName(), child.getName()));
        }
      }
    }
  }

  /// After a parent row has changed, checks that the children that SET DEFAULT gave the default key
  /// still have a parent.
  static void checkDefaults(KvTable parent, Constraint constraint, boolean isDelete) {
    if (!(constraint instanceof ConstraintReferential key)
        || !key.getRefTable().equals(parent)
        || (isDelete ? key.getDeleteAction() : key.getUpdateAction())
            != ConstraintActionType.SET_DEFAULT) {
      return;
    }
    SessionLocal session = parent.session();
    Table child = key.getTable();
    Row defaults = child.getTemplateRow();
    for (IndexColumn part : key.getColumns()) {
      Expression given = part.column.getEffectiveDefaultExpression();
      Value value = given == null ? ValueNull.INSTANCE : given.getValue(session);
      if (value.equals(ValueNull.INSTANCE)) {
        return;
      }
      defaults.setValue(part.column.getColumnId(), part.column.convert(session, value));
    }
    child.lock(session, Table.READ_LOCK);
    rowLike(key.getIndex(), key.getColumns(), defaults)
        .ifPresent(row -> key.checkRow(session, child, null, row));
  }

  /// Returns a row of an index that agrees with another in some columns.
  static Optional<Row> rowLike(Index index, IndexColumn[] columns, Row like) {
    var table = (KvTable) index.getTable();
    int[] ids = Arrays.stream(columns).mapToInt(part -> part.column.getColumnId()).toArray();
    Row sought = table.getTemplateRow();
    Arrays.stream(ids).forEach(id -> sought.setValue(id, like.getValue(id)));
    for (Cursor found = index.find(table.session(), sought, sought, false); found.next(); ) {
      Row row = found.get();
      if (Arrays.stream(ids)
          .allMatch(id -> table.session().areEqual(row.getValue(id), like.getValue(id)))) {
        return Optional.of(row);
      }
    }
    return Optional.empty();
  }
}
