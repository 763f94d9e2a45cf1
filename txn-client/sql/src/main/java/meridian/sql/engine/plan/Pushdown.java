package meridian.sql.engine.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Join.Kind;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;

/// Plans an operator together with the conditions that its rows must pass, and moves each condition
/// down as far as the result stays the same.
final class Pushdown {
  /// The largest expression that is copied into a condition, counted in nodes.
  private static final int COPIED_NODES_MAX = 200;

  /// The largest table that a correlated query holds in memory, rather than read it in each run.
  private static final int HASHED_ROWS_MAX = 1 << 20;

  private Pushdown() {}

  /// The plan may have more columns than the relation, and in another order.
  static Relation plan(Relation relation, List<Scalar> conditions) {
    if (relation instanceof Relation.Filter(var input, var condition)) {
      return plan(input, Relation.concat(Scalars.conjuncts(condition), conditions));
    }
    if (conditions.stream()
        .anyMatch(one -> one instanceof Scalar.Constant && !one.equals(Scalar.Constant.TRUE))) {
      return new Relation.Values(relation.columns(), List.of());
    }
    // A volatile condition must see each row once. A subquery is costly, and so comes last.
    Split late = Split.of(conditions, one -> Scalars.isVolatile(one) || isLateSubquery(one));
    return late.passed().isEmpty()
        ? move(relation, conditions)
        : SemiJoins.plan(relation, late.failed(), late.passed());
  }

  private static boolean isLateSubquery(Scalar condition) {
    return condition.contains(
        part ->
            part instanceof Scalar.Subquery query
                && (query.use() == Scalar.Subquery.Use.ANY || !Scalars.columns(query).isEmpty()));
  }

  private static Relation move(Relation relation, List<Scalar> conditions) {
    return switch (relation) {
      case Relation.Scan scan ->
          PartitionScans.plan(scan, conditions).orElseGet(() -> scan(scan, conditions));
      case Join join when join.kind() == Kind.INNER -> Joins.order(join, conditions);
      case Join join -> outerJoin(join, conditions);
      case Relation.Sort(var input, var order) -> Ordering.sort(plan(input, conditions), order);
      case Relation.Limit limit -> filter(FirstRows.plan(limit), conditions);
      case Relation.Project project ->
          through(project, Pruning.valuesOf(project.definitions()), conditions);
      case Relation.Aggregate aggregate
          when aggregate.sets().size() == 1 && !aggregate.keys().isEmpty() ->
          through(aggregate, Pruning.valuesOf(aggregate.keys()), conditions);
      case Relation.Aggregate aggregate ->
          filter(
              Extremes.plan(aggregate).orElseGet(() -> aggregate.mapInputs(Pushdown::alone)),
              conditions);
      case Relation.Distinct distinct -> through(distinct, kept(distinct.keys()), conditions);
      case Relation.Window window -> through(window, kept(window.spec().partition()), conditions);
      case Relation.Expand expand -> through(expand, kept(expand.input().columns()), conditions);
      case Relation.Lock lock -> through(lock, kept(lock.columns()), conditions);
      case Relation.Append append -> append(append, conditions);
      default ->
          filter(
              relation.mapInputs(input -> Planner.exactly(alone(input), input.columns())),
              conditions);
    };
  }

  /// In a correlated query that no index helps, the table is read once into a hash table, in which
  /// each run then looks up its outer values.
  private static Relation scan(Relation.Scan scan, List<Scalar> conditions) {
    Relation.Scan chosen = Indexes.choose(scan, conditions);
    Optional<Relation> union = Indexes.union(chosen, conditions);
    if (union.isPresent()) {
      return union.get();
    }
    BitSet own = Scalars.ids(scan.columns());
    Split fixed = Split.of(conditions, one -> Scalars.isWithin(one, own));
    if (!chosen.outerColumns().isEmpty()
        || fixed.failed().isEmpty()
        || Estimates.read(chosen) > HASHED_ROWS_MAX) {
      return filter(chosen, conditions);
    }
    var probes = new ArrayList<Scalar>();
    var keys = new ArrayList<Scalar>();
    for (Scalar condition : fixed.failed()) {
      for (List<Scalar> pair : Joins.orientations(condition)) {
        if (!Scalars.hasSubquery(condition)
            && !Scalars.columns(pair.getFirst()).intersects(own)
            && Scalars.isWithin(pair.getLast(), own)) {
          probes.add(pair.getFirst());
          keys.add(pair.getLast());
        }
      }
    }
    return keys.isEmpty()
        ? filter(chosen, conditions)
        : new Join(
            Kind.INNER,
            Relation.Values.UNIT,
            filter(chosen, fixed.passed()),
            Scalars.and(fixed.failed()),
            new JoinMethod.Hash(probes, keys, false));
  }

