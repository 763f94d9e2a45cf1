package meridian.sql.engine.plan;

import static meridian.sql.engine.plan.Selectivity.expected;

import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Forms;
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

  /// The share of the groups that pass a condition on an aggregate, which often seeks outliers.
  private static final double HAVING = 0.1;

  private static final double JOINED_ROW = 0.1;

  /// The cost of one key in a batch, beyond that of its rows.
  static final double LOOKUP = 1;

  /// The size of an array or a function's result about which nothing is known.
  static final double UNKNOWN_SET = 10;

  /// How much more a row costs if it is fetched for an entry of a secondary index.
  private static final double INDIRECTION = 2;

  private Estimates() {}

  public static double rows(Relation relation) {
    double rows =
        switch (relation) {
          case Scan scan -> Math.min(expected(scan).read(), expected(scan).rows());
          case Relation.Filter(Scan scan, var condition) -> {
            Selectivity best = expected(Indexes.choose(scan, Scalars.conjuncts(condition)));
            yield Math.min(best.read(), best.passing(Scalars.conjuncts(condition)));
          }
          case Relation.Filter(Relation.Aggregate groups, _) -> rows(groups) * HAVING;
          case Relation.Filter(var input, var condition) -> rows(input) * Selectivity.of(condition);
          case Relation.Values values -> values.rows().size();
          case Relation.Project project -> rows(project.input());
          case Relation.Sort sort -> rows(sort.input());
          case Relation.IncrementalSort sort -> rows(sort.input());
          case Relation.TextOrder texts -> rows(texts.input());
          case Relation.Batch batch -> rows(batch.input());
          case Relation.Lock lock -> rows(lock.input());
          case Relation.Window window -> rows(window.input());
          case Relation.Distinct distinct -> rows(distinct.input()) * Selectivity.OTHER;
          case Relation.Expand expand -> rows(expand.input()) * UNKNOWN_SET;
          case Relation.Aggregate aggregate -> aggregate.keys().isEmpty() ? 1 : groups(aggregate);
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

  private static double groups(Relation.Aggregate aggregate) {
    double rows = rows(aggregate.input());
    double groups = 1;
    for (Relation.Definition key : aggregate.keys()) {
      groups *= distinct(aggregate.input(), key.value()).orElse(rows * GROUPS);
    }
    return Math.min(rows, groups);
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
            yield left * rows(scan) * expected(scan).of(own);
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
        return leftRows * rows(lookup) * rows / expected(scan).rows();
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
    values = Math.max(values, Math.max(uniqueRows(left, leftKeys), uniqueRows(right, rightKeys)));
    return leftRows * rightRows / values;
  }

  /// Returns the size of a table if the keys include its primary key, and otherwise 0.
  private static double uniqueRows(Relation side, List<Scalar> keys) {
    return (side instanceof Relation.Filter filter ? filter.input() : side) instanceof Scan scan
            && scan.table().indexes().getFirst().isUnique()
            && keys.containsAll(Indexes.keys(scan, scan.table().indexes().getFirst()))
        ? expected(scan).rows()
        : 0;
  }

  /// Returns the number of different values in the table's column from which a key comes.
  static OptionalDouble distinct(Relation relation, Scalar key) {
    if (!(Scalars.unlabeled(key) instanceof Scalar.Column column)) {
      return OptionalDouble.empty();
    }
    return switch (relation) {
      case Scan scan -> expected(scan).distinct(Indexes.position(scan, column));
      case Relation.Filter filter -> distinct(filter.input(), column);
      case Relation.Project(var input, var definitions) ->
          distinct(input, Pruning.valuesOf(definitions).getOrDefault(column, column));
      case Join join ->
          distinct(join.right().columns().contains(column) ? join.right() : join.left(), column);
      default -> OptionalDouble.empty();
    };
  }

  /// The rows that a scan may read, by a cautious estimate.
  static double read(Scan scan) {
    return Selectivity.cautious(scan).read();
  }

  static double cost(Scan scan) {
    Table.Index index = scan.access().index();
    boolean isDirect =
        index.equals(scan.table().indexes().getFirst())
            || scan.table().isCoveredBy(index, scan.positions());
    return read(scan) * (isDirect ? 1 : INDIRECTION);
  }

  /// The cost of all scans in a plan.
  public static double work(Relation plan) {
    if (plan instanceof Scan scan) {
      return cost(scan);
    }
    if (plan instanceof Join(_, var left, var right, _, var method)
        && right.outerColumns().intersects(Scalars.ids(left.columns()))) {
      boolean isBatched = method instanceof JoinMethod.Hash hash && !hash.isLookup();
      return work(left)
          + keys(left, method) * (LOOKUP + work(right) / (isBatched ? UNKNOWN_SET : 1));
    }
    double[] sum = {0};
    plan.forEach(input -> sum[0] += work(input), _ -> {});
    return sum[0];
  }

  /// The rows of one batch that have the same key share a lookup.
  private static double keys(Relation left, JoinMethod method) {
    double rows = rows(left);
    return method instanceof JoinMethod.Hash(var keys, _, _) && keys.size() == 1
        ? Math.min(
            rows, distinct(left, keys.getFirst()).orElse(rows) * Math.ceil(rows / Batches.SIZE))
        : rows;
  }

  /// Like [#work], but also counts the rows that joins produce.
  static double effort(Relation plan) {
    return work(plan) + joinedRows(plan) * JOINED_ROW;
  }

  private static double joinedRows(Relation plan) {
    return plan instanceof Join join
        ? rows(join) + joinedRows(join.left()) + joinedRows(join.right())
        : 0;
  }

  static double length(Scalar array) {
    return switch (array) {
      case Scalar.Constant(_, _, ArrayValue list) -> list.size();
      case Scalar.Call call when call.is(Forms.ARRAY) -> call.arguments().size();
      default -> UNKNOWN_SET;
    };
  }
}
