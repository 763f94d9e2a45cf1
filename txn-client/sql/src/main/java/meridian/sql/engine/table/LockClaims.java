package meridian.sql.engine.table;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.client.StatementScope;
import meridian.model.Key;
import meridian.sql.engine.types.SqlState;
import meridian.txn.LockResult;
import meridian.txn.StatementReads;
import meridian.txn.Turns;

/// Claims the row locks of one statement, and turns the failures into SQL errors.
final class LockClaims {
  private final StatementScope scope;
  private final Function<Key, String> tableName;

  /// The keys for which the statement continues without a lock, and relies on validation.
  private final Set<Key> waived = new HashSet<>();

  /// The keys that the application has asked to lock. The statement fails without one (rule L22).
  private final Set<Key> requested = new HashSet<>();

  /// The requested keys for which a shared lock is enough.
  private final Set<Key> shared = new HashSet<>();

  private final List<Key> changed = new ArrayList<>();

  LockClaims(StatementScope scope, Function<Key, String> tableName) {
    this.scope = scope;
    this.tableName = tableName;
  }

  /// Whether a key needs no further claim.
  boolean isSettled(Key key) {
    return waived.contains(key)
        || scope.query(
            reads ->
                (shared.contains(key) || !reads.isShared(key))
                    && (requested.contains(key)
                        ? reads.holdsFirmly(key)
                        : reads.holds(key) || reads.hasAwaited(key)));
  }

  boolean isBusy(Key key) {
    return scope.query(reads -> reads.isBusy(key));
  }

  /// Returns the rows that were locked since the last call, and have a newer version than the
  /// statement has read.
  List<Key> takeChanged() {
    List<Key> taken = List.copyOf(changed);
    changed.clear();
    return taken;
  }

  /// Declares that the application asks for the locks of keys, if the statement takes them.
  void request(Collection<Key> keys, boolean shares) {
    if (shares) {
      // The lock of an earlier write must stay exclusive.
      keys.stream()
          .filter(
              key ->
                  !requested.contains(key)
                      && scope.query(reads -> !reads.holds(key) || reads.isShared(key)))
          .forEach(shared::add);
    } else {
      needExclusively(keys);
    }
    keys.stream().filter(requested::add).forEach(waived::remove);
    // These are preferred to the locks of written rows, if the transaction cannot hold both.
    scope.run(reads -> reads.makeRoom(new HashSet<>(keys)));
  }

  void needExclusively(Collection<Key> keys) {
    keys.forEach(shared::remove);
  }

  /// Waits for keys.
  ///
  /// @param kept other locks that the statement needs
  /// @param timeout zero for none
  void await(SortedSet<Key> keys, Set<Key> kept, Turns.Terms terms, Duration timeout) {
    List<Key> missing = unsettled(keys);
    if (missing.isEmpty()) {
      return;
    }
    // Hold no later key while waiting, so that two single statements cannot deadlock.
    Key first = missing.getFirst();
    release(key -> !kept.contains(key) && (!keys.contains(key) || key.compareTo(first) > 0));
    LockResult.End end = lock(unsettled(keys), terms, timeout);
    if (end == LockResult.End.TIMED_OUT) {
      throw SqlState.LOCK_NOT_AVAILABLE.error(
          "canceling statement due to lock timeout (lock_timeout is %d ms) on a row of %s",
          timeout.toMillis(), tableName.apply(first));
    }
    if (end == LockResult.End.DEADLOCK) {
      boolean reliesOnLocks =
          terms.isFirm() || !requested.isEmpty() || scope.query(StatementReads::holdsRequested);
      scope.run(StatementReads::releaseAll);
      if (reliesOnLocks) {
        throw SqlState.DEADLOCK_DETECTED.error(
            "deadlock detected on a row of %s: retry the transaction, and lock rows in the same order everywhere",
            tableName.apply(first));
      }
    }
    waive(unsettled(keys));
  }

  /// Takes all keys without waiting, or fails.
  void takeAll(List<Key> keys) {
    // The first answer may name a holder that has just committed. It arrives after that commit is
    // applied, so the second is final.
    takeFree(keys, keys.size());
    takeFree(keys, keys.size());
    List<Key> missing = unsettled(keys);
    if (!missing.isEmpty()) {
      throw SqlState.LOCK_NOT_AVAILABLE.error(
          "could not obtain lock on row in relation \"%s\"", tableName.apply(missing.getFirst()));
    }
  }

  /// Takes the first `count` keys that are free.
  void takeFree(List<Key> keys, int count) {
    List<Key> wanted = unsettled(keys);
    if (!wanted.isEmpty()) {
      lock(wanted, Turns.Terms.FIRM.takingFree(count), Duration.ZERO);
      waive(unsettled(wanted.stream().filter(key -> !isBusy(key)).limit(count).toList()));
    }
  }

  List<Key> unsettled(Collection<Key> keys) {
    return keys.stream().filter(key -> !isSettled(key)).toList();
  }

  /// Releases some of the locks that this statement has taken.
  void release(Predicate<Key> selected) {
    scope.run(reads -> reads.release(reads.locked().stream().filter(selected).toList()));
  }

  private LockResult.End lock(List<Key> keys, Turns.Terms terms, Duration timeout) {
    List<Key> sharing = keys.stream().filter(shared::contains).toList();
    LockResult.End end =
        claim(keys.stream().filter(key -> !shared.contains(key)).toList(), terms, timeout);
    return end == LockResult.End.ANSWERED ? claim(sharing, terms.shared(true), timeout) : end;
  }

  private LockResult.End claim(List<Key> keys, Turns.Terms terms, Duration timeout) {
    if (keys.isEmpty()) {
      return LockResult.End.ANSWERED;
    }
    LockResult result = scope.lock(keys, terms, timeout);
    result.changed().stream().filter(this::isSettled).forEach(changed::add);
    return result.end();
  }

  private void waive(List<Key> missing) {
    List<Key> required = missing.stream().filter(requested::contains).toList();
    if (!required.isEmpty()) {
      scope.requireHeld(required);
    }
    waived.addAll(missing);
  }
}