  static Relation alone(Relation relation) {
    return plan(relation, List.of());
  }

  /// Moves the conditions that read only certain columns below an operator with one input.
  ///
  /// @param values what these columns are in terms of the input
  private static Relation through(
      Relation operator, Map<Column, Scalar> values, List<Scalar> conditions) {
    if (conditions.isEmpty()) {
      return operator.mapInputs(Pushdown::alone);
    }
    BitSet blocked = Scalars.ids(operator.columns());
    values.forEach(
        (column, value) ->
            blocked.set(column.id(), Scalars.isVolatile(value) || Scalars.hasSubquery(value)));
    Split movable =
        Split.of(
            conditions,
            one -> !Scalars.columns(one).intersects(blocked) && staysSmall(one, values));
    List<Scalar> moved = Scalar.map(movable.passed(), one -> Scalars.replace(one, values));
    return filter(operator.mapInputs(input -> plan(input, moved)), movable.failed());
  }

  /// Without a limit on replacing columns, nested queries could double a condition at each level.
  static boolean staysSmall(Scalar condition, Map<Column, Scalar> values) {
    return size(Scalars.replace(condition, values)) <= size(condition) + COPIED_NODES_MAX;
  }

  private static int size(Scalar scalar) {
    return 1 + scalar.operands().stream().mapToInt(Pushdown::size).sum();
  }

  private static Map<Column, Scalar> kept(List<? extends Scalar> keys) {
    var values = new LinkedHashMap<Column, Scalar>();
    for (Scalar key : keys) {
      if (key instanceof Column column) {
        values.put(column, column);
      }
    }
    return values;
  }

  private static Relation append(Relation.Append append, List<Scalar> conditions) {
    Split movable = Split.of(conditions, one -> !Scalars.hasSubquery(one));
    Relation planned =
        append.mapInputs(
            input -> {
              var values = new HashMap<Column, Scalar>();
              List<Column> columns = input.columns();
              append.columns().forEach(column -> values.put(column, columns.get(values.size())));
              return Planner.exactly(
                  plan(input, Scalar.map(movable.passed(), one -> Scalars.replace(one, values))),
                  columns);
            });
    return filter(planned, movable.failed());
  }

  private static Relation outerJoin(Join join, List<Scalar> conditions) {
    if (join.kind() == Kind.FULL) {
      return filter(
          Joins.join(
              Kind.FULL,
              alone(join.left()),
              Joins.Input.of(join.right(), List.of()),
              Scalars.conjuncts(join.condition()),
              OptionalDouble.empty()),
          conditions);
    }
    BitSet right = Scalars.ids(join.right().columns());
    if (conditions.stream().anyMatch(one -> Implications.rejectsNull(one, right))) {
      return move(new Join(Kind.INNER, join.left(), join.right(), join.condition()), conditions);
    }
    Split ofLeft = Split.of(conditions, one -> !Scalars.columns(one).intersects(right));
    Relation left = plan(join.left(), ofLeft.passed());
    return filter(
        withRight(Kind.LEFT, left, join.right(), Scalars.conjuncts(join.condition())),
        ofLeft.failed());
  }

  /// Plans the right side of a join that is not full, with the conditions that concern it alone.
  static Relation withRight(Kind kind, Relation left, Relation right, List<Scalar> conditions) {
    return withRight(kind, left, right, conditions, OptionalDouble.empty());
  }

  /// @param firstRows see [Joins#join]
  static Relation withRight(
      Kind kind, Relation left, Relation right, List<Scalar> conditions, OptionalDouble firstRows) {
    BitSet ofLeft = Scalars.ids(left.columns());
    Split ofRight =
        Split.of(
            conditions,
            one -> !Scalars.columns(one).intersects(ofLeft) && !Scalars.isVolatile(one));
    return Joins.join(
        kind, left, Joins.Input.of(right, ofRight.passed()), ofRight.failed(), firstRows);
  }

  static Relation filter(Relation input, List<Scalar> conditions) {
    return conditions.isEmpty() ? input : new Relation.Filter(input, Scalars.and(conditions));
  }
}
