package meridian.gateway.pg.catalog;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.wire.Column;
import meridian.sql.bind.Binder;
import meridian.sql.bind.Translation;
import meridian.sql.h2.H2Types;
import meridian.sql.h2.PlainDatabase;
import meridian.sql.syntax.StatementText;
import meridian.sql.types.Type;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.value.Value;

/// A query of the system catalogs that is ready to run once.
///
/// @param statement the statement by which another thread can cancel the query
public record CatalogQuery(
    CatalogContext context, Translation bound, PreparedStatement statement, List<Column> columns) {
  static CatalogQuery prepare(CatalogContext context, StatementText text, List<Value> parameters)
      throws SQLException {
    return context.run(() -> plan(context, text, parameters));
  }

  private static CatalogQuery plan(
      CatalogContext context, StatementText text, List<Value> parameters) throws SQLException {
    JdbcConnection reader = context.database().connect();
    var h2 = (SessionLocal) reader.getSession();
    h2.setTimeZone(((JdbcConnection) context.session().h2()).currentTimeZone());
    Translation bound =
        Binder.translate(
            text,
            new CatalogEnvironment(h2, context),
            number -> H2Types.ofParameter(parameters.get(number - 1)));
    if (bound.changesRows()) {
      throw notQuery();
    }
    PreparedStatement statement = PlainDatabase.prepare(reader, bound, parameters);
    return new CatalogQuery(
        context, bound, statement, Types.columns(bound.columns(), statement.getMetaData()));
  }

  static SQLException notQuery() {
    return SqlStates.unsupported(
        "a system table or function outside a query", "run a separate SELECT");
  }

  public Optional<List<Type.Member>> types() {
    return bound.columns();
  }

  /// The types that the query expects of its parameters, by number.
  public Map<Integer, Type> parameters() {
    return bound.expected();
  }

  public ResultSet execute() throws SQLException {
    return context.run(statement::executeQuery);
  }
}
