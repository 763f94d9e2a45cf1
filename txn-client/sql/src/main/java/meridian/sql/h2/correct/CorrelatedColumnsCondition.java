package meridian.sql.h2.correct;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.query.Select;
import org.h2.engine.SessionLocal;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.Operation0;
import org.h2.table.Column;
import org.h2.table.ColumnResolver;
import org.h2.table.TableFilter;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueBoolean;

/// An always-true condition that is added to a subquery, to show H2 which columns the subquery
/// reads from an enclosing grouped or window query.
///
/// H2 evaluates such subqueries after the enclosing query's scan, so it saves the column values
/// that they need during the scan. But it overlooks references in aggregates, windows and outer
/// joins. Without this condition, those references would get the values of the last row scanned.
public final class CorrelatedColumnsCondition extends Operation0 {
  private static final H2Field<Object> RESOLVER =
      H2Field.of(ExpressionColumn.class, "columnResolver");

  private final List<ExpressionColumn> columns;

  private CorrelatedColumnsCondition(List<ExpressionColumn> columns) {
    this.columns = columns;
  }

  public static void install(Select subquery) {
    var owners = new ArrayList<Select>();
    for (Select outer = subquery.getParentSelect();
        outer != null;
        outer = outer.getParentSelect()) {
      if (savesColumns(outer)) {
        owners.add(outer);
      }
    }
    if (owners.isEmpty() && !savesColumns(subquery)) {
      return;
    }
    var saved = new ArrayList<ExpressionColumn>();
    for (Object part : PlanTree.parts(subquery)) {
      if (part instanceof ExpressionColumn column
          && RESOLVER.find(column).orElse(null) instanceof TableFilter table
          && (table.getSelect() == null || owners.contains(table.getSelect()))) {
        var copy = new ExpressionColumn(subquery.getSession().getDatabase(), column.getColumn());
        RESOLVER.set(copy, table);
        RESOLVER.set(column, new Outer(table, copy, new Select(subquery.getSession(), null)));
        if (table.getSelect() != null) {
          saved.add(copy);
        }
      }
    }
    if (!saved.isEmpty()) {
      subquery.addCondition(new CorrelatedColumnsCondition(saved));
    }
  }

  private static boolean savesColumns(Select query) {
    return query.isGroupQuery() || query.isWindowQuery();
  }

  /// Resolves a column of the enclosing query as if it were a constant. H2 would otherwise require
  /// it in a grouped subquery's GROUP BY.
  ///
  /// @param ungrouped a query without grouping, reported to H2 as the column's owner so that H2
  ///   saves no per-group value
  private record Outer(TableFilter table, ExpressionColumn source, Select ungrouped)
      implements ColumnResolver {
    @Override
    public Value getValue(Column column) {
      return source.getValue(ungrouped.getSession());
    }

    @Override
    public Select getSelect() {
      return ungrouped;
    }

    @Override
    public TableFilter getTableFilter() {
      return table;
    }

    @Override
    public Column[] getColumns() {
      return table.getColumns();
    }

    @Override
    public Column findColumn(String name) {
      return table.findColumn(name);
    }
  }

  @Override
  public void updateAggregate(SessionLocal session, int stage) {
    columns.forEach(column -> column.updateAggregate(session, stage));
  }

  @Override
  public Value getValue(SessionLocal session) {
    return ValueBoolean.TRUE;
  }

  @Override
  public TypeInfo getType() {
    return TypeInfo.TYPE_BOOLEAN;
  }

  @Override
  public StringBuilder getUnenclosedSQL(StringBuilder sql, int flags) {
    return sql.append("TRUE");
  }

  @Override
  public boolean isEverything(ExpressionVisitor visitor) {
    return true;
  }

  @Override
  public int getCost() {
    return 0;
  }
}
