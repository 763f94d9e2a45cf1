package meridian.sql.engine.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.OpenTransaction;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.table.Isolation;
import meridian.sql.engine.table.RowLocks;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A transaction from BEGIN to COMMIT or ROLLBACK. It begins at the store with its first statement
/// that needs to, so that SET TRANSACTION can still choose its modes.
final class Block {
  private static final Duration LIFETIME = Duration.ofMillis(Limits.TXN_MILLIS_MAX);

  private record Savepoint(String name, List<Runnable> undos) {}

  final TransactionState state;
  private final Environment environment;
  private final Runnable restoreSettings;

  /// Whether the session's previous transaction has failed to commit.
  private final boolean isRetry;

  /// The savepoints, oldest first. Each hides the earlier ones of its name.
  private final List<Savepoint> savepoints = new ArrayList<>();

  private @Nullable OpenTransaction open;
  private boolean isReadCommitted;
  private boolean beganReadOnly;

  /// What a read-only transaction reads once a query has outgrown it, without limits of size or
  /// time.
  private Optional<Snapshot> held = Optional.empty();

  boolean hasFailed;

  Block(Environment environment, boolean isRetry) {
    this.environment = environment;
    this.isRetry = isRetry;
    this.state = new TransactionState(environment.statementTime, environment.catalogs.confirmed());
    this.restoreSettings = environment.settings.savepoint();
    environment.settings.beginTransaction();
  }

  /// Returns the key-value transaction. It reads a snapshot with every acknowledged commit, unless
  /// SET READS allows an older one. At READ COMMITTED, each statement confirms its own reads.
  private OpenTransaction atStore() {
    if (open == null) {
      Settings settings = environment.settings;
      settings.fixModes();
      boolean allowsOlder =
          ReadLevel.parse(settings.get(Setting.READS)).how().equals(ReadOptions.SESSION);
      isReadCommitted = settings.isReadCommitted() && !allowsOlder;
      beganReadOnly = settings.isOn(Setting.TRANSACTION_READ_ONLY);
      Database store = environment.store();
      if (isReadCommitted) {
        open = store.beginUnconfirmed(LIFETIME);
      } else if (allowsOlder && !isRetry) {
        // That snapshot may be a second old, so a retry that used it could conflict again.
        open = store.begin(LIFETIME, ReadOptions.SESSION);
      } else if (allowsOlder || beganReadOnly) {
        // Asking the whole tablespace at once keeps later queries from conflicting.
        open = store.begin(LIFETIME, ReadOptions.current(SqlKeyLayout::wholeTablespace));
      } else {
        open = store.begin(LIFETIME);
      }
    }
    return open;
  }

  <T> T run(Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> work) {
    OpenTransaction tx = atStore();
    Settings settings = environment.settings;
    var isolation =
        new Isolation(
            isReadCommitted, settings.duration(Setting.LOCK_TIMEOUT), false, settings.isStronger());
    try {
      return new StatementRunner(
              environment,
              state,
              tx,
              settings.isOn(Setting.TRANSACTION_READ_ONLY) ? Optional.empty() : Optional.of(tx),
              Optional.of(isolation).filter(_ -> locksRows))
          .run(portal, isQuery, work);
    } catch (SqlError failed) {
      // An application retries after a conflict, but would take a spurious violation as final.
      if (!isReadCommitted
          && StoreErrors.mayDependOnRows(failed)
          && !(isQuery && tx.snapshot().isPresent())) {
        environment.store().validateReads(tx);
      }
      throw failed;
    }
  }

  /// Whether its queries can go on in a [#snapshot], because it cannot have written.
  boolean canUseSnapshot() {
    atStore();
    return beganReadOnly;
  }

  boolean holdsSnapshot() {
    return held.isPresent();
  }

  /// Returns a timestamp at which every table is as this transaction sees it.
  Timestamp snapshot() {
    KeyRange keys = SqlKeyLayout.keysOf(state.catalog.database());
    if (isReadCommitted) {
      return environment.store().afterAllCommits(keys);
    }
    if (held.isEmpty()) {
      Timestamp at =
          atStore()
              .fixSnapshot(keys)
              .orElseThrow(
                  () ->
                      SqlState.SERIALIZATION_FAILURE.error(
                          "rows that this transaction has read have changed, so its snapshot cannot be extended to all tablespaces: retry it"));
      held = Optional.of(environment.kv.snapshotAt(at));
    }
    return held.orElseThrow().at();
  }

  /// Loads the schema changes that the transaction can see, and returns whether there were any.
  boolean refreshCatalog() {
    Catalog known = state.catalog;
    if (open == null) {
      environment.catalogs.refresh();
      state.catalog = environment.catalogs.confirmed();
    } else if (held.isEmpty()) {
      open.preferPresent(SqlKeyLayout.version(known.database()));
      state.catalog = environment.catalogs.current(open, known);
    }
    return state.catalog.version() != known.version();
  }

  /// @param undoOthers what else ROLLBACK TO does
  void setSavepoint(String name, Runnable undoOthers) {
    OpenTransaction tx = atStore();
    var undos =
        new ArrayList<>(List.of(state.savepoint(), environment.settings.savepoint(), undoOthers));
    if (!beganReadOnly) {
      Transaction.Mark mark = tx.mark();
      undos.add(() -> tx.undoTo(mark));
    }
    // A serializable transaction validates even the reads that it has rolled back, so it still
    // needs their locks.
    if (isReadCommitted) {
      undos.add(RowLocks.savepoint(tx));
    }
    savepoints.add(new Savepoint(name, undos));
  }

  void rollbackTo(String name) {
    List<Savepoint> later = from(name);
    later.getFirst().undos().forEach(Runnable::run);
    later.subList(1, later.size()).clear();
    hasFailed = false;
  }

  /// Releases a savepoint and all later ones.
  void release(String name) {
    from(name).clear();
  }

  private List<Savepoint> from(String name) {
    int at = savepoints.stream().map(Savepoint::name).toList().lastIndexOf(name);
    if (at < 0) {
      throw SqlState.INVALID_SAVEPOINT_SPECIFICATION.error("savepoint \"%s\" does not exist", name);
    }
    return savepoints.subList(at, savepoints.size());
  }

  /// Ends the transaction, also if it throws.
  void commit(Portal portal) {
    try {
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
        state.finish(open);
        open.commit();
        environment.committed(state);
      }
    } catch (RuntimeException failed) {
      restoreSettings.run();
      throw failed;
    } finally {
      end();
    }
  }

  void rollback() {
    restoreSettings.run();
    end();
  }

  private void end() {
    environment.settings.endTransaction();
    held.ifPresent(Snapshot::close);
    if (open != null) {
      open.close();
    }
  }
}
