package meridian.sql.engine.plan;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.SearchedValues;
import meridian.sql.engine.types.TextType;

/// Replaces a sort by the order of an index, so that a page of a table costs only its own rows.
///
/// @param wanted about how many rows will be read, if not all
record Ordering(OptionalDouble wanted) {
  /// The wanted rows may come late in the order of an index. It is therefore read in place of the
  /// one that suits the conditions only if it promises to be this much cheaper.
  private static final double CAUTION = 4;

  private static final double UNKNOWN_GROUPS = 100;

  /// A plan whose rows are sorted by the first `keys` keys of an order.
  private record Sorted(Relation plan, int keys) {
    Relation exact(List<Order> order) {
      List<Order> served = order.subList(0, keys);
      return served.stream().anyMatch(one -> one.key().type().base() instanceof TextType)
          ? new Relation.TextOrder(plan, served)
          : plan;
    }

    Sorted under(UnaryOperator<Relation> operator) {
      return new Sorted(operator.apply(plan), keys);
    }
  }

  static Relation sort(Relation input, List<Order> order) {
    return new Ordering(OptionalDouble.empty())
        .sorted(input, order)
        .filter(sorted -> sorted.keys() == order.size())
        .map(sorted -> sorted.exact(order))
        .orElseGet(() -> new Relation.Sort(input, order));
  }

  /// Improves a plan of which only the first rows are read.
  static Relation first(Relation plan, double wanted) {
    return switch (plan) {
      case Relation.Sort sort -> byIndex(sort.input(), sort.order(), wanted).orElse(plan);
      case Relation.Lock _, Relation.Project _, Relation.Expand _ ->
          plan.mapInputs(input -> first(input, wanted));
      default -> plan;
    };
  }

  /// Returns a plan that finds the first rows in an order without reading the others.
  static Optional<Relation> byIndex(Relation plan, List<Order> order, double wanted) {
    return new Ordering(OptionalDouble.of(wanted))
        .sorted(plan, order)
        .map(
            sorted ->
                sorted.keys() == order.size()
                    ? sorted.exact(order)
                    : new Relation.IncrementalSort(sorted.exact(order), order, sorted.keys()));
  }

  private Optional<Sorted> sorted(Relation plan, List<Order> order) {
    return switch (plan) {
      case Scan scan -> best(scan, List.of(), order);
      case Relation.Filter(Scan scan, var condition) ->
          best(scan, Scalars.conjuncts(condition), order)
              .map(sorted -> sorted.under(input -> new Relation.Filter(input, condition)));
      case Relation.Filter(var input, _) -> through(plan, input, order);
      case Relation.Batch(var input, _) -> through(plan, input, order);
      case Relation.Project(var input, var definitions) -> {
        Map<Column, Scalar> values = Pruning.valuesOf(definitions);
        List<Order> movable =
            order.stream()
                .takeWhile(
                    one ->
                        !Scalars.hasSubquery(one.key()) && Pushdown.staysSmall(one.key(), values))
                .toList();
        yield through(plan, input, Relation.mapOrder(movable, key -> Scalars.replace(key, values)));
      }
      case Relation.Join(var kind, var left, var right, var condition, var method)
          when kind != Relation.Join.Kind.FULL -> {
        BitSet others = Scalars.ids(right.columns());
        yield sorted(
                left,
                order.stream()
                    .takeWhile(one -> !Scalars.columns(one.key()).intersects(others))
                    .toList())
            .map(
                one ->
                    one.under(below -> new Relation.Join(kind, below, right, condition, method)));
      }
      default -> Optional.empty();
    };
  }

  private Optional<Sorted> through(Relation operator, Relation input, List<Order> order) {
    return sorted(input, order)
        .map(sorted -> sorted.under(below -> operator.mapInputs(_ -> below)));
  }

