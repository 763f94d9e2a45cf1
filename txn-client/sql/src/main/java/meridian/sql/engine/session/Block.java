package meridian.sql.engine.session;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.OpenTransaction;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.table.Isolation;
import meridian.sql.engine.table.RowLocks;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A transaction from BEGIN to COMMIT or ROLLBACK. It begins at the store with its first statement
/// that needs to, so that SET TRANSACTION can still choose its modes.
final class Block {
  private static final Duration LIFETIME = Duration.ofMillis(Limits.TXN_LIFETIME_MILLIS_MAX);
  private static final int SAVEPOINTS_MAX = 10_000;

  /// A savepoint keeps the buffered writes before it in memory, even once they are staged. Beyond
  /// this many, a large transaction therefore stages them first.
  private static final int BUFFERING_SAVEPOINTS_MAX = 4;

  /// @param freshTables how many of the [TransactionState#freshTables] precede it
  private record Savepoint(
      String name, List<Runnable> undos, int freshTables, boolean wasReadOnly) {}

  final TransactionState state;
  private final Environment environment;

  /// Undoes what the transaction has changed in the session.
  private final Runnable restoreSession;

  private final BlockHistory history;

  /// The savepoints, oldest first. Each hides the earlier ones of its name.
  private final List<Savepoint> savepoints = new ArrayList<>();

  private @Nullable OpenTransaction open;

  /// Present as long as the transaction in the store could be replayed.
  private Optional<Journal> journal = Optional.empty();

  private Instant openedAt = Instant.EPOCH;
  private boolean isReadCommitted;
  private boolean beganReadOnly;

  /// Whether it is serializable, but reads the latest versions instead of a snapshot. Its reads are
  /// then validated before a statement shows what they have found. See [BlockHistory].
  private boolean readsLatest;

  /// How many statements were a [#change] that has found its row, and how many were not.
  private int keyedChanges;

  private int otherStatements;

  /// Whether it has imported or exported its snapshot.
  private boolean hasSharedSnapshot;

  /// What a read-only transaction reads once a query has outgrown it, without limits of size or
  /// time.
  private Optional<Snapshot> held = Optional.empty();

  boolean hasFailed;

  Block(Environment environment, BlockHistory history) {

    this.environment = environment;
    this.history = history;
    this.state =
        new TransactionState(
            environment.statementTime, environment.catalogs.confirmed(), environment.temporary);
    this.restoreSession = environment.savepoint();
    environment.settings.beginTransaction();
    state.deferred.suspendFor(environment.disabledKeys::contains);
  }

  /// Returns the key-value transaction. It reads a snapshot with every acknowledged commit, unless
  /// SET READS allows an older one. At READ COMMITTED, each statement confirms its own reads.
  OpenTransaction atStore() {
    return atStore(false);
  }

  private OpenTransaction atStore(boolean prefersLatest) {
    if (open == null) {
      readsLatest = false;
      Settings settings = environment.settings;
      settings.fixModes();
      boolean allowsOlder =
          ReadLevel.parse(settings.get(Setting.READS)).how().equals(ReadOptions.SESSION);
      isReadCommitted = settings.isReadCommitted() && !allowsOlder;
      beganReadOnly = settings.isOn(Setting.TRANSACTION_READ_ONLY);
      openedAt = environment.now();
      Database store = environment.store();
      if (isReadCommitted) {
        open = store.beginUnconfirmed(LIFETIME);
      } else if (allowsOlder && !history.isRetry()) {
        // That snapshot may be a second old, so a retry that used it could conflict again.
        open = store.begin(LIFETIME, ReadOptions.SESSION);
      } else if (allowsOlder || beganReadOnly || settings.isStronger()) {
        // Asking the whole tablespace at once keeps later queries from conflicting. As in
        // PostgreSQL, this snapshot does not move for a lock.
        open = store.begin(LIFETIME, ReadOptions.current(SqlKeyLayout::wholeTablespace));
      } else {
        readsLatest = prefersLatest;
        open = readsLatest ? store.beginUnconfirmed(LIFETIME) : store.begin(LIFETIME);
      }
      if (!beganReadOnly) {
        journal = Optional.of(new Journal(environment, state.time));
      }
    }
    return open;
  }

  <T> T run(Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> work) {
    otherStatements++;
    T result = runUnconfirmed(portal, locksRows, isQuery, work);
    confirmAnswer();
    return result;
  }

  /// Runs a change that [shows only that its row exists][PreparedQuery#showsOnlyExistence]. If it
  /// succeeds, it is enough that the commit validates its reads.
  StatementResult change(Portal portal, Function<Running, StatementResult> work) {
    atStore(history.favorsLatest());
    StatementResult result = runUnconfirmed(portal, true, false, work);
    if (result.count() > 0) {
      keyedChanges++;
    } else {
      otherStatements++;
      confirmAnswer();
    }
    return result;
  }

  private void confirmAnswer() {
    if (readsLatest) {
      confirm(atStore());
    }
  }

