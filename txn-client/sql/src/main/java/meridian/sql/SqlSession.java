package meridian.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.model.Isolation;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogIndex;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.h2.Engine;
import meridian.sql.h2.Routines;
import meridian.sql.h2.StatementStats;
import meridian.sql.stats.Statistics;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementText;
import meridian.sql.types.Type;
import org.h2.value.ValueNull;

/// Plans and executes the statements of one connection. Not thread-safe.
///
/// A statement runs in the user's open transaction, if there is one ([UserTransaction]), and
/// otherwise in its own ([AutocommitExecutor]).
public final class SqlSession implements AutoCloseable {
  /// The SQLSTATE with which [#requiringSchema] fails if the catalog has a different version.
  public static final String OTHER_SCHEMA = "55M01";

  private final Database kv;
  private final Engine engine;
  private final CatalogCache known;
  private final StatementPlanner planner;
  private final UserTransaction transaction;
  private final StatementDispatcher dispatcher;
  private final ControlStatements controls;
  private final StreamingQuery openQuery;
  private final TableMaintenance upkeep;
  private final LockSettings locking = new LockSettings();
  private final RoundTripReport roundTrips = new RoundTripReport();
  private Optional<List<Type.Member>> resultColumns = Optional.empty();
  private OptionalLong requiredSchema = OptionalLong.empty();
  private Runnable executionListener = () -> {};

  /// An operation on H2 that may be run more than once.
  @FunctionalInterface
  public interface Work<T> {
    T run() throws SQLException;
  }

  /// Work without a result.
  public interface Action {
    void run() throws SQLException;
  }

  /// The consumer of a streaming query, whose rows are fetched on demand.
  public interface Cursor {
    /// Called before the connection runs another statement. The cursor cannot fetch rows
    /// afterwards.
    void detach();
  }

  public SqlSession(Database database) throws SQLException {
    this(database, DatabaseId.DEFAULT);
  }

  public SqlSession(Database database, DatabaseId id) throws SQLException {
    // Require serializability: at a weaker level, commits would not validate table definition
    // versions, unique keys or foreign keys.
    this.kv =
        (database.options().isolation() == Isolation.SERIALIZABLE
                ? database
                : database.at(Isolation.STRICT_SERIALIZABLE))
            .withReservedKeys()
            .counting(roundTrips.counter());
    this.engine = new Engine();
    engine.placement().setRegions(kv::region, kv::firstRegion);
    engine.setAdvisoryLocks(new AdvisoryLocks(kv));
    this.known = new CatalogCache(kv, engine);
    engine.setOwnDatabase(known::isOwnName);
    this.transaction = new UserTransaction(kv, engine, known, locking);
    this.dispatcher = new StatementDispatcher(kv, engine, known, transaction, locking);
    this.controls = new ControlStatements(this, transaction, known, dispatcher, engine::warn);
    this.openQuery = new StreamingQuery(kv, engine, known);
    this.planner = new StatementPlanner(engine, known, transaction, openQuery);
    this.upkeep = new TableMaintenance(kv, engine);
    try {
      Catalog common = kv.read(ReadOptions.SESSION, tx -> CatalogIndex.read(tx, id, Extent.COMMON));
      engine.install(common.isDropped() ? id.emptyCatalog() : common);
      engine.setStatistics(new Statistics(database));
    } catch (MeridianException unreachable) {
      engine.close();
      throw SqlErrorTranslator.translated(unreachable, id.emptyCatalog());
    }
  }

  /// Returns H2's connection, which must not be used directly to run statements or end
  /// transactions.
  public Connection h2() {
    return engine.jdbc();
  }

  /// Returns the engine, for its settings. Statements and transactions must go through the session.
  public Engine engine() {
    return engine;
  }

  public LockSettings locking() {
    return locking;
  }

  public LargeChanges largeChanges() {
    return new LargeChanges(engine, transaction, locking, planner);
  }

  public Routines routines() {
    return engine.routines();
  }

  public AdvisoryLocks advisoryLocks() {
    return engine.advisoryLocks();
  }

  /// Returns the underlying key-value store.
  public Database database() {
    return kv;
  }

  /// Returns the SQL database that the session has opened.
  public DatabaseId databaseId() {
    return engine.databaseId();
  }

  /// Returns the table maintenance operations, which run outside transactions.
  public TableMaintenance upkeep() {
    return upkeep;
  }

  /// Refreshes and returns the catalog.
  public Catalog catalog() throws SQLException {
    refresh();
    return engine.catalog();
  }

