package meridian.sql.h2.correct;

import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.h2.command.query.Query;
import org.h2.expression.BinaryOperation;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.SearchedCase;
import org.h2.expression.UnaryOperation;
import org.h2.table.Column;
import org.h2.table.QueryExpressionTable;
import org.h2.util.HasSQL;
import org.h2.value.Value;

/// Finds the integer columns of views that are NUMERIC in PostgreSQL, such as a result of
/// `extract`.
public final class ViewColumns {
  /// The functions whose result type is not an integer in PostgreSQL.
  private static final Set<String> FRACTIONAL =
      Set.of("EXTRACT MERIDIAN_EXTRACT ROUND TRUNC CEIL FLOOR SIGN".split(" "));

  private static final Set<String> KEEP_TYPE =
      Set.of("SUM MIN MAX ABS COALESCE NULLIF GREATEST LEAST".split(" "));

  private ViewColumns() {}

  public static boolean hasFraction(Column column) {
    return column.getTable() instanceof QueryExpressionTable view
        && column.getType().getValueType() >= Value.TINYINT
        && column.getType().getValueType() <= Value.BIGINT
        && Optional.ofNullable(view.getQuery())
            .map(Query::getExpressions)
            .filter(
                values ->
                    column.getColumnId() < values.size()
                        && hasFraction(values.get(column.getColumnId())))
            .isPresent();
  }

  private static boolean hasFraction(Expression selected) {
    Expression value = selected.getNonAliasExpression();
    if (value instanceof ExpressionColumn reference) {
      return Optional.ofNullable(reference.getColumn())
          .filter(ViewColumns::hasFraction)
          .isPresent();
    }
    boolean isOperation =
        value instanceof BinaryOperation
            || value instanceof UnaryOperation
            || value instanceof SearchedCase;
    String function =
        isOperation
            ? ""
            : value
                .getSQL(HasSQL.DEFAULT_SQL_FLAGS, Expression.WITHOUT_PARENTHESES)
                .split("\\(", 2)[0]
                .replace("\"PUBLIC\".", "")
                .replace("\"", "");
    return FRACTIONAL.contains(function)
        || ((isOperation || KEEP_TYPE.contains(function))
            && IntStream.range(0, value.getSubexpressionCount())
                .anyMatch(i -> hasFraction(value.getSubexpression(i))));
  }
}
