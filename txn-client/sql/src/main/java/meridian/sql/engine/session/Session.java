package meridian.sql.engine.session;

import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.copy.CopyFormat;
import meridian.sql.copy.CopyReader;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.Rerun;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A client's session with one database. It behaves like a backend of PostgreSQL, and reports every
/// error as a [SqlError]. One thread at a time may use it, but any thread may [#cancel].
///
/// ```java
/// try (var session = new Session(database, options);
///     Portal portal = session.execute("SELECT 1")) {
///   portal.result().rows().forEach(row -> ...);
/// }
/// ```
public final class Session implements AutoCloseable {
  /// What the session's owner supplies.
  ///
  /// @param memory gives each run of a statement its memory
  public record Options(
      DatabaseId database,
      String databaseName,
      String user,
      InstantSource clock,
      Supplier<Memory> memory,
      Consumer<Notice> notices,
      CopyChannel copy) {}

  /// A message that is not an error, with a severity such as `WARNING`.
  public record Notice(String severity, SqlError message) {}

  /// Carries the data of COPY.
  public interface CopyChannel {
    /// Begins COPY FROM STDIN.
    CopyReader.Source receive(CopyFormat format, int columns);

    /// Begins COPY TO STDOUT.
    Consumer<byte[]> send(CopyFormat format, int columns);
  }

  /// The state of the session's transaction.
  public enum Status {
    IDLE,
    IN_TRANSACTION,
    /// A statement has failed, and only a rollback is accepted.
    FAILED
  }

  private final Environment environment;
  private final Transactions transactions;
  private final Commands commands;
  private final Set<Portal> portals = new LinkedHashSet<>();

  public Session(Database connection, Options options) {
    this.environment = new Environment(connection, options);
    this.transactions = new Transactions(environment);
    this.commands = new Commands(environment, transactions, this::newPortal);
  }

  /// Parses one statement, and determines the types of its parameters and of its result.
  ///
  /// @param parameterTypes those that the client declares; `unknown` leaves one open
  public Prepared prepare(String sql, List<Type<?>> parameterTypes) {
    return statement(
        () -> {
          var statement = new Prepared(admitted(RequestParser.parse(sql)), parameterTypes);
          commands.describe(statement);
          return statement;
        });
  }

  /// Runs one statement that has no parameters.
  public Portal execute(String sql) {
    return statement(() -> open(new Prepared(RequestParser.parse(sql), List.of()), List.of()));
  }

  /// @param parameters a value of each of the statement's [types][Prepared#parameterTypes]
  public Portal execute(Prepared statement, List<@Nullable Object> parameters) {
    return statement(() -> open(statement, parameters));
  }

  /// Returns the context in which the client's values are parsed and formatted.
  public Context context() {
    return guarded(transactions::planning);
  }

  public Status status() {
    return transactions
        .block()
        .map(block -> block.hasFailed ? Status.FAILED : Status.IN_TRANSACTION)
        .orElse(Status.IDLE);
  }

  /// Returns the size of the steps of long statements, and the listener for their progress.
  public Steps steps() {
    return environment.steps;
  }

  /// Cancels the running statement, if there is one.
  public void cancel() {
    environment.cancellation.cancel();
  }

  /// Rolls back any open transaction.
  @Override
  public void close() {
    List.copyOf(portals).forEach(Portal::close);
    transactions.block().ifPresent(Block::rollback);
  }

  private Portal open(Prepared statement, List<@Nullable Object> parameters) {
    admitted(statement.request);
    Portal portal = newPortal();
    try {
      StatementResult result = commands.execute(statement, parameters, portal);
      portal.setResult(
          new StatementResult(
              result.command(),
              result.fields(),
              max -> fetch(portal, result, max),
              result.count()));
      return portal;
    } catch (RuntimeException failed) {
      portal.close();
      throw failed;
    }
  }

  private List<@Nullable Object[]> fetch(Portal portal, StatementResult result, int max) {
    return guarded(
        () -> {
          if (portal.isClosed()) {
            throw SqlState.INVALID_CURSOR_NAME.error("the result has been closed");
          }
          return result.rows().next(max);
        });
  }

  private Request admitted(Request request) {
    if (status() == Status.FAILED
        && !(request instanceof Request.Recovery)
        && !(request instanceof Request.Empty)) {
      throw SqlState.IN_FAILED_SQL_TRANSACTION.error(
          "current transaction is aborted, commands ignored until end of transaction block");
    }
    return request;
  }

  private Portal newPortal() {
    return new Portal(environment, portals);
  }

  private <T> T statement(Supplier<T> work) {
    environment.statementTime = environment.now();
    if (transactions.block().isEmpty() && environment.statistics.takeChange()) {
      environment.catalogs.discardPlans();
    }
    try {
      return guarded(work);
    } finally {
      if (transactions.block().isEmpty()) {
        environment.settings.endTransaction();
      }
    }
  }

  /// Applies the timeout to some work, and fails the open transaction if the work fails.
  private <T> T guarded(Supplier<T> work) {
    try {
      return environment.cancellation.during(
          environment.settings.duration(Setting.STATEMENT_TIMEOUT), work);
    } catch (RuntimeException failed) {
      transactions.block().ifPresent(block -> block.hasFailed = true);
      throw switch (failed) {
        case MeridianException ofStore ->
            StoreErrors.translated(
                ofStore,
                transactions
                    .block()
                    .map(block -> block.state.catalog)
                    .orElse(environment.catalogs.cached()));
        // A snapshot has the definitions of its own time, so its stamps cannot be outdated.
        case Rerun _ ->
            new SqlError("XX001", "a table's stamp differs from its definition: run CHECK TABLE");
        default -> failed;
      };
    } finally {
      environment.sendNotices();
    }
  }
}
