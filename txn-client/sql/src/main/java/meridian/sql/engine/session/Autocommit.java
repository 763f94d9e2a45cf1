package meridian.sql.engine.session;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Result;
import meridian.client.Transaction;
import meridian.client.Work;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.table.Isolation;
import meridian.sql.engine.table.Rerun;

/// Runs a statement as a transaction of its own, which the client repeats after a conflict. The
/// client validates the reads of a failed statement too, so an error that stale reads have caused
/// leads to a retry instead of being reported.
record Autocommit(Environment environment) {
  private record Finished<T>(T result, TransactionState state) {}

  /// @param locksRows false for a schema change, which has all its reads validated instead
  <T> T write(Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> work) {
    Optional<Isolation> isolation = locksRows ? Optional.of(isolation()) : Optional.empty();
    return transact(environment.store(), isolation, (_, _) -> {}, portal, isQuery, work);
  }

  /// Runs a statement that probably locks no existing row. Once the session has had to leave its
  /// region, a [LockFreeAttempt] comes first.
  <T> T withoutLocks(Portal portal, boolean isQuery, Function<Running, T> work) {
    if (environment.kv.hasLeftRegion()) {
      var attempt = new LockFreeAttempt(environment);
      Optional<Isolation> isolation = Optional.of(Isolation.LOCK_FREE);
      Optional<T> result =
          attempt.run(once -> transact(once, isolation, attempt::begin, portal, isQuery, work));
      if (result.isPresent()) {
        return result.get();
      }
    }
    return write(portal, true, isQuery, work);
  }

  /// @param begin prepares each attempt
  private <T> T transact(
      Database store,
      Optional<Isolation> isolation,
      BiConsumer<Transaction, TransactionState> begin,
      Portal portal,
      boolean isQuery,
      Function<Running, T> work) {
    boolean isReadOnly = environment.settings.isOn(Setting.TRANSACTION_READ_ONLY);
    Runnable restoreSettings = environment.savepoint();
    Runnable dropNotices = environment.rerunPoint();
    Catalog catalog = environment.catalogs.confirmed();
    Work<Finished<T>, RuntimeException> attempt =
        tx -> {
          restoreSettings.run();
          dropNotices.run();
          var state = new TransactionState(portal.time, catalog, environment.temporary);
          state.deferred.suspendFor(environment.disabledKeys::contains);
          begin.accept(tx, state);
          Optional<Transaction> writer = isReadOnly ? Optional.empty() : Optional.of(tx);
          var runner = new StatementRunner(environment, state, tx, writer, isolation);
          tx.growth().outlastTimeout();
          T result = runner.run(portal, isQuery, running -> withDeferredChecks(running, work));
          state.finish(tx);
          environment.beforeCommit(tx);
          return new Finished<>(result, state);
        };
    try {
      Result<Finished<T>> committed = store.execute(attempt);
      portal.cost.countCommit(committed);
      environment.committed(committed.value().state());
      return committed.value().result();
    } catch (RuntimeException failed) {
      restoreSettings.run();
      if (failed instanceof Rerun) {
        dropNotices.run();
      }
      throw failed;
    }
  }

  private static <T> T withDeferredChecks(Running running, Function<Running, T> work) {
    T result = work.apply(running);
    running.state.deferred.check(true, running);
    return result;
  }

  /// Runs a query without effects, at the session's level of reads.
  <T> T read(Portal portal, boolean isOneRequest, Function<Running, T> work) {
    ReadOptions how = ReadLevel.parse(environment.settings.get(Setting.READS)).how();
    if (how.equals(ReadOptions.STRICT)
        && (!isOneRequest || environment.settings.isReadCommitted())) {
      // Reading nearby replicas and validating once is cheaper than several strict reads.
      return isOneRequest || !environment.settings.isReadCommitted()
          ? write(portal, true, true, work)
          : withoutLocks(portal, true, work);
    }
    Catalog catalog = environment.catalogs.confirmed();
    Runnable dropNotices = environment.rerunPoint();
    Finished<T> finished =
        environment
            .store()
            .<Finished<T>>reading(
                how,
                tx -> {
                  dropNotices.run();
                  var state = new TransactionState(portal.time, catalog, environment.temporary);
                  var runner =
                      new StatementRunner(
                          environment, state, tx, Optional.empty(), Optional.empty());
                  return new Finished<>(runner.run(portal, true, work), state);
                });
    if (!how.equals(ReadOptions.NEAREST)) {
      environment.catalogs.confirm(finished.state().catalog);
    } else if (finished.state().catalog.version() > catalog.version()) {
      environment.catalogs.refresh();
    }
    return finished.result();
  }

  private Isolation isolation() {
    Settings settings = environment.settings;
    return new Isolation(
        settings.isReadCommitted(),
        settings.duration(Setting.LOCK_TIMEOUT),
        true,
        settings.isStronger(),
        false);
  }
}
