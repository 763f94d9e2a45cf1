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
import java.util.stream.IntStream;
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
/// from fixed guesses. Separate conditions are taken to be independent.
///
/// @param rows the assumed size of the table
record Selectivity(Scan scan, double rows, boolean usesSample) {
  /// The size that a smaller table is assumed to have when its index is chosen.
  private static final double SMALL_TABLE = 1_000;

  /// The size that an almost empty table is assumed to reach before its plans are made again.
  private static final double NEW_TABLE = 5;

  private static final double EQUAL = 0.01;
  private static final double ONE_BOUND = 0.3;
  private static final double TWO_BOUNDS = 0.005;
  private static final double PATTERN = 0.05;
  private static final double PARTIAL = 0.1;
  static final double OTHER = 0.5;

  /// Replaces [#ONE_BOUND] in a table of unknown size; see [#isUnmeasured].
  private static final double ONE_BOUND_UNMEASURED = 0.03;

  /// The longest list whose values are looked up in the statistics.
  private static final int LOOKED_UP_MAX = 20;

  /// Estimates what a scan returns.
  static Selectivity expected(Scan scan) {
    return new Selectivity(scan, Math.max(NEW_TABLE, scan.table().rowCount()), true);
  }

  /// Estimates what a scan costs. A small table may be about to grow, and a scan of all its rows
  /// conflicts with every change, so its statistics must not make an index look useless.
  static Selectivity cautious(Scan scan) {
    double rows = scan.table().rowCount();
    return new Selectivity(scan, Math.max(SMALL_TABLE, rows), rows >= SMALL_TABLE);
  }

  /// Returns the number of rows that pass some conditions.
  double passing(List<Scalar> conditions) {
    return rows * of(conditions);
  }

  /// Returns the number of rows in the ranges of the scan.
  double read() {
    Table.Index index = scan.access().index();
    double entries = rows * shareOfEntries(index);
    double read = 0;
    for (Access.Search search : scan.access().searches()) {
      double ranges = 1;
      for (Access.Key key : search.prefix()) {
        ranges *= key.isList() ? Estimates.length(key.value()) : 1;
      }
      boolean isUnique =
          index.isUnique()
              && !search.prefix().isEmpty()
              && search.prefix().size() == index.columns().size()
              && search.prefix().stream().noneMatch(key -> key.kind() == Access.Key.Kind.NULL);
      // A key that is not unique is never expected to be as good as one that is.
      read += ranges + (isUnique ? 0 : entries * of(index.columns(), search));
    }
    return read;
  }

  private double shareOfEntries(Table.Index index) {
    if (!index.isPartial()) {
      return 1;
    }
    return distribution(0).isPresent() ? of(Indexes.predicate(scan, index)) : PARTIAL;
  }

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

  double of(List<Scalar> conditions) {
    double share = 1;
    var restrictions = new ArrayList<Restriction>();
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Logical logical) {
        share *= combined(logical, one -> of(Scalars.conjuncts(one)));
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
  private double of(List<Integer> positions, Access.Search search) {
    int next = search.prefix().size();
    double[] shares =
        IntStream.range(0, next)
            .mapToDouble(i -> of(positions.get(i), search.prefix().get(i)))
            .sorted()
            .toArray();
    double share = 1;
    // The columns of one index often depend on each other, so each further one counts for less.
    for (int i = 0; i < next; i++) {
      share *= Math.pow(shares[i], 1.0 / (i + 1));
    }
    return search.hasBound() ? share * between(positions.get(next), search) : share;
  }

  private double of(int position, Access.Key key) {
    boolean isJoinKey = !Scalars.columns(key.value()).isEmpty();
    double guess = isJoinKey && isUnmeasured() ? rows / Estimates.UNKNOWN_SET : 1 / EQUAL;
    double average = 1 / distinct(position).orElse(guess);
    Optional<Table.Distribution> known = distribution(position);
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
              : SearchedValues.of(one, scan.table().keyType(position).base())
                  .map(known.get()::shareOf)
                  .orElse(0.0);
    }
    return Math.min(1, share);
  }

  private double between(int position, Access.Search search) {
    double oneBound = isUnmeasured() ? ONE_BOUND_UNMEASURED : ONE_BOUND;
    double guess = search.low().isPresent() && search.high().isPresent() ? TWO_BOUNDS : oneBound;
    Optional<Table.Distribution> known = distribution(position);
    if (known.isEmpty()) {
      return guess;
    }
    Type<?> type = scan.table().keyType(position).base();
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
  OptionalDouble distinct(int position) {
    boolean isUnique =
        scan.table().indexes().stream()
            .anyMatch(index -> index.isUnique() && index.columns().equals(List.of(position)));
    return isUnique
        ? OptionalDouble.of(rows)
        : distribution(position).stream().mapToDouble(Table.Distribution::distinct).findAny();
  }

  /// A large table that was never read to its end can have any size. Guesses then favor indexes,
  /// because needless lookups cost only a few times as much as the rows that they find.
  private boolean isUnmeasured() {
    return rows > SMALL_TABLE
        && distribution(0)
            .filter(known -> known.shareBetween(Optional.empty(), Optional.empty()).isPresent())
            .isEmpty();
  }

  private Optional<Table.Distribution> distribution(int position) {
    return position < 0 || !usesSample ? Optional.empty() : scan.table().distribution(position);
  }
}
