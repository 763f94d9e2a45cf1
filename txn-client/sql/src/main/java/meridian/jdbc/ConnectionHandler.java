package meridian.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Version;
import meridian.sql.SqlSession;
import meridian.sql.h2.Engine;
import meridian.sql.h2.Plan;
import org.jspecify.annotations.Nullable;

/// A connection: its transaction is ours, and all the rest H2's.
final class ConnectionHandler implements InvocationHandler {
  private static final Duration VALID_WITHIN = Duration.ofSeconds(5);

  private final SqlSession session;
  private final String url;
  private final Runnable whenClosed;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private int savepoints;

  ConnectionHandler(SqlSession session, String url, Runnable whenClosed) {
    this.session = session;
    this.url = url;
    this.whenClosed = whenClosed;
  }

  Connection proxy() {
    return Proxies.of(Connection.class, this);
  }

  @Override
  public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments)
      throws SQLException {
    Object[] given = arguments == null ? new Object[0] : arguments;
    return switch (method.getName()) {
      case "close", "abort" -> {
        close();
        yield null;
      }
      case "isClosed" -> isClosed.get();
      case "isValid" -> !isClosed.get() && session.isReachable(patience((Integer) given[0]));
      case "equals" -> Proxies.isSame(self, given[0]);
      case "hashCode" -> System.identityHashCode(self);
      case "toString" -> url;
      case "unwrap" -> Proxies.unwrap(given[0] == SqlSession.class ? session : self, given[0]);
      case "isWrapperFor" -> given[0] == SqlSession.class || ((Class<?>) given[0]).isInstance(self);
      default -> {
        if (isClosed.get()) {
          throw new SQLException("the connection is closed: open another", "08003");
        }
        yield whileOpen(self, method, given);
      }
    };
  }

  private @Nullable Object whileOpen(Object self, Method method, Object[] given)
      throws SQLException {
    switch (method.getName()) {
      case "createStatement" -> {
        Statement h2 = statement(method, given);
        return Proxies.of(
            Statement.class, new StatementHandler(session, self, h2, Optional.empty()));
      }
      case "prepareStatement" -> {
        String sql = (String) given[0];
        Plan plan = session.plan(sql); // finds tables that others have made
        given[0] = plan.kind().isForH2() ? plan.h2Sql() : "VALUES 1";
        Statement h2 = statement(method, given);
        return Proxies.of(
            PreparedStatement.class, new StatementHandler(session, self, h2, Optional.of(sql)));
      }
      case "prepareCall" -> throw new SQLFeatureNotSupportedException("stored procedures");
      case "commit" -> session.commit();
      case "rollback" -> {
        if (given.length == 0) {
          session.rollback();
        } else {
          session.rollbackTo(((Savepoint) given[0]).getSavepointName());
        }
      }
      case "setSavepoint" -> {
        savepoints++;
        String name = given.length == 0 ? "savepoint " + savepoints : (String) given[0];
        session.savepoint(name);
        return savepoint(name, savepoints);
      }
      case "releaseSavepoint" ->
          session.releaseSavepoint(((Savepoint) given[0]).getSavepointName());
      case "setAutoCommit" -> session.setAutoCommit((Boolean) given[0]);
      case "setReadOnly" -> session.setReadOnly((Boolean) given[0]);
      case "isReadOnly" -> {
        return session.isReadOnly();
      }
      case "getAutoCommit" -> {
        return session.isAutoCommit();
      }
      case "getTransactionIsolation" -> {
        return Connection.TRANSACTION_SERIALIZABLE;
      }
      case "setTransactionIsolation" -> {} // no level promises more
      case "getMetaData" -> {
        session.refresh();
        return metaData(self, session.h2().getMetaData());
      }
      default -> {
        return Proxies.pass(method, session.h2(), given);
      }
    }
    return null;
  }

  private Statement statement(Method method, Object[] given) throws SQLException {
    int concurrency = method.getName().equals("createStatement") ? 1 : 2;
    if (given.length > concurrency && given[concurrency].equals(ResultSet.CONCUR_UPDATABLE)) {
      throw new SQLFeatureNotSupportedException(
          "rows of a result cannot be changed: use UPDATE, INSERT and DELETE", "0A000");
    }
    return (Statement) Objects.requireNonNull(Proxies.pass(method, session.h2(), given));
  }

  private DatabaseMetaData metaData(Object self, DatabaseMetaData h2) {
    return Proxies.of(
        DatabaseMetaData.class,
        (any, method, arguments) ->
            switch (method.getName()) {
              case "getConnection" -> self;
              case "getURL" -> url;
              case "getDatabaseProductName" -> "Meridian";
              case "getDriverName" -> "Meridian JDBC driver";
              case "getDatabaseProductVersion", "getDriverVersion" -> Version.CURRENT;
              case "getDefaultTransactionIsolation" -> Connection.TRANSACTION_SERIALIZABLE;
              case "supportsTransactionIsolationLevel" ->
                  arguments[0].equals(Connection.TRANSACTION_SERIALIZABLE);
              case "supportsResultSetConcurrency" ->
                  arguments[1].equals(ResultSet.CONCUR_READ_ONLY);
              case "getTables", "getColumns" -> {
                // H2's own tables only for who asks for them.
                arguments[1] = arguments[1] == null ? Engine.SCHEMA : arguments[1];
                yield Proxies.pass(method, h2, arguments);
              }
              default -> Proxies.pass(method, h2, arguments);
            });
  }

  private static Savepoint savepoint(String name, int id) {
    return new Savepoint() {
      @Override
      public int getSavepointId() {
        return id;
      }

      @Override
      public String getSavepointName() {
        return name;
      }
    };
  }

  private void close() throws SQLException {
    if (!isClosed.getAndSet(true)) { // a pool may abort what its user closes
      try {
        session.close();
      } finally {
        whenClosed.run();
      }
    }
  }

  private static Duration patience(int seconds) {
    return seconds == 0 ? VALID_WITHIN : Duration.ofSeconds(seconds);
  }
}
