package meridian.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.session.Session;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.TransactionState;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.util.HostSpec;

/// A connection of pgjdbc to a backend in this process.
final class EmbeddedConnection extends PgConnection {
  /// How many rows are fetched at a time, unless the application sets a fetch size.
  static final int FETCH_ROWS = 1_000;

  private static final Duration DEFAULT_VALIDATION_TIMEOUT = Duration.ofSeconds(5);

  /// No property of the application reaches pgjdbc, since some open files or load classes.
  private static final Map<PGProperty, String> PROPERTIES =
      Map.of(
          PGProperty.SOCKET_FACTORY, MemorySocket.Factory.class.getName(),
          PGProperty.SSL_MODE, "disable",
          PGProperty.GSS_ENC_MODE, "disable",
          PGProperty.ASSUME_MIN_SERVER_VERSION, "15",
          PGProperty.APPLICATION_NAME, "",
          PGProperty.DEFAULT_ROW_FETCH_SIZE, Integer.toString(FETCH_ROWS),
          // A prepared statement keeps its plan from its first execution on.
          PGProperty.PREPARE_THRESHOLD, "1",
          // With binary results, `getString` would give other texts in later executions.
          PGProperty.BINARY_TRANSFER, "false",
          // A string can then be set for a parameter of any type, such as uuid, jsonb or an enum.
          PGProperty.STRING_TYPE, "unspecified");

  static {
    // pgjdbc registers itself when it is first used. The copy in the published jar must leave
    // PostgreSQL's URLs to the application's own driver.
    if (Driver.class.getName().startsWith("meridian.") && Driver.isRegistered()) {
      try {
        Driver.deregister();
      } catch (SQLException e) {
        throw new ExceptionInInitializerError(e);
      }
    }
  }

  private final EmbeddedBackend backend;
  private final Database database;
  private final Executor executor;

  /// Null while the superclass is being constructed.
  private final @Nullable QueryExecutor intercepted;

  private EmbeddedConnection(EmbeddedBackend backend, Database database, String name, String user)
      throws SQLException {
    var properties = new Properties();
    PROPERTIES.forEach((property, value) -> property.set(properties, value));
    PGProperty.USER.set(properties, user);
    PGProperty.PG_DBNAME.set(properties, name);
    super(new HostSpec[] {new HostSpec("memory", 0)}, properties, "");
    backend.session().assumeText();
    this.backend = backend;
    this.database = database;
    this.executor = new Executor(super.getQueryExecutor(), backend, database.options().timeout());
    this.intercepted = Proxies.of(QueryExecutor.class, executor);
  }

  /// @param name of the SQL database, or empty for the default one
  /// @param whenClosed runs once, also if the connection cannot be opened
  static EmbeddedConnection open(Database database, String name, String user, Runnable whenClosed)
      throws SQLException {
    var backend = new EmbeddedBackend(database, whenClosed);
    try {
      return MemorySocket.offer(
          backend, () -> new EmbeddedConnection(backend, database, name, user));
    } catch (SQLException | RuntimeException failed) {
      backend.close();
      if (backend.lastError().isPresent()) {
        throw Errors.of(backend.lastError().get());
      }
      throw failed;
    }
  }

  Executor executor() {
    return executor;
  }

  @Override
  public QueryExecutor getQueryExecutor() {
    return intercepted == null ? super.getQueryExecutor() : intercepted;
  }

  /// Also reaches the engine's [Session] and the client's [Database], for Meridian's own tools.
  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return type.cast(
        type == Session.class
            ? backend.session()
            : type == Database.class ? database : super.unwrap(type));
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return type == Session.class || type == Database.class || super.isWrapperFor(type);
  }

  /// Reports that a failed transaction cannot commit, where pgjdbc would silently roll it back.
  @Override
  public void commit() throws SQLException {
    checkClosed();
    if (getTransactionState() == TransactionState.FAILED) {
      rollback();
      throw new SQLException(
          "the transaction has been rolled back, because one of its statements has failed: to"
              + " continue after an error, set a savepoint before the statement",
          "25P02");
    }
    end("COMMIT");
  }

  @Override
  public void rollback() throws SQLException {
    checkClosed();
    end("ROLLBACK");
  }

  /// Ends the open transaction, if there is one. In autocommit mode, BEGIN may have opened it.
  private void end(String command) throws SQLException {
    if (getTransactionState() != TransactionState.IDLE) {
      execSQLUpdate(command);
    }
  }

  @Override
  public int getTransactionIsolation() throws SQLException {
    checkClosed();
    return backend.session().setting("meridian.read_committed").equals(Optional.of("on"))
            && super.getTransactionIsolation() <= TRANSACTION_READ_COMMITTED
        ? TRANSACTION_READ_COMMITTED
        : TRANSACTION_SERIALIZABLE;
  }

  @Override
  public void cancelQuery() throws SQLException {
    checkClosed();
    backend.cancel();
  }

  /// Makes a statement time out, where pgjdbc would close the connection.
  @Override
  public void setNetworkTimeout(java.util.concurrent.@Nullable Executor unused, int millis)
      throws SQLException {
    checkClosed();
    if (millis < 0) {
      throw new SQLException("a timeout cannot be negative", "22023");
    }
    executor.networkTimeout = Duration.ofMillis(millis);
  }

  @Override
  public int getNetworkTimeout() throws SQLException {
    checkClosed();
    return (int) executor.networkTimeout.toMillis();
  }

  /// Also asks the store, because the backend answers pgjdbc's check by itself.
  @Override
  public boolean isValid(int seconds) throws SQLException {
    if (!super.isValid(seconds)) {
      return false;
    }
    DatabaseId id = backend.session().knownCatalog().database();
    Duration within = seconds == 0 ? DEFAULT_VALIDATION_TIMEOUT : Duration.ofSeconds(seconds);
    try {
      return database
          .withReservedKeys()
          .<Boolean, RuntimeException>read(
              ReadOptions.NEAREST.within(within), tx -> id.version(tx) >= 0);
    } catch (MeridianException unreachable) {
      return false;
    }
  }
}
