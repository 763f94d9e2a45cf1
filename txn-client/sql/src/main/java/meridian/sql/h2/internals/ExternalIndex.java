package meridian.sql.h2.internals;

import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.result.SortOrder;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.jspecify.annotations.Nullable;

/// An index that H2 neither stores nor chooses for a plan.
public abstract class ExternalIndex extends Index {
  protected ExternalIndex(
      Table table,
      int id,
      @Nullable String name,
      IndexColumn[] columns,
      int uniqueColumns,
      IndexType type) {
    super(table, id, name, columns, uniqueColumns, type);
  }

  @Override
  public void remove(SessionLocal session) {}

  @Override
  public boolean needRebuild() {
    return false;
  }

  @Override
  public void close(SessionLocal session) {}

  /// H2 compares costs only among the indexes that a table lists. It must not prefer a scan to
  /// AccessPlanner's choice.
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
