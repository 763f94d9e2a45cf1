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
import meridian.client.MeridianException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.coordination.Notification;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.Rerun;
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
  /// What the session's owner supplies.
  ///
  /// @param memory gives each run of a statement its memory
  public record Options(
      DatabaseId database,
      String databaseName,
      String user,
      int processId,
      InstantSource clock,
      Supplier<Memory> memory,
      Quota quota,
      Consumer<Notice> notices) {}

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
  private final InsertBatch inserts;
  private final Set<Portal> portals = new LinkedHashSet<>();

  public Session(Database connection, Options options) {
    this.environment = new Environment(connection, options);
    this.transactions = new Transactions(environment);
    this.statements = new PreparedStatements(options.quota());
    this.commands = new Commands(environment, transactions, statements, this::newPortal);
    this.inserts = new InsertBatch(environment, transactions);
  }

  /// Applies the parameters of a startup message, as the values that RESET returns to.
  ///
  /// @param defaults the owner's values of settings, which ALTER DATABASE, ALTER ROLE and the
  ///   parameters can override
  public void configure(Map<String, String> defaults, Map<String, String> parameters) {
    guarded(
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
    return execute(prepare(single(sql), List.of(), false), List.of());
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
    Prepared statement = prepare(single(sql), parameterTypes, true);
    describe(statement, true);
    return statement;
  }

  /// Parses a statement of a script.
  ///
  /// @param resolves whether to [#resolve] it too
  public Prepared prepare(Source source, List<Type<?>> parameterTypes, boolean resolves) {
    Prepared statement =
        guarded(
            () -> {
              boolean isStandard = environment.settings.isOn(Setting.STANDARD_STRINGS);
              String text = isStandard ? source.text() : source.withEscapeStrings();
              return new Prepared(RequestParser.parse(text), parameterTypes, source);
            });
    if (resolves) {
      resolve(statement);
    }
    return statement;
  }

  /// Returns the one statement of a text.
  public Source single(String sql) {
    return guarded(
        () -> {
          List<Source> all = Source.split(sql);
          if (all.size() > 1) {
            throw SqlState.SYNTAX_ERROR.error(
                "cannot insert multiple commands into a prepared statement");
          }
          return all.getFirst();
        });
  }

  /// Resolves the names in a statement, and infers its types. That usually needs no round trip, so
  /// the types may be outdated until the statement is described or runs.
  public void resolve(Prepared statement) {
    statement(
        () -> {
          if (admitted(statement.request) instanceof Request.Data) {
            var _ = transactions.bind(statement::plan);
          } else {
            commands.describe(statement);
          }
        });
  }

  /// Fixes the columns of a statement's result under the current definitions, for a client that
  /// will rely on them.
  ///
  /// @param includesParameters whether the client asks about the statement itself, rather than a
  ///   portal. It is then told the types of the parameters too, and any new columns.
  public void describe(Prepared statement, boolean includesParameters) {
    statement(
        () -> {
          if (!(admitted(statement.request) instanceof Request.Data)) {
            commands.describe(statement);
            return;
          }
          try (Portal scratch = newPortal(Portal.Binding.NONE)) {
            Runnable planning = () -> transactions.currentPlan(statement::plan, scratch);
            if (includesParameters) {
              statement.refixFields(planning);
              statement.describe(statement.fields(), statement.parameterTypes());
            } else {
              planning.run();
              statement.fixFields(statement.fields());
            }
          }
        });
  }

  /// Finds the types that a client declares for parameters. The oid 0 leaves one open.
  public List<Type<?>> types(List<Integer> oids) {
    return guarded(() -> DeclaredTypes.of(oids, transactions));
  }

  /// Creates a portal among the [#cursors], and checks its arguments.
  ///
  /// @param isHeld whether it outlives its transaction
  public Portal bind(String name, Portal.Binding binding, boolean isHeld) {
    Prepared statement = binding.statement();
    statement(
        () -> {
          boolean isData = admitted(statement.request) instanceof Request.Data;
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
    Prepared statement = portal.binding().statement();
    try {
      statement(
          () -> {
            admitted(statement.request);
            portal.hasStarted = true;
            portal.time = environment.statementTime;
            StatementResult result =
                inserts.execute(
                    portal,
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
    guarded(() -> copy.write(data));
  }

  /// Ends the data of a COPY FROM STDIN, and gives its portal the result.
  public void finish(CopyIn copy) {
    statement(copy::finish);
  }

  /// Makes the next statement a part of an implicit transaction, unless BEGIN has started an
  /// explicit one. [#endImplicit] must follow the last statement.
  public void joinImplicit(Prepared next, boolean isLast) {
    if (!isLast) {
      environment.statementTime = environment.now();
      guarded(transactions::beginImplicit);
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
        statement(() -> transactions.endImplicit(scratch));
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
    guarded(() -> environment.cancellation.renew(environment.timeout()));
  }

  public void endStatement() {
    cursors().endStatement(false);
    environment.cancellation.end();
  }

  /// Aborts the transaction after an error that the session has not seen itself.
  public void fail() {
    cursors().endStatement(true);
    transactions.fail();
  }

  public PreparedStatements statements() {
    return statements;
  }

  /// Returns the size of the steps of a large change, and the listener for their progress.
  public Steps steps() {
    return environment.steps;
  }

  public InsertBatch inserts() {
    return inserts;
  }

  public Cursors cursors() {
    return transactions.cursors;
  }

  /// Returns the context in which the client's values are parsed and formatted.
  public Context context() {
    return guarded(transactions::planning);
  }

  /// Returns the latest committed definitions that the session has loaded.
  public Catalog knownCatalog() {
    return environment.catalogs.cached();
  }

  /// Returns all current definitions. An open transaction reads them, so its commit validates them.
  public Catalog catalog() {
    return guarded(
        () -> {
          transactions.block().ifPresentOrElse(Block::readCatalog, environment.catalogs::refresh);
          return transactions.bind(Catalogs::requireWhole);
        });
  }

  public Status status() {
    if (!transactions.isExplicit()) {
      return Status.IDLE;
    }
    return transactions.block().orElseThrow().hasFailed ? Status.FAILED : Status.IN_TRANSACTION;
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
    try {
      transactions.rollback();
    } finally {
      environment.close();
    }
  }

  private List<@Nullable Object[]> fetch(Portal portal, StatementResult result, int max) {
    return guarded(
        () -> {
          admitted(portal.binding().statement().request);
          if (portal.isClosed()) {
            throw SqlState.INVALID_CURSOR_NAME.error("the result has been closed");
          }
          if (!portal.hasCommitted) {
            environment.cancellation.check();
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

  private Portal newPortal(Portal.Binding binding) {
    return new Portal(environment, portals, binding);
  }

  private void statement(Runnable work) {
    environment.statementTime = environment.now();
    if (transactions.block().isEmpty() && environment.statistics.takeChange()) {
      environment.catalogs.discardPlans();
    }
    try {
      guarded(work);
    } finally {
      if (transactions.block().isEmpty()) {
        environment.endTransaction();
      }
    }
  }

  private void guarded(Runnable work) {
    guarded(
        () -> {
          work.run();
          return true;
        });
  }

  /// Applies the timeout to some work, and fails the open transaction if the work fails.
  private <T> T guarded(Supplier<T> work) {
    try {
      return environment.cancellation.during(environment.timeout(), work);
    } catch (RuntimeException failed) {
      RuntimeException reported = transactions.reported(translated(failed));
      transactions.fail();
      throw reported;
    } finally {
      environment.sendNotices();
    }
  }

  private RuntimeException translated(RuntimeException failure) {
    return switch (failure) {
      case MeridianException ofStore ->
          StoreErrors.translated(
              ofStore,
              transactions
                  .block()
                  .map(block -> block.state.catalog)
                  .orElse(environment.catalogs.cached()));
      case SqlError invalid -> NameSuggestions.with(invalid, knownCatalog());
      // A snapshot has the definitions of its own time, so its stamps cannot be outdated.
      case Rerun _ ->
          new SqlError("XX001", "a table's stamp differs from its definition: run CHECK TABLE");
      default -> failure;
    };
  }
}
