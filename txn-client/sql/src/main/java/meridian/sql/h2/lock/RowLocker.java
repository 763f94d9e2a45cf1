package meridian.sql.h2.lock;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.client.StatementScope;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.txn.LockResult;
import meridian.txn.StatementReads;
import meridian.txn.Turns;

/// Acquires the row locks of one statement, and turns the failures into SQL errors.
public final class RowLocker {
  private final StatementScope scope;
  private final Function<Key, String> tableName;

  /// The keys for which the statement continues without a lock, and relies on validation.
  private final Set<Key> waived = new HashSet<>();

  /// The keys that the application has asked to lock. The statement fails without one (rule L22).
  private final Set<Key> requested = new HashSet<>();

  private final List<Key> changedRows = new ArrayList<>();

  public RowLocker(StatementScope scope, Function<Key, String> tableName) {
    this.scope = scope;
    this.tableName = tableName;
  }

  public boolean isSettled(Key key) {
    return waived.contains(key)
        || scope.query(
            reads ->
                requested.contains(key)
                    ? reads.holdsFirmly(key)
                    : reads.holds(key) || reads.hasAwaited(key));
  }

  public boolean isBusy(Key key) {
    return scope.query(reads -> reads.isBusy(key));
  }

  /// Returns the rows that were locked since the last call, and have a newer version than the
  /// statement has read.
  public List<Key> takeChangedRows() {
    List<Key> taken = List.copyOf(changedRows);
    changedRows.clear();
    return taken;
  }

  /// Declares that the application asks for the locks of keys, if the statement takes them.
  public void request(Collection<Key> keys) {
    keys.stream().filter(requested::add).forEach(waived::remove);
  }

  /// Waits for keys.
  ///
  /// @param kept other locks that the statement needs
  /// @param timeout zero for none
  public void await(SortedSet<Key> keys, Set<Key> kept, Turns.Terms terms, Duration timeout)
      throws SQLException {
    Optional<Key> first =
        keys.isEmpty()
            ? Optional.empty()
            : keys.stream().filter(key -> !isSettled(key)).findFirst();
    if (first.isEmpty()) {
      return;
    }
    // Hold no later key while waiting, so that two single statements cannot deadlock.
    release(key -> !kept.contains(key) && (!keys.contains(key) || key.compareTo(first.get()) > 0));
    List<Key> wanted = keys.stream().filter(key -> !isSettled(key)).toList();
    LockResult.End end = lock(wanted, terms, timeout);
    if (end == LockResult.End.TIMED_OUT) {
      throw new SQLException(
          "canceling statement due to lock timeout (lock_timeout is %d ms) on a row of %s"
              .formatted(timeout.toMillis(), tableName.apply(first.get())),
          "55P03");
    }
    if (end == LockResult.End.DEADLOCK) {
      boolean reliesOnLocks =
          terms.isFirm() || !requested.isEmpty() || scope.query(StatementReads::holdsRequested);
      scope.run(StatementReads::releaseAll);
      if (reliesOnLocks) {
        throw new SQLTransactionRollbackException(
            "deadlock detected on a row of %s: retry the transaction, and lock rows in the same order everywhere"
                .formatted(tableName.apply(first.get())),
            "40P01");
      }
    }
    waive(keys.stream().filter(key -> !isSettled(key)).toList());
  }

  private void waive(List<Key> missing) {
    if (Loops.any(missing, requested::contains)) {
      scope.requireHeld(missing.stream().filter(requested::contains).toList());
    }
    waived.addAll(missing);
  }

  /// Takes all keys without waiting, or fails.
  public void takeAll(List<Key> keys) throws SQLException {
    // The first answer may name a holder that has just committed. It arrives after that commit is
    // applied, so the second is final.
    takeFree(keys, keys.size());
    takeFree(keys, keys.size());
    for (Key key : keys) {
      if (!isSettled(key)) {
        throw new SQLException(
            "could not obtain lock on row in relation \"" + tableName.apply(key) + '"', "55P03");
      }
    }
  }

  /// Takes the first `count` keys that are free.
  public void takeFree(List<Key> keys, int count) {
    List<Key> wanted = keys.stream().filter(key -> !isSettled(key)).toList();
    if (!wanted.isEmpty()) {
      makeRoom(keys);
      lock(wanted, Turns.Terms.FIRM.takingFree(count), Duration.ZERO);
      waive(
          wanted.stream()
              .filter(key -> !isBusy(key))
              .limit(count)
              .filter(key -> !isSettled(key))
              .toList());
    }
  }

  /// Prefers locks that the application has asked for to those of written rows, if the transaction
  /// cannot hold both.
  public void makeRoom(Collection<Key> keys) {
    if (!keys.isEmpty()) {
      scope.run(reads -> reads.makeRoom(new HashSet<>(keys)));
    }
  }

  private LockResult.End lock(List<Key> keys, Turns.Terms terms, Duration timeout) {
    LockResult result = scope.lock(keys, terms, timeout);
    result.changed().stream().filter(this::isSettled).forEach(changedRows::add);
    return result.end();
  }

  /// Releases some of the locks that this statement has taken.
  public void release(Predicate<Key> selected) {
    scope.run(
        reads -> {
          var keys = new ArrayList<>(reads.locked());
          keys.removeIf(selected.negate());
          reads.release(keys);
        });
  }
}