  private <T> T runUnconfirmed(
      Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> statement) {
    OpenTransaction tx = atStore();
    Function<Running, T> work =
        readsLatest ? running -> statement.apply(atLeaders(running)) : statement;
    Settings settings = environment.settings;
    var isolation =
        new Isolation(
            isReadCommitted,
            settings.duration(Setting.LOCK_TIMEOUT),
            false,
            settings.isStronger(),
            false);
    var runner =
        new StatementRunner(
            environment,
            state,
            tx,
            settings.isOn(Setting.TRANSACTION_READ_ONLY) ? Optional.empty() : Optional.of(tx),
            Optional.of(isolation).filter(_ -> locksRows));
    if (!environment.disabledKeys.isEmpty()) {
      journal = Optional.empty(); // A replay would check them at once, and cascade.
    }
    try {
      return tx.whileBusy(
          () ->
              journal.isPresent()
                  ? journal.get().record(runner, portal, isQuery, work)
                  : runner.run(portal, isQuery, work));
    } catch (SqlError failed) {
      // An application retries after a conflict, but would take a spurious violation as final.
      if (!isReadCommitted
          && StoreErrors.mayDependOnRows(failed)
          && !(isQuery && tx.snapshot().isPresent())) {
        confirm(tx);
      }
      throw failed;
    } catch (RetriableException failed) {
      throw explained(failed);
    }
  }

  /// A replica that lags would only make the validation fail.
  private static Running atLeaders(Running running) {
    running.storage().locks().ifPresent(RowLocks::readAtLeaders);
    return running;
  }

  /// Throws unless current data would give all answers so far, including any error of the last
  /// statement.
  private void confirm(Transaction tx) {
    try {
      environment.store().validateReads(tx);
    } catch (RetriableException outdated) {
      if (journal.filter(Journal::isConfirmed).isEmpty()) {
        journal = Optional.empty();
        throw outdated;
      }
    }
  }

  private boolean isWithinLifetime() {
    return environment.now().isBefore(openedAt.plus(LIFETIME));
  }

  private RuntimeException explained(RetriableException failed) {
    if (isWithinLifetime()) {
      return failed;
    }
    SqlError tooOld =
        SqlState.SERIALIZATION_FAILURE.error(
            "the transaction is older than its limit of %d seconds: split it into shorter transactions",
            LIFETIME.toSeconds());
    tooOld.initCause(failed);
    return tooOld;
  }

  /// Restarts the idle limit, because the client is at work.
  void touch() {
    if (open != null) {
      var _ = open.whileBusy(() -> true);
    }
  }

  /// Begins again at the store if it has neither read nor written, so that a wait does not count
  /// towards its lifetime.
  void restartIfUnused() {
    if (open != null
        && !hasSharedSnapshot
        && savepoints.isEmpty()
        && state.temporary.isEmpty()
        && open.approximateSize() == 0) {
      leaveStore();
    }
  }

