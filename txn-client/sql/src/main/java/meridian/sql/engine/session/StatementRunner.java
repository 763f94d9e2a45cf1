package meridian.sql.engine.session;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.Growth;
import meridian.client.PermanentException;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.sql.catalog.MissingDefinitions;
import meridian.sql.engine.table.Isolation;
import meridian.sql.engine.table.Rerun;
import meridian.sql.engine.table.RowLocks;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Runs one statement in one transaction. It starts again only if a definition is missing or has
/// changed, or a row that the statement locks, or once it proves to be large.
///
/// A small statement keeps all its reads, so that it can lock rows one by one and validate only
/// what its level requires. A *large* one exceeds the transaction's buffer. It holds each range
/// before it reads it instead, and so can neither miss a commit nor lose a conflict to a later
/// writer.
///
/// @param writer the same transaction as `tx`, unless the statement may not write
/// @param isolation empty if the statement locks no rows, and all its reads are validated
record StatementRunner(
    Environment environment,
    TransactionState state,
    ReadTransaction tx,
    Optional<Transaction> writer,
    Optional<Isolation> isolation) {

  /// Leaves no effect in the transaction if it throws.
  <T> T run(Portal portal, boolean isQuery, Function<Running, T> work) {
    Growth growth = tx.growth();
    state.draws.clear();
    // The retry of a large transaction begins with stages, and a schema change locks no rows.
    boolean isLarge =
        (isolation.map(Isolation::isWholeTransaction).orElse(true) && growth.isStaged())
            || (portal.copiedBytes > Limits.TXN_BYTES_MAX && growth.isPossible());
    for (boolean mayEmpty = true; !isLarge; mayEmpty = false) {
      boolean isCrowded = growth.isHalfFull();
      Map<Long, Long> counters = Map.copyOf(state.counters);
      Map<Long, Long> temporaryCounters = Map.copyOf(state.temporary.counters);
      growth.pause(true);
      try {
        return run(portal, isQuery, work, Optional.empty());
      } catch (PermanentException refused) {
        if (!refused.isTransactionTooLarge() || portal.cost.hasBudget() || !growth.isPossible()) {
          throw refused;
        }
      } finally {
        growth.pause(false);
      }
      state.isLarge = true;
      state.counters.putAll(counters);
      state.temporary.counters.putAll(temporaryCounters);
      state.draws.repeat();
      isLarge = !(isCrowded && mayEmpty);
      if (!isLarge) {
        growth.empty(); // The earlier statements may be to blame.
      }
    }
    state.isLarge = true;
    if (!isQuery || tx.snapshot().isEmpty()) {
      growth.stage();
    }
    Supplier<Storage.Large> large =
        () ->
            new Storage.Large(
                portal.memory(), new Planning(environment, state), environment::reportWritten);
    return run(portal, isQuery, work, Optional.of(large));
  }

  private <T> T run(
      Portal portal,
      boolean isQuery,
      Function<Running, T> work,
      Optional<Supplier<Storage.Large>> large) {
    Optional<RowLocks> locks =
        isolation
            .filter(_ -> large.isEmpty())
            .map(
                how ->
                    new RowLocks(
                        tx,
                        how,
                        isQuery,
                        key -> StoreErrors.tableOf(key, state.catalog),
                        environment.locks::count));
    environment.locks.orderBefore(tx);
    Runnable abandon = locks.map(RowLocks::abandonment).orElseGet(() -> tx.growth().abandonment());
    try {
      boolean hasReloaded = false;
      int extensions = 0;
      while (true) {
        portal.release();
        Storage storage =
            Storage.of(
                environment.kv,
                tx,
                writer,
                locks,
                state.deferred,
                state.temporary.rows,
                environment.home(state.catalog),
                portal.cost,
                large.map(Supplier::get));
        var running = new Running(environment, state, storage, writer, portal);
        Runnable undo = running.savepoint();
        Runnable dropNotices = environment.rerunPoint();
        try {
          T result = environment.cancellation.interruptibly(() -> once(running, locks, work));
          locks.ifPresent(RowLocks::succeed);
          return result;
        } catch (Rerun rerun) {
          undo.run();
          dropNotices.run();
          if (rerun.reason() == Rerun.Cause.TOO_LARGE) {
            abandon.run();
          }
          prepareRerun(rerun, locks, hasReloaded);
          hasReloaded |= rerun.reason() == Rerun.Cause.DEFINITION_CHANGED;
        } catch (MissingDefinitions missing) {
          undo.run();
          dropNotices.run();
          environment.catalogs.extend(state, () -> tx, missing, extensions++);
        } catch (RuntimeException failed) {
          undo.run();
          if (failed instanceof PermanentException limit && limit.isTransactionTooLarge()) {
            dropNotices.run();
            abandon.run();
          }
          throw failed;
        }
      }
    } finally {
      locks.ifPresent(RowLocks::close);
    }
  }

  /// An error is reported only if current definitions and locked rows would give it too.
  private <T> T once(Running running, Optional<RowLocks> locks, Function<Running, T> work) {
    T result;
    try {
      result = work.apply(running);
    } catch (SqlError failed) {
      if (StoreErrors.mayDependOnCatalog(failed) || StoreErrors.mayDependOnRows(failed)) {
        checkDefinitions(running.storage(), StoreErrors.mayDependOnCatalog(failed));
      }
      if (StoreErrors.mayDependOnRows(failed)) {
        acquire(locks, true);
      }
      throw failed;
    } catch (PermanentException refused) {
      // A schema change may have moved the table, and with it the grants.
      if (refused.errorReason() == ErrorReason.PERMISSION_DENIED) {
        checkVersion();
      }
      throw refused;
    }
    checkDefinitions(running.storage(), false);
    acquire(locks, false);
    return result;
  }

  private void checkDefinitions(Storage storage, boolean needsVersion) {
    storage.checkStamps();
    if (needsVersion || storage.hasUsedCatalog()) {
      checkVersion();
    }
  }

  private void checkVersion() {
    if (state.catalog.database().version(tx) != state.catalog.version()) {
      throw new Rerun(Rerun.Cause.DEFINITION_CHANGED);
    }
  }

  private static void acquire(Optional<RowLocks> locks, boolean hasFailed) {
    if (locks.isPresent() && !locks.get().acquire(hasFailed)) {
      throw new Rerun(Rerun.Cause.ROW_CHANGED);
    }
  }

  private void prepareRerun(Rerun rerun, Optional<RowLocks> locks, boolean hasReloaded) {
    switch (rerun.reason()) {
      case ROW_CHANGED -> locks.ifPresent(RowLocks::prepareRerun);
      case DEFINITION_CHANGED -> {
        if (hasReloaded) {
          // Replicas have returned definitions and stamps of different times, and would do so
          // again.
          throw SqlState.SERIALIZATION_FAILURE.error(
              "another session has just changed the definition of a table: try again");
        }
        state.catalog = environment.catalogs.read(tx);
      }
      case TOO_LARGE, LOCKS_NEEDED -> throw rerun;
    }
  }
}
