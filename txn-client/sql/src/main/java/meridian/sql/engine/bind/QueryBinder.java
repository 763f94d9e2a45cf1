package meridian.sql.engine.bind;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// Binds a query of any kind.
record QueryBinder(Binder binder) {
  /// A query takes more stack than an expression, in every stage.
  private static final int LEVELS = 5;

  /// @param outer the scope in which the query stands
  Result bind(Query query, Scope outer) {
    binder.enter(LEVELS);
    Result result =
        ordered(
            query instanceof Query.Ordered clauses
                ? clauses
                : new Query.Ordered(
                    query, List.of(), Optional.empty(), Optional.empty(), Query.Lock.NONE),
            outer);
    binder.leave(LEVELS);
    return result;
  }

  private Result ordered(Query.Ordered clauses, Scope outer) {
    return switch (clauses.body()) {
      case Query.Select select -> {
        Scope scope = outer.inner();
        FromBinder.Item from = new FromBinder(binder, scope).bind(select.from());
        binder.enter(from.sources().size());
        Result result = new SelectBinder(binder, scope, from).bind(select, clauses);
        binder.leave(from.sources().size());
        yield result;
      }
      case Query.Values values ->
          sorted(values(values, outer.inner().in(Clause.VALUES)), clauses, outer);
      case Query.SetOperation operation -> sorted(setOperation(operation, outer), clauses, outer);
      case Query.With with -> {
        Scope scope = WithQuery.define(binder, with.queries(), outer);
        boolean hasClauses =
            !clauses.order().isEmpty()
                || clauses.offset().isPresent()
                || clauses.limit().isPresent()
                || !clauses.lock().isEmpty();
        yield bind(
            hasClauses
                ? new Query.Ordered(
                    with.body(), clauses.order(), clauses.offset(), clauses.limit(), clauses.lock())
                : with.body(),
            scope);
      }
      case Query.Ordered _ ->
          throw SqlError.unsupported(
              "a second ORDER BY, OFFSET or LIMIT after parentheses",
              "put the inner query in FROM");
    };
  }

  /// Applies ORDER BY and LIMIT to rows that are not those of a SELECT.
  private Result sorted(Result result, Query.Ordered clauses, Scope outer) {
    // PostgreSQL's texts of views qualify the columns of VALUES with this name.
    Source source =
        clauses.body() instanceof Query.Values
            ? new Source(List.of("*VALUES*"), result.outputs(), Optional.empty(), true, List.of())
            : Source.unnamed(result.outputs());
    Scope scope = outer.inner().seeing(List.of(source));
    scope.level().inputs.or(Scalars.ids(result.rows().columns()));
    var sorting = new Sorting(binder, scope, new ArrayList<>(result.outputs()));
    List<Relation.Order> order = sorting.orderBy(clauses.order());
    Level level = scope.level();
    for (Relation.Order one : order) {
      boolean isAllowed =
          clauses.body() instanceof Query.Values
              ? level.aggregations.isEmpty()
                  && level.groupings.isEmpty()
                  && level.windowCalls.isEmpty()
                  && !one.key().contains(Scalars::returnsSet)
              : result.values().contains(one.key());
      if (!isAllowed) {
        throw SqlError.unsupported(
            "this ORDER BY of a set operation or VALUES",
            "sort by result columns, or put the query in FROM");
      }
    }
    Relation rows = order.isEmpty() ? result.rows() : new Relation.Sort(result.rows(), order);
    return new Result(sorting.limit(clauses).apply(rows, order), result.outputs());
  }

  private Result values(Query.Values values, Scope scope) {
    var rows = new ArrayList<List<Scalar>>();
    for (List<Expr> row : values.rows()) {
      rows.add(
          new ArrayList<>(
              new Constructors(binder.scalars(scope))
                  .row(new Expr.Row(values.at(), row))
                  .operands()));
      if (rows.getLast().size() != rows.getFirst().size()) {
        throw SqlState.SYNTAX_ERROR
            .error("VALUES lists must all be the same length")
            .at(values.at());
      }
    }
    var columns = new ArrayList<Column>();
    for (int i = 0; i < rows.getFirst().size(); i++) {
      int position = i;
      Coercions.Unified unified =
          binder.coercions.unify(rows.stream().map(row -> row.get(position)).toList(), "VALUES");
      for (int k = 0; k < rows.size(); k++) {
        rows.get(k).set(i, unified.values().get(k));
      }
      columns.add(binder.newColumn(unified));
    }
    return Result.of(
        new Relation.Values(columns, rows),
        IntStream.rangeClosed(1, columns.size()).mapToObj(i -> "column" + i).toList());
  }

  /// Binds a chain of set operations from its left end, so that its length takes no stack.
  private Result setOperation(Query.SetOperation last, Scope outer) {
    var chain = new ArrayDeque<Query.SetOperation>();
    Query first = last;
    while (first instanceof Query.SetOperation operation) {
      chain.push(operation);
      first = operation.left();
    }
    Result result = bind(first, outer);
    int levels = 0;
    for (Query.SetOperation operation : chain) {
      boolean extendsUnion = result.rows() instanceof Relation.Append && isUnionAll(operation);
      levels += extendsUnion ? 0 : 2;
      binder.enter(extendsUnion ? 0 : 2);
      result = combine(operation, result, bind(operation.right(), outer));
    }
    binder.leave(levels);
    return result;
  }

  private static boolean isUnionAll(Query.SetOperation operation) {
    return operation.operator().equals("UNION") && operation.isAll();
  }

  /// The two sides of a set operation, converted to the types of its new columns.
  record Sides(List<Column> columns, Relation left, Relation right) {}

  Sides sides(Query.SetOperation operation, Result left, Result right) {
    if (left.outputs().size() != right.outputs().size()) {
      throw SqlState.SYNTAX_ERROR
          .error("each %s query must have the same number of columns", operation.operator())
          .at(operation.at());
    }
    var columns = new ArrayList<Column>();
    var leftValues = new ArrayList<Scalar>();
    var rightValues = new ArrayList<Scalar>();
    for (int i = 0; i < left.outputs().size(); i++) {
      Coercions.Unified unified =
          binder.coercions.unifyColumn(
              List.of(left.outputs().get(i).value(), right.outputs().get(i).value()),
              operation.operator());
      columns.add(binder.newColumn(unified));
      leftValues.add(unified.values().getFirst());
      rightValues.add(unified.values().getLast());
      if (!isUnionAll(operation)) {
        Sorting.comparable(columns.getLast());
      }
    }
    boolean isReady = leftValues.equals(left.rows().columns());
    return new Sides(
        columns,
        isReady ? left.rows() : left.project(binder, leftValues),
        right.project(binder, rightValues));
  }

  Result combine(Query.SetOperation operation, Result left, Result right) {
    Sides sides = sides(operation, left, right);
    if (!operation.operator().equals("UNION")) {
      boolean isExcept = operation.operator().equals("EXCEPT");
      return Result.of(
          new Relation.Match(sides.columns, isExcept, operation.isAll(), sides.left, sides.right),
          left.names());
    }
    List<Relation> earlier =
        sides.left instanceof Relation.Append append ? append.inputs() : List.of(sides.left);
    Relation all =
        new Relation.Append(sides.columns, Relation.concat(earlier, List.of(sides.right)));
    return Result.of(
        operation.isAll() ? all : new Relation.Distinct(all, List.copyOf(sides.columns)),
        left.names());
  }
}
