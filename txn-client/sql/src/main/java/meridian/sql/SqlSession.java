package meridian.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.model.Isolation;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Keys;
import meridian.sql.dialect.Grant;
import meridian.sql.dialect.Restart;
import meridian.sql.dialect.Words;
import meridian.sql.h2.Cost;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastNumbers;
import meridian.sql.h2.ParameterTypes;
import meridian.sql.h2.Plan;
import meridian.sql.h2.Plan.Kind;
import org.h2.util.TimeZoneProvider;
import org.h2.value.ValueNull;

/// One connection's statements. For one thread at a time.
///
/// Each runs in the transaction that its user has begun, if one is open ([UserTransaction]), and
/// else in one of its own ([SingleStatement]).
public final class SqlSession implements AutoCloseable {
  /// The SQLSTATE of [#requiringSchema].
  public static final String OTHER_SCHEMA = "55M01";

  private final Database kv;
  private final Engine engine;
  private final KnownDefinitions known;
  private final StatementRunner runner;
  private final UserTransaction transaction;
  private final SingleStatement single;
  private final OpenQuery openQuery;
  private final Upkeep upkeep;
  private Cost cost = new Cost();
  private Duration defaultTimeout = Duration.ZERO;
  private OptionalLong requiredSchema = OptionalLong.empty();
  private Consumer<Catalog> catalogListener = any -> {};

  /// Work with H2, which can be done again.
  @FunctionalInterface
  public interface Work<T> {
    T run() throws SQLException;
  }

  /// The reader of a query whose rows are read as they are asked for.
  public interface Cursor {
    /// The last chance to read: the connection is about to run another statement.
    void detach();
  }

  public SqlSession(Database database) throws SQLException {
    // Below serializable, no commit would validate stamps, unique keys or foreign keys.
    this.kv =
        database.options().isolation() == Isolation.SERIALIZABLE
            ? database
            : database.at(Isolation.STRICT_SERIALIZABLE);
    this.engine = new Engine();
    this.known = new KnownDefinitions(kv, engine);
    this.runner = new StatementRunner(kv, engine, known);
    this.transaction = new UserTransaction(kv, engine, known);
    this.single = new SingleStatement(kv, engine, known, runner);
    this.openQuery = new OpenQuery(kv, engine, known);
    this.upkeep = new Upkeep(kv, engine);
    try {
      engine.install(kv.read(ReadOptions.SESSION, Catalog::read));
    } catch (MeridianException unreachable) {
      engine.close();
      throw Errors.translated(unreachable);
    }
  }

  /// H2's own connection: for everything but what runs a statement or ends a transaction.
  public Connection h2() {
    return engine.jdbc();
  }

  /// The store below.
  public Database database() {
    return kv;
  }

  /// What looks after tables without a transaction.
  public Upkeep upkeep() {
    return upkeep;
  }

  /// The definitions that there are now.
  public Catalog catalog() throws SQLException {
    refresh();
    return engine.catalog();
  }

  /// Reports the definitions that this session knows: now, and after each statement.
  public void reportCatalogTo(Consumer<Catalog> listener) {
    catalogListener = listener;
    listener.accept(engine.catalog());
  }

  /// The definitions that the last statement has used, without a request to the store.
  public Catalog knownCatalog() {
    return engine.catalog();
  }

  /// Learns what others have defined.
  ///
  /// @return whether that was anything
  public boolean refresh() throws SQLException {
    return known.refresh(transaction.open());
  }

  // --- statements ---

  /// Finds out what a statement is.
  public Plan plan(String sql) throws SQLException {
    return plan(sql, number -> ValueNull.INSTANCE);
  }

  /// The same with the values of its parameters, without whose types H2 refuses `round(?)`.
  public Plan plan(String sql, IntFunction<org.h2.value.Value> parameters) throws SQLException {
    try {
      return planWithNewest(sql, parameters);
    } catch (StackOverflowError deep) {
      throw Errors.tooDeep();
    } catch (OutOfMemoryError full) { // H2 evaluates constants while it plans
      throw Errors.outOfMemory(full);
    } catch (ArithmeticException overflow) {
      throw new SQLException("a number is out of range", "22003", overflow);
    }
  }

