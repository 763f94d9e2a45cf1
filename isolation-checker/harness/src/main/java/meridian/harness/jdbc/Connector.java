package meridian.harness.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import meridian.exit.ExitCode;

/// Opens connections, and limits the time of calls whatever the driver's own timeouts are.
final class Connector {
  static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final List<Driver> drivers;
  private final Properties login;
  private final Duration timeout;
  private final Redactor redactor;

  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  Connector(List<Driver> drivers, Properties login, Duration timeout, Redactor redactor) {
    this.drivers = List.copyOf(drivers);
    this.login = login;
    this.timeout = timeout;
    this.redactor = redactor;
  }

  Redactor redactor() {
    return redactor;
  }

  Connection open(Endpoint endpoint) throws SQLException {
    return withinTimeout(() -> connect(endpoint), Connector::discard);
  }

  private Connection connect(Endpoint endpoint) throws SQLException {
    for (Driver driver : drivers) {
      if (driver.acceptsURL(endpoint.url())) {
        Thread.currentThread().setContextClassLoader(driver.getClass().getClassLoader());
        Connection connection = driver.connect(endpoint.url(), (Properties) login.clone());
        try {
          connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
        } catch (SQLException | UnsupportedOperationException | AbstractMethodError unsupported) {
          // Without a network timeout, a hung session is abandoned when the run of its isolation
          // level ends.
        }
        return connection;
      }
    }
    throw new SQLException("no driver accepts the URL");
  }

  void requireDriver(Endpoint endpoint) throws CannotRunException {
    try {
      for (Driver driver : drivers) {
        if (driver.acceptsURL(endpoint.url())) {
          return;
        }
      }
    } catch (SQLException | RuntimeException malformed) {
      throw new CannotRunException(
          ExitCode.USAGE, "the URL of " + endpoint + " is invalid: " + redactor.message(malformed));
    }
    throw new CannotRunException(
        ExitCode.USAGE,
        "no driver accepts the URL of "
            + endpoint
            + ": check its syntax, or specify the driver's jar with --driver"
            + " (PostgreSQL and Meridian are built in)");
  }

  /// Does some work on a connection of its own.
  <T> T call(Endpoint endpoint, Work<T> work) throws SQLException {
    Connection connection = open(endpoint);
    try {
      return withinTimeout(
          () -> {
            try (connection) {
              return work.on(connection);
            }
          },
          _ -> {});
    } catch (SQLTimeoutException late) {
      discard(connection);
      throw late;
    }
  }

  /// Repeats the work on each endpoint in turn, until it succeeds or the timeout has passed.
  void retry(List<Endpoint> endpoints, Work<?> work) throws SQLException {
    long start = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      Endpoint endpoint = endpoints.get((attempt - 1) % endpoints.size());
      try {
        call(endpoint, work);
        return;
      } catch (SQLException error) {
        boolean isHopeless =
            SqlStates.isDenied(error) || System.nanoTime() - start > timeout.toNanos();
        if (attempt >= endpoints.size() && isHopeless) {
          throw error;
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }

  CannotRunException failure(String what, SQLException error) {
    return new CannotRunException(
        SqlStates.isDenied(error) ? ExitCode.NO_PERMISSION : ExitCode.UNAVAILABLE,
        what + ": " + redactor.message(error));
  }

  /// Closes a connection that may be broken or in use, without waiting.
  static void discard(Connection connection) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (connection) {
                // Abort first, because some drivers commit an open transaction in close().
                connection.abort(Runnable::run);
              } catch (SQLException | RuntimeException | AbstractMethodError broken) {
                // Ignore the failure: the database ends the session when this process exits.
              }
            });
  }

  private <T> T withinTimeout(Callable<T> call, Consumer<T> ifLate) throws SQLException {
    var result = new CompletableFuture<T>();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                T value = call.call();
                if (!result.complete(value)) {
                  ifLate.accept(value);
                }
              } catch (Exception | LinkageError error) {
                result.completeExceptionally(error);
              }
            });
    try {
      return result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof TimeoutException) {
        throw new SQLTimeoutException(
            "no answer within " + timeout.toMillis() + " ms (--timeout)",
            SqlStates.CONNECTION_FAILURE,
            failed);
      }
      throw failed.getCause() instanceof SQLException error
          ? error
          : new SQLException(failed.getMessage(), failed);
    }
  }
}