  /// Makes the transaction read the snapshot of an earlier time.
  void importSnapshot(Timestamp at) {
    if (open != null) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error(
          "SET TRANSACTION SNAPSHOT must be called before any query");
    }
    environment.settings.fixModes();
    beganReadOnly = environment.settings.isOn(Setting.TRANSACTION_READ_ONLY);
    hasSharedSnapshot = true;
    openedAt = environment.now();
    open = environment.store().begin(LIFETIME, ReadOptions.at(at));
    // The session may know definitions that are younger than the snapshot.
    state.catalog = environment.catalogs.current(open, state.catalog);
    if (beganReadOnly) {
      held = Optional.of(environment.kv.snapshotAt(at));
    }
  }

  /// Returns a timestamp at which other sessions see what this transaction sees, in any table. For
  /// a transaction whose snapshot may change, that is the present.
  Timestamp exportSnapshot() {
    if (atStore().followsLocks() || isReadCommitted) {
      return environment.store().afterAllCommits(keys());
    }
    hasSharedSnapshot = true;
    journal = Optional.empty();
    return beganReadOnly ? snapshot() : fixedSnapshot();
  }

  /// Whether its queries can go on in a [#snapshot], because it cannot have written.
  boolean canUseSnapshot() {
    atStore();
    return beganReadOnly;
  }

  boolean isAtStore() {
    return open != null;
  }

  boolean holdsSnapshot() {
    return held.isPresent();
  }

  /// Returns a timestamp at which every table is as this transaction sees it.
  Timestamp snapshot() {
    if (isReadCommitted) {
      return environment.store().afterAllCommits(keys());
    }
    if (held.isEmpty()) {
      held = Optional.of(environment.kv.snapshotAt(fixedSnapshot()));
    }
    return held.orElseThrow().at();
  }

  private Timestamp fixedSnapshot() {
    return atStore()
        .fixSnapshot(keys())
        .orElseThrow(
            () ->
                SqlState.SERIALIZATION_FAILURE.error(
                    "rows that this transaction has read have changed, so its snapshot cannot be extended to all tablespaces: retry it"));
  }

  private KeyRange keys() {
    return SqlKeyLayout.keysOf(state.catalog.database());
  }

  /// Loads the schema changes that the transaction can see, and returns whether there were any.
  boolean refreshCatalog() {
    Catalog known = state.catalog;
    if (open == null) {
      environment.catalogs.refresh();
      state.catalog = environment.catalogs.confirmed();
    } else if (held.isEmpty()) {
      preferCurrentDefinitions();
      state.catalog = environment.catalogs.current(open, known);
    }
    return state.catalog.version() != known.version();
  }

  /// Moves the snapshot to the present with the next read, unless the transaction's reads prevent
  /// it.
  void preferCurrentDefinitions() {
    if (open != null && held.isEmpty()) {
      open.preferPresent(SqlKeyLayout.version(state.catalog.database()));
    }
  }

  /// Like [#refreshCatalog], but always within the transaction.
  void readCatalog() {
    atStore();
    var _ = refreshCatalog();
  }

  /// @param undoOthers what else ROLLBACK TO does
  void setSavepoint(String name, Runnable undoOthers) {
    if (savepoints.size() == SAVEPOINTS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a transaction may have %d savepoints: release some", SAVEPOINTS_MAX);
    }
    OpenTransaction tx = atStore();
    journal.ifPresent(Journal::setSavepoint);
    var undos = new ArrayList<>(List.of(state.savepoint(), environment.savepoint(), undoOthers));
    if (savepoints.size() >= BUFFERING_SAVEPOINTS_MAX && tx.growth().isStaged()) {
      tx.growth().stage();
    }
    if (!beganReadOnly) {
      Transaction.Mark mark = tx.mark();
      undos.add(() -> tx.abandonSince(mark));
    }
    // A serializable transaction validates even the reads that it has rolled back, so it still
    // needs their locks.
    if (isReadCommitted) {
      undos.add(RowLocks.savepoint(tx));
    }
    savepoints.add(
        new Savepoint(
            name,
            undos,
            state.freshTables.size(),
            environment.settings.isOn(Setting.TRANSACTION_READ_ONLY)));
  }

  void rollbackTo(String name) {
    List<Savepoint> later = from(name);
    later.getFirst().undos().forEach(Runnable::run);
    later.subList(1, later.size()).clear();
    journal.ifPresent(kept -> kept.unwind(savepoints.size(), true));
    hasFailed = false;
  }

  /// Whether it has created or truncated a table since its last savepoint.
  boolean isFresh(long table) {
    return state.freshTables.lastIndexOf(table)
        >= (savepoints.isEmpty() ? 0 : savepoints.getLast().freshTables());
  }

  /// Releases a savepoint and all later ones.
  void release(String name) {
    List<Savepoint> released = from(name);
    if (!released.getFirst().wasReadOnly()) {
      environment.settings.allowWrites();
    }
    released.clear();
    journal.ifPresent(kept -> kept.unwind(savepoints.size(), false));
  }

  private List<Savepoint> from(String name) {
    int at = savepoints.stream().map(Savepoint::name).toList().lastIndexOf(name);
    if (at < 0) {
      throw SqlState.INVALID_SAVEPOINT_SPECIFICATION.error("savepoint \"%s\" does not exist", name);
    }
    return savepoints.subList(at, savepoints.size());
  }

  /// Marks the transaction as failed. Without a savepoint it cannot go on, so it releases its locks
  /// at once.
  void fail() {
    hasFailed = true;
    if (savepoints.isEmpty()) {
      leaveStore();
      environment.locks.keepTransactionHolds(0);
    }
  }

  /// Ends the transaction, also if it throws.
  void commit(Portal portal) {
    try {
      commitAtStore(portal);
    } catch (RuntimeException failed) {
      restoreSession.run();
      throw failed;
    } finally {
      end();
    }
  }

  private void commitAtStore(Portal portal) {
    if (!state.deferred.isEmpty()) {
      run(
          portal,
          isReadCommitted,
          false,
          running -> {
            state.deferred.check(true, running);
            return true;
          });
    }
    // With a held snapshot there is nothing to commit, and the transaction may have expired.
    if (open != null && held.isEmpty()) {
      try {
        state.finish(open);
        environment.beforeCommit(open);
        open.commit();
      } catch (RetriableException aborted) {
        open.close();
        environment.committed(
            journal
                .filter(_ -> isWithinLifetime())
                .flatMap(Journal::commit)
                .orElseThrow(() -> explained(aborted)));
        return;
      }
      environment.committed(state);
    }
  }

  void rollback() {
    restoreSession.run();
    end();
  }

  private void end() {
    history.record(keyedChanges, otherStatements);
    environment.endTransaction();
    held.ifPresent(Snapshot::close);
    leaveStore();
  }

  private void leaveStore() {
    journal = Optional.empty();
    if (open != null) {
      open.close();
      open = null;
    }
  }
}
