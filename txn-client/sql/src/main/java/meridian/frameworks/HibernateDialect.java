package meridian.frameworks;

import org.hibernate.Version;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.sql.ast.PostgreSQLSqlAstTranslator;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.SqlAstTranslatorFactory;
import org.hibernate.sql.ast.spi.StandardSqlAstTranslatorFactory;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.jspecify.annotations.Nullable;

/// The dialect for Hibernate 7.
public final class HibernateDialect extends HibernateBaseDialect {
  public HibernateDialect() {}

  /// Keeps the locking clause in a query with an outer join. Hibernate 7.4 would otherwise lock the
  /// rows with a second query, which fails for an entity with a JSON embeddable.
  @Override
  @SuppressWarnings("deprecation") // Hibernate's translator still asks this method
  public boolean supportsOuterJoinForUpdate() {
    return true;
  }

  @Override
  public void initializeFunctionRegistry(FunctionContributions contributions) {
    super.initializeFunctionRegistry(contributions);
    HibernateJson.register(contributions);
  }

  @Override
  public SqlAstTranslatorFactory getSqlAstTranslatorFactory() {
    return new StandardSqlAstTranslatorFactory() {
      @Override
      protected <T extends JdbcOperation> SqlAstTranslator<T> buildTranslator(
          SessionFactoryImplementor factory, Statement statement) {
        return new Translator<>(factory, statement);
      }
    };
  }

  private static final class Translator<T extends JdbcOperation>
      extends PostgreSQLSqlAstTranslator<T> {
    Translator(SessionFactoryImplementor factory, Statement statement) {
      super(factory, statement);
    }

    /// Keeps the digits of a decimal parameter. Hibernate would round the rate in `price * :rate`
    /// to the scale of the price.
    @Override
    protected void renderCasted(Expression expression) {
      var type = expression.getExpressionType();
      if (isParameter(expression)
          && type != null
          && type.getJdbcTypeCount() == 1
          && type.getSingleJdbcMapping().getJdbcType().isDecimal()) {
        appendSql("cast(");
        render(expression, SqlAstNodeRenderingMode.DEFAULT);
        appendSql(" as numeric)");
      } else {
        super.renderCasted(expression);
      }
    }
  }

  /// Chooses a dialect by the name of the product.
  public static final class Resolver implements DialectResolver {
    private static final long serialVersionUID = 1;

    public Resolver() {}

    @Override
    public @Nullable Dialect resolveDialect(DialectResolutionInfo info) {
      if (!"Meridian".equals(info.getDatabaseName())) {
        return null;
      }
      return Version.getVersionString().startsWith("6.")
          ? new HibernateBaseDialect()
          : new HibernateDialect();
    }
  }
}
