package meridian.sql.h2.internals;

import java.util.Objects;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.jspecify.annotations.Nullable;

/// An index that exists only in query plans. It stores nothing, and H2 only reads it.
public abstract class TransientIndex extends Index {
  /// Without columns, its rows have no order that H2 could rely on.
  protected TransientIndex(Table table, String name, Column... columns) {
    this(table, name, IndexColumn.wrap(columns), false);
  }

  /// Creates another way to read an index, for which H2 computes the same bounds.
  protected TransientIndex(Index stored) {
    this(
        stored.getTable(),
        stored.getName(),
        Objects.requireNonNullElse(stored.getIndexColumns(), new IndexColumn[0]),
        false);
  }

  protected TransientIndex(Table table, String name, IndexColumn[] columns, boolean isHash) {
    super(table, 0, name, columns, 0, IndexType.createNonUnique(false, isHash, false));
  }

  @Override
  public void add(SessionLocal session, Row row) {
    throw DbException.getInternalError("the index is read-only");
  }

  @Override
  public void remove(SessionLocal session, Row row) {
    throw DbException.getInternalError("the index is read-only");
  }

  @Override
  public void remove(SessionLocal session) {}

  @Override
  public void truncate(SessionLocal session) {}

  @Override
  public boolean needRebuild() {
    return false;
  }

  @Override
  public void close(SessionLocal session) {}

  /// H2 compares costs only among the indexes that a table lists.
  @Override
  public double getCost(
      SessionLocal session,
      int @Nullable [] masks,
      TableFilter[] filters,
      int filter,
      @Nullable SortOrder sortOrder,
      @Nullable AllColumnsForPlan allColumnsSet,
      boolean isSelectCommand) {
    return Double.POSITIVE_INFINITY;
  }

  @Override
  public long getRowCount(SessionLocal session) {
    return getRowCountApproximation(session);
  }

  @Override
  public long getRowCountApproximation(SessionLocal session) {
    return table.getRowCountApproximation(session);
  }
}