  /// Passes the session's cached catalog to a listener, immediately and after each statement.
  public void reportCatalogTo(Consumer<Catalog> listener) {
    dispatcher.reportCatalogTo(listener);
  }

  /// The definitions that the last statement has used, without a request to the store. Of a large
  /// schema, it may lack all others.
  public Catalog knownCatalog() {
    return engine.catalog();
  }

  /// Loads all definitions, with the schema changes of other sessions.
  ///
  /// @return whether the catalog may have changed
  public boolean refresh() throws SQLException {
    if (routines().isNested()) {
      return false; // the running statement has all definitions, and checks their version
    }
    boolean wasPartial = planner.load(Extent.WHOLE);
    return transaction.refreshCatalog() || wasPartial;
  }

  /// Loads the changes of other sessions to the [#knownCatalog].
  public void refreshKnown() throws SQLException {
    if (!routines().isNested()) {
      transaction.refreshCatalog();
    }
  }

  /// Like [#refreshKnown], but needs no other region for a query or change of local tables.
  public void refreshFor(StatementText data) throws SQLException {
    planner.loadFor(data);
    if (holdsSnapshot() || !transaction.waits().during(() -> known.isCurrentFor(data))) {
      refreshKnown();
    }
  }

  /// Adds the relation with a name to the [#knownCatalog], and returns it.
  public Optional<Definition.Named> relation(List<String> name) throws SQLException {
    planner.load(StatementNeeds.ofName(name, searchPath()));
    return knownCatalog().named(searchPath().relation(name));
  }

  /// If the open transaction is READ ONLY and has a snapshot, lets its later queries stream from
  /// that snapshot, without the limits of a transaction.
  public void holdSnapshot() throws SQLException {
    refresh();
    transaction.holdSnapshot();
  }

