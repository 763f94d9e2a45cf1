package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.h2.lock.RowSelection;
import meridian.sql.lower.Source;
import org.h2.command.query.ForUpdate;
import org.h2.command.query.Select;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.ValueExpression;
import org.h2.message.DbException;
import org.h2.result.SortOrder;
import org.h2.table.QueryExpressionTable;
import org.h2.table.TableFilter;
import org.h2.table.TableView;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueInteger;
import org.h2.value.ValueNull;

/// Takes over the FOR UPDATE clause of a prepared query, and reports its rows to [RowLocks]. H2
/// would lock every matching row before it sorts, so `LIMIT 1` could lock a whole table.
final class ForUpdateClause {
  private static final H2Field<Expression> CONDITION = H2Field.of(Select.class, "condition");

  private final Engine engine;
  private final Select select;
  private final ForUpdate clause;
  private final List<TableFilter> tables = new ArrayList<>();
  private final List<TableFilter> views = new ArrayList<>();
  private Optional<ViewRowLocks> viewLocks = Optional.empty();
  private Optional<RowSelection> selection = Optional.empty();

  private ForUpdateClause(Select select, Engine engine) {
    this.engine = engine;
    this.select = select;
    this.clause = select.getForUpdate();
  }

  static void install(Select select, Engine engine) {
    if (select.getForUpdate() != null) {
      new ForUpdateClause(select, engine).install();
    }
  }

  private void install() {
    select.getTopTableFilter().visit(this::addTable);
    select.setForUpdate(null);
    filter(select, this::admitsRow);
    // H2 evaluates the limit at the start of each execution, which has no other hook.
    boolean isLimited =
        select.getFetch() != null
            && !select.isWithTies()
            && !select.isFetchPercent()
            && !select.isWindowQuery();
    Expression fetch =
        Objects.requireNonNullElse(
            select.getFetch(), ValueExpression.get(ValueInteger.get(Integer.MAX_VALUE)));
    select.setFetch(
        new MappedExpression(
            fetch,
            fetch.getType(),
            rows -> {
              begin(isLimited ? count(rows) + offset() : RowSelection.UNLIMITED);
              return rows;
            }));
  }

  /// Applies a further test to the rows that match a query's condition.
  static void filter(Select select, BooleanSupplier admitsRow) {
    Expression condition = Objects.requireNonNullElse(select.getCondition(), ValueExpression.TRUE);
    CONDITION.set(
        select,
        new MappedExpression(
            condition,
            TypeInfo.TYPE_BOOLEAN,
            matches -> ValueBoolean.get(matches.isTrue() && admitsRow.getAsBoolean())));
  }

  private void addTable(TableFilter table) {
    if (table.getTableAlias().endsWith(Source.UNLOCKED)) {
      return; // the clause's OF list leaves it out
    }
    if (table.getTable() instanceof KvTable) {
      tables.add(table);
    }
    if (table.getTable() instanceof QueryExpressionTable) {
      views.add(table);
    }
  }

  private long offset() {
    return select.getOffset() == null ? 0 : count(select.getOffset().getValue(engine.session()));
  }

  private static long count(Value rows) {
    return rows.equals(ValueNull.INSTANCE) ? 0 : Math.clamp(rows.getLong(), 0, Integer.MAX_VALUE);
  }

  private void begin(long limit) {
    requireLocks();
    boolean readsView = !views.isEmpty();
    ForUpdate.Type type = clause.getType();
    boolean waits = type != ForUpdate.Type.SKIP_LOCKED && type != ForUpdate.Type.NOWAIT;
    if (readsView
        && !waits
        && (tables.isEmpty() || Loops.any(views, view -> view.getTable() instanceof TableView))) {
      throw DbException.fromUser(
          "0A000",
          "SKIP LOCKED and NOWAIT are not supported on a view or subquery: put the clause into the query that reads the table");
    }
    engine
        .rowLocks()
        .ifPresent(
            locks -> {
              if (readsView && waits) {
                viewLocks = viewLocks.or(() -> Optional.of(new ViewRowLocks(engine, views)));
                viewLocks.orElseThrow().begin(locks, limit, orderByColumns());
              }
              var begun =
                  new RowSelection(
                      clause,
                      limit,
                      Optional.ofNullable(select.getSortOrder())
                          .filter(any -> limit != RowSelection.UNLIMITED));
              if (selection.isEmpty()) {
                engine.afterRun(() -> selection = Optional.empty());
              }
              selection = Optional.of(begun);
              locks.select(
                  begun, Loops.map(tables, table -> (KvTable) table.getTable()), readsView);
            });
  }

  /// Only a rehearsal may omit the locks, since the transaction that it repeats has them.
  private void requireLocks() {
    boolean mayWrite =
        engine.run().orElse(null) instanceof SpeculativeRun run && run.optionalWriter().isPresent();
    if (engine.rowLocks().isEmpty() && (!mayWrite || engine.isDefining())) {
      throw DbException.fromUser(
          "0A000",
          "FOR UPDATE cannot lock rows in a schema change, in a read of the past or of a snapshot, or in a query that is too large for a transaction: omit it, or lock the rows in a transaction");
    }
  }

  @SuppressWarnings("ReferenceEquality") // H2 marks a missing row with one shared object.
  static List<Key> currentKeys(List<TableFilter> tables) {
    List<Key> keys = new ArrayList<>(tables.size());
    for (TableFilter table : tables) {
      RowFormat format = ((KvTable) table.getTable()).format();
      if (table.get() != table.getTable().getNullRow()) { // An outer join may have no row.
        keys.add(format.key(format.suffix(table.get())));
      }
    }
    return keys;
  }

  private boolean admitsRow() {
    boolean isAdmitted =
        selection.isEmpty()
            || tables.isEmpty()
            || engine
                .rowLocks()
                .orElseThrow()
                .admits(
                    selection.get(), new RowSelection.Candidate(currentKeys(tables), sortValues()));
    if (isAdmitted && selection.isPresent() && viewLocks.isPresent()) {
      viewLocks.get().addMatch(orderByColumns().isPresent() ? sortValues() : Value.EMPTY_VALUES);
    }
    return isAdmitted;
  }

  /// Returns the query's order if it has only plain columns. An expression could have another value
  /// when H2 sorts by it.
  private Optional<SortOrder> orderByColumns() {
    return Optional.ofNullable(select.getSortOrder())
        .filter(
            order ->
                Arrays.stream(order.getQueryColumnIndexes())
                    .mapToObj(column -> select.getExpressions().get(column).getNonAliasExpression())
                    .allMatch(ExpressionColumn.class::isInstance));
  }

  private Value[] sortValues() {
    if (select.getSortOrder() == null || selection.orElseThrow().limit == RowSelection.UNLIMITED) {
      return Value.EMPTY_VALUES;
    }
    var values = new Value[select.getExpressions().size()];
    for (int column : select.getSortOrder().getQueryColumnIndexes()) {
      values[column] = select.getExpressions().get(column).getValue(engine.session());
    }
    return values;
  }
}
