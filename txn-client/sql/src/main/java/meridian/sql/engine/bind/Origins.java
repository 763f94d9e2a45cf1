package meridian.sql.engine.bind;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;

/// Follows the columns of tables and views to the result of a statement. As in PostgreSQL, they
/// pass through subqueries, joins and WITH, but not through expressions or set operations.
final class Origins {
  private final Map<Integer, Field.Origin> byColumn = new HashMap<>();

  /// The computed columns of a view that is changed. An equal expression has no origin.
  private final IdentityHashMap<Scalar, Field.Origin> byExpression = new IdentityHashMap<>();

  Field.Origin of(Scalar value) {
    return value instanceof Scalar.Column column
        ? byColumn.getOrDefault(column.id(), Field.Origin.NONE)
        : byExpression.getOrDefault(value, Field.Origin.NONE);
  }

  void set(Scalar value, Field.Origin origin) {
    if (origin.relation() == 0) {
      return;
    }
    if (value instanceof Scalar.Column column) {
      byColumn.put(column.id(), origin);
    } else {
      byExpression.put(value, origin);
    }
  }

  /// Notes that a source has the columns of a relation, and returns it.
  Source set(Source source, int relation, IntUnaryOperator columnNumbers) {
    source.wholeRow().ifPresent(row -> set(row, new Field.Origin(relation, 0)));
    for (int i = 0; i < source.columns().size(); i++) {
      set(source.columns().get(i).value(), new Field.Origin(relation, columnNumbers.applyAsInt(i)));
    }
    return source;
  }

  List<Field> fields(List<Output> outputs) {
    return outputs.stream().map(one -> one.field(of(one.value()))).toList();
  }
}
