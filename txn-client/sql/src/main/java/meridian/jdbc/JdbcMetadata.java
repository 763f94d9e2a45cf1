package meridian.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import meridian.client.Version;
import meridian.sql.SqlSession;
import meridian.sql.bind.Translation;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.lower.H2Text;
import meridian.sql.types.Type;
import org.jspecify.annotations.Nullable;

/// Provides JDBC metadata: H2's results, corrected where they describe H2 instead of this driver.
final class JdbcMetadata {
  private JdbcMetadata() {}

  static DatabaseMetaData ofDatabase(SqlSession session, Object connection, String url) {
    return Proxies.of(
        DatabaseMetaData.class,
        (self, method, arguments) ->
            switch (method.getName()) {
              case "getConnection" -> connection;
              case "getURL" -> url + MeridianDriver.DIALECT_HINT;
              case "getDatabaseProductName" -> "Meridian";
              case "getDriverName" -> "Meridian JDBC driver";
              case "getDatabaseProductVersion", "getDriverVersion" -> Version.CURRENT;
              case "getDatabaseMajorVersion", "getDriverMajorVersion" -> version(0);
              case "getDatabaseMinorVersion", "getDriverMinorVersion" -> version(1);
              case "getDefaultTransactionIsolation" -> Connection.TRANSACTION_SERIALIZABLE;
              case "supportsTransactionIsolationLevel" ->
                  arguments[0].equals(Connection.TRANSACTION_SERIALIZABLE);
              case "supportsResultSetConcurrency" ->
                  arguments[1].equals(ResultSet.CONCUR_READ_ONLY);
              case "supportsDataDefinitionAndDataManipulationTransactions",
                  "supportsMultipleResultSets" ->
                  true;
              case "dataDefinitionCausesTransactionCommit",
                  "supportsDataManipulationTransactionsOnly",
                  "supportsStoredProcedures",
                  "supportsStoredFunctionsUsingCallSyntax" ->
                  false;
              default -> {
                if (method.getReturnType() == ResultSet.class) {
                  session.refresh();
                }
                if (method.getName().matches("getTables|getColumns") && arguments[1] == null) {
                  arguments[1] = Engine.SCHEMA; // list H2's system tables only on request
                }
                yield Proxies.delegate(method, session.h2().getMetaData(), arguments);
              }
            });
  }

  static int version(int part) {
    return Integer.parseInt(Version.CURRENT.split("\\D", -1)[part]);
  }

  static @Nullable ResultSetMetaData ofResult(SqlSession session, ClassifiedStatement plan)
      throws SQLException {
    if (plan.control().isPresent()) {
      return null;
    }
    try (PreparedStatement h2 = session.h2().prepareStatement(plan.h2Sql())) {
      return h2.getMetaData();
    }
  }

  /// Describes parameters, numbered as in the user's statement.
  static ParameterMetaData ofParameters(
      SqlSession session, Translation statement, Parameters all, int count) {
    H2Text text = statement.returning().orElse(statement.text());
    return Proxies.of(
        ParameterMetaData.class,
        (self, method, arguments) -> {
          if (method.getName().equals("getParameterCount")) {
            return count;
          }
          String sql = "SELECT ?";
          if (arguments.length > 0 && arguments[0] instanceof Integer number) {
            all.checkNumber(number);
            int position = text.parameters().indexOf(number) + 1;
            Type expected = statement.expected().get(number);
            arguments[0] = 1;
            // H2 describes a parameter by the column beside it, and so not within a cast.
            if (position > 0 && !text.sql().contains("CAST(?" + position + " ")) {
              sql = text.sql();
              arguments[0] = position;
            } else if (expected != null) {
              sql = "SELECT c = ? FROM (VALUES (CAST(NULL AS " + expected.sql() + "))) t(c)";
            }
          }
          try (PreparedStatement h2 = session.h2().prepareStatement(sql)) {
            return Proxies.delegate(method, h2.getParameterMetaData(), arguments);
          }
        });
  }
}
