package meridian.sql.engine.plan;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;

/// Plans a sorted join of which only the first rows are wanted. The table that an index has in that
/// order drives the join, and looks up the others, so that a page costs only its own rows.
record FirstRows(double wanted) {
  /// The guess for a LIMIT that is not a constant.
  private static final double UNKNOWN_COUNT = 100;

  /// Plans a limit and its input.
  static Relation plan(Relation.Limit limit) {
    if (limit.count() instanceof Scalar.Constant count && count.value() == null) {
      return limit.mapInputs(Pushdown::alone);
    }
    double wanted = count(limit.count()) + count(limit.offset());
    return limit.mapInputs(
        input ->
            new FirstRows(wanted)
                .sorted(input)
                .orElseGet(
                    () -> HomeFirst.plan(input, Ordering.first(Pushdown.alone(input), wanted))));
  }

  private static double count(Scalar value) {
    return switch (value) {
      case Scalar.Constant(_, _, Long count) -> count;
      case Scalar.Constant _ -> 0;
      default -> UNKNOWN_COUNT;
    };
  }

  private Optional<Relation> sorted(Relation relation) {
    return switch (relation) {
      case Relation.Lock(var input, _, _, _, _) ->
          sorted(input).map(plan -> relation.mapInputs(_ -> plan));
      case Relation.Project(var input, _) ->
          sorted(input).map(plan -> relation.mapInputs(_ -> plan));
      case Relation.Expand(var input, _, _) ->
          sorted(input).map(plan -> relation.mapInputs(_ -> plan));
      case Relation.Sort(var input, var order) ->
          ordered(input, List.of(), order)
              .or(
                  () ->
                      order.size() == 1
                          ? Optional.empty()
                          : ordered(input, List.of(), order.subList(0, 1))
                              .map(plan -> new Relation.IncrementalSort(plan, order, 1)));
      default -> Optional.empty();
    };
  }

  private Optional<Relation> ordered(
      Relation relation, List<Scalar> conditions, List<Relation.Order> order) {
    return switch (relation) {
      // Subqueries are left to the general planner. Trying both would double its work at each
      // level.
      case Relation.Filter(var input, var condition) when isSimple(condition) ->
          ordered(input, Relation.concat(Scalars.conjuncts(condition), conditions), order);
      case Relation.Project(var input, var definitions) when conditions.isEmpty() -> {
        Map<Column, Scalar> values = Pruning.valuesOf(definitions);
        yield ordered(
                input, conditions, Relation.mapOrder(order, key -> Scalars.replace(key, values)))
            .map(plan -> new Relation.Project(plan, definitions));
      }
      case Relation.Join join when joinsOnlyTables(join) -> joined(join, conditions, order);
      default -> Optional.empty();
    };
  }

  private Optional<Relation> joined(
      Relation relation, List<Scalar> conditions, List<Relation.Order> order) {
    if (!(relation instanceof Relation.Join join)) {
      return byIndex(Pushdown.plan(relation, conditions), order);
    }
    if (join.kind() == Relation.Join.Kind.INNER) {
      return Joins.drivenBy(join, conditions, input -> byIndex(input, order), wanted);
    }
    BitSet right = Scalars.ids(join.right().columns());
    return conditions.stream().anyMatch(one -> Scalars.columns(one).intersects(right))
        ? Optional.empty()
        : joined(join.left(), conditions, order)
            .map(
                left ->
                    Pushdown.withRight(
                        join.kind(),
                        left,
                        join.right(),
                        Scalars.conjuncts(join.condition()),
                        OptionalDouble.of(wanted)));
  }

  private Optional<Relation> byIndex(Relation table, List<Relation.Order> order) {
    BitSet own = Scalars.ids(table.columns());
    return order.stream().allMatch(one -> isSimple(one.key()) && Scalars.isWithin(one.key(), own))
        ? Ordering.byIndex(table, order, wanted)
        : Optional.empty();
  }

  private static boolean joinsOnlyTables(Relation relation) {
    return switch (relation) {
      case Relation.Scan _ -> true;
      case Relation.Join(var kind, var left, var right, var condition, _) ->
          (kind == Relation.Join.Kind.INNER || kind == Relation.Join.Kind.LEFT)
              && isSimple(condition)
              && joinsOnlyTables(left)
              && joinsOnlyTables(right);
      default -> false;
    };
  }

  static boolean isSimple(Scalar condition) {
    return !Scalars.hasSubquery(condition) && !Scalars.isVolatile(condition);
  }
}
