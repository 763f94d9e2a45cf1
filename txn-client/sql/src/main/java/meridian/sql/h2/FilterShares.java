package meridian.sql.h2;

import meridian.sql.h2.internals.H2Field;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.condition.CompareLike;
import org.h2.expression.condition.Comparison;
import org.h2.expression.condition.ConditionAndOr;
import org.h2.expression.condition.ConditionInConstantSet;
import org.h2.expression.condition.ConditionInList;
import org.h2.table.TableFilter;

/// Estimates the fraction of a table's rows that pass the conditions which no index could serve,
/// such as `name LIKE '%green%'`. The planner then joins that table early, so that the others are
/// searched for fewer rows. [Restrictions] estimates the remaining conditions.
final class FilterShares {
  /// The assumed shares. They are high, since a join that expects too few rows costs most.
  private static final double MATCH = 0.1;

  private static final double BOUND = 1.0 / 3;

  private static final H2Field<Boolean> IS_NOT_LIKE = H2Field.of(CompareLike.class, "not");

  private FilterShares() {}

  static double of(TableFilter filter) {
    if (filter.isJoinOuter()
        || filter.isJoinOuterIndirect()
        || filter.getSelect() == null
        || filter.getSelect().getCondition() == null) {
      return 1;
    }
    return RowConditions.operands(filter.getSelect().getCondition(), ConditionAndOr.AND).stream()
        .filter(one -> readsOnly(filter, one) && !isIndexCondition(one))
        .mapToDouble(FilterShares::share)
        .reduce(1, (one, other) -> one * other);
  }

  private static boolean readsOnly(TableFilter filter, Expression condition) {
    return IndexTerms.references(condition).findAny().isPresent()
        && IndexTerms.references(condition).allMatch(one -> filter.equals(one.getTableFilter()));
  }

  /// Whether a condition compares a plain column with known values, or with a known prefix.
  private static boolean isIndexCondition(Expression condition) {
    return switch (condition) {
      case CompareLike like ->
          like.getSubexpression(0) instanceof ExpressionColumn
              && like.getSubexpression(1).isConstant()
              && !like.getSubexpression(1).getTraceSQL().matches("(?s)'[%_].*");
      case Comparison comparison ->
          isColumnAndValue(comparison.getSubexpression(0), comparison.getSubexpression(1))
              || isColumnAndValue(comparison.getSubexpression(1), comparison.getSubexpression(0));
      default -> isList(condition) && condition.getSubexpression(0) instanceof ExpressionColumn;
    };
  }

  private static boolean isColumnAndValue(Expression column, Expression value) {
    return column instanceof ExpressionColumn && IndexTerms.references(value).findAny().isEmpty();
  }

  private static boolean isList(Expression condition) {
    return condition instanceof ConditionInList || condition instanceof ConditionInConstantSet;
  }

  private static double share(Expression condition) {
    var alternatives = RowConditions.operands(condition, ConditionAndOr.OR);
    if (alternatives.size() > 1) {
      return Math.min(1, alternatives.stream().mapToDouble(FilterShares::share).sum());
    }
    var parts = RowConditions.operands(condition, ConditionAndOr.AND);
    if (parts.size() > 1) {
      return parts.stream().mapToDouble(FilterShares::share).min().orElseThrow();
    }
    return switch (condition) {
      case CompareLike like -> IS_NOT_LIKE.get(like) ? 1 : MATCH;
      case Comparison comparison ->
          switch (RowConditions.operator(comparison)) {
            case Comparison.EQUAL, Comparison.EQUAL_NULL_SAFE -> MATCH;
            case Comparison.NOT_EQUAL, Comparison.NOT_EQUAL_NULL_SAFE -> 1;
            default -> BOUND;
          };
      default -> isList(condition) && !IndexTerms.text(condition).contains(" NOT IN") ? BOUND : 1;
    };
  }
}
