package meridian.sql.engine.session;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.client.Transaction;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.Temporary;
import meridian.sql.coordination.IdleSequenceDraws;
import meridian.sql.engine.table.DeferredChecks;

/// What a transaction has beside its reads and writes.
final class TransactionState {
  Instant time;
  final DeferredChecks deferred = new DeferredChecks();

  /// The definitions as the transaction sees them.
  Catalog catalog;

  final Temporaries temporary;

  boolean hasDefined;
  NewLabels newLabels = NewLabels.NONE;

  /// Whether it has outgrown its buffer, which makes a replay too expensive.
  boolean isLarge;

  final RepeatedDraws draws = new RepeatedDraws();

  /// The numbers of the sequences that it has dropped, and of its records of keys to delete.
  final Set<Long> drops = new HashSet<>();

  /// Whether it has had an effect that no rollback undoes, and that must not happen twice.
  boolean hasActedOutside;

  /// Present while a statement runs whose answer a [Journal] needs.
  Optional<Attempt> attempt = Optional.empty();

  /// Present in a [LockFreeAttempt], which draws from idle sequences within the transaction.
  Optional<IdleSequenceDraws> idleDraws = Optional.empty();

  /// How many values are used up of each sequence that it has created or restarted. These counters
  /// commit with the definitions.
  final NavigableMap<Long, Long> counters = new TreeMap<>();

  /// The numbers of the tables that it has created or truncated, oldest first.
  final List<Long> freshTables = new ArrayList<>();

  /// Undoes each creation or restart of a sequence, oldest first. Values that were drawn stay used.
  private final List<Runnable> restartUndos = new ArrayList<>();

  /// @param temporary the objects of which it gets a copy
  TransactionState(Instant time, Catalog catalog, Temporaries temporary) {
    this.temporary = temporary.copy();
    this.time = time;
    this.catalog = catalog;
  }

  /// Whether a replay may run its statements again.
  boolean isRepeatable() {
    return !hasDefined && !isLarge && !hasActedOutside && counters.isEmpty();
  }

  void restart(long sequence, long taken) {
    Long before = counters.put(sequence, taken);
    restartUndos.add(() -> counters.compute(sequence, (_, _) -> before));
  }

  /// Returns an action that undoes the later changes of this state.
  Runnable savepoint() {
    Catalog kept = catalog;
    Temporaries keptTemporary = temporary.copy();
    NewLabels keptLabels = newLabels;
    int restarts = restartUndos.size();
    int fresh = freshTables.size();
    Runnable restoreChecks = deferred.savepoint();
    return () -> {
      catalog = kept;
      temporary.restore(keptTemporary);
      newLabels = keptLabels;
      freshTables.subList(fresh, freshTables.size()).clear();
      while (restartUndos.size() > restarts) {
        restartUndos.removeLast().run();
      }
      restoreChecks.run();
    };
  }

  /// Writes the counters, just before the commit.
  void finish(Transaction tx) {
    idleDraws.ifPresent(IdleSequenceDraws::write);
    counters.forEach(
        (sequence, taken) -> {
          if (Temporary.has(sequence)) {
            return;
          }
          if (taken == 0) {
            tx.delete(SqlKeyLayout.counter(sequence));
          } else if (catalog.definitions().containsKey(sequence)) {
            tx.put(SqlKeyLayout.counter(sequence), Value.number(taken));
          }
        });
  }
}
