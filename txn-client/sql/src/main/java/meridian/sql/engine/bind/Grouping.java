package meridian.sql.engine.bind;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The groups of one SELECT. It rewrites each expression that follows them to read their keys, and
/// refuses one that reads any other column of FROM.
final class Grouping {
  private final Scope scope;
  private final List<Definition> keys = new ArrayList<>();
  private final List<List<Integer>> sets = new ArrayList<>();
  private final Column setNumber;

  /// The keys with set-returning calls, which are expanded before the rows are grouped.
  private final Projection expanded;

  /// The column for each key, and the value for each call of GROUPING.
  private final Map<Scalar, Scalar> replacements = new HashMap<>();

  /// @param groupingSets the keys of each set; without GROUP BY, one empty set
  Grouping(Binder binder, Scope scope, List<List<Scalar>> groupingSets) {
    this.scope = scope;
    this.expanded = new Projection(binder, UnaryOperator.identity());
    this.setNumber = binder.newColumn(INT4, NO_MODIFIER);
    var values = new ArrayList<Scalar>();
    for (List<Scalar> set : groupingSets) {
      for (Scalar value : set) {
        if (!values.contains(value)) {
          check(value);
          values.add(value);
          // A column keeps its number, so that subqueries still find it.
          Column key =
              value instanceof Column column && scope.level().inputs.get(column.id())
                  ? column
                  : binder.newColumn(value);
          keys.add(
              new Definition(
                  key, value.contains(Scalars::returnsSet) ? expanded.addKey(value) : value));
          replacements.put(value, key);
        }
      }
      sets.add(new ArrayList<>(set.stream().map(values::indexOf).distinct().toList()));
    }
    scope
        .level()
        .groupings
        .forEach((column, arguments) -> replacements.put(column, bits(arguments, values)));
  }

  private void check(Scalar key) {
    BitSet columns = Scalars.columns(key);
    if (scope.level().hasAggregateIn(columns)) {
      throw SqlState.GROUPING_ERROR.error("aggregate functions are not allowed in GROUP BY");
    }
    if (scope.level().hasWindowCallIn(columns)) {
      throw SqlState.WINDOWING_ERROR.error("window functions are not allowed in GROUP BY");
    }
  }

  /// Returns the value of GROUPING, which has a bit for each argument that the row's set lacks.
  private Scalar bits(List<Scalar> arguments, List<Scalar> values) {
    if (!values.containsAll(arguments)) {
      throw SqlState.GROUPING_ERROR.error(
          "arguments to GROUPING must be grouping expressions of the associated query level");
    }
    var bySet = new ArrayList<@Nullable Object>();
    for (List<Integer> set : sets) {
      bySet.add(
          arguments.stream()
              .mapToInt(one -> set.contains(values.indexOf(one)) ? 0 : 1)
              .reduce(0, (bits, bit) -> 2 * bits + bit));
    }
    var table = new ArrayValue(List.of(new ArrayValue.Dimension(0, bySet.size())), bySet);
    return new Scalar.Call(
        Forms.ELEMENT, INT4, new Scalar.Constant(INT4.array(), table), setNumber);
  }

  Scalar rewrite(Scalar value) {
    Scalar rewritten = replace(value);
    BitSet ungrouped = Scalars.columns(rewritten);
    if (scope.level().groupings.keySet().stream().anyMatch(column -> ungrouped.get(column.id()))) {
      throw SqlError.unsupported("GROUPING in a subquery", "compute it outside the subquery");
    }
    ungrouped.and(scope.level().inputs);
    keys.forEach(key -> ungrouped.clear(key.column().id()));
    ungrouped.stream().forEach(this::addDependent);
    return rewritten;
  }

  /// A constant stays one, so that it can be folded, unless some set makes it NULL.
  private Scalar replace(Scalar value) {
    Scalar key =
        value instanceof Scalar.Constant && sets.size() == 1 ? null : replacements.get(value);
    return key != null ? key : value.map(this::replace);
  }

  /// Adds a column to the keys if every set has the primary key of its table, or else refuses it.
  private void addDependent(int id) {
    String name = "?";
    for (Source source : scope.sources()) {
      for (Output output :
          Relation.concat(
              source.columns(),
              source.wholeRow().map(row -> new Output("*", row)).stream().toList())) {
        if (output.value() instanceof Column column && column.id() == id) {
          if (!source.primaryKey().isEmpty()
              && sets.stream().allMatch(set -> valuesOf(set).containsAll(source.primaryKey()))) {
            sets.forEach(set -> set.add(keys.size()));
            keys.add(Definition.of(column));
            return;
          }
          name = output.name();
        }
      }
    }
    throw SqlState.GROUPING_ERROR.error(
        "column \"%s\" must appear in the GROUP BY clause or be used in an aggregate function",
        name);
  }

  private List<Scalar> valuesOf(List<Integer> set) {
    return set.stream().map(index -> keys.get(index).value()).toList();
  }

  /// Groups the rows. All expressions must have been rewritten.
  Relation over(Relation input) {
    Relation rows = expanded.isEmpty() ? input : expanded.beside(input);
    // Without keys and aggregates no row matters, and PostgreSQL computes none.
    boolean needsRows = !keys.isEmpty() || !scope.level().aggregations.isEmpty();
    return new Relation.Aggregate(
        needsRows ? rows : new Relation.Filter(rows, new Scalar.Constant(BOOL, false)),
        List.copyOf(keys),
        List.copyOf(sets),
        setNumber,
        List.copyOf(scope.level().aggregations));
  }
}
