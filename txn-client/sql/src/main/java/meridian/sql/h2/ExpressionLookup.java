package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import meridian.sql.h2.operator.JoinMemoryBudget;
import meridian.sql.h2.operator.OperatorTable;
import org.h2.command.query.Query;
import org.h2.command.query.Select;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.Parameter;
import org.h2.expression.condition.Comparison;
import org.h2.expression.condition.ConditionAndOr;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.QueryExpressionIndex;
import org.h2.index.RegularQueryExpressionIndex;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.TableFilter;
import org.h2.table.TableType;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Serves a join on an expression of a table's row, such as `lower(t.name) = lower(s.name)`, for
/// which H2 would repeat one search for each outer row. Once the repetitions have proved costly, it
/// keeps the rows of that search by the expression's value. H2 checks every condition again.
final class ExpressionLookup extends TransientIndex {

  /// The rows that the repetitions may read before it keeps them.
  private static final int PLAIN_ROWS = 2_000;

  private static final H2Field<List<Expression>> QUERY_PARAMETERS =
      H2Field.of(QueryExpressionIndex.class, "originalParameters");

  private final Engine engine;
  private final Index search;
  private final TableFilter filter;
  private final Expression key;
  private final Expression sought;
  private final List<Expression> parameters;
  private final JoinMemoryBudget memory;
  private Optional<Repetitions> repetitions = Optional.empty();

  private record Sides(Expression key, Expression sought) {}

  private ExpressionLookup(TableFilter filter, Sides sides, Engine engine) {
    super(filter.getIndex());
    this.engine = engine;
    this.search = filter.getIndex();
    this.filter = filter;
    this.key = sides.key;
    this.sought = sides.sought;
    List<Expression> ofQuery =
        search instanceof QueryExpressionIndex
            ? QUERY_PARAMETERS.find(search).orElse(List.of())
            : List.of();
    this.parameters =
        Stream.concat(nodes(key), ofQuery.stream()).filter(Parameter.class::isInstance).toList();
    this.memory = engine.joinMemory();
  }

  /// Replaces the index of a planned table, if it is joined only by expressions.
  static void install(TableFilter filter, Engine engine) {
    Select select = filter.getSelect();
    boolean isFirst = select != null && filter.equals(select.getTopTableFilter());
    if (!isReplaceable(filter)
        || filter.getNestedJoin() != null
        || (isFirst && select.getSortOrder() != null) // it may read the index backwards
        || IndexConditions.lookedUp(filter).isPresent()) {
      return;
    }
    // H2 gives each table the parts of WHERE that it can test, except for the last table.
    boolean isLast =
        select != null
            && filter.getJoin() == null
            && !filter.isJoinOuter()
            && Stream.iterate(select.getTopTableFilter(), Objects::nonNull, TableFilter::getJoin)
                .anyMatch(filter::equals);
    Expression where = select != null && isLast ? select.getCondition() : null;
    equalities(filter, Stream.of(filter.getJoinCondition(), filter.getFilterCondition(), where))
        .findFirst()
        .ifPresent(sides -> filter.setIndex(new ExpressionLookup(filter, sides, engine), false));
  }

  /// H2 requires a view's own index when it streams a join. The rows of a plan's own index also
  /// depend on the home, which the search bounds do not show.
  private static boolean isReplaceable(TableFilter filter) {
    return (filter.getIndex() instanceof KvIndex stored && !stored.isOfPlan())
        || (IndexConditions.conditions(filter).isEmpty()
            && filter.getTable().getMaxDataModificationId() != Long.MAX_VALUE // as in a recursion
            && (filter.getTable() instanceof OperatorTable
                || (filter.getIndex() instanceof RegularQueryExpressionIndex
                    && filter.getTable().isDeterministic()
                    && filter.getTable().getTableType() != TableType.VIEW)));
  }

  Index search() {
    return search;
  }

  /// Returns the computed values by which a query could look up a table that it is planning.
  static List<Expression> soughtValues(TableFilter filter) {
    Expression where = filter.getSelect() == null ? null : filter.getSelect().getCondition();
    return equalities(filter, Stream.of(filter.getJoinCondition(), where))
        .filter(sides -> !(sides.key instanceof ExpressionColumn))
        .map(Sides::sought)
        .filter(sought -> !(sought instanceof ExpressionColumn))
        .toList();
  }

  private static Stream<Sides> equalities(
      TableFilter filter, Stream<@Nullable Expression> conditions) {
    return conditions
        .flatMap(Stream::ofNullable)
        .flatMap(all -> RowConditions.operands(all, ConditionAndOr.AND).stream())
        .filter(ExpressionLookup::isEquality)
        .flatMap(
            equality ->
                Stream.of(0, 1)
                    .filter(side -> isKey(equality, side, filter))
                    .map(
                        side ->
                            new Sides(
                                equality.getSubexpression(side),
                                equality.getSubexpression(1 - side))));
  }

