package meridian.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.sql.ScriptPreparer;
import meridian.sql.SqlSession;
import meridian.sql.syntax.Script;
import org.jspecify.annotations.Nullable;

/// Implements a JDBC connection. The [SqlSession] handles transactions; most other calls are
/// delegated to H2.
final class ConnectionHandler implements Proxies.Handler, ScriptPreparer {
  private static final Duration DEFAULT_VALIDATION_TIMEOUT = Duration.ofSeconds(5);

  private final SqlSession session;
  private final String url;
  private final Runnable whenClosed;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Connection proxy = Proxies.of(Connection.class, this);
  private final Cancellation cancellation;
  private Duration networkTimeout = Duration.ZERO;
  private int savepoints;

  ConnectionHandler(SqlSession session, String url, Runnable whenClosed) {
    this.session = session;
    this.url = url;
    this.cancellation = new Cancellation(session);
    this.whenClosed = whenClosed;
  }

  Connection proxy() {
    return proxy;
  }

  @Override
  public @Nullable Object invoke(Object self, Method method, Object[] given) throws SQLException {
    return switch (method.getName()) {
      case "close", "abort" -> {
        close();
        yield null;
      }
      case "isClosed" -> isClosed.get();
      case "isValid" ->
          !isClosed.get() && session.isReachable(validationTimeout((Integer) given[0]));
      case "toString" -> url;
      default -> {
        if (isClosed.get()) {
          throw new SQLException("the connection is closed: open another", "08003");
        }
        yield whileOpen(self, method, given);
      }
    };
  }

  @Override
  public Object wrapped(Object self, Object type) {
    return type == SqlSession.class ? session : type == ScriptPreparer.class ? this : self;
  }

  @Override
  public PreparedStatement prepare(Script script) throws SQLException {
    return prepare(script, session.h2().createStatement(), Statement.NO_GENERATED_KEYS);
  }

  private PreparedStatement prepare(Script script, Statement settings, Object keys)
      throws SQLException {
    var statement = new StatementHandler(session, this, settings, true);
    statement.prepare(script, keys);
    return (PreparedStatement) statement.proxy();
  }

  private @Nullable Object whileOpen(Object self, Method method, Object[] given)
      throws SQLException {
    switch (method.getName()) {
      case "createStatement" -> {
        return new StatementHandler(session, this, settings(given, 0), false).proxy();
      }
      case "prepareStatement" -> {
        boolean wantsKeys = given.length == 2 && given[1] != null;
        return prepare(
            Script.of((String) given[0], session.profile()),
            settings(given, 1),
            wantsKeys ? given[1] : Statement.NO_GENERATED_KEYS);
      }
      case "setNetworkTimeout" -> {
        if ((Integer) given[1] < 0) {
          throw new SQLException("a timeout cannot be negative", "22023");
        }
        networkTimeout = Duration.ofMillis((Integer) given[1]);
      }
      case "getNetworkTimeout" -> {
        return (int) networkTimeout.toMillis();
      }
      case "prepareCall" -> throw new SQLFeatureNotSupportedException("stored procedures");
      case "commit" ->
          cancellable(
              () -> {
                session.commit();
                return true;
              });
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
        return session.locking().isReadCommitted()
            ? Connection.TRANSACTION_READ_COMMITTED
            : Connection.TRANSACTION_SERIALIZABLE;
      }
      case "setTransactionIsolation" ->
          session
              .locking()
              .requestStrongerLevel((int) given[0] > Connection.TRANSACTION_READ_COMMITTED);
      case "getMetaData" -> {
        session.refreshKnown();
        return JdbcMetadata.ofDatabase(session, self, url);
      }
      default -> {
        return Proxies.delegate(method, session.h2(), given);
      }
    }
    return null;
  }

  /// @param type the position of the result set's type among the arguments; its concurrency follows
  private Statement settings(Object[] given, int type) throws SQLException {
    if (given.length < type + 2) {
      return session.h2().createStatement();
    }
    if (given[type + 1].equals(ResultSet.CONCUR_UPDATABLE)) {
      throw new SQLFeatureNotSupportedException(
          "rows of a result cannot be changed: use UPDATE, INSERT and DELETE", "0A000");
    }
    return session.h2().createStatement((Integer) given[type], (Integer) given[type + 1]);
  }

  /// The shorter of a timeout and the network timeout, where zero means none.
  Duration limit(Duration timeout) {
    return timeout.isZero() || (!networkTimeout.isZero() && networkTimeout.compareTo(timeout) < 0)
        ? networkTimeout
        : timeout;
  }

  /// Runs work, and cancels it at the network timeout.
  <T> T cancellable(SqlSession.Work<T> work) throws SQLException {
    return cancellation.run(networkTimeout, work);
  }

  boolean isClosed() {
    return isClosed.get();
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
    if (!isClosed.getAndSet(true)) { // a pool's abort may race with close
      try {
        session.close();
      } finally {
        whenClosed.run();
      }
    }
  }

  private static Duration validationTimeout(int seconds) {
    return seconds == 0 ? DEFAULT_VALIDATION_TIMEOUT : Duration.ofSeconds(seconds);
  }
}
