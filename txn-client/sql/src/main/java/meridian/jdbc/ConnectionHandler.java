package meridian.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Wraps a connection of pgjdbc, so that its statements and its metadata are wrapped too.
final class ConnectionHandler implements Proxies.Handler {
  final Connection proxy = Proxies.outer(Connection.class, this);
  private final EmbeddedConnection connection;
  private final String url;

  ConnectionHandler(EmbeddedConnection connection, String url) {
    this.connection = connection;
    this.url = url;
  }

  @Override
  public @Nullable Object invoke(Method method, Object[] given) throws SQLException {
    return switch (method.getName()) {
      case "createStatement", "prepareCall" -> statement(method, given, Optional.empty());
      case "prepareStatement" -> {
        Optional<NumberedParameters> numbered = NumberedParameters.of((String) given[0]);
        numbered.ifPresent(text -> given[0] = text.sql());
        yield statement(method, given, numbered);
      }
      case "getMetaData" -> JdbcMetadata.of(connection.getMetaData(), this, url);
      case "toString" -> url;
      default -> Proxies.delegate(method, connection, given);
    };
  }

  Executor executor() {
    return connection.executor();
  }

  private Statement statement(Method method, Object[] given, Optional<NumberedParameters> numbered)
      throws SQLException {
    var statement =
        (Statement) Objects.requireNonNull(KeyRequests.delegate(method, connection, given));
    // pgjdbc would need to know the table of each column, which the backend does not tell.
    if (statement.getResultSetConcurrency() == ResultSet.CONCUR_UPDATABLE) {
      statement.close();
      throw new SQLFeatureNotSupportedException(
          "rows of a result cannot be changed: use UPDATE, INSERT and DELETE", "0A000");
    }
    Class<? extends Statement> type = method.getReturnType().asSubclass(Statement.class);
    return new StatementHandler(type, statement, this, numbered).proxy;
  }
}
