package meridian.sql.engine.plan;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.sql.engine.eval.Folder;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Relation.Project;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;

/// Drops the columns that nothing reads, folds the expressions that remain, and merges projections.
///
/// It works from the top down, so that an expression that is not needed is not folded either, and
/// cannot fail the query.
record Pruning(Folder folder) {
  /// Returns the same rows with at least the needed columns. Others may remain.
  Relation prune(Relation relation, BitSet needed) {
    Relation own =
        withoutUnused(relation, needed)
            .map(UnaryOperator.identity(), scalar -> subqueries(folder.fold(scalar)));
    var below = (BitSet) needed.clone();
    own.forEach(_ -> {}, scalar -> below.or(Scalars.columns(scalar)));
    return switch (own) {
      case Project project -> simplified(prune(project.input(), below), project.definitions());
      case Relation.Join(var kind, var left, var right, var condition, var method) -> {
        Relation prunedRight = prune(right, below);
        below.or(prunedRight.outerColumns());
        yield new Relation.Join(
            kind, prune(left, below), prunedRight, Implications.factored(condition), method);
      }
      case Relation.Filter(var input, var condition) ->
          new Relation.Filter(prune(input, below), Implications.factored(condition));
      case Relation.Append _, Relation.Match _, Relation.Recursion _ ->
          own.mapInputs(
              input ->
                  Planner.exactly(prune(input, Scalars.ids(input.columns())), input.columns()));
      default -> own.mapInputs(input -> prune(input, below));
    };
  }

  private Scalar subqueries(Scalar scalar) {
    Scalar mapped = scalar.map(this::subqueries);
    return mapped instanceof Scalar.Subquery(var use, var rows, var value, var type)
        ? new Scalar.Subquery(use, prune(rows, Scalars.columns(value)), value, type)
        : mapped;
  }

  private static Relation withoutUnused(Relation relation, BitSet needed) {
    return switch (relation) {
      case Project(var input, var definitions) ->
          new Project(
              input,
              definitions.stream()
                  .filter(one -> needed.get(one.column().id()) || Scalars.isVolatile(one.value()))
                  .toList());
      case Relation.Scan(var table, var columns, var positions, var access) ->
          new Relation.Scan(
              table, pick(columns, columns, needed), pick(positions, columns, needed), access);
      case Relation.Append(var columns, var inputs) ->
          new Relation.Append(
              pick(columns, columns, needed),
              inputs.stream()
                  .map(input -> Planner.exactly(input, pick(input.columns(), columns, needed)))
                  .toList());
      case Relation.Aggregate(var input, var keys, var sets, var setNumber, var calls) ->
          new Relation.Aggregate(input, keys, sets, setNumber, used(calls, needed));
      case Relation.Window(var input, var spec, var calls) ->
          new Relation.Window(input, spec, used(calls, needed));
      default -> relation;
    };
  }

  private static <T> List<T> pick(List<T> items, List<Column> columns, BitSet needed) {
    return IntStream.range(0, items.size())
        .filter(i -> needed.get(columns.get(i).id()))
        .mapToObj(items::get)
        .toList();
  }

  private static List<Aggregation> used(List<Aggregation> calls, BitSet needed) {
    return calls.stream()
        .filter(one -> needed.get(one.column().id()) || Scalars.isVolatile(one.call()))
        .toList();
  }

  private static Relation simplified(Relation input, List<Definition> definitions) {
    if (definitions.stream().allMatch(one -> one.value().equals(one.column()))) {
      return input;
    }
    if (input instanceof Project inner) {
      Map<Column, Scalar> values = valuesOf(inner.definitions());
      // A renaming can move in either direction without repeating or reordering any work.
      boolean isRenaming =
          values.values().stream().allMatch(Column.class::isInstance)
              || (definitions.stream().allMatch(one -> one.value() instanceof Column)
                  && definitions.stream().map(Definition::value).toList().equals(inner.columns()));
      if (isRenaming && definitions.stream().noneMatch(one -> Scalars.hasSubquery(one.value()))) {
        return new Project(
            inner.input(),
            definitions.stream()
                .map(one -> new Definition(one.column(), Scalars.replace(one.value(), values)))
                .toList());
      }
    }
    return new Project(input, definitions);
  }

  static Map<Column, Scalar> valuesOf(List<Definition> definitions) {
    var values = new LinkedHashMap<Column, Scalar>();
    definitions.forEach(one -> values.put(one.column(), one.value()));
    return values;
  }
}