  private Plan planWithNewest(String sql, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {
    try {
      return engine.plan(sql, parameters);
    } catch (SQLException wrong) {
      // It may speak of something that another connection has made.
      if (isAboutSyntax(wrong) || !refresh()) {
        throw Suggestions.with(Errors.explained(wrong), engine.catalog());
      }
      try {
        return engine.plan(sql, parameters);
      } catch (SQLException stillWrong) {
        throw Suggestions.with(Errors.explained(stillWrong), engine.catalog());
      }
    }
  }

  private static boolean isAboutSyntax(SQLException error) {
    return error.getSQLState() != null && error.getSQLState().startsWith("4260");
  }

  /// H2's names of the types that can be inferred for a plan's parameters, by their numbers.
  public Map<Integer, String> parameterTypes(Plan plan) throws SQLException {
    return ParameterTypes.of(engine, plan);
  }

  /// Follows PostgreSQL where the JDBC driver keeps H2's defaults.
  public void usePostgresDefaults(Class<?> textCast) throws SQLException {
    engine.usePostgresDefaults(textCast);
  }

  /// Like SET TIME ZONE, for a zone with its own rules.
  public void setTimeZone(TimeZoneProvider zone) {
    engine.setTimeZone(zone);
  }

  /// Sets the timeout of [#execute] for statements that have none, for a caller that cancels them
  /// itself.
  public void setDefaultTimeout(Duration timeout) {
    defaultTimeout = timeout;
    transaction.setStoreTimeout(storeTimeout(timeout));
  }

  /// A statement's timeout raises the connection's, up to the lifetime of a transaction.
  private Duration storeTimeout(Duration timeout) {
    return timeout.compareTo(kv.options().timeout()) <= 0
        ? kv.options().timeout()
        : Duration.ofMillis(Math.min(timeout.toMillis(), Limits.TXN_MILLIS_MAX));
  }

  /// Makes statements compute their constants again.
  public void invalidatePlans() {
    engine.invalidatePlans();
  }

  /// Whether a plan still fits the definitions that there are.
  public boolean isCurrent(Plan plan) {
    return engine.isCurrent(plan);
  }

  /// Runs a statement that fails with [#OTHER_SCHEMA], and changes nothing, if it would use another
  /// version of the definitions.
  public <T> T requiringSchema(long version, Work<T> statement) throws SQLException {
    requiredSchema = OptionalLong.of(version);
    try {
      return statement.run();
    } finally {
      requiredSchema = OptionalLong.empty();
    }
  }

  /// Readies the engine for one execution by H2, within the work of [#execute] or [#stream].
  ///
  /// @param parameters the values, by the user's numbers
  /// @return the plan for the definitions of this run, which may be newer than the given one's
  public Plan willExecute(Plan plan, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {
    if (requiredSchema.isPresent() && requiredSchema.getAsLong() != engine.catalog().version()) {
      throw new SQLException("the schema has changed", OTHER_SCHEMA);
    }
    Plan current = isCurrent(plan) ? plan : engine.plan(plan.sql(), parameters);
    engine.willExecute(current, parameters);
    return current;
  }

  /// Fails if the result of the last execution must not be used.
  public void didExecute() throws SQLException {
    engine.didExecute();
  }

  /// How many rows the last execution has inserted.
  public long rowsAdded() {
    return engine.rowsAdded();
  }

  /// Ends what H2 is computing. For any thread.
  public void cancel() {
    engine.cancel();
  }

  /// Withdraws a [#cancel] that came too late for its statement.
  public void clearCancellation() {
    engine.clearCancellation();
  }

  /// Runs a statement in the open transaction, or in one of its own.
  ///
  /// @param work has H2 run it, perhaps several times
  public <T> T execute(Plan plan, Work<T> work) throws SQLException {
    return execute(plan, Duration.ZERO, work);
  }

  /// The same with a timeout that may be longer than the connection's.
  public <T> T execute(Plan plan, Duration timeout, Work<T> work) throws SQLException {
    openQuery.displace();
    cost = new Cost();
    if (plan.kind() == Kind.SETTING) {
      return work.run();
    }
    Work<T> repeatable = repeatable(work);
    try {
      return run(plan, timeout, repeatable);
    } catch (SQLException failed) {
      // The grants of a replaced table have left its old keys, which this session may still use.
      if (!"42501".equals(failed.getSQLState()) || !refresh()) {
        throw failed;
      }
      return run(plan, timeout, repeatable);
    }
  }

  /// Starts each run of a statement or a batch from the same state of the session.
  private <T> Work<T> repeatable(Work<T> work) {
    var numbers = new LastNumbers(engine);
    return () -> {
      numbers.restore();
      if (transaction.isOpen()) {
        return work.run();
      }
      engine.time().begin(); // a batch is one transaction too
      try {
        return work.run();
      } finally {
        engine.time().end();
      }
    };
  }

  private <T> T run(Plan plan, Duration timeout, Work<T> work) throws SQLException {
    try {
      Optional<Transaction> open = transaction.forStatement();
      return open.isPresent()
          ? runWithin(open.get(), plan, work)
          : runAlone(plan, timeout.isZero() ? defaultTimeout : timeout, work);
    } catch (MeridianException failed) {
      throw transaction.translated(failed);
    } finally {
      catalogListener.accept(engine.catalog());
    }
  }

  /// A statement that outlasts its transaction would do so again, so it must not ask for a retry.
  /// The driver repeats a query that exceeds a limit on a snapshot.
  private <T> T runAlone(Plan plan, Duration timeout, Work<T> work) throws SQLException {
    try {
      return single(timeout).run(plan, work, cost);
    } catch (SingleStatement.Overrun late) {
      boolean hasTimeLeft =
          timeout.toMillis() > Limits.TXN_MILLIS_MAX
              || (timeout.isZero() && plan.kind() == Kind.QUERY);
      throw hasTimeLeft ? late : transaction.translated(late.deadline);
    }
  }

  private SingleStatement single(Duration timeout) {
    if (timeout.compareTo(kv.options().timeout()) <= 0) {
      return single;
    }
    var patient = new SingleStatement(kv.withTimeout(storeTimeout(timeout)), engine, known, runner);
    patient.setReads(single.reads());
    return patient;
  }

  /// The error of the store that a result of H2 has wrapped in one of its own; otherwise the same.
  public SQLException translated(SQLException error) {
    return Errors.store(error).map(known::translated).orElseGet(() -> Errors.explained(error));
  }

  private <T> T runWithin(Transaction open, Plan plan, Work<T> work) throws SQLException {
    if (plan.asOf().isPresent()) {
      throw new SQLException(
          "AS OF SYSTEM TIME is not allowed within a transaction: COMMIT or ROLLBACK first",
          "25001");
    }
    if (!transaction.isReadOnly()) {
      try {
        return runner.run(open, Optional.of(open), plan, work, cost);
      } catch (SQLException failed) {
        throw transaction.validated(failed, plan.kind() == Kind.QUERY);
      }
    }
    if (plan.kind() != Kind.QUERY) {
      throw Errors.readOnly();
    }
    return runner.run(open, Optional.empty(), plan, work, cost);
  }

  /// Whether a query may be of any size: it reads one moment, outside of transactions.
  public boolean canStream(Plan plan) {
    return plan.kind() == Kind.QUERY && !transaction.isOpen() && isAutoCommit();
  }

  /// Runs a query whose rows are read as they are asked for, until another statement runs or its
  /// owner ends it.
  public <T> T stream(Cursor owner, Plan plan, Work<T> work) throws SQLException {
    openQuery.displace();
    cost = new Cost();
    return openQuery.open(owner, plan.asOf(), work);
  }

  /// Ends the query that its owner has not read to its end, if that runs still.
  public void endStream(Cursor owner) {
    openQuery.close(owner);
  }

  /// Does what a statement says that is not for H2.
  ///
  /// @return the rows that it has to show, as a query for H2
  public Optional<String> control(Plan plan) throws SQLException {
    cost = new Cost();
    switch (plan.kind()) {
      case CHECK_TABLE -> {
        return Optional.of(upkeep.check(Words.tablesToCheck(plan.sql())));
      }
      case REINDEX -> upkeep.reindex(plan.sql(), transaction.isOpen());
      case GRANT -> privileges().change(Grant.parse(plan.sql()));
      case SHOW_GRANTS -> {
        return Optional.of(privileges().show(Grant.shownFor(plan.sql())));
      }
      case SHOW_READS -> {
        return Optional.of("SELECT '" + single.reads().text() + "' AS READS");
      }
      case SET_READS -> {
        ReadsSetting reads = ReadsSetting.parse(plan.sql());
        single.setReads(reads);
        transaction.setOfOneMoment(reads.isOfOneMoment());
      }
      case RESTART_SEQUENCE -> {
        willChangeSequence();
        upkeep.restart(Restart.of(plan.sql()).orElseThrow());
      }
      case BEGIN -> begin();
      case BEGIN_READ_ONLY -> transaction.beginReadOnly();
      case COMMIT -> commit();
      case ROLLBACK -> rollback();
      case SAVEPOINT -> savepoint(plan.lastName());
      case ROLLBACK_TO_SAVEPOINT -> rollbackTo(plan.lastName());
      case RELEASE_SAVEPOINT -> releaseSavepoint(plan.lastName());
      case AUTOCOMMIT_ON -> setAutoCommit(true);
      case AUTOCOMMIT_OFF -> setAutoCommit(false);
      case QUERY, CHANGE, DEFINITION, SETTING ->
          throw new IllegalArgumentException(plan.kind() + " is for H2");
    }
    return Optional.empty();
  }

  /// PostgreSQL's `setval`.
  ///
  /// @param isCalled whether the sequence continues after the value, rather than with it
  public void setSequence(String name, long value, boolean isCalled) throws SQLException {
    willChangeSequence();
    upkeep.setSequence(name, value, isCalled);
  }

  private void willChangeSequence() throws SQLException {
    if (transaction.isOpen() && transaction.isReadOnly()) {
      throw Errors.readOnly();
    }
    refresh();
  }

  private Privileges privileges() throws SQLException {
    if (transaction.isOpen()) {
      throw new SQLException(
          "privileges cannot be changed within a transaction: COMMIT or ROLLBACK first", "25001");
    }
    return new Privileges(kv, catalog());
  }

  /// What the last statement has cost.
  public Cost cost() {
    return cost;
  }

  /// What H2 cannot say of a statement that is explained: what it asks of the store, or has asked.
  public String explained(Plan plan) throws SQLException {
    String inner = plan.sql().replaceFirst("(?is)^\\s*EXPLAIN\\s+(PLAN\\s+FOR\\s|ANALYZE\\s)?", "");
    if (plan.sql().toUpperCase(Locale.ROOT).matches("(?s)\\s*EXPLAIN\\s+ANALYZE\\s.*")) {
      return "%d run(s), %d request(s) for %d keys and ranges, %d attempt(s), shards %s"
          .formatted(cost.runs(), cost.rounds(), cost.ranges(), cost.attempts(), cost.shards());
    }
    if (!single.reads().isStrict() && !transaction.isOpen()) {
      return "reads according to SET READS: " + single.reads().text();
    }
    return plan(inner).isOneRequest()
        ? "one strict read, without a commit"
        : "reads of the nearest replicas, which a commit validates";
  }

  // --- the transaction of its user ---

  public void begin() throws SQLException {
    transaction.begin();
  }

  /// Prepares to run the open transaction again. Call this before its first statement.
  public Replay replay() {
    return new Replay(engine, transaction);
  }

  public void commit() throws SQLException {
    transaction.commit();
  }

  public void rollback() throws SQLException {
    transaction.rollback();
  }

  /// Whether a statement would run in a transaction that its user ends.
  public boolean isInTransaction() {
    return transaction.isOpen() || !isAutoCommit();
  }

  public void savepoint(String name) throws SQLException {
    transaction.setSavepoint(name);
  }

  public void rollbackTo(String name) throws SQLException {
    transaction.rollbackTo(name);
  }

  /// Gives up a savepoint, and those set after it.
  public void releaseSavepoint(String name) throws SQLException {
    transaction.release(name);
  }

  public void setAutoCommit(boolean on) throws SQLException {
    transaction.setAutoCommit(on);
  }

  /// Says that the next transactions will only read: they see one moment, and meet no conflict.
  public void setReadOnly(boolean on) {
    transaction.setMeantToRead(on);
  }

  public boolean isReadOnly() {
    return transaction.isMeantToRead();
  }

  public boolean isAutoCommit() {
    return transaction.isAutoCommit();
  }

  /// How long the open transaction can go on; nothing if none is open.
  public Optional<Duration> timeLeft() {
    return transaction.timeLeft();
  }

  // --- what tools need ---

  /// For a tool that inserts many rows and tries again after a conflict; see [Engine#setBulkLoad].
  public void setBulkLoad(boolean on) {
    engine.setBulkLoad(on);
  }

  /// What a tool has noted under a name.
  public Optional<String> note(String name) throws SQLException {
    try {
      return transaction
          .open()
          .map(tx -> tx.get(Keys.note(name)))
          .orElseGet(() -> kv.get(Keys.note(name)))
          .map(Value::toUtf8);
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

  /// Notes something under a name in the open transaction, or takes the note away.
  public void note(String name, Optional<String> text) throws SQLException {
    Transaction tx = transaction.open().orElseThrow();
    try {
      text.ifPresentOrElse(
          some -> tx.put(Keys.note(name), Value.utf8(some)), () -> tx.delete(Keys.note(name)));
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

  /// Whether the store answers.
  public boolean isReachable(Duration within) {
    try {
      return kv.<Boolean, RuntimeException>read(
          ReadOptions.NEAREST.within(within), tx -> Catalog.version(tx) >= 0);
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
      // What is open writes nothing.
    } finally {
      engine.close();
    }
  }
}
