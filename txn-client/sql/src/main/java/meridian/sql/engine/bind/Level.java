package meridian.sql.engine.bind;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.WindowSpec;
import meridian.sql.syntax.Expr;

/// What the expressions of one SELECT ask of it. Each call of an aggregate or a window function is
/// noted here, and stands in its expression as the column of its result.
final class Level {
  /// The numbers of the columns of FROM.
  final BitSet inputs = new BitSet();

  final List<Aggregation> aggregations = new ArrayList<>();

  /// The arguments of each call of GROUPING.
  final Map<Column, List<Scalar>> groupings = new LinkedHashMap<>();

  final Map<WindowSpec, List<Aggregation>> windowCalls = new LinkedHashMap<>();
  final Map<String, Expr.Window> namedWindows = new LinkedHashMap<>();

  /// The subqueries by their text, so that one in the select list can match one in GROUP BY.
  final Map<String, Relation> subqueries = new HashMap<>();

  /// The aliases of the joins in its FROM.
  final Set<String> joinAliases = new HashSet<>();

  /// Whether its own FROM names the recursive query that it is part of.
  boolean isRecursive;

  /// The value of `merge_action()`, once the RETURNING of a MERGE is being bound.
  Optional<Scalar> mergeAction = Optional.empty();

  /// Adds a call to a list, unless an equal one is there, and returns the column of its result.
  static Column add(List<Aggregation> calls, Aggregation call) {
    for (Aggregation earlier : calls) {
      if (call.equals(
              new Aggregation(
                  call.column(),
                  earlier.call(),
                  earlier.isDistinct(),
                  earlier.order(),
                  earlier.filter()))
          && !Scalars.isVolatile(call.call())) {
        return earlier.column();
      }
    }
    calls.add(call);
    return call.column();
  }

  boolean hasAggregateIn(BitSet columns) {
    return aggregations.stream().anyMatch(one -> columns.get(one.column().id()))
        || groupings.keySet().stream().anyMatch(one -> columns.get(one.id()));
  }

  boolean hasWindowCallIn(BitSet columns) {
    return windowCalls.values().stream()
        .flatMap(List::stream)
        .anyMatch(one -> columns.get(one.column().id()));
  }
}
