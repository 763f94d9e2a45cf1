package meridian.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import meridian.client.Version;
import org.jspecify.annotations.Nullable;

/// Provides JDBC metadata: pgjdbc's answers, except where they describe PostgreSQL or pgjdbc.
final class JdbcMetadata {
  private JdbcMetadata() {}

  static DatabaseMetaData of(DatabaseMetaData pgjdbc, ConnectionHandler connection, String url) {
    return Proxies.outer(
        DatabaseMetaData.class,
        (method, given) ->
            switch (method.getName()) {
              case "getConnection" -> connection.proxy;
              case "getURL" -> url + MeridianDriver.DIALECT_HINT;
              case "getDatabaseProductName" -> "Meridian";
              case "getDriverName" -> "Meridian JDBC driver";
              case "getDatabaseProductVersion", "getDriverVersion" -> Version.CURRENT;
              case "getDatabaseMajorVersion", "getDriverMajorVersion" -> version(0);
              case "getDatabaseMinorVersion", "getDriverMinorVersion" -> version(1);
              case "getDefaultTransactionIsolation" -> Connection.TRANSACTION_SERIALIZABLE;
              case "supportsTransactionIsolationLevel" ->
                  given[0].equals(Connection.TRANSACTION_SERIALIZABLE);
              case "supportsResultSetConcurrency" -> given[1].equals(ResultSet.CONCUR_READ_ONLY);
              case "supportsStoredProcedures",
                  "supportsStoredFunctionsUsingCallSyntax",
                  "supportsRefCursors" ->
                  false;
              case "supportsOpenCursorsAcrossCommit" -> true;
              default -> wrapped(Proxies.delegate(method, pgjdbc, given), connection);
            });
  }

  private static @Nullable Object wrapped(@Nullable Object answer, ConnectionHandler connection)
      throws SQLException {
    return answer instanceof ResultSet rows
        ? new StatementHandler(Statement.class, rows.getStatement(), connection, Optional.empty())
            .wrapped(rows)
        : answer;
  }

  static int version(int part) {
    return Integer.parseInt(Version.CURRENT.split("\\D", -1)[part]);
  }
}
