package meridian.sql;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.OpenTransaction;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.h2.RowLocks;
import meridian.sql.h2.lock.LockPolicy;

/// Manages a connection's explicit transaction and its savepoints.
final class UserTransaction implements AutoCloseable {

  private static final Duration RETRIES_MAX = Duration.ofSeconds(20);
  private static final Duration LIFETIME = Duration.ofMillis(Limits.TXN_MILLIS_MAX);

  private final Database kv;
  private final Engine engine;
  private final CatalogCache known;
  private final LockSettings locking;
  private final StoreWaits waits = new StoreWaits();

  /// Whether the open transaction runs at READ COMMITTED.
  private boolean isReadCommitted;

  private boolean isRehearsing;

  /// Whether the open transaction has run a statement other than a query.
  private boolean mayHaveWritten;

  /// The open transaction, if any. It is an [OpenTransaction], except within [#retrying].
  private Optional<Transaction> open = Optional.empty();

  /// How long each read and the commit of the next transaction wait for the store.
  private Duration storeTimeout;

  private long openedNanos;
  private boolean isAutoCommit = true;

  /// Whether transactions read one consistent snapshot, even if that requires waiting.
  private boolean requiresSnapshot;

  /// Whether the open transaction began as READ ONLY.
  private boolean isReadOnly;

  /// JDBC's `setReadOnly`, which is only a hint: a write is still accepted, and the commit then
  /// validates the reads.
  private boolean hasReadOnlyHint;

  /// The snapshot that a read-only transaction reads instead of [#open], without limits of size or
  /// time.
  private Optional<Snapshot> held = Optional.empty();

  /// Whether the last commit has failed.
  private boolean lastCommitFailed;

  private long suspensions;

  /// The savepoints, oldest first. Each hides the earlier ones of its name.
  private final List<Savepoint> savepoints = new ArrayList<>();

  /// A position in the transaction, and the catalog at that point if the transaction had changed
  /// it.
  private record Savepoint(
      String name,
      Transaction.Mark mark,
      Optional<Catalog> catalog,
      Runnable releaseRows,
      Runnable undoRestarts,
      Runnable restoreDeferred,
      int advisoryHolds) {}

  UserTransaction(Database kv, Engine engine, CatalogCache known, LockSettings locking) {
    this.locking = locking;
    this.kv = kv;
    this.engine = engine;
    this.known = known;
    this.storeTimeout = kv.options().timeout();
  }

  StoreWaits waits() {
    return waits;
  }

  void setStoreTimeout(Duration timeout) {
    storeTimeout = timeout;
  }

  /// Returns how the open transaction's statements lock rows. A rehearsal locks none, since it
  /// would wait for the transaction that it repeats.
  Optional<LockPolicy> lockPolicy() {
    return isRehearsing ? Optional.empty() : Optional.of(locking.policy(isReadCommitted, false));
  }

  boolean isOpen() {
    return open.isPresent();
  }

  Optional<Transaction> open() {
    return open;
  }

  /// Returns the open transaction, if any. With autocommit off, begins one if necessary.
  Optional<Transaction> forStatement() throws SQLException {
    if (!isAutoCommit && open.isEmpty()) {
      begin();
    }
    return open;
  }

  /// Returns the remaining lifetime of the open transaction, or empty if none is open.
  Optional<Duration> timeLeft() {
    return open.map(tx -> LIFETIME.minusNanos(System.nanoTime() - openedNanos));
  }

  private boolean isTooOld() {
    return timeLeft().filter(Duration::isNegative).isPresent();
  }

  /// Returns the SQL exception for a store error, and reports if the open transaction has exceeded
  /// its lifetime.
  SQLException translated(MeridianException error) {
    return translated(error, isTooOld());
  }

  private SQLException translated(MeridianException error, boolean isTooOld) {
    return isTooOld && error instanceof RetriableException
        ? new SQLTransactionRollbackException(
            "the transaction is older than its limit of %d seconds: split it into shorter transactions"
                .formatted(Limits.TXN_MILLIS_MAX / 1_000),
            "40001",
            error)
        : known.translated(error);
  }

