package meridian.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.Limits;
import meridian.sql.SqlSession.Work;
import meridian.sql.catalog.Catalog;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.h2.EffectFunctions;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastSequenceValues;
import meridian.sql.h2.StatementStats;
import meridian.sql.h2.lock.LockPolicy;
import meridian.sql.syntax.SchemaAction;

/// Runs a statement in the user's open transaction or in one of its own, and repeats it after a
/// wait for an advisory lock.
final class StatementDispatcher {
  private final Database kv;
  private final Engine engine;
  private final CatalogCache known;
  private final UserTransaction transaction;
  private final LockSettings locking;
  private final StatementRunner runner;
  private final AutocommitExecutor single;

  /// The executor for the last timeout that was longer than the connection's, and that timeout.
  private AutocommitExecutor patient;

  private Duration patience = Duration.ZERO;
  private ReadsSetting reads = ReadsSetting.STRICT;
  private StatementStats cost = new StatementStats();
  private Duration defaultTimeout = Duration.ZERO;
  private Consumer<Catalog> catalogListener = any -> {};

  StatementDispatcher(
      Database kv,
      Engine engine,
      CatalogCache known,
      UserTransaction transaction,
      LockSettings locking) {
    this.kv = kv;
    this.engine = engine;
    this.known = known;
    this.transaction = transaction;
    this.locking = locking;
    this.runner = new StatementRunner(kv, engine, known);
    this.single = new AutocommitExecutor(kv, engine, known, runner, locking);
    this.patient = single;
  }

  ReadsSetting reads() {
    return reads;
  }

  void setReads(ReadsSetting reads) {
    this.reads = reads;
    transaction.setRequiresSnapshot(reads.requiresSnapshot());
  }

  void setDefaultTimeout(Duration timeout) {
    defaultTimeout = timeout;
    transaction.setStoreTimeout(storeTimeout(timeout));
  }

  /// Returns the timeout for store requests. A statement's timeout can extend the connection's, up
  /// to the maximum lifetime of a transaction.
  private Duration storeTimeout(Duration timeout) {
    return timeout.compareTo(kv.options().timeout()) <= 0
        ? kv.options().timeout()
        : Duration.ofMillis(Math.min(timeout.toMillis(), Limits.TXN_MILLIS_MAX));
  }

  <T> T execute(ClassifiedStatement plan, Duration timeout, Work<T> work) throws SQLException {

    resetCost();
    if (plan.kind() == Kind.SETTING) {
      return set(plan, work);
    }
    engine.advisoryLocks().requireAlive();
    int heldBefore = engine.advisoryLocks().transactionHolds();
    try (AdvisoryLocks.Scope locks = engine.advisoryLocks().scope()) {
      T result = runAwaitingLocks(plan, timeout, repeatable(work, locks));
      locks.keep();
      if (!transaction.isOpen()) {
        engine.advisoryLocks().keepTransactionHolds(heldBefore);
      }
      return result;
    } catch (MeridianException failed) {
      throw known.translated(failed);
    } finally {
      if (!transaction.isReplaying()) {
        engine.routines().sendNotices();
      }
    }
  }

  private <T> T set(ClassifiedStatement plan, Work<T> work) throws SQLException {
    if (!plan.hasAction(SchemaAction.SetIsolation.class)) {
      return work.run();
    }
    var level = (SchemaAction.SetIsolation) plan.translation().actions().getFirst();
    locking.checkLevel(level.isStronger());
    T result = work.run();
    locking.adoptLevel(level.isStronger(), level.isForSession());
    return result;
  }

  private <T> T runAwaitingLocks(ClassifiedStatement plan, Duration timeout, Work<T> work)
      throws SQLException {
    while (true) {
      try {
        return runWithCurrentGrants(plan, timeout, work);
      } catch (EffectFunctions.LockBusy busy) {
        engine.advisoryLocks().await(busy.key(), locking.timeout());
        transaction.restartIfUnused();
      }
    }
  }

  private <T> T runWithCurrentGrants(ClassifiedStatement plan, Duration timeout, Work<T> repeatable)
      throws SQLException {
    try {
      return run(plan, timeout, repeatable);
    } catch (SQLException failed) {
      // After a permission error, retry once if the catalog was stale. TRUNCATE or ALTER TABLE may
      // have moved the table and its grants to a new key prefix, while this statement still used
      // the old prefix.
      if (!"42501".equals(failed.getSQLState()) || !transaction.refreshCatalog()) {
        throw failed;
      }
      return run(plan, timeout, repeatable);
    }
  }