  private Optional<Sorted> best(Scan chosen, List<Scalar> conditions, List<Order> order) {
    if (wanted.isEmpty()) {
      return directed(chosen, order);
    }
    Selectivity estimate = Selectivity.cautious(chosen);
    double share = wanted.getAsDouble() / Math.min(estimate.read(), estimate.passing(conditions));
    ToDoubleFunction<Sorted> cost =
        sorted -> {
          var scan = (Scan) sorted.plan();
          // The last group of rows with equal keys must be read to its end.
          double group =
              sorted.keys() == order.size()
                  ? 0
                  : 1
                      / estimate
                          .distinct(Indexes.position(scan, order.get(sorted.keys() - 1).key()))
                          .orElse(UNKNOWN_GROUPS);
          return Estimates.cost(scan)
              * Math.min(1, share + group)
              * (scan.access().index().equals(chosen.access().index()) ? 1 : CAUTION);
        };
    return Stream.concat(Stream.of(chosen), Indexes.options(chosen, conditions).stream())
        .flatMap(scan -> directed(scan, order).stream())
        .filter(sorted -> cost.applyAsDouble(sorted) <= Estimates.cost(chosen))
        .min(Comparator.comparingDouble(cost));
  }

  /// Finds the direction in which a scan gives the most keys of an order.
  private Optional<Sorted> directed(Scan scan, List<Order> order) {
    Access access = scan.access();
    Table.Index primary = scan.table().indexes().getFirst();
    List<Scalar> own = Indexes.keys(scan, access.index());
    // Entries with equal keys are in the order of their rows.
    List<Scalar> keys =
        Relation.concat(
            own, Indexes.keys(scan, primary).stream().filter(key -> !own.contains(key)).toList());
    List<Access.Key> prefix =
        access.searches().size() == 1 ? access.searches().getFirst().prefix() : List.of();
    // The first columns of the key have a single value, and need not be in the ORDER BY.
    int next = (int) prefix.stream().takeWhile(key -> !key.isList()).count();
    Optional<Boolean> isReversed = Optional.empty();
    boolean hasNullsHighest = false;
    int served = 0;
    for (Order one : order) {
      Scalar key = unlabeled(one.key());
      boolean isOneRow =
          next == keys.size()
              && primary.isUnique()
              && !Scalars.isVolatile(key)
              && !Scalars.hasSubquery(key);
      if (!isOneRow && !(key instanceof Scalar.Constant) && !keys.subList(0, next).contains(key)) {
        if (next == keys.size()
            || !keys.get(next).equals(key)
            || !key.type().base().hasOrderedKeys()
            || one.isDescending() != isReversed.orElse(one.isDescending())) {
          break;
        }
        if (one.hasNullsFirst() == one.isDescending() && mayBeNull(scan, next, key)) {
          // Reading NULL separately costs a round trip, which only a limit makes up for.
          if (wanted.isEmpty()
              || access.searches().size() > 1
              || next != prefix.size()
              || prefix.stream().anyMatch(Access.Key::isList)) {
            break;
          }
          hasNullsHighest = true;
        }
        isReversed = Optional.of(one.isDescending());
        next++;
      }
      served++;
    }
    var directed =
        new Access(
            access.index(), access.searches(), isReversed.orElse(false), hasNullsHighest, false);
    boolean isUseful = isReversed.isPresent() || (served > 0 && served == order.size());
    return isUseful
        ? Optional.of(new Sorted(Indexes.with(scan, directed), served))
        : Optional.empty();
  }

  /// Drops a conversion that changes neither a value nor its order.
  private static Scalar unlabeled(Scalar key) {
    Scalar plain = Scalars.unlabeled(key);
    return SearchedValues.orderAlike(plain.type().base(), key.type().base()) ? plain : key;
  }

  /// Whether a row that passes the conditions can have NULL in a key column.
  private static boolean mayBeNull(Scan scan, int column, Scalar key) {
    int position = Indexes.position(scan, key);
    return (position < 0 || !scan.table().isNotNull(position))
        && scan.access().searches().stream()
            .anyMatch(
                search ->
                    column < search.prefix().size()
                        ? search.prefix().get(column).kind() == Access.Key.Kind.NULL
                        : column > search.prefix().size() || !search.hasBound());
  }
}