  /// Returns the error to report for a failed statement. If the error may depend on the rows read,
  /// this validates the reads, and reports a conflict instead if they are outdated. An application
  /// retries after a conflict, whereas it would take a spurious constraint violation as final.
  SQLException validated(SQLException error, boolean isQuery) {
    // No validation is needed within `retrying`, where the client validates, nor for a query of a
    // snapshot, which is already serializable.
    if (!(open.orElseThrow() instanceof OpenTransaction tx)
        || isReadCommitted
        || !SqlErrorTranslator.mayDependOnRows(error)
        || (isQuery && tx.snapshot().isPresent())) {
      return error;
    }
    try {
      kv.withTimeout(storeTimeout).validateReads(tx);
      return error;
    } catch (RetriableException failed) {
      lastCommitFailed = true;
      return failed.errorReason() == ErrorReason.CONFLICT
          ? new OutdatedReadsException(translated(failed), error)
          : translated(failed);
    }
  }

  void begin() throws SQLException {
    begin(false, this::beginAtStore);
  }

  void beginReadOnly() throws SQLException {
    begin(true, this::beginAtStore);
  }

  /// Begins a transaction that reads the snapshot of an earlier time.
  void beginAt(Timestamp snapshot, boolean onlyReads) throws SQLException {
    begin(
        onlyReads,
        () -> {
          openedNanos = System.nanoTime();
          isReadCommitted = false;
          return kv.withTimeout(storeTimeout).begin(LIFETIME, ReadOptions.at(snapshot));
        });
  }

  boolean isReadOnly() {
    return isReadOnly;
  }

  /// Retains the snapshot of a READ ONLY transaction until it ends. Does nothing for other
  /// transactions.
  void holdSnapshot() throws SQLException {
    if (isReadOnly && held.isEmpty()) {
      held = fixedSnapshot().map(kv::snapshotAt);
    }
  }

  /// Returns a timestamp at which other sessions see what the open transaction sees, in any table.
  /// For a transaction whose snapshot may change, that is the present.
  Timestamp exportSnapshot() throws SQLException {
    if (open.filter(tx -> !tx.followsLocks()).isEmpty()) {
      return waits.during(() -> kv.withTimeout(storeTimeout).afterAllCommits(databaseKeys()));
    }
    return fixedSnapshot()
        .orElseThrow(
            () ->
                new SQLTransactionRollbackException(
                    "rows that this transaction has read have changed, so its snapshot cannot be extended to all tablespaces: export it before the first query",
                    "40001"));
  }

  private Optional<Timestamp> fixedSnapshot() throws SQLException {
    try {
      return waits.during(() -> open.flatMap(tx -> tx.fixSnapshot(databaseKeys())));
    } catch (MeridianException failed) {
      throw translated(failed);
    }
  }

  private KeyRange databaseKeys() {
    return SqlKeyLayout.keysOf(engine.databaseId());
  }

  void confirmSnapshot() throws SQLException {
    if (held.isPresent() && !confirmIfReadable(databaseKeys())) {
      for (TableDefinition table : engine.catalog().all(TableDefinition.class)) {
        for (KeyRange keys : table.keys().all()) {
          confirmIfReadable(keys);
        }
      }
    }
  }

