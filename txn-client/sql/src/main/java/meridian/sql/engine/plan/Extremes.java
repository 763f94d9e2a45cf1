package meridian.sql.engine.plan;

import static meridian.sql.engine.types.IntegerType.INT8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;

/// Finds `min` and `max` at the ends of indexes.
final class Extremes {
  private static final Scalar NO_OFFSET = new Scalar.Constant(INT8, null);
  private static final Scalar ONE = new Scalar.Constant(INT8, 1L);

  private Extremes() {}

  /// Gives an aggregate without groups only the first row in the order of each of its calls, if
  /// indexes have all those orders.
  static Optional<Relation> plan(Relation.Aggregate aggregate) {
    Relation input = aggregate.input();
    boolean isOfTable =
        input instanceof Relation.Scan
            || (input instanceof Relation.Filter(Relation.Scan _, var condition)
                && FirstRows.isSimple(condition));
    if (!isOfTable
        || !aggregate.keys().isEmpty()
        || aggregate.aggregations().isEmpty()
        || !aggregate.aggregations().stream().allMatch(Extremes::isPlain)) {
      return Optional.empty();
    }
    var firstRows = new ArrayList<Relation>();
    for (Relation.Aggregation one : aggregate.aggregations()) {
      var order =
          new Relation.Order(
              one.call().arguments().getFirst(), one.call().function().name().equals("max"), false);
      Optional<Relation> ordered = Ordering.byIndex(Pushdown.alone(input), List.of(order), 1);
      if (ordered.isEmpty()) {
        return Optional.empty();
      }
      firstRows.add(
          new Relation.Limit(
              Planner.exactly(ordered.get(), input.columns()), NO_OFFSET, ONE, List.of()));
    }
    return Optional.of(
        aggregate.mapInputs(
            _ ->
                firstRows.size() == 1
                    ? firstRows.getFirst()
                    : new Relation.Append(input.columns(), firstRows)));
  }

  private static boolean isPlain(Relation.Aggregation one) {
    return one.call().function().name().matches("min|max")
        && one.filter().equals(Scalar.Constant.TRUE)
        && FirstRows.isSimple(one.call());
  }
}
