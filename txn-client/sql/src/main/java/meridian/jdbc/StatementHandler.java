package meridian.jdbc;

import java.lang.reflect.Method;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseStatement;

/// Wraps a statement of pgjdbc, prepared or not, and runs each of its executions as an [Execution].
final class StatementHandler implements Proxies.Handler {
  final Statement proxy;
  private final Statement statement;
  private final ConnectionHandler connection;
  private final Optional<NumberedParameters> numbered;

  private volatile Execution execution = Execution.current();
  private @Nullable ResultSetHandler lastRows;
  private int timeoutSeconds;
  private boolean hasFetchSize;

  StatementHandler(
      Class<? extends Statement> type,
      Statement statement,
      ConnectionHandler connection,
      Optional<NumberedParameters> numbered) {
    this.proxy = Proxies.outer(type, this);
    this.statement = statement;
    this.connection = connection;
    this.numbered = numbered;
  }

  @Override
  public @Nullable Object invoke(Method method, Object[] given) throws SQLException {
    String name = method.getName();
    if (method.getDeclaringClass() == PreparedStatement.class && name.startsWith("set")) {
      setParameter(method, given);
      return null;
    }
    if (name.startsWith("execute")) {
      boolean isForwardOnly = statement.getResultSetType() == ResultSet.TYPE_FORWARD_ONLY;
      execution = new Execution(isForwardOnly, Duration.ofSeconds(timeoutSeconds), hasFetchSize);
      return wrapped(execution.call(() -> KeyRequests.delegate(method, statement, given)));
    }
    return switch (name) {
      case "registerOutParameter" ->
          throw new SQLFeatureNotSupportedException(
              "there are no OUT parameters: call the function with SELECT", "0A000");
      case "getConnection" -> connection.proxy;
      case "getQueryTimeout" -> timeoutSeconds;
      case "getGeneratedKeys" -> wrapped(generatedKeys());
      case "getParameterMetaData" -> parameterMetaData();
      case "isClosed" -> statement.isClosed() || connection.proxy.isClosed();
      case "cancel", "close", "setQueryTimeout", "setFetchSize" -> {
        change(name, given);
        yield null;
      }
      default -> wrapped(Proxies.delegate(method, statement, given));
    };
  }

  private void change(String method, Object[] given) throws SQLException {
    switch (method) {
      case "cancel" -> connection.executor().cancel(execution);
      case "close" -> {
        statement.close();
        release(execution);
      }
      case "setQueryTimeout" -> {
        if ((int) given[0] < 0) {
          throw new SQLException("a timeout cannot be negative", "22023");
        }
        timeoutSeconds = (int) given[0];
      }
      default -> {
        hasFetchSize = (int) given[0] != 0;
        statement.setFetchSize(hasFetchSize ? (int) given[0] : EmbeddedConnection.FETCH_ROWS);
      }
    }
  }

  /// Frees what the backend holds for a result that has been closed before its end.
  void release(Execution closed) throws SQLException {
    if (closed.hasCursor && !connection.proxy.isClosed()) {
      closed.hasCursor = false;
      connection.executor().releaseCursors();
    }
  }

  /// Wraps a result set, and returns the same proxy if it is asked for it again.
  @SuppressWarnings("ReferenceEquality")
  @Nullable Object wrapped(@Nullable Object result) {
    if (!(result instanceof ResultSet rows)) {
      return result;
    }
    if (lastRows == null || lastRows.rows != rows) {
      lastRows = new ResultSetHandler(rows, this, execution);
    }
    return lastRows.proxy;
  }

  private void setParameter(Method method, Object[] given) throws SQLException {
    if (numbered.isEmpty()) {
      Parameters.set((PreparedStatement) statement, method, given);
      return;
    }
    for (int position : numbered.get().positionsOf((int) given[0])) {
      given[0] = position;
      Parameters.set((PreparedStatement) statement, method, given);
    }
  }

  private ResultSet generatedKeys() throws SQLException {
    return execution.returned().orElse(null)
            instanceof Execution.Returned(var query, var fields, var rows)
        ? ((BaseStatement) statement).createResultSet(query, fields, rows, null)
        : statement.getGeneratedKeys();
  }

  private ParameterMetaData parameterMetaData() throws SQLException {
    ParameterMetaData marks = ((PreparedStatement) statement).getParameterMetaData();
    if (numbered.isEmpty()) {
      return marks;
    }
    return Proxies.outer(
        ParameterMetaData.class,
        (method, given) -> {
          if (method.getName().equals("getParameterCount")) {
            return numbered.get().count();
          }
          if (given.length > 0 && given[0] instanceof Integer number) {
            List<Integer> positions = numbered.get().positionsOf(number);
            if (positions.isEmpty()) {
              throw new SQLException("the statement does not use parameter $" + number, "42P18");
            }
            given[0] = positions.getFirst();
          }
          return Proxies.delegate(method, marks, given);
        });
  }
}
