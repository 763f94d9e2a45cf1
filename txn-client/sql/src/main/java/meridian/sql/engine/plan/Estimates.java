package meridian.sql.engine.plan;

import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayValue;

/// Estimates how many rows an operator returns and reads. The unit of cost is one row of a scan.
public final class Estimates {
  /// The share of groups among the rows of an aggregate.
  private static final double GROUPS = 0.3;

  /// The cost of one key in a batch, beyond that of its rows.
  static final double LOOKUP = 4;

  /// The share of the rows that a partial index has, if the table has no statistics.
  private static final double PARTIAL = 0.1;

  /// The size of an array or a function's result about which nothing is known.
  static final double UNKNOWN_SET = 10;

  /// How much more a row costs if it is found through a secondary index.
  private static final double INDIRECTION = 2;

  private Estimates() {}

  public static double rows(Relation relation) {
    double rows =
        switch (relation) {
          case Scan scan -> Math.min(read(scan), scan.table().rowCount());
          case Relation.Filter(Scan scan, var condition) ->
              Math.min(
                  read(Indexes.choose(scan, Scalars.conjuncts(condition))),
                  scan.table().rowCount() * Selectivity.of(scan, Scalars.conjuncts(condition)));
          case Relation.Filter(var input, var condition) -> rows(input) * Selectivity.of(condition);
          case Relation.Values values -> values.rows().size();
          case Relation.Project project -> rows(project.input());
          case Relation.Sort sort -> rows(sort.input());
          case Relation.IncrementalSort sort -> rows(sort.input());
          case Relation.Batch batch -> rows(batch.input());
          case Relation.Lock lock -> rows(lock.input());
          case Relation.Window window -> rows(window.input());
          case Relation.Distinct distinct -> rows(distinct.input()) * Selectivity.OTHER;
          case Relation.Expand expand -> rows(expand.input()) * UNKNOWN_SET;
          case Relation.Aggregate aggregate ->
              aggregate.keys().isEmpty() ? 1 : rows(aggregate.input()) * GROUPS;
          case Relation.Limit limit ->
              Math.min(
                  rows(limit.input()),
                  limit.count() instanceof Scalar.Constant(_, _, Long count)
                      ? count
                      : Double.MAX_VALUE);
          case Relation.Append append ->
              append.inputs().stream().mapToDouble(Estimates::rows).sum();
          case Relation.Match match -> rows(match.left());
          case Join join -> rows(join);
          case Relation.PreviousRound _, Relation.Returned _ -> UNKNOWN_SET;
          case Relation.Recursion _, Relation.Shared _ -> UNKNOWN_SET * UNKNOWN_SET;
        };
    return Math.max(1, rows);
  }

  private static double rows(Join join) {
    double left = rows(join.left());
    if (!join.kind().hasRightColumns()) {
      return left * Selectivity.OTHER;
    }
    double pairs =
        switch (join.method()) {
          case JoinMethod.Hash hash when hash.isLookup() -> {
            var scan = (Scan) join.right();
            List<Scalar> own =
                Scalars.conjuncts(join.condition()).stream()
                    .filter(one -> Scalars.isWithin(one, Scalars.ids(scan.columns())))
                    .toList();
            yield left * read(scan) * Selectivity.of(scan, own);
          }
          case JoinMethod.Hash(var leftKeys, var rightKeys, _) ->
              matches(join.left(), left, join.right(), leftKeys, rightKeys)
                  * Math.max(Selectivity.OTHER, Selectivity.of(join.condition()));
          case JoinMethod.Loop _ -> left * rows(join.right()) * Selectivity.of(join.condition());
        };
    return join.kind() == Join.Kind.INNER ? pairs : Math.max(left, pairs);
  }