  /// Returns the time of the open transaction's snapshot, and [holds][#holdSnapshot] it. Without
  /// such a snapshot, returns the current time.
  public Timestamp exportSnapshot() throws SQLException {
    holdSnapshot();
    try {
      return transaction.exportSnapshot();
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

  /// Begins a transaction on a snapshot that any session of the cluster has exported. After a
  /// failure, the caller must roll back.
  public void importSnapshot(Timestamp at, boolean isReadOnly) throws SQLException {
    transaction.beginAt(at, isReadOnly);
    holdSnapshot();
  }

  /// Returns the last value reserved from a sequence, as of the held snapshot if there is one.
  public Optional<Long> lastReserved(Definition.Sequence sequence) throws SQLException {
    return upkeep.lastReserved(
        sequence, transaction.heldSnapshot().map(Snapshot::reads).orElse(ReadOptions.STRICT));
  }

  /// Fails if a shard has lost the held snapshot; see [Snapshot#confirm].
  public void confirmSnapshot() throws SQLException {
    transaction.confirmSnapshot();
  }

  public boolean holdsSnapshot() {
    return transaction.heldSnapshot().isPresent();
  }

  // --- statements ---

  /// Parses and classifies a statement.
  public ClassifiedStatement plan(String sql) throws SQLException {
    return plan(StatementText.of(sql, profile()), number -> ValueNull.INSTANCE);
  }

  /// Plans a statement with its parameter values. H2 needs their types to accept an expression such
  /// as `round(?)`.
  public ClassifiedStatement plan(StatementText sql, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {
    return planner.plan(sql, parameters);
  }

  /// Resolves names in the [#knownCatalog].
  public SearchPath searchPath() {
    return engine.searchPath();
  }

  /// Sets `meridian.home`; empty for the tablespace that the coordinator's region leads.
  public void setHome(String tablespace) throws SQLException {
    engine.placement().setHome(existing(tablespace));
  }

  /// Sets the tablespace of new tables that name none; empty for `pg_default`.
  public void setDefaultTablespace(String tablespace) throws SQLException {
    engine.placement().setDefaultTablespace(existing(tablespace));
  }

  private String existing(String tablespace) throws SQLException {
    try {
      if (!tablespace.isEmpty()) {
        if (new Tablespaces(knownCatalog())
            .find(tablespace)
            .filter(one -> one.isReady())
            .isEmpty()) {
          refreshKnown();
        }
        new Tablespaces(knownCatalog()).number(tablespace);
      }
      return tablespace;
    } catch (SqlError unknown) {
      throw unknown.in("");
    }
  }

  public Profile profile() {
    return engine.environment().profile();
  }

  /// The columns of the last execution's result, unless only H2 knows them.
  public Optional<List<Type.Member>> resultColumns() {
    return resultColumns;
  }

  /// Makes the session fail once a created database takes the name by which it was opened.
  public void setOpenedAs(String name) throws SQLException {
    known.setOpenedAs(name);
  }

  /// Throws if the session must end, because it has lost its locks or its database's name.
  public void requireAlive() throws SQLException {
    known.requireName();
    advisoryLocks().requireAlive();
  }

  /// Refuses a name, given as its dotted parts, that is qualified with another database.
  public void requireLocal(List<String> name) throws SQLException {
    SqlError.checked("", () -> searchPath().searched(name));
  }

  /// Sets the consistency of queries outside a transaction, like SET READS.
  public void setReads(String level) throws SQLException {
    dispatcher.setReads(ReadsSetting.parse(level));
  }

  /// Sets what happens when a statement begins to run, which shows that its names are valid.
  public void onExecution(Runnable listener) {
    executionListener = listener;
  }

  /// Sets the timeout of [#execute] for statements that have none. The session does not stop H2
  /// when this timeout expires; the caller must cancel the statement.
  public void setDefaultTimeout(Duration timeout) {
    dispatcher.setDefaultTimeout(timeout);
  }

  /// Returns whether a plan is still valid for the session's catalog.
  public boolean isCurrent(ClassifiedStatement plan) {
    if (!transaction.isOpen()) {
      engine.adoptStatistics();
    }
    return engine.isCurrent(plan);
  }

  /// Runs a statement only at the given catalog version. At any other, it fails with
  /// [#OTHER_SCHEMA] and changes nothing.
  public <T> T requiringSchema(long version, Work<T> statement) throws SQLException {
    requiredSchema = OptionalLong.of(version);
    try {
      return statement.run();
    } finally {
      requiredSchema = OptionalLong.empty();
    }
  }

  /// Prepares the engine for one execution by H2. Call it from the work passed to [#execute] or
  /// [#stream].
  ///
  /// @param parameters the values, numbered as in the user's statement
  /// @return the plan for this run's catalog, which may be newer than that of `plan`
  public ClassifiedStatement willExecute(
      ClassifiedStatement plan, IntFunction<org.h2.value.Value> parameters) throws SQLException {
    if (requiredSchema.isPresent() && requiredSchema.getAsLong() != engine.catalog().version()) {
      throw new SQLException("the schema has changed", OTHER_SCHEMA);
    }
    ClassifiedStatement current =
        engine.isCurrent(plan) && plan.fits(parameters)
            ? plan
            : engine.plan(plan.text(), parameters);
    engine.willExecute(current, parameters);
    resultColumns = current.translation().columns();
    return current;
  }

  /// Ends a cancelled statement's wait for the store, after a grace period. A commit then reports
  /// an unknown outcome. Another thread must call this repeatedly until the statement has ended.
  public void abandonWaits() {
    transaction.waits().abandon();
  }

  /// Runs a statement in the open transaction, or in one of its own.
  ///
  /// @param work executes the statement in H2; may be called several times
  public <T> T execute(ClassifiedStatement plan, Work<T> work) throws SQLException {
    return execute(plan, Duration.ZERO, work);
  }

  /// Runs a statement with a timeout that may be longer than the connection's.
  public <T> T execute(ClassifiedStatement plan, Duration timeout, Work<T> work)
      throws SQLException {
    executionListener.run();
    openQuery.displace();
    roundTrips.beginStatement();
    return dispatcher.execute(plan, timeout, work);
  }

  /// Translates an error thrown by an H2 result set, unwrapping the store error that caused it, if
  /// any.
  public SQLException translated(SQLException error) {
    return SqlErrorTranslator.store(error)
        .map(known::translated)
        .orElseGet(() -> SqlErrorTranslator.explained(error));
  }

  /// Returns whether a statement can be streamed from a snapshot, without a size limit. Only
  /// queries outside a transaction can, and those after [#holdSnapshot].
  public boolean canStream(ClassifiedStatement plan) {
    return plan.kind() == Kind.QUERY
        && (holdsSnapshot() ? plan.asOf().isEmpty() : !transaction.isOpen() && isAutoCommit());
  }

  /// Starts a query whose rows are fetched on demand, until another statement runs or its owner
  /// ends it.
  public <T> T stream(Cursor owner, ClassifiedStatement plan, Work<T> work) throws SQLException {
    executionListener.run();
    openQuery.displace();
    dispatcher.resetCost();
    advisoryLocks().requireAlive();
    return openQuery.open(owner, plan.asOf(), transaction.heldSnapshot(), work);
  }

  /// Closes the owner's streaming query, if it is still open.
  public void endStream(Cursor owner) {
    openQuery.close(owner);
  }

  /// Executes a statement that H2 does not handle, such as COMMIT or GRANT.
  ///
  /// @return an H2 query that yields the statement's result rows, if it has any
  public Optional<String> control(ClassifiedStatement plan) throws SQLException {
    executionListener.run();
    dispatcher.resetCost();
    try {
      return controls.run(plan);
    } catch (SqlError invalid) { // in a name
      throw invalid.in("");
    } catch (MeridianException failed) {
      throw SqlErrorTranslator.translated(failed, engine.catalog());
    }
  }

  /// PostgreSQL's `setval`.
  ///
  /// @param isCalled whether the sequence continues after the value, rather than with it
  public void setSequence(List<String> name, long value, boolean isCalled) throws SQLException {
    controls.setSequence(name, value, isCalled);
  }

  /// Returns the execution statistics of the last statement.
  public StatementStats cost() {
    return dispatcher.cost();
  }

  /// Returns how many wide-area round trips the session has waited for so far.
  public long wideAreaRoundTrips() {
    return roundTrips.counter().total();
  }

  /// Returns the line that EXPLAIN adds to H2's plan: how the statement reads the store or, with
  /// ANALYZE, the requests that it made.
  public String explained(ClassifiedStatement plan) throws SQLException {
    return controls.explained(plan, roundTrips);
  }

  // --- explicit transactions ---

  public void begin() throws SQLException {
    transaction.begin();
  }

  public void beginReadOnly() throws SQLException {
    transaction.beginReadOnly();
  }

  /// Prepares to run the open transaction again. Call this before its first statement.
  public TransactionReplay replay() {
    return new TransactionReplay(engine, transaction);
  }

  public void commit() throws SQLException {
    try {
      transaction.commit();
    } finally {
      locking.endTransaction();
      advisoryLocks().keepTransactionHolds(0);
    }
  }

  /// Commits the open transaction, but keeps its advisory locks until [#commit] or [#rollback].
  public void commitSoFar() throws SQLException {
    transaction.commit();
  }

  public void rollback() throws SQLException {
    try {
      transaction.rollback();
    } finally {
      locking.endTransaction();
      advisoryLocks().keepTransactionHolds(0);
    }
  }

  /// Returns whether a statement would run in an explicit transaction instead of autocommitting.
  public boolean isInTransaction() {
    return transaction.isOpen() || !isAutoCommit();
  }

  public void savepoint(String name) throws SQLException {
    transaction.setSavepoint(name);
  }

  public void rollbackTo(String name) throws SQLException {
    transaction.rollbackTo(name);
  }

  /// Releases a savepoint and all later ones.
  public void releaseSavepoint(String name) throws SQLException {
    transaction.release(name);
  }

  public void setAutoCommit(boolean on) throws SQLException {
    if (on && !isAutoCommit()) {
      commit();
    }
    transaction.setAutoCommit(on);
  }

  /// Hints that subsequent transactions only read, so that they use a snapshot and do not conflict.
  public void setReadOnly(boolean on) {
    transaction.setReadOnlyHint(on);
  }

  public boolean isReadOnly() {
    return transaction.hasReadOnlyHint();
  }

  public boolean isAutoCommit() {
    return transaction.isAutoCommit();
  }

  /// Returns the remaining lifetime of the open transaction, or empty if none is open.
  public Optional<Duration> timeLeft() {
    return transaction.timeLeft();
  }

  // --- support for tools ---

  /// Runs a statement whose changes to some tables do not cascade, and leave the checks of foreign
  /// keys to the commit.
  public <T> T withoutForeignKeys(Set<Long> tables, Work<T> statement) throws SQLException {
    engine.setUncheckedTables(tables);
    try {
      return statement.run();
    } finally {
      engine.setUncheckedTables(Set.of());
    }
  }

  public ToolNotes notes() {
    return new ToolNotes(kv, transaction, known);
  }

  /// Whether the store answers, and the session can still use it.
  public boolean isReachable(Duration within) {
    try {
      return !advisoryLocks().isLost()
          && kv.<Boolean, RuntimeException>read(
              ReadOptions.NEAREST.within(within), tx -> databaseId().version(tx) >= 0);
    } catch (MeridianException no) {
      return false;
    }
  }

  @Override
  public void close() throws SQLException {
    try {
      openQuery.close();
      transaction.close();
    } catch (MeridianException endsByItsDeadline) {
      // The open transaction expires without writing anything.
    } finally {
      advisoryLocks().close();
      engine.close();
    }
  }
}
