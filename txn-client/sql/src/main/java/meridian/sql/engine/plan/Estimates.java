package meridian.sql.engine.plan;

import java.util.List;
import meridian.sql.engine.eval.Equalities;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayValue;

/// Guesses numbers of rows, from the sizes of tables, their unique keys and fixed selectivities.
final class Estimates {
  private static final double EQUAL = 0.01;
  private static final double BOUND = 0.3;
  private static final double OTHER = 0.5;

  /// The share of the rows that a partial index has.
  private static final double PARTIAL = 0.1;

  /// The size of an array or a function's result about which nothing is known.
  private static final double UNKNOWN_SET = 10;

  /// How much more a row costs if it is found through a secondary index.
  private static final double INDIRECTION = 2;

  private Estimates() {}

  static double rows(Relation relation) {
    double rows =
        switch (relation) {
          case Scan scan -> scan.table().rowCount();
          case Relation.Filter(Scan scan, var condition) ->
              Math.min(
                  read(Indexes.choose(scan, Scalars.conjuncts(condition))),
                  rows(scan) * selectivity(condition));
          case Relation.Filter(var input, var condition) -> rows(input) * selectivity(condition);
          case Relation.Values values -> values.rows().size();
          case Relation.Project project -> rows(project.input());
          case Relation.Sort sort -> rows(sort.input());
          case Relation.Lock lock -> rows(lock.input());
          case Relation.Window window -> rows(window.input());
          case Relation.Distinct distinct -> rows(distinct.input()) * OTHER;
          case Relation.Expand expand -> rows(expand.input()) * UNKNOWN_SET;
          case Relation.Aggregate aggregate ->
              aggregate.keys().isEmpty() ? 1 : rows(aggregate.input()) * BOUND;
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
      return left * OTHER;
    }
    double pairs =
        switch (join.method()) {
          case JoinMethod.Hash hash when hash.isLookup() -> left * read((Scan) join.right());
          case JoinMethod.Hash _ -> Math.max(left, rows(join.right()));
          case JoinMethod.Loop _ -> left * rows(join.right());
        };
    pairs *= selectivity(join.condition());
    return join.kind() == Join.Kind.INNER ? pairs : Math.max(left, pairs);
  }

  /// Estimates the result of joining a further input.
  static double joined(double left, Relation right, List<Scalar> conditions) {
    double rows = rows(right);
    Relation source = right instanceof Relation.Filter filter ? filter.input() : right;
    if (source instanceof Scan scan) {
      Scan lookup = Indexes.choose(scan, conditions);
      if (!lookup.access().prefix().isEmpty()) {
        return left * read(lookup) * rows / rows(scan);
      }
    }
    return conditions.stream().anyMatch(one -> Equalities.keys(one).isPresent())
        ? Math.min(left * rows * OTHER, Math.max(left, rows))
        : left * rows * selectivity(Scalars.and(conditions));
  }

  /// The rows in the ranges of a scan.
  static double read(Scan scan) {
    Access access = scan.access();
    double ranges = 1;
    for (Access.Key key : access.prefix()) {
      ranges *= key.isList() ? length(key.value()) : 1;
    }
    if (access.index().isUnique()
        && !access.prefix().isEmpty()
        && access.prefix().size() == access.index().columns().size()) {
      return ranges;
    }
    double share =
        Math.pow(EQUAL, access.prefix().size())
            * (access.index().isPartial() ? PARTIAL : 1)
            * (access.low().isPresent() ? BOUND : 1)
            * (access.high().isPresent() ? BOUND : 1);
    // A key that is not unique is never expected to be as good as one that is.
    return ranges * (1 + Math.max(1, scan.table().rowCount()) * share);
  }

  static double cost(Scan scan) {
    return read(scan)
        * (scan.access().index().equals(scan.table().indexes().getFirst()) ? 1 : INDIRECTION);
  }

  private static double length(Scalar array) {
    return array instanceof Scalar.Constant(_, _, ArrayValue list) ? list.size() : UNKNOWN_SET;
  }

  private static double selectivity(Scalar condition) {
    double share = 1;
    for (Scalar one : Scalars.conjuncts(condition)) {
      share *=
          switch (one) {
            case Scalar.Call call when call.isOperator("=") -> EQUAL;
            case Scalar.AnyElement any when !any.isAll() ->
                Math.min(OTHER, EQUAL * length(any.array()));
            default -> OTHER;
          };
    }
    return share;
  }
}
