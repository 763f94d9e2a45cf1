package meridian.sql.engine.plan;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;

/// Replaces a sort by the order of an index, so that a page of a table costs only its own rows.
final class Ordering {
  private Ordering() {}

  static Relation sort(Relation input, List<Order> order) {
    return ordered(input, order, false).orElseGet(() -> new Relation.Sort(input, order));
  }

  /// Under a LIMIT, it also pays to read another index in place of the whole table.
  static Relation limit(Relation.Limit limit) {
    boolean isBounded = !(limit.count() instanceof Scalar.Constant count && count.value() == null);
    return isBounded ? limit.mapInputs(Ordering::first) : limit;
  }

  /// Improves a plan of which only the first rows are read.
  private static Relation first(Relation plan) {
    return switch (plan) {
      case Relation.Sort sort -> byIndex(sort.input(), sort.order()).orElse(plan);
      case Relation.Lock lock -> lock.mapInputs(Ordering::first);
      default -> plan;
    };
  }

  static Optional<Relation> byIndex(Relation plan, List<Order> order) {
    return ordered(plan, order, true);
  }

  /// Returns the plan with a scan that gives its rows this order, if there is one.
  private static Optional<Relation> ordered(
      Relation plan, List<Order> order, boolean mayChangeIndex) {
    if (!order.stream().allMatch(one -> one.key() instanceof Column)) {
      return Optional.empty();
    }
    return switch (plan) {
      case Scan scan -> {
        boolean isWhole = mayChangeIndex && scan.access().equals(Access.all(scan.access().index()));
        Stream<Access> options =
            Stream.concat(
                Stream.of(scan.access()),
                scan.table().indexes().stream().filter(_ -> isWhole).map(Access::all));
        yield options
            .flatMap(access -> directed(scan, access, order).stream())
            .findFirst()
            .map(access -> Indexes.with(scan, access));
      }
      case Relation.Filter filter ->
          ordered(filter.input(), order, mayChangeIndex).map(input -> filter.mapInputs(_ -> input));
      case Relation.Project(var input, var definitions) -> {
        Map<Column, Scalar> values = Pruning.valuesOf(definitions);
        yield ordered(
                input,
                Relation.mapOrder(order, key -> Scalars.replace(key, values)),
                mayChangeIndex)
            .map(below -> new Relation.Project(below, definitions));
      }
      case Relation.Join(var kind, var left, var right, var condition, var method)
          when kind != Relation.Join.Kind.FULL ->
          ordered(left, order, mayChangeIndex)
              .map(below -> new Relation.Join(kind, below, right, condition, method));
      default -> Optional.empty();
    };
  }

  private static Optional<Access> directed(Scan scan, Access access, List<Order> order) {
    List<Integer> key = access.index().columns();
    // The first columns of the key have a single value, and need not be in the ORDER BY.
    int fixed = (int) access.prefix().stream().takeWhile(one -> !one.isList()).count();
    int restricted =
        access.prefix().size() + (access.low().isPresent() || access.high().isPresent() ? 1 : 0);
    int next = fixed;
    Boolean isReversed = null;
    for (Order one : order) {
      int place = scan.columns().indexOf(one.key());
      int position = place < 0 ? -1 : scan.positions().get(place);
      if (key.subList(0, next).contains(position)) {
        continue;
      }
      isReversed = isReversed == null ? one.isDescending() : isReversed;
      if (next == key.size()
          || key.get(next) != position
          || one.isDescending() != isReversed
          || !Indexes.isOrdered(scan.table(), position)) {
        return Optional.empty();
      }
      boolean mayBeNull = next >= restricted && !scan.table().isNotNull(position);
      if (mayBeNull && one.hasNullsFirst() == isReversed) {
        return Optional.empty();
      }
      next++;
    }
    return Optional.of(
        new Access(
            access.index(),
            access.prefix(),
            access.low(),
            access.high(),
            Boolean.TRUE.equals(isReversed)));
  }
}
