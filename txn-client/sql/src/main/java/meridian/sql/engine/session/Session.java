package meridian.sql.engine.session;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.coordination.Notification;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Peers;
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
  /// The `statement_timeout` of a gateway, unless a session chooses another.
  public static final Duration GATEWAY_TIMEOUT = Duration.ofMinutes(1);

  /// What the session's owner supplies.
  ///
  /// @param memory gives each run of a statement its memory
  public record Options(
      DatabaseId database,
      String databaseName,
      String user,
      int processId,
      InstantSource clock,
      Sleeper sleeper,
      Supplier<Memory> memory,
      Quota quota,
      Consumer<Notice> notices) {}

  /// Lets time pass on the session's clock, for `pg_sleep`. A cancellation interrupts it.
  public interface Sleeper {
    void sleep(Duration time) throws InterruptedException;
  }

  /// A message that is not an error, with a severity such as `WARNING`.
  public record Notice(String severity, SqlError message) {}

  /// The state of the session's transaction.
  public enum Status {
    /// There is no transaction, or an implicit one.
    IDLE,
    IN_TRANSACTION,
    /// A statement has failed, and only a rollback is accepted.
    FAILED
  }

  private final Environment environment;
  private final Transactions transactions;
  private final PreparedStatements statements;
  private final Commands commands;
  private final StatementBatch batch;
  private final Guard guard;
  private final Preparer preparer;
  private final Set<Portal> portals = new LinkedHashSet<>();

  public Session(Database connection, Options options) {
    this.environment = new Environment(connection, options);
    this.transactions = new Transactions(environment);
    this.statements = new PreparedStatements(options.quota());
    this.commands = new Commands(environment, transactions, statements, this::newPortal);
    this.batch = new StatementBatch(environment, transactions);
    this.guard = new Guard(environment, transactions, batch);
    this.preparer = new Preparer(guard, commands, this::newPortal);
  }

  /// Applies the parameters of a startup message, as the values that RESET returns to.
  ///
  /// @param defaults the owner's values of settings, which ALTER DATABASE, ALTER ROLE and the
  ///   parameters can override
  public void configure(Map<String, String> defaults, Map<String, String> parameters) {
    guard.run(
        () -> {
          defaults.forEach(
              (name, value) ->
                  environment.settings.setDefault(
                      Setting.of(Ascii.toLowerCase(name)).orElseThrow(), value));
          new DefaultSettings(environment).load();
          environment.settings.configure(parameters);
        });
  }

  /// Returns the settings of which a client is told each change.
  public Map<String, String> reportedSettings() {
    return environment.settings.reported();
  }

  /// Removes and returns the notifications that have arrived. There are none within a transaction.
  ///
  /// @throws SqlError if some were lost, after which the session must end
  public List<Notification> takeNotifications() {
    return transactions.block().isPresent() ? List.of() : environment.listener.take();
  }

  /// Sets an action that runs on another thread when [#takeNotifications] or [#requireAlive] has
  /// news.
  public void onNews(Runnable action) {
    environment.listener.onArrival(action);
    environment.locks.onLoss(action);
  }

  /// Throws if the session must end, because it has lost its advisory locks or its database's name.
  public void requireAlive() {
    environment.requireAlive();
  }

  /// @param name in lower case
  public Optional<String> setting(String name) {
    return environment.settings.find(name);
  }

  public ClientEncoding encoding() {
    return environment.settings.encoding();
  }

  /// Returns the value of a setting that is a time, which is zero for none.
  public Duration timeSetting(String name) {
    return Setting.of(name).map(environment.settings::duration).orElse(Duration.ZERO);
  }

  /// Limits each statement like `statement_timeout`; the shorter of the two applies.
  ///
  /// @param timeout zero for none
  public void setClientTimeout(Duration timeout) {
    environment.clientTimeout = timeout;
  }

  /// Takes a parameter for a text if its type cannot be inferred, as in `$1 IS NULL`. That suits a
  /// client that sends its strings without a type.
  public void assumeText() {
    environment.settings.assumesText = true;
  }

  /// Lets statements see and cancel other sessions.
  public void setPeers(Peers peers) {
    environment.peers = peers;
  }

  /// Sends the client a warning with the running statement's result.
  public void warn(String message) {
    environment.warn(message);
  }

  /// Counts the round trips to other regions that the session has waited for.
  public long wideAreaRoundTrips() {
    return environment.roundTrips.counter().total();
  }

  /// Runs one statement that has no parameters.
  public Portal execute(String sql) {
    return execute(preparer.prepare(preparer.single(sql), List.of(), false), List.of());
  }

  /// @param parameters a value of each of the statement's [types][Prepared#parameterTypes]
  public Portal execute(Prepared statement, List<@Nullable Object> parameters) {
    Portal portal = newPortal(new Portal.Binding(statement, Arguments.of(parameters), List.of()));
    start(portal);
    return portal;
  }

  /// Parses one statement, and fixes the types of its parameters and of its result.
  ///
  /// @param parameterTypes those that the client declares; `unknown` leaves one open
  public Prepared prepare(String sql, List<Type<?>> parameterTypes) {
    Prepared statement = preparer.prepare(preparer.single(sql), parameterTypes, true);
    preparer.describe(statement, true);
    return statement;
  }

  /// Creates a portal among the [#cursors], and checks its arguments.
  ///
  /// @param isHeld whether it outlives its transaction
  public Portal bind(String name, Portal.Binding binding, boolean isHeld) {
    Prepared statement = binding.statement();
    guard.statement(
        () -> {
          boolean isData = guard.admitted(statement.request) instanceof Request.Data;
          if (!statement.parameterTypes().isEmpty()) {
            var _ =
                transactions.bind(
                    context ->
                        binding
                            .arguments()
                            .as(
                                isData
                                    ? statement.plan(context).parameterTypes()
                                    : statement.parameterTypes(),
                                context));
          }
          cursors().add(name, newPortal(binding), isHeld, true);
        });
    return cursors().get(name);
  }

  /// Runs the statement of a portal, and closes the portal if that fails.
  public void start(Portal portal) {
    start(portal, Sequel.NONE);
  }

  /// Like [#start(Portal)], for a statement that may be repeated at once with other arguments.
  public void start(Portal portal, Sequel sequel) {
    Prepared statement = portal.binding().statement();
    try {
      guard.statement(
          () -> {
            guard.admitted(statement.request);
            portal.hasStarted = true;
            portal.time = environment.statementTime;
            StatementResult result =
                batch.execute(
                    portal,
                    sequel,
                    () -> commands.execute(statement, portal.binding().arguments(), portal));
            if (statement.request instanceof Request.Data) {
              statement.fixFields(result.fields());
            }
            portal.setResult(
                new StatementResult(
                    result.command(),
                    result.fields(),
                    max -> fetch(portal, result, max),
                    result.count()));
          });
    } catch (RuntimeException failed) {
      portal.close();
      throw failed;
    }
  }

  /// Passes data to a COPY FROM STDIN.
  public void write(CopyIn copy, byte[] data) {
    guard.run(() -> copy.write(data));
  }

  /// Ends the data of a COPY FROM STDIN, and gives its portal the result.
  public void finish(CopyIn copy) {
    guard.statement(copy::finish);
  }

  /// Makes the next statement a part of an implicit transaction, unless BEGIN has started an
  /// explicit one. [#endImplicit] must follow the last statement.
  public void joinImplicit(Prepared next, boolean isLast) {
    if (!isLast) {
      environment.statementTime = environment.now();
      guard.run(transactions::beginImplicit);
    } else if (!(next.request instanceof Request.Begin || next.request instanceof Request.End)) {
      transactions.bypassUnusedBlock();
    }
  }

  /// Whether [#endImplicit] will have to wait for the store.
  public boolean hasImplicitWork() {
    return transactions.hasImplicitWork();
  }

  /// Commits the implicit transaction, and closes its portals.
  public void endImplicit() {
    try (Portal scratch = newPortal(Portal.Binding.NONE)) {
      if (transactions.block().isEmpty()) {
        transactions.endImplicit(scratch); // It cannot fail, and needs no timer.
      } else if (!transactions.isExplicit()) {
        guard.statement(
            () -> {
              batch.requireAnswered();
              transactions.endImplicit(scratch);
            });
      }
    }
  }

  /// Starts the timeout of a statement that takes several calls, such as one whose rows are sent to
  /// a client. A cancellation between these calls then counts too.
  public void beginStatement() {
    var _ = environment.cancellation.begin(environment.timeout());
  }

  /// Gives the next statement of a script the whole timeout, unless the script has been canceled.
  public void nextStatement() {
    cursors().endStatement(false);
    guard.run(() -> environment.cancellation.renew(environment.timeout()));
  }

  public void endStatement() {
    cursors().endStatement(false);
    environment.cancellation.end();
  }

  /// Aborts the transaction after an error that the session has not seen itself.
  public void fail() {
    cursors().endStatement(true);
    guard.fail();
  }

  /// Declares that the executions which a [Sequel] has promised will not all follow. If they have
  /// run already, the next statement fails, so that their changes cannot commit.
  public void abandonSequel() {
    batch.abandon();
  }

  public PreparedStatements statements() {
    return statements;
  }

  /// Returns the size of the steps of a large change, and the listener for their progress.
  public Steps steps() {
    return environment.steps;
  }

  public Preparer preparer() {
    return preparer;
  }

  public Cursors cursors() {
    return transactions.cursors;
  }

  /// Returns the context in which the client's values are parsed and formatted.
  public Context context() {
    return guard.get(transactions::planning);
  }

  /// Returns the latest committed definitions that the session has loaded.
  public Catalog knownCatalog() {
    return environment.catalogs.cached();
  }

  /// Returns all current definitions. An open transaction reads them, so its commit validates them.
  public Catalog catalog() {
    return guard.get(
        () -> {
          transactions.block().ifPresentOrElse(Block::readCatalog, environment.catalogs::refresh);
          return transactions.bind(Catalogs::requireWhole);
        });
  }

  public Status status() {
    return transactions.status();
  }

  /// Cancels the running statement, if there is one.
  public void cancel() {
    environment.cancellation.cancel();
  }

  /// Like [#cancel()], with another error.
  public void cancel(Supplier<SqlError> why) {
    environment.cancellation.cancel(why);
  }

  /// Whether a statement is still running although it has been canceled or has timed out. Any
  /// thread may ask.
  public boolean isCanceled() {
    return environment.cancellation.isCanceled();
  }

  /// Rolls back any open transaction.
  @Override
  public void close() {
    environment.cancellation.end();
    List.copyOf(portals).forEach(Portal::close);
    statements.clear();
    batch.clear();
    try {
      transactions.rollback();
    } finally {
      environment.cancellation.close();
      environment.close();
    }
  }

  private List<@Nullable Object[]> fetch(Portal portal, StatementResult result, int max) {
    return guard.get(
        () -> {
          guard.admitted(portal.binding().statement().request);
          if (portal.isClosed()) {
            throw SqlState.INVALID_CURSOR_NAME.error("the result has been closed");
          }
          if (!portal.hasCommitted) {
            environment.cancellation.check();
          }
          return result.rows().next(max);
        });
  }

  private Portal newPortal(Portal.Binding binding) {
    return new Portal(environment, portals, binding);
  }
}
