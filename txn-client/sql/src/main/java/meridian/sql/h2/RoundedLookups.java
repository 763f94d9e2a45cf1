package meridian.sql.h2;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import org.h2.expression.condition.Comparison;
import org.h2.index.IndexCondition;
import org.h2.table.TableFilter;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/// Keeps an index from answering `column IN (SELECT ...)` or `column = ANY (array)` if several
/// values can convert to one value of the column. H2 looks up each of them, and would return the
/// row for each. It would also look up JSON by its text.
final class RoundedLookups {
  /// The types that H2 converts to with a loss. It excludes integers itself.
  private static final Set<Integer> COARSE =
      Set.of(Value.DATE, Value.TIME, Value.TIMESTAMP, Value.REAL, Value.DOUBLE, Value.CHAR);

  private static final Field CONDITIONS = H2Release.field(TableFilter.class, "indexConditions");

  private RoundedLookups() {}

  /// For a table that is being planned. H2 still evaluates a removed condition for each row.
  static void remove(TableFilter filter) {
    conditions(filter).removeIf(RoundedLookups::isInexact);
  }

  /// For a subquery or a view that has been planned: it then supplies all its rows.
  static void removeFromSubquery(TableFilter filter) {
    if (conditions(filter).stream().anyMatch(RoundedLookups::isInexact)) {
      conditions(filter).clear();
      filter.setIndex(filter.getTable().getScanIndex(filter.getSession()), false);
    }
  }

  private static List<IndexCondition> conditions(TableFilter filter) {
    return H2Release.<List<IndexCondition>>read(CONDITIONS, filter).orElseThrow();
  }

  private static boolean isInexact(IndexCondition condition) {
    if (condition.isCompoundColumns()) { // H2 fails on `(a, a) IN (...)`
      return Set.copyOf(List.of(condition.getColumns())).size() < condition.getColumns().length;
    }
    if (condition.isAlwaysFalse()) {
      return false;
    }
    int column = condition.getColumn().getType().getValueType();
    TypeInfo sought =
        switch (condition.getCompareType()) {
          case Comparison.IN_QUERY ->
              condition.getExpressionQuery().getExpressions().getFirst().getType();
          case Comparison.IN_ARRAY ->
              (TypeInfo) condition.getExpression().getType().getExtTypeInfo();
          default -> condition.getColumn().getType();
        };
    return column == Value.JSON || (column != sought.getValueType() && COARSE.contains(column));
  }
}