  /// Whether a condition is an equality whose operands have one order.
  private static boolean isEquality(Expression condition) {
    if (RowConditions.operator(condition) != Comparison.EQUAL) {
      return false;
    }
    int left = condition.getSubexpression(0).getType().getValueType();
    int right = condition.getSubexpression(1).getType().getValueType();
    return (ComputedIndexSearch.isExact(left) && ComputedIndexSearch.isExact(right))
        || (left == right && left > Value.NULL && (left < Value.JAVA_OBJECT || left == Value.UUID));
  }

  /// Whether one side of an equality reads only the table's row, and the other only other rows.
  private static boolean isKey(Expression equality, int side, TableFilter filter) {
    return owners(equality.getSubexpression(side), filter).equals(List.of(true))
        && owners(equality.getSubexpression(1 - side), filter).equals(List.of(false))
        && equality.isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR)
        && PlanTree.all(Query.class, equality).findAny().isEmpty();
  }

  private static List<Boolean> owners(Expression value, TableFilter filter) {
    return nodes(value)
        .filter(ExpressionColumn.class::isInstance)
        .map(column -> filter.equals(((ExpressionColumn) column).getTableFilter()))
        .distinct()
        .toList();
  }

  private static Stream<Expression> nodes(Expression value) {
    return Stream.concat(
        Stream.of(value), PlanTree.operands(value).stream().flatMap(ExpressionLookup::nodes));
  }

  @Override
  public String getPlanSQL() {
    return search.getPlanSQL() + " IN_MEMORY_BY_EXPRESSION";
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    List<Object> inputs =
        List.of(
            engine.executionId(),
            values(first),
            values(last),
            parameters.stream().map(one -> one.getValue(session)).toList());
    if (repetitions.isEmpty()) {
      engine.afterRun(() -> replace(Optional.empty())); // H2's cached plans would retain the rows
    }
    if (repetitions.filter(known -> known.inputs.equals(inputs)).isEmpty()) {
      replace(Optional.of(new Repetitions(inputs)));
    }
    Repetitions same = repetitions.orElseThrow();
    if (same.rowsRead > PLAIN_ROWS && !same.hasTriedToLoad) {
      same.load(search.find(session, first, last, reverse));
    }
    Optional<Value> value = same.isLoaded ? evaluated(sought) : Optional.empty();
    return value.isPresent()
        ? same.rowsWith(value.get())
        : same.counted(search.find(session, first, last, reverse));
  }

  private List<Optional<Value>> values(@Nullable SearchRow bound) {
    return bound == null
        ? List.of()
        : Arrays.stream(columnIds).mapToObj(id -> Optional.ofNullable(bound.getValue(id))).toList();
  }

  private void replace(Optional<Repetitions> next) {
    repetitions.ifPresent(Repetitions::unload);
    repetitions = next;
  }

  /// Returns empty if the value is invalid, which another condition may keep H2 from noticing.
  private Optional<Value> evaluated(Expression value) {
    try {
      return Optional.of(value.getValue(engine.session()));
    } catch (DbException invalid) {
      if (String.valueOf(invalid.getSQLException().getSQLState()).matches("57...|HY000")) {
        throw invalid; // a cancellation
      }
      return Optional.empty();
    }
  }

  /// Consecutive searches that return the same rows with the same keys.
  private final class Repetitions {
    final List<Object> inputs;
    final List<Row> rows = new ArrayList<>();

    /// Positions in `rows`, so that a lookup keeps the order of the search.
    final TreeMap<Value, List<Integer>> byKey = new TreeMap<>(engine.session());

    final List<Integer> withInvalidKeys = new ArrayList<>();
    long rowsRead;
    long bytes;
    boolean hasTriedToLoad;
    boolean isLoaded;

    Repetitions(List<Object> inputs) {
      this.inputs = inputs;
    }

    Cursor counted(Cursor all) {
      return new SupplierCursor(
          () -> {
            rowsRead++;
            return all.next() ? Optional.of(all.get()) : Optional.empty();
          });
    }

    void load(Cursor all) {
      hasTriedToLoad = true;
      while (all.next()) {
        if (!memory.hasCapacity()) {
          unload();
          return;
        }
        filter.set(all.get());
        Optional<Value> value = evaluated(key);
        if (value.filter(Value::containsNull).isEmpty()) {
          value
              .map(one -> byKey.computeIfAbsent(one, any -> new ArrayList<>(1)))
              .orElse(withInvalidKeys)
              .add(rows.size());
          rows.add(all.get());
          int size = all.get().getMemory() + value.map(Value::getMemory).orElse(0);
          memory.reserve(size);
          bytes += size;
        }
      }
      isLoaded = true;
    }

    void unload() {
      memory.release(bytes);
      bytes = 0;
      rows.clear();
      byKey.clear();
      withInvalidKeys.clear();
    }

    Cursor rowsWith(Value value) {
      engine.session().checkCanceled();
      var positions = new ArrayList<>(byKey.getOrDefault(value, List.of()));
      positions.addAll(withInvalidKeys);
      positions.sort(Comparator.naturalOrder());
      return SupplierCursor.of(positions.stream().map(rows::get).toList().iterator());
    }
  }
}
