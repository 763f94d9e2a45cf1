package meridian.sql.engine.plan;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.SearchedValues;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Estimates the share of the rows that pass conditions, from the statistics of the columns or else
/// from fixed guesses. Conditions are taken to be independent.
final class Selectivity {
  private static final double EQUAL = 0.01;
  private static final double ONE_BOUND = 0.3;
  private static final double TWO_BOUNDS = 0.005;
  private static final double PATTERN = 0.05;
  static final double OTHER = 0.5;

  /// The longest list whose values are looked up in the statistics.
  private static final int LOOKED_UP_MAX = 20;

  private Selectivity() {}

  static double of(Scalar condition) {
    return switch (condition) {
      case Scalar.Constant _ -> 1;
      case Scalar.Logical logical -> combined(logical, Selectivity::of);
      case Scalar.Call call when call.isOperator("=") -> EQUAL;
      case Scalar.Call call when call.isOperator("~~") || call.isOperator("~~*") -> PATTERN;
      case Scalar.AnyElement any when !any.isAll() ->
          Math.min(OTHER, EQUAL * Estimates.length(any.array()));
      default -> OTHER;
    };
  }

  static double of(Scan scan, List<Scalar> conditions) {
    double share = 1;
    var restrictions = new ArrayList<Restriction>();
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Logical logical) {
        share *= combined(logical, one -> of(scan, Scalars.conjuncts(one)));
      } else if (!restrictions.addAll(Restriction.of(scan, List.of(condition)))) {
        share *= of(condition);
      }
    }
    Map<Scalar, List<Restriction>> byKey =
        restrictions.stream()
            .collect(
                Collectors.groupingBy(Restriction::key, LinkedHashMap::new, Collectors.toList()));
    for (var own : byKey.entrySet()) {
      share *=
          of(
              scan.table(),
              List.of(Indexes.position(scan, own.getKey())),
              Restriction.search(List.of(own.getKey()), own.getValue()));
    }
    return share;
  }

  private static double combined(Scalar.Logical logical, ToDoubleFunction<Scalar> share) {
    DoubleStream shares = logical.operands().stream().mapToDouble(share);
    return logical.isAnd() ? shares.reduce(1, (a, b) -> a * b) : Math.min(1, shares.sum());
  }

  /// @param positions the key columns, where one outside the table stands for an expression
  static double of(Table table, List<Integer> positions, Access.Search search) {
    double share = 1;
    int next = 0;
    for (Access.Key key : search.prefix()) {
      share *= of(table, positions.get(next++), key);
    }
    return search.hasBound() ? share * between(table, positions.get(next), search) : share;
  }

  private static double of(Table table, int position, Access.Key key) {
    double average = 1 / distinct(table, position).orElse(1 / EQUAL);
    Optional<Table.Distribution> known = distribution(table, position);
    if (known.isEmpty() || !(key.value() instanceof Scalar.Constant(_, _, var value))) {
      return Math.min(1, average * (key.isList() ? Estimates.length(key.value()) : 1));
    }
    List<@Nullable Object> values =
        key.isList() && value instanceof ArrayValue list
            ? list.elements()
            : Collections.singletonList(value);
    if (values.size() > LOOKED_UP_MAX) {
      return Math.min(1, average * values.size());
    }
    double share = 0;
    for (Object one : values) {
      share +=
          one == null
              ? known.get().shareOf(null)
              : SearchedValues.of(one, table.keyType(position).base())
                  .map(known.get()::shareOf)
                  .orElse(0.0);
    }
    return Math.min(1, share);
  }

  private static double between(Table table, int position, Access.Search search) {
    double guess = search.low().isPresent() && search.high().isPresent() ? TWO_BOUNDS : ONE_BOUND;
    Optional<Table.Distribution> known = distribution(table, position);
    if (known.isEmpty()) {
      return guess;
    }
    Type<?> type = table.keyType(position).base();
    Optional<Object> low = search.low().flatMap(end -> constant(end, false, type));
    Optional<Object> high = search.high().flatMap(end -> constant(end, true, type));
    return low.isPresent() == search.low().isPresent()
            && high.isPresent() == search.high().isPresent()
        ? known.get().shareBetween(low, high).orElse(guess)
        : guess;
  }

  private static Optional<Object> constant(Access.End end, boolean isHigh, Type<?> key) {
    return end.value() instanceof Scalar.Constant(_, _, var value) && value != null
        ? SearchedValues.bound(value, end, isHigh, key, ZoneOffset.UTC).map(Table.Bound::value)
        : Optional.empty();
  }

  /// Returns the number of different values in a column, if it is known.
  static OptionalDouble distinct(Table table, int position) {
    boolean isUnique =
        table.indexes().stream()
            .anyMatch(index -> index.isUnique() && index.columns().equals(List.of(position)));
    return isUnique
        ? OptionalDouble.of(Math.max(1, table.rowCount()))
        : distribution(table, position).stream()
            .mapToDouble(Table.Distribution::distinct)
            .findAny();
  }

  private static Optional<Table.Distribution> distribution(Table table, int position) {
    return position < 0 ? Optional.empty() : table.distribution(position);
  }
}
