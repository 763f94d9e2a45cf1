package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;

/// Computes the outputs and sort keys of a SELECT as columns, and expands its set-returning calls.
final class Projection {
  private final Binder binder;
  private final UnaryOperator<Scalar> grouped;
  private final List<Definition> definitions = new ArrayList<>();
  private final Map<Scalar, Column> columns = new HashMap<>();

  /// The set-returning calls, by how many others are nested in their arguments.
  private final List<List<Definition>> sets = new ArrayList<>();

  Projection(Binder binder, UnaryOperator<Scalar> grouped) {
    this.binder = binder;
    this.grouped = grouped;
  }

  /// Returns the column for an output. An unknown literal stays as it is.
  Scalar addOutput(Scalar value) {
    if (isLiteral(value) && value.type().equals(UNKNOWN)) {
      return value;
    }
    Column column = binder.newColumn(value);
    definitions.add(new Definition(column, withoutSets(grouped.apply(value))));
    columns.putIfAbsent(value, column);
    return column;
  }

  /// Returns the column for a key, which shares that of an equal output.
  Scalar addKey(Scalar value) {
    Column column = columns.get(value);
    return column != null ? column : addOutput(value);
  }

  private Scalar withoutSets(Scalar value) {
    if (!value.contains(Scalars::returnsSet)) {
      return value;
    }
    Scalar rewritten = value.map(this::withoutSets);
    if (!Scalars.returnsSet(value)) {
      return rewritten;
    }
    int depth = depthOfSets(value);
    if (sets.size() < depth) {
      sets.add(new ArrayList<>());
    }
    Column column = binder.newColumn(value);
    sets.get(depth - 1).add(new Definition(column, rewritten));
    return column;
  }

  private static int depthOfSets(Scalar value) {
    return value.operands().stream().mapToInt(Projection::depthOfSets).max().orElse(0)
        + (Scalars.returnsSet(value) ? 1 : 0);
  }

  /// Whether it has no columns.
  boolean isEmpty() {
    return definitions.isEmpty();
  }

  /// Like [#over], but the rows keep the columns of the input.
  Relation beside(Relation input) {
    Relation.Project own = over(input);
    return new Relation.Project(
        own.input(),
        Relation.concat(input.columns().stream().map(Definition::of).toList(), own.definitions()));
  }

  Relation.Project over(Relation input) {
    Relation rows = input;
    for (List<Definition> calls : sets) {
      rows = new Relation.Expand(rows, calls, Optional.empty());
    }
    return new Relation.Project(rows, definitions);
  }

  private static boolean isLiteral(Scalar value) {
    if (value instanceof Scalar.Call call && Forms.collationOf(call.function()).isPresent()) {
      return isLiteral(call.arguments().getFirst());
    }
    return value instanceof Scalar.Constant || value instanceof Scalar.Parameter;
  }
}
