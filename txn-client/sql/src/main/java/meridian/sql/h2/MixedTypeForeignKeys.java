package meridian.sql.h2;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/// Enforces foreign keys between columns of different types. H2 converts a key to the other table's
/// type, even if that changes its value, and does not check what a cascade has stored.
public final class MixedTypeForeignKeys {
  private MixedTypeForeignKeys() {}

  /// Checks a constraint of any kind after a row has changed, and runs its cascading actions.
  static void checkRow(
      KvTable table, Constraint constraint, @Nullable Row old, @Nullable Row changed) {
    SessionLocal session = table.session();
    if (!(constraint instanceof ConstraintReferential key) || !isMixed(key)) {
      constraint.checkRow(session, table, old, changed);
      return;
    }
    if (changed != null && key.getTable().equals(table) && differ(key.getColumns(), old, changed)) {
      checkChild(key, changed, session);
    }
    if (old == null
        || !key.getRefTable().equals(table)
        || !differ(key.getRefColumns(), changed, old)) {
      key.checkRow(session, table, old, changed);
    } else if (!canHaveChildren(key, old, session)) {
      key.checkRow(session, table, null, changed);
    } else {
      key.checkRow(session, table, old, changed);
      if (parts(key).anyMatch(i -> ignoresBlanks(key, i))) {
        checkChildrenOf(key, old, session);
      }
      if (changed != null
          && key.getUpdateAction() == ConstraintActionType.CASCADE
          && !canHaveChildren(key, changed, session)) {
        checkChildrenOf(key, changed, session);
      }
    }
  }

  /// Whether the referenced column can hold a value equal to `value`.
  public static boolean canReference(Value value, Column parent, SessionLocal session) {
    return converted(value, parent, session)
        .filter(one -> session.areEqual(one, value))
        .isPresent();
  }

  private static void checkChild(ConstraintReferential key, Row row, SessionLocal session) {
    IndexColumn[] own = key.getColumns();
    if (Arrays.stream(own).noneMatch(part -> value(row, part).equals(ValueNull.INSTANCE))
        && !parts(key)
            .allMatch(
                i -> canReference(value(row, own[i]), key.getRefColumns()[i].column, session))) {
      throw DbException.fromUser(
          "23506",
          "a row of %s violates foreign key %s: no row of %s can have its key"
              .formatted(key.getTable().getName(), key.getName(), key.getRefTable().getName()));
    }
  }

  private static boolean canHaveChildren(
      ConstraintReferential key, Row parent, SessionLocal session) {
    return parts(key)
        .allMatch(
            i -> {
              IndexColumn part = key.getRefColumns()[i];
              Value value = value(parent, part);
              return converted(value, key.getColumns()[i].column, session)
                  .flatMap(one -> converted(one, part.column, session))
                  .filter(one -> session.areEqual(one, value))
                  .isPresent();
            });
  }

  /// Checks the child rows that match a parent's key only after rounding, or with trailing blanks.
  private static void checkChildrenOf(ConstraintReferential key, Row parent, SessionLocal session) {
    Table child = key.getTable();
    Row first = child.getTemplateRow();
    Row last = child.getTemplateRow();
    for (int i = 0; i < key.getColumns().length; i++) {
      Column column = key.getColumns()[i].column;
      Value value =
          converted(value(parent, key.getRefColumns()[i]), column, session)
              .orElse(ValueNull.INSTANCE);
      if (value.equals(ValueNull.INSTANCE)) {
        return;
      }
      first.setValue(column.getColumnId(), value);
      last.setValue(
          column.getColumnId(),
          ignoresBlanks(key, i) ? ValueVarchar.get(value.getString() + "!") : value);
    }
    child.lock(session, Table.READ_LOCK);
    for (Cursor found = key.getIndex().find(session, first, last, false); found.next(); ) {
      Row row = found.get();
      if (parts(key)
          .allMatch(
              i -> {
                Column referenced = key.getRefColumns()[i].column;
                IndexColumn part = key.getColumns()[i];
                return session.areEqual(
                    referenced.convert(session, value(row, part)),
                    referenced.convert(session, value(first, part)));
              })) {
        key.checkRow(session, child, null, row);
        return;
      }
    }
  }

  private static Optional<Value> converted(Value value, Column column, SessionLocal session) {
    try {
      return Optional.of(value.castTo(column.getType(), session));
    } catch (DbException unfit) {
      return Optional.empty();
    }
  }

  private static boolean isMixed(ConstraintReferential key) {
    return parts(key)
        .anyMatch(
            i ->
                !key.getColumns()[i]
                    .column
                    .getType()
                    .equals(key.getRefColumns()[i].column.getType()));
  }

  private static boolean ignoresBlanks(ConstraintReferential key, int part) {
    return key.getRefColumns()[part].column.getType().getValueType() == Value.CHAR
        && key.getColumns()[part].column.getType().getValueType() == Value.VARCHAR;
  }

  static boolean differ(IndexColumn[] columns, @Nullable Row one, Row other) {
    return one == null
        || Arrays.stream(columns).anyMatch(part -> !value(one, part).equals(value(other, part)));
  }

  private static IntStream parts(ConstraintReferential key) {
    return IntStream.range(0, key.getColumns().length);
  }

  private static Value value(Row row, IndexColumn part) {
    return row.getValue(part.column.getColumnId());
  }
}