  /// Wraps a statement or batch so that each rerun starts with the same advisory locks, `lastval`
  /// and `currval` as the first run.
  private <T> Work<T> repeatable(Work<T> work, AdvisoryLocks.Scope locks) {
    var numbers = new LastSequenceValues(engine);
    return () -> {
      numbers.restore();
      locks.rewind();
      if (transaction.isOpen()) {
        return work.run();
      }
      // An autocommitted batch is one transaction, so all its statements get the same `now()`.
      engine.time().begin();
      try {
        return work.run();
      } finally {
        engine.time().end();
      }
    };
  }

  private <T> T run(ClassifiedStatement plan, Duration timeout, Work<T> work) throws SQLException {
    try {
      Optional<Transaction> open = transaction.forStatement();
      Work<T> statement =
          () ->
              open.isPresent()
                  ? runWithin(open.get(), plan, work)
                  : runAlone(plan, timeout.isZero() ? defaultTimeout : timeout, work);
      // A schema change in steps has to undo them after its cancellation.
      boolean mayTakeSteps =
          open.isEmpty() && (plan.kind() == Kind.DEFINITION || SchemaChanges.isTruncate(plan));
      return mayTakeSteps ? statement.run() : transaction.waits().during(statement);
    } catch (MeridianException failed) {
      throw transaction.translated(failed);
    } finally {
      catalogListener.accept(engine.catalog());
    }
  }

  /// Runs a statement in its own transaction. If the statement computes beyond the transaction's
  /// time limit, a retry would too. So unless its own timeout has also expired, it fails with a
  /// limit error (SQLSTATE 54000) instead of a retriable one. For a query, the JDBC driver responds
  /// to that error by rerunning the query on a snapshot.
  private <T> T runAlone(ClassifiedStatement plan, Duration timeout, Work<T> work)
      throws SQLException {
    try {
      return single(timeout).run(new Job<>(plan, work, cost), reads);
    } catch (AutocommitExecutor.Overrun late) {
      boolean hasTimeLeft =
          timeout.toMillis() > Limits.TXN_MILLIS_MAX
              || (timeout.isZero() && plan.kind() == Kind.QUERY);
      throw hasTimeLeft ? late : transaction.translated(late.deadline);
    }
  }

  private AutocommitExecutor single(Duration timeout) {
    if (timeout.compareTo(kv.options().timeout()) <= 0) {
      return single;
    }
    if (!timeout.equals(patience)) {
      patience = timeout;
      patient =
          new AutocommitExecutor(
              kv.withTimeout(storeTimeout(timeout)), engine, known, runner, locking);
    }
    return patient;
  }

  private <T> T runWithin(Transaction open, ClassifiedStatement plan, Work<T> work)
      throws SQLException {
    if (plan.asOf().isPresent()) {
      throw new SQLException(
          "AS OF SYSTEM TIME is not allowed within a transaction: COMMIT or ROLLBACK first",
          "25001");
    }
    if (!transaction.isReadOnly()) {
      transaction.noteStatement(plan);
      try {
        return runWithin(open, Optional.of(open), new Job<>(plan, work, cost));
      } catch (SQLException failed) {
        throw transaction.validated(failed, plan.kind() == Kind.QUERY);
      }
    }
    if (plan.kind() != Kind.QUERY) {
      throw SqlErrorTranslator.readOnly();
    }
    return runWithin(open, Optional.empty(), new Job<>(plan, work, cost));
  }

  private <T> T runWithin(Transaction open, Optional<Transaction> writer, Job<T> job)
      throws SQLException {
    Optional<LockPolicy> policy = transaction.lockPolicy();
    return policy.isPresent()
        ? runner.runLocking(open, writer, job, policy.get())
        : runner.run(open, writer, job);
  }

  void reportCatalogTo(Consumer<Catalog> listener) {
    catalogListener = listener;
    listener.accept(engine.catalog());
  }

  StatementStats cost() {
    return cost;
  }

  void resetCost() {
    cost = new StatementStats();
  }
}
