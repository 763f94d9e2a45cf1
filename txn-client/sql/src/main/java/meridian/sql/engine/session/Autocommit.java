package meridian.sql.engine.session;

import java.util.Optional;
import java.util.function.Function;
import meridian.client.ReadOptions;
import meridian.client.Work;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.table.Isolation;

/// Runs a statement as a transaction of its own, which the client repeats after a conflict. The
/// client validates the reads of a failed statement too, so an error that stale reads have caused
/// leads to a retry instead of being reported.
record Autocommit(Environment environment) {
  private record Finished<T>(T result, TransactionState state) {}

  /// @param locksRows false for a schema change, which has all its reads validated instead
  <T> T write(Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> work) {
    Settings settings = environment.settings;
    boolean isReadOnly = settings.isOn(Setting.TRANSACTION_READ_ONLY);
    Optional<Isolation> isolation = locksRows ? Optional.of(isolation()) : Optional.empty();
    Runnable restoreSettings = settings.savepoint();
    Runnable dropNotices = environment.noticesSavepoint();
    Catalog catalog = environment.catalogs.confirmed();
    Work<Finished<T>, RuntimeException> attempt =
        tx -> {
          restoreSettings.run();
          dropNotices.run();
          var state = new TransactionState(portal.time, catalog);
          T result =
              new StatementRunner(
                      environment,
                      state,
                      tx,
                      isReadOnly ? Optional.empty() : Optional.of(tx),
                      isolation)
                  .run(portal, isQuery, running -> withDeferredChecks(running, work));
          state.finish(tx);
          return new Finished<>(result, state);
        };
    try {
      Finished<T> finished = environment.store().execute(attempt).value();
      environment.committed(finished.state());
      return finished.result();
    } catch (RuntimeException failed) {
      restoreSettings.run();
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
      return write(portal, true, true, work);
    }
    Catalog catalog = environment.catalogs.confirmed();
    Runnable dropNotices = environment.noticesSavepoint();
    Finished<T> finished =
        environment
            .store()
            .<Finished<T>>reading(
                how,
                tx -> {
                  dropNotices.run();
                  var state = new TransactionState(portal.time, catalog);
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
        settings.isStronger());
  }
}
