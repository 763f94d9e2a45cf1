package meridian.sql.engine.bind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.WindowSpec;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// Binds one SELECT with its ORDER BY and LIMIT.
///
/// The clauses are bound in PostgreSQL's order, which decides the first error and the types of
/// parameters. Their operators are then stacked in the order in which they apply.
final class SelectBinder {
  private final Binder binder;
  private final Scope scope;
  private final List<Output> outputs = new ArrayList<>();
  private final Sorting sorting;
  private Relation rows;

  SelectBinder(Binder binder, Scope scope, FromBinder.Item from) {
    this.binder = binder;
    this.scope = scope.seeing(from.sources());
    this.sorting = new Sorting(binder, this.scope, outputs);
    this.rows = from.rows();
  }

  Result bind(Query.Select select, Query.Ordered clauses) {
    var windows = new Windows(binder, scope);
    select.windows().forEach(windows::define);
    for (Query.Item item : select.items()) {
      outputs.addAll(new Selections(in(Clause.OUTPUT)).outputs(item));
    }
    Constructors.checkWidth(outputs.size());
    select
        .where()
        .ifPresent(
            where -> rows = new Relation.Filter(rows, in(Clause.WHERE).condition(where, "WHERE")));
    Optional<Scalar> having =
        select.having().map(one -> in(Clause.HAVING).condition(one, "HAVING"));
    List<Order> order = sorting.orderBy(clauses.order());
    List<List<Scalar>> sets = groupingSets(select);
    List<Scalar> distinct =
        select.isDistinct() ? distinct(order) : distinctOn(select.distinctOn(), order);
    BiFunction<Relation, List<Order>, Relation> limit = sorting.limit(clauses);
    scope.level().namedWindows.values().forEach(windows::bind);

    // All expressions are rewritten before the rows are grouped, because rewriting can add keys.
    Optional<Grouping> grouping = grouping(sets, having.isPresent());
    UnaryOperator<Scalar> grouped =
        value -> grouping.map(groups -> groups.rewrite(value)).orElse(value);
    var projection = new Projection(binder, grouped);
    // As in PostgreSQL, volatile and set-returning outputs follow the sort, unless it needs them.
    var late = new Projection(binder, grouped);
    List<Scalar> keys = Relation.concat(order.stream().map(Order::key).toList(), distinct);
    boolean hasSetInKey = keys.stream().anyMatch(key -> key.contains(Scalars::returnsSet));
    Predicate<Scalar> isLate =
        value ->
            !order.isEmpty()
                && (value.contains(Scalars::returnsSet) ? !hasSetInKey : Scalars.isVolatile(value))
                && !keys.contains(value);
    List<Output> projected =
        outputs.stream()
            .map(
                one ->
                    new Output(
                        one.name(),
                        (isLate.test(one.value()) ? late : projection).addOutput(one.value())))
            .toList();
    List<Order> sortKeys = Relation.mapOrder(order, projection::addKey);
    List<Scalar> distinctKeys = Scalar.map(distinct, projection::addKey);
    Optional<Scalar> groupFilter = having.map(grouped);
    List<UnaryOperator<Relation>> windowSteps =
        scope.level().windowCalls.entrySet().stream()
            .map(entry -> window(entry.getKey(), entry.getValue(), grouped))
            .toList();

    grouping.ifPresent(groups -> rows = groups.over(rows));
    groupFilter.ifPresent(condition -> rows = new Relation.Filter(rows, condition));
    windowSteps.forEach(step -> rows = step.apply(rows));
    rows = sorted(late.isEmpty() ? projection.over(rows) : projection.beside(rows), sortKeys);
    if (!distinctKeys.isEmpty()) {
      rows = new Relation.Distinct(rows, distinctKeys);
    }
    if (!clauses.lock().isEmpty()) {
      if (clauses.lock().tables().stream().anyMatch(scope.level().joinAliases::contains)) {
        throw SqlError.unsupported("locking the alias of a join", "name its tables after OF");
      }
      rows = Locking.bind(binder, clauses.lock(), scope.sources(), rows);
    }
    return new Result(limit.apply(late.isEmpty() ? rows : late.beside(rows), sortKeys), projected);
  }

