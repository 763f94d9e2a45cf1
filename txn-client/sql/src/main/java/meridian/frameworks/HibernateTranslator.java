package meridian.frameworks;

import java.math.BigDecimal;
import org.hibernate.dialect.sql.ast.H2SqlAstTranslator;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.query.IllegalQueryOperationException;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.from.QueryPartTableReference;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.insert.ConflictClause;
import org.hibernate.sql.ast.tree.insert.InsertSelectStatement;
import org.hibernate.sql.ast.tree.predicate.Predicate;
import org.hibernate.sql.ast.tree.predicate.SelfRenderingPredicate;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.model.ast.ColumnValueBinding;
import org.jspecify.annotations.Nullable;

/// Corrects the SQL that Hibernate writes for H2 where it would change a value.
final class HibernateTranslator<T extends JdbcOperation> extends H2SqlAstTranslator<T> {
  /// The SQL fragment with which Hibernate removes the quotes of a JSON string. A user's literal
  /// cannot contain this text, because apostrophes in literals are doubled.
  private static final String UNQUOTE = ",'^\"(.*)\"$','$1')";

  /// A sentinel that the dialect reports as the maximum size of a series or array. Hibernate
  /// emulates these with `system_range(1,maximum)`, which would silently drop the elements beyond
  /// any real maximum. [#getSql] looks for the sentinel, and rejects such SQL.
  static final int NO_LIMIT = Integer.MIN_VALUE;

  private static final int DEFAULT_PRECISION = 38;

  HibernateTranslator(SessionFactoryImplementor factory, Statement statement) {
    super(factory, statement);
  }

  /// Rewrites `$1` to `\1` where Hibernate unquotes JSON strings. Regex replacements follow
  /// PostgreSQL, where `$1` is plain text.
  static String withJsonStrings(String sql) {
    return sql.replace(UNQUOTE, UNQUOTE.replace("$1", "\\1"));
  }

  @Override
  public String getSql() {
    String sql = super.getSql();
    if (sql.contains("system_range(1," + NO_LIMIT + ")")) {
      throw new IllegalQueryOperationException(
          "Meridian does not support json_table, a join to an array, or"
              + " generate_series with dates, index() or computed bounds; use an @ElementCollection,"
              + " or a series of integers between literals or parameters");
    }
    return withJsonStrings(sql);
  }

  @Override
  public void visitSelfRenderingExpression(SelfRenderingExpression expression) {
    checkSupported(expression);
    super.visitSelfRenderingExpression(expression);
  }

  @Override
  public void visitSelfRenderingPredicate(SelfRenderingPredicate predicate) {
    checkSupported(predicate.getSelfRenderingExpression());
    super.visitSelfRenderingPredicate(predicate);
  }

  private static void checkSupported(SelfRenderingExpression expression) {
    String name = expression instanceof FunctionExpression call ? call.getFunctionName() : "";
    // Reject array functions: Hibernate stores and binds an array as a serialized object, in which
    // H2 finds no elements.
    if (name.equals("array") || name.startsWith("array_")) {
      throw new IllegalQueryOperationException(
          "Meridian does not support "
              + name
              + ", because it has no arrays; use an @ElementCollection, or 'in' with a list");
    }
    // Reject XML functions: H2 indents XML, which adds line breaks to text content, and writes an
    // element for NULL.
    if (name.startsWith("xml")) {
      throw new IllegalQueryOperationException(
          "Meridian does not support " + name + "; build the XML in the application");
    }
  }

  /// Casts strings to VARCHAR. A cast to the column's type would truncate a string that the column
  /// should reject, and cut a UUID in a CHAR column to one character.
  @Override
  protected void renderMergeUsingQuerySelection(ColumnValueBinding binding) {
    ColumnReference column = binding.getColumnReference();
    if (column.getJdbcMapping().getJdbcType().isString()) {
      appendSql("cast(");
      binding.getValueExpression().accept(this);
      appendSql(" as varchar) " + column.getColumnExpression());
    } else {
      super.renderMergeUsingQuerySelection(binding);
    }
  }

  @Override
  protected @Nullable Predicate determineLateralEmulationPredicate(TableGroup table) {
    if (table.getPrimaryTableReference() instanceof QueryPartTableReference subquery) {
      HibernateLateralJoinCheck.check(subquery.getStatement().getQueryPart());
    }
    return super.determineLateralEmulationPredicate(table);
  }

  /// Emits `do nothing`. For H2, Hibernate omits it and catches the violation, which works only for
  /// a single row.
  @Override
  protected void visitConflictClause(@Nullable ConflictClause conflict) {
    if (conflict != null && conflict.isDoNothing()) {
      visitStandardConflictClause(conflict);
    } else {
      super.visitConflictClause(conflict);
    }
  }

  @Override
  protected @Nullable String getUniqueConstraintNameThatMayFail(InsertSelectStatement insert) {
    return null;
  }

  /// Casts a decimal parameter to its own scale. Hibernate would cast it to the scale of a column,
  /// which would round it.
  @Override
  protected void renderCasted(Expression expression) {
    if (isDecimal(expression)
        && isParameter(expression)
        && getJdbcParameterBindings() != null
        // Calling `getLiteralValue` makes Hibernate reuse the cached SQL only for an equal
        // parameter value.
        && getLiteralValue(expression) instanceof BigDecimal number) {
      int scale = Math.max(number.scale(), 0);
      int precision = Math.max(number.precision() - number.scale(), 0) + scale;
      appendSql("cast(");
      render(expression, SqlAstNodeRenderingMode.DEFAULT);
      appendSql(" as numeric(" + Math.max(precision, DEFAULT_PRECISION) + "," + scale + "))");
    } else {
      super.renderCasted(expression);
    }
  }

  private static boolean isDecimal(Expression expression) {
    var type = expression.getExpressionType();
    return type != null
        && type.getJdbcTypeCount() == 1
        && type.getSingleJdbcMapping().getJdbcType().isDecimal();
  }
}