  private boolean confirmIfReadable(KeyRange range) throws SQLException {
    try {
      held.orElseThrow().confirm(range);
      return true;
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw known.translated(failed);
      }
      return false;
    }
  }

  /// Loads the schema changes of other sessions, and returns whether there may have been any.
  boolean refreshCatalog() throws SQLException {
    return held.isEmpty() && waits.during(() -> known.refresh(open));
  }

  Optional<Snapshot> heldSnapshot() {
    return held;
  }

  void setReadOnlyHint(boolean on) {
    hasReadOnlyHint = on;
  }

  boolean hasReadOnlyHint() {
    return hasReadOnlyHint;
  }

  private void begin(boolean onlyReads, Supplier<OpenTransaction> atStore) throws SQLException {
    if (open.isPresent()) {
      throw new SQLException("a transaction is already open: end it first", "25001");
    }
    engine.adoptStatistics(); // not later: a replay must return rows in the same order
    isReadOnly = onlyReads;
    mayHaveWritten = false;
    try {
      open = Optional.of(waits.during(atStore::get));
      engine.time().begin();
      engine.deferred().begin();
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

  /// Begins the key-value transaction. It reads a snapshot with every acknowledged commit, unless
  /// SET READS allows an older one. At READ COMMITTED, each statement confirms its own reads.
  private OpenTransaction beginAtStore() {
    openedNanos = System.nanoTime();
    Database store = kv.withTimeout(storeTimeout);
    isReadCommitted = locking.isReadCommitted() && !requiresSnapshot;
    if (isReadCommitted) {
      return store.beginUnconfirmed(LIFETIME);
    }
    if (requiresSnapshot && !lastCommitFailed) {
      return store.begin(LIFETIME, ReadOptions.SESSION);
    }
    // A ReadOptions.SESSION snapshot may be a second old, so a transaction that updates a
    // frequently
    // changed row would conflict on every retry. Asking the whole tablespace at once keeps later
    // queries from conflicting, and keeps a transaction on data at home within its region.
    return requiresSnapshot || isReadOnly || hasReadOnlyHint
        ? store.begin(LIFETIME, ReadOptions.current(SqlKeyLayout::wholeTablespace))
        : store.begin(LIFETIME);
  }

  /// Makes subsequent transactions read one consistent snapshot, even if they must wait for recent
  /// writes.
  void setRequiresSnapshot(boolean on) {
    requiresSnapshot = on;
  }

  void noteStatement(ClassifiedStatement plan) {
    mayHaveWritten |= plan.kind() != ClassifiedStatement.Kind.QUERY;
  }

  /// Begins the open transaction again if it has neither read nor written, so that a wait does not
  /// count towards its lifetime.
  void restartIfUnused() {
    if (open.orElse(null) instanceof OpenTransaction unused
        && savepoints.isEmpty()
        && unused.approximateSize() == 0) {
      open = Optional.of(beginAtStore());
      unused.close();
    }
  }

  private void fence(Transaction tx) throws SQLException {
    if (mayHaveWritten) {
      engine.advisoryLocks().fence(tx);
    }
  }

  /// Applies SET CONSTRAINTS to the open transaction. If it fails, the modes stay as they were.
  void setConstraints(List<String> names, boolean defers) throws SQLException {
    Runnable restore = engine.deferred().savepoint();
    engine.deferred().setMode(names, defers);
    try {
      if (!defers) {
        checkDeferred(false);
      }
    } catch (SQLException violated) {
      restore.run();
      throw violated;
    }
  }

  private void checkDeferred(boolean isFinal) throws SQLException {
    var runner = new StatementRunner(kv, engine, known);
    Optional<LockPolicy> policy = lockPolicy().filter(LockPolicy::isReadCommitted);
    try {
      waits.run(() -> runner.checkDeferred(open.orElseThrow(), isFinal, policy));
    } catch (MeridianException failed) {
      throw translated(failed);
    } catch (SQLException violated) {
      throw validated(violated, false);
    }
  }

  void commit() throws SQLException {
    if (engine.deferred().hasViolations()) {
      try {
        checkDeferred(true);
      } catch (SQLException violated) {
        rollback();
        throw violated;
      }
    }
    if (held.isPresent()) {
      rollback(); // there is nothing to commit, and the transaction may have expired
    }
    if (open.isPresent()) {
      boolean isTooOld = isTooOld();
      boolean hasDefined = known.hasChanged();
      var ending = (OpenTransaction) leave();
      try (ending) {
        known.markCommitted(
            waits.during(
                () -> {
                  fence(ending);
                  known.finish(ending);
                  return ending.commit().txn();
                }));
        lastCommitFailed = false;
        if (hasDefined) {
          GrantTransfers.tryToFinish(kv, engine.databaseId());
        }
      } catch (MeridianException failed) {
        lastCommitFailed = true;
        throw translated(failed, isTooOld);
      } finally {
        known.forgetUncommitted();
      }
    }
  }

  /// Runs statements in a transaction that the client commits, and retries after a conflict.
  /// Retries keep the first attempt's start time, and thus its lock priority, so the transaction
  /// does not starve (rule L6).
  <T> T retrying(SqlSession.Work<T> statements) throws SQLException {
    Invariant.check(open.isEmpty(), "a transaction is already open");
    openedNanos = System.nanoTime();
    try {
      var result =
          waits.during(
              () ->
                  kv.withTimeout(RETRIES_MAX)
                      .<T, SQLException>execute(tx -> attempt(tx, statements)));
      known.confirm(result.txn());
      return result.value();
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

  /// Like [#retrying], but discards the writes, and leaves the open transaction as it is.
  <T> T rehearse(SqlSession.Work<T> statements) throws SQLException {
    var keptSavepoints = List.copyOf(savepoints);
    long keptNanos = openedNanos;
    Instant keptTime = engine.time().start().orElseThrow();
    Runnable restoreDeferred = engine.deferred().savepoint();
    Transaction kept = leave();
    isRehearsing = true;
    try {
      return retrying(
          () -> {
            Transaction trial = open.orElseThrow();
            Transaction.Mark start = trial.mark();
            T result = statements.run();
            trial.undoTo(start);
            return result;
          });
    } finally {
      isRehearsing = false;
      open = Optional.of(kept);
      savepoints.addAll(keptSavepoints);
      openedNanos = keptNanos;
      engine.time().begin(keptTime);
      restoreDeferred.run();
    }
  }

  private <T> T attempt(Transaction tx, SqlSession.Work<T> statements) throws SQLException {
    open = Optional.of(tx);
    engine.deferred().begin();
    try {
      T result = statements.run();
      new StatementRunner(kv, engine, known).checkDeferred(tx, true, Optional.empty());
      fence(tx);
      return result;
    } finally {
      leave();
    }
  }

  boolean isReplaying() {
    return open.isPresent() && !(open.get() instanceof OpenTransaction);
  }

  /// How many transactions [#suspended] has committed.
  long suspensions() {
    return suspensions;
  }

  /// Commits any open transaction, runs work in autocommit mode, and begins a new transaction. Its
  /// savepoints have the same names, and all mark its start.
  <T> T suspended(SqlSession.Work<T> work) throws SQLException {
    if (open.isEmpty()) {
      return work.run();
    }
    List<String> names = savepoints.stream().map(Savepoint::name).toList();
    boolean wasAutoCommit = isAutoCommit;
    commit();
    suspensions++;
    isAutoCommit = true;
    try {
      return work.run();
    } catch (SQLException failed) {
      throw LargeChanges.unfinished("the earlier statements have been committed", failed);
    } finally {
      isAutoCommit = wasAutoCommit;
      begin();
      for (String name : names) {
        setSavepoint(name);
      }
    }
  }

  void rollback() throws SQLException {
    if (open.isPresent()) {
      var ending = (OpenTransaction) leave();
      try {
        ending.rollback();
      } catch (MeridianException failed) {
        throw known.translated(failed);
      } finally {
        known.forgetUncommitted();
      }
    }
  }

  /// Detaches and returns the open transaction, so that no later statement uses it, whatever its
  /// outcome.
  private Transaction leave() {
    Transaction ending = open.orElseThrow();
    open = Optional.empty();
    savepoints.clear();
    held.ifPresent(Snapshot::close);
    held = Optional.empty();
    engine.time().end();
    engine.deferred().end();
    return ending;
  }

  void setSavepoint(String name) throws SQLException {
    Transaction tx = forStatement().orElseThrow(UserTransaction::noneIsOpen);
    Transaction.Mark mark = tx.mark();
    // A serializable transaction validates even the reads that it has rolled back, so it still
    // needs their locks.
    Runnable releaseRows = isReadCommitted ? RowLocks.savepoint(tx) : () -> {};
    savepoints.add(
        new Savepoint(
            name,
            mark,
            known.uncommitted(),
            releaseRows,
            engine.sequences().savepoint(),
            engine.deferred().savepoint(),
            engine.advisoryLocks().transactionHolds()));
  }

  void rollbackTo(String name) throws SQLException {
    Transaction tx = open.orElseThrow(UserTransaction::noneIsOpen);
    List<Savepoint> later = from(name);
    Savepoint to = later.getFirst();
    tx.undoTo(to.mark());
    to.releaseRows().run();
    to.undoRestarts().run();
    to.restoreDeferred().run();
    engine.advisoryLocks().keepTransactionHolds(to.advisoryHolds());
    // Later savepoints refer to writes that were just undone.
    later.subList(1, later.size()).clear();
    if (to.catalog().isEmpty()) {
      known.forgetUncommitted();
    } else if (!engine.catalog().equals(to.catalog().get())) {
      engine.install(to.catalog().get());
    }
  }

  /// Releases a savepoint and all later ones.
  void release(String name) throws SQLException {
    if (open.isEmpty()) {
      throw noneIsOpen();
    }
    from(name).clear();
  }

  /// Returns a view of the newest savepoint of a name, and of all savepoints set after it.
  private List<Savepoint> from(String name) throws SQLException {
    for (int at = savepoints.size() - 1; at >= 0; at--) {
      if (savepoints.get(at).name().equals(name)) {
        return savepoints.subList(at, savepoints.size());
      }
    }
    throw new SQLException("there is no savepoint " + name, "3B001");
  }

  private static SQLException noneIsOpen() {
    return new SQLException("no transaction is open: begin one", "25P01");
  }

  void setAutoCommit(boolean on) {
    isAutoCommit = on;
  }

  boolean isAutoCommit() {
    return isAutoCommit;
  }

  /// Discards the open transaction. It writes nothing, so the catalog need not be reloaded.
  @Override
  public void close() {
    held.ifPresent(Snapshot::close);
    open.map(OpenTransaction.class::cast).ifPresent(OpenTransaction::close);
  }
}
