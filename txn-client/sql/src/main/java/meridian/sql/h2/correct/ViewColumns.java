package meridian.sql.h2.correct;

import java.util.Set;
import java.util.stream.IntStream;
import meridian.sql.syntax.Token;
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
      Token.words("EXTRACT MERIDIAN_EXTRACT ROUND TRUNC CEIL FLOOR SIGN");

  private static final Set<String> KEEP_TYPE =
      Token.words("SUM MIN MAX ABS COALESCE NULLIF GREATEST LEAST");

  private ViewColumns() {}

  public static boolean hasFraction(Column column) {
    return column.getTable() instanceof QueryExpressionTable view
        && column.getType().getValueType() >= Value.TINYINT
        && column.getType().getValueType() <= Value.BIGINT
        && view.getQuery() != null
        && view.getQuery().getExpressions() != null
        && column.getColumnId() < view.getQuery().getExpressions().size()
        && hasFraction(view.getQuery().getExpressions().get(column.getColumnId()));
  }

  private static boolean hasFraction(Expression selected) {
    Expression value = selected.getNonAliasExpression();
    if (value instanceof ExpressionColumn reference) {
      return reference.getColumn() != null && hasFraction(reference.getColumn());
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
