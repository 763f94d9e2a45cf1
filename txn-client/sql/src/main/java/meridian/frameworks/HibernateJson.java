package meridian.frameworks;

import java.util.ArrayList;
import java.util.List;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.dialect.function.json.CockroachDBJsonExistsFunction;
import org.hibernate.dialect.function.json.CockroachDBJsonQueryFunction;
import org.hibernate.dialect.function.json.CockroachDBJsonValueFunction;
import org.hibernate.dialect.function.json.JsonQueryFunction;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.metamodel.model.domain.ReturnableType;
import org.hibernate.query.sqm.function.SqmFunctionRegistry;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.type.spi.TypeConfiguration;

/// HQL's functions on JSON paths. Those for PostgreSQL need the type `jsonpath`, which Meridian
/// lacks. Those for CockroachDB do not, but they expect the document to be `jsonb` already.
final class HibernateJson {
  private HibernateJson() {}

  static void register(FunctionContributions contributions) {
    SqmFunctionRegistry functions = contributions.getFunctionRegistry();
    TypeConfiguration types = contributions.getTypeConfiguration();
    functions.register(
        "json_value",
        new CockroachDBJsonValueFunction(types) {
          @Override
          public void render(
              SqlAppender sql,
              List<? extends SqlAstNode> arguments,
              ReturnableType<?> type,
              SqlAstTranslator<?> walker) {
            super.render(sql, withJsonb(arguments), type, walker);
          }
        });
    JsonQueryFunction query =
        new CockroachDBJsonQueryFunction(types) {
          @Override
          public void render(
              SqlAppender sql,
              List<? extends SqlAstNode> arguments,
              ReturnableType<?> type,
              SqlAstTranslator<?> walker) {
            super.render(sql, withJsonb(arguments), type, walker);
          }
        };
    functions.register("json_query", query);
    functions.register(
        "json_exists",
        new CockroachDBJsonExistsFunction(types) {
          @Override
          public void render(
              SqlAppender sql,
              List<? extends SqlAstNode> arguments,
              ReturnableType<?> type,
              SqlAstTranslator<?> walker) {
            // The inherited form would miss a JSON null.
            sql.appendSql("case when ");
            arguments.getFirst().accept(walker);
            sql.appendSql(" is not null then ");
            query.render(sql, arguments, type, walker);
            sql.appendSql(" is not null end");
          }
        });
  }

  private static List<SqlAstNode> withJsonb(List<? extends SqlAstNode> arguments) {
    var cast = new ArrayList<SqlAstNode>(arguments);
    cast.set(0, new Jsonb((Expression) arguments.getFirst()));
    return cast;
  }

  private record Jsonb(Expression document) implements SelfRenderingExpression {
    @Override
    public void renderToSql(
        SqlAppender sql, SqlAstTranslator<?> walker, SessionFactoryImplementor factory) {
      sql.appendSql("cast(");
      document.accept(walker);
      sql.appendSql(" as jsonb)");
    }

    @Override
    public JdbcMappingContainer getExpressionType() {
      return document.getExpressionType();
    }
  }
}
