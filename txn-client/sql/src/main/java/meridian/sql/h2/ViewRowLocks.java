package meridian.sql.h2;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import org.h2.command.query.ForUpdate;
import org.h2.command.query.Select;
import org.h2.index.QueryExpressionIndex;
import org.h2.table.TableFilter;
import org.h2.value.Value;

/// Locks the table rows behind the views and subqueries of a query with FOR UPDATE. H2 computes a
/// view's rows before it joins or limits them, so this may lock more rows than the query returns.
final class ViewRowLocks {
  /// The statement does not wait for further rows. Their holders conflict at the commit.
  private static final int ROWS_MAX = 1_000;

  private final Engine engine;
  private final List<KvTable> tables = new ArrayList<>();

  /// Present only while the locking query runs: other statements may share the plan of a view.
  private Optional<RowSelection> selection = Optional.empty();

  /// @param views whose plans [PlanCorrector] has already corrected
  ViewRowLocks(Engine engine, List<TableFilter> views) {
    this.engine = engine;
    views.forEach(this::observe);
    engine
        .session()
        .clearViewIndexCache(); // or a shared plan would gain an observer with each statement
  }

  private void observe(TableFilter view) {
    if (!(PlanCorrector.underlying(view) instanceof QueryExpressionIndex index)
        || !(index.getQuery() instanceof Select select)
        || select.isGroupQuery()
        || select.isAnyDistinct()
        || select.getFetch() != null) {
      return;
    }
    var stored = new ArrayList<TableFilter>();
    select
        .getTopTableFilter()
        .visit(
            table -> {
              if (table.getTable() instanceof KvTable rows) {
                stored.add(table);
                tables.add(rows);
              } else {
                observe(table);
              }
            });
    if (!stored.isEmpty()) {
      ForUpdateClause.filter(
          select,
          () -> {
            selection.ifPresent(rows -> add(rows, ForUpdateClause.currentKeys(stored)));
            return true;
          });
    }
  }

  private void add(RowSelection rows, List<Key> keys) {
    if (rows.size() < ROWS_MAX) {
      rows.add(new RowSelection.Candidate(keys, Value.EMPTY_VALUES));
    } else {
      engine.rowLocks().orElseThrow().footprint().unclaimedRows.addAll(keys);
    }
  }

  void begin(RowLocks locks, ForUpdate.Type type) {
    if (selection.isEmpty()) {
      selection = Optional.of(new RowSelection(type, RowSelection.UNLIMITED, Optional.empty()));
      engine.afterRun(() -> selection = Optional.empty());
      locks.select(selection.get(), tables, true);
    }
  }
}