  /// Estimates the result of joining a further input.
  static double joined(Relation left, double leftRows, Relation right, List<Scalar> conditions) {
    double rows = rows(right);
    Relation source = right instanceof Relation.Filter filter ? filter.input() : right;
    if (source instanceof Scan scan && !conditions.isEmpty()) {
      Scan lookup = Indexes.choose(scan, conditions);
      if (lookup.access().searches().stream().noneMatch(search -> search.prefix().isEmpty())) {
        return leftRows * read(lookup) * rows / Math.max(1, scan.table().rowCount());
      }
    }
    List<Joins.Equality> keys =
        conditions.isEmpty() ? List.of() : Joins.equalities(left, right, conditions);
    return keys.isEmpty()
        ? leftRows * rows * Selectivity.of(Scalars.and(conditions))
        : matches(
            left,
            leftRows,
            right,
            keys.stream().map(Joins.Equality::left).toList(),
            keys.stream().map(Joins.Equality::right).toList());
  }

  /// The key with the most values decides. If nothing is known, each row has one partner.
  private static double matches(
      Relation left,
      double leftRows,
      Relation right,
      List<Scalar> leftKeys,
      List<Scalar> rightKeys) {
    double rightRows = rows(right);
    double values =
        DoubleStream.concat(
                leftKeys.stream().flatMapToDouble(key -> distinct(left, key).stream()),
                rightKeys.stream().flatMapToDouble(key -> distinct(right, key).stream()))
            .max()
            .orElse(Math.max(2, Math.min(leftRows, rightRows)));
    return leftRows * rightRows / values;
  }

  /// Returns the number of different values in the table's column from which a key comes.
  static OptionalDouble distinct(Relation relation, Scalar key) {
    if (!(Scalars.unlabeled(key) instanceof Scalar.Column column)) {
      return OptionalDouble.empty();
    }
    return switch (relation) {
      case Scan scan -> Selectivity.distinct(scan.table(), Indexes.position(scan, column));
      case Relation.Filter filter -> distinct(filter.input(), column);
      case Relation.Project(var input, var definitions) ->
          distinct(input, Pruning.valuesOf(definitions).getOrDefault(column, column));
      case Join join ->
          distinct(join.right().columns().contains(column) ? join.right() : join.left(), column);
      default -> OptionalDouble.empty();
    };
  }

  /// The rows in the ranges of a scan.
  static double read(Scan scan) {
    Table.Index index = scan.access().index();
    double entries = Math.max(1, scan.table().rowCount()) * shareOfEntries(scan);
    double rows = 0;
    for (Access.Search search : scan.access().searches()) {
      double ranges = 1;
      for (Access.Key key : search.prefix()) {
        ranges *= key.isList() ? length(key.value()) : 1;
      }
      boolean isUnique =
          index.isUnique()
              && !search.prefix().isEmpty()
              && search.prefix().size() == index.columns().size()
              && search.prefix().stream().noneMatch(key -> key.kind() == Access.Key.Kind.NULL);
      // A key that is not unique is never expected to be as good as one that is.
      rows +=
          ranges + (isUnique ? 0 : entries * Selectivity.of(scan.table(), index.columns(), search));
    }
    return rows;
  }

  private static double shareOfEntries(Scan scan) {
    if (!scan.access().index().isPartial()) {
      return 1;
    }
    return scan.table().distribution(0).isPresent()
        ? Selectivity.of(scan, Indexes.predicate(scan, scan.access().index()))
        : PARTIAL;
  }

  static double cost(Scan scan) {
    return read(scan)
        * (scan.access().index().equals(scan.table().indexes().getFirst()) ? 1 : INDIRECTION);
  }

  /// The cost of all scans in a plan.
  static double work(Relation plan) {
    if (plan instanceof Scan scan) {
      return cost(scan);
    }
    if (plan instanceof Join(_, var left, var right, _, var method)
        && right.outerColumns().intersects(Scalars.ids(left.columns()))) {
      boolean isBatched = method instanceof JoinMethod.Hash hash && !hash.isLookup();
      return work(left) + rows(left) * (LOOKUP + work(right) / (isBatched ? UNKNOWN_SET : 1));
    }
    double[] sum = {0};
    plan.forEach(input -> sum[0] += work(input), _ -> {});
    return sum[0];
  }

  static double length(Scalar array) {
    return switch (array) {
      case Scalar.Constant(_, _, ArrayValue list) -> list.size();
      case Scalar.Call call when call.is(Forms.ARRAY) -> call.arguments().size();
      default -> UNKNOWN_SET;
    };
  }
}
