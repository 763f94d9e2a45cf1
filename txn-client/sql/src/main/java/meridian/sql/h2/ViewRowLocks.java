package meridian.sql.h2;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.model.Loops;
import meridian.sql.h2.lock.ViewRows;
import meridian.sql.h2.operator.OperatorTable;
import meridian.sql.lower.Source;
import org.h2.command.query.Select;
import org.h2.expression.ExpressionColumn;
import org.h2.index.QueryExpressionIndex;
import org.h2.message.DbException;
import org.h2.result.SortOrder;
import org.h2.table.QueryExpressionTable;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.h2.value.Value;

/// Locks the table rows behind the views and subqueries of a query with FOR UPDATE. H2 computes a
/// view's rows before it joins or limits them, so this may lock more rows than the query returns.
final class ViewRowLocks {
  /// A query that reads tables for `view`, in whose rows `columns` identify its own.
  private static final class Origin {
    final TableFilter view;
    final List<Integer> columns;
    ViewRows rows = new ViewRows();

    Origin(TableFilter view, List<Integer> columns) {
      this.view = view;
      this.columns = columns;
    }
  }

  private final Engine engine;
  private final List<Origin> origins = new ArrayList<>();
  private final List<KvTable> tables = new ArrayList<>();

  /// Whether the locking query is running. Other statements may share the plan of a view.
  private boolean isRunning;

  /// @param views whose plans [PlanCorrector] has already corrected
  ViewRowLocks(Engine engine, List<TableFilter> views) {
    this.engine = engine;
    views.forEach(
        view ->
            observe(
                view,
                view,
                IntStream.range(0, view.getTable().getColumns().length)
                    .boxed()
                    .collect(Collectors.toMap(column -> column, column -> column))));
    engine
        .session()
        .clearViewIndexCache(); // or a shared plan would gain an observer with each statement
  }

  /// @param copied maps columns of `outermost` to the columns of `view` that they copy
  private void observe(TableFilter outermost, TableFilter view, Map<Integer, Integer> copied) {
    if (view.getTableAlias().endsWith(Source.UNLOCKED)) {
      return;
    }
    if (view.getTable() instanceof OperatorTable) {
      throw untraceable();
    }
    if (!(PlanCorrector.underlying(view) instanceof QueryExpressionIndex index)) {
      return;
    }
    if (!(index.getQuery() instanceof Select select)
        || select.isGroupQuery()
        || select.isAnyDistinct()
        || select.isWindowQuery()
        || select.getFetch() != null) {
      if (index.getQuery().getTables().stream().anyMatch(ViewRowLocks::isStored)) {
        throw untraceable();
      }
      return;
    }
    Map<Integer, ExpressionColumn> plain = new TreeMap<>();
    copied.forEach(
        (outer, own) -> {
          if (select.getExpressions().get(own).getNonAliasExpression()
              instanceof ExpressionColumn column) {
            plain.put(outer, column);
          }
        });
    var stored = new ArrayList<TableFilter>();
    select
        .getTopTableFilter()
        .visit(
            table -> {
              if (table.getTable() instanceof KvTable rows) {
                stored.add(table);
                tables.add(rows);
              } else {
                observe(outermost, table, copiedFrom(table, plain));
              }
            });
    if (!stored.isEmpty()) {
      var origin = new Origin(outermost, List.copyOf(plain.keySet()));
      origins.add(origin);
      ForUpdateClause.filter(
          select,
          () -> {
            if (isRunning) {
              origin.rows.addScanned(
                  plain.values().stream().map(column -> column.getValue(engine.session())).toList(),
                  ForUpdateClause.currentKeys(stored));
            }
            return true;
          });
    }
  }

  private static DbException untraceable() {
    return DbException.fromUser(
        "0A000",
        "FOR UPDATE cannot lock the rows behind a view or subquery with grouping, DISTINCT, a window, a set operation, a limit or a lateral join: lock them in their table, or name the other tables with OF");
  }

  private static boolean isStored(Table table) {
    return table instanceof KvTable
        || (table instanceof QueryExpressionTable view
            && view.getQuery().getTables().stream().anyMatch(ViewRowLocks::isStored));
  }

  private static Map<Integer, Integer> copiedFrom(
      TableFilter table, Map<Integer, ExpressionColumn> plain) {
    Map<Integer, Integer> copied = new TreeMap<>();
    plain.forEach(
        (outer, column) -> {
          if (table.equals(column.getTableFilter())) {
            copied.put(outer, column.getColumn().getColumnId());
          }
        });
    return copied;
  }

  /// Records that the current rows of the views satisfy the locking query's condition.
  void addMatch(Value[] sortValues) {
    for (Origin origin : origins) {
      origin.rows.addMatch(
          Loops.map(origin.columns, column -> origin.view.get().getValue(column)), sortValues);
    }
  }

  void begin(RowLocks locks, long limit, Optional<SortOrder> order) {
    if (!isRunning) {
      isRunning = true;
      engine.afterRun(
          () -> {
            isRunning = false;
            origins.forEach(origin -> origin.rows = new ViewRows());
          });
      tables.forEach(locks.footprint()::addTarget);
      origins.forEach(origin -> locks.footprint().viewRows.add(origin.rows));
    }
    origins.forEach(origin -> origin.rows.beginExecution(limit, order));
  }
}