  private ScalarBinder in(Clause clause) {
    return binder.scalars(scope.in(clause));
  }

  private List<List<Scalar>> groupingSets(Query.Select select) {
    var bound = new IdentityHashMap<Expr, Scalar>();
    List<List<Scalar>> sets =
        select.groupingSets().stream()
            .map(
                set ->
                    set.stream()
                        .map(
                            key ->
                                bound.computeIfAbsent(key, _ -> sorting.key(key, Clause.GROUP_BY)))
                        .toList())
            .toList();
    if (sets.size() > 1) {
      refuseTwinKeys(bound);
    }
    return sets;
  }

  /// If two outputs have one value and both are keys, PostgreSQL makes only one of them NULL.
  private void refuseTwinKeys(Map<Expr, Scalar> keys) {
    List<Scalar> values = outputs.stream().map(Output::value).toList();
    var spellings = new HashMap<Scalar, String>();
    keys.forEach(
        (key, value) -> {
          String spelling =
              key instanceof Expr.Name name
                  ? name.parts().getLast()
                  : ScalarBinder.signedNumber(key).orElse("");
          if (!spellings.computeIfAbsent(value, _ -> spelling).equals(spelling)
              && Collections.frequency(values, value) > 1) {
            throw SqlError.unsupported(
                "grouping sets over two outputs with the same expression", "group by one of them");
          }
        });
  }

  private List<Scalar> distinct(List<Order> order) {
    if (outputs.isEmpty()) {
      throw SqlState.SYNTAX_ERROR.error("SELECT DISTINCT must have at least one column");
    }
    List<Scalar> keys = IntStream.range(0, outputs.size()).mapToObj(sorting::resolve).toList();
    if (!order.stream().map(Order::key).allMatch(keys::contains)) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "for SELECT DISTINCT, ORDER BY expressions must appear in select list");
    }
    return Scalar.map(keys, Sorting::comparable);
  }

  private List<Scalar> distinctOn(List<Expr> written, List<Order> order) {
    List<Scalar> keys =
        written.stream().map(key -> sorting.key(key, Clause.OUTPUT)).distinct().toList();
    if (!order.stream().map(Order::key).distinct().limit(keys.size()).allMatch(keys::contains)) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "SELECT DISTINCT ON expressions must match initial ORDER BY expressions");
    }
    return keys;
  }

  private Optional<Grouping> grouping(List<List<Scalar>> sets, boolean hasHaving) {
    Level level = scope.level();
    if (level.isRecursive && !level.aggregations.isEmpty()) {
      throw SqlState.INVALID_RECURSION.error(
          "aggregate functions are not allowed in a recursive query's recursive term");
    }
    if (sets.isEmpty() && !hasHaving && level.aggregations.isEmpty() && level.groupings.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(new Grouping(binder, scope, sets.isEmpty() ? List.of(List.of()) : sets));
  }

  /// Returns what adds the functions over one window to some rows.
  private static UnaryOperator<Relation> window(
      WindowSpec written, List<Aggregation> calls, UnaryOperator<Scalar> grouped) {
    WindowSpec spec = written.map(grouped);
    List<Aggregation> functions = calls.stream().map(call -> call.map(grouped)).toList();
    List<Order> keys =
        Relation.concat(
            spec.partition().stream().map(key -> new Order(key, false, false)).toList(),
            spec.order());
    return input -> new Relation.Window(sorted(input, keys), spec, functions);
  }

  private static Relation sorted(Relation input, List<Order> keys) {
    return keys.isEmpty() ? input : new Relation.Sort(input, keys);
  }
}
