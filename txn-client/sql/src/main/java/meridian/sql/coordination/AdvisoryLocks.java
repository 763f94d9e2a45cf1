package meridian.sql.coordination;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.Lock;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.sql.syntax.SqlError;
import meridian.txn.Entry;

/// The advisory locks of one session.
///
/// Statements and transactions may run several times, so their calls only change a list of *holds*,
/// which each run resets. The store's lock is acquired with the first hold, and released once a
/// finished statement or transaction has left none.
public final class AdvisoryLocks implements AutoCloseable {
  /// How long the locks of a crashed process remain.
  private static final Duration LEASE_TTL = Duration.ofSeconds(20);

  private static final int HOLDS_MAX = 10_000;

  private final Database kv;
  private final List<Hold> holds = new ArrayList<>();
  private final Map<Key, Lock> acquired = new ConcurrentSkipListMap<>();
  private Runnable onLoss = () -> {};
  private volatile Optional<Lease> lease = Optional.empty();
  private int openScopes;

  private record Hold(Key key, boolean isOfSession) {}

  /// Ends a run of a statement that needs another session's lock.
  public static final class Busy extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Key key;

    public Busy(Key key) {
      super("another session holds the advisory lock", null, false, false);
      this.key = key;
    }

    public Key key() {
      return key;
    }
  }

  public AdvisoryLocks(Database kv) {
    this.kv = kv;
  }

  /// Sets an action that runs on another thread as soon as held locks are lost.
  public void onLoss(Runnable action) {
    onLoss = action;
  }

  /// Adds a hold unless another session has the lock.
  public boolean tryLock(Key key, boolean isOfSession) {
    if (holds.size() == HOLDS_MAX) {
      throw new SqlError(
          "54000",
          "a session may hold advisory locks at most " + HOLDS_MAX + " times: release some");
    }
    return acquire(key, Duration.ZERO) && holds.add(new Hold(key, isOfSession));
  }

  /// Waits for a lock, so that the statement's next run can take it.
  ///
  /// @param timeout zero for none
  public void await(Key key, Duration timeout) {
    if (!acquire(key, timeout.isZero() ? ChronoUnit.FOREVER.getDuration() : timeout)) {
      throw new SqlError(
          "55P03",
          "canceling statement due to lock timeout (lock_timeout is %d ms) on an advisory lock"
              .formatted(timeout.toMillis()));
    }
  }

  private boolean acquire(Key key, Duration wait) {
    requireAlive();
    if (acquired.containsKey(key)) {
      return true;
    }
    try {
      if (acquired.isEmpty() && lease.filter(Lease::isAlive).isEmpty()) {
        lease = Optional.of(kv.leases().grant(LEASE_TTL));
        var _ =
            lease
                .orElseThrow()
                .whenLost()
                .thenRun(
                    () -> {
                      if (isLost()) {
                        onLoss.run();
                      }
                    });
      }
      kv.tryLock(key, lease.orElseThrow(), wait).ifPresent(lock -> acquired.put(key, lock));
      return acquired.containsKey(key);
    } catch (UnknownOutcomeException ofLock) {
      // The lease expires, so the lock is not held. The statement's own outcome is known.
      throw new SqlError("40001", "timed out acquiring an advisory lock: try again");
    }
  }

  /// Removes one session-level hold, and returns whether there was one.
  public boolean unlock(Key key) {
    return holds.remove(new Hold(key, true));
  }

  public void unlockAll() {
    holds.removeIf(Hold::isOfSession);
    releaseUnheld();
  }

  public int transactionHolds() {
    return (int) Loops.sum(holds, hold -> hold.isOfSession() ? 0 : 1);
  }

  /// Removes all transaction-level holds but the first `count`.
  public void keepTransactionHolds(int count) {
    int seen = 0;
    for (Iterator<Hold> all = holds.iterator(); all.hasNext(); ) {
      if (!all.next().isOfSession() && ++seen > count) {
        all.remove();
      }
    }
    releaseUnheld();
  }

  /// Returns an action that restores the present holds.
  public Runnable mark() {
    List<Hold> present = holds.isEmpty() ? List.of() : List.copyOf(holds);
    return () -> {
      holds.clear();
      holds.addAll(present);
    };
  }

  /// Begins work that may run several times. Until it ends, no lock is released.
  public Scope scope() {
    openScopes++;
    return new Scope();
  }

  public boolean isInScope() {
    return openScopes > 0;
  }

  /// Undoes its changes of the holds when it is closed, unless they are kept.
  public final class Scope implements AutoCloseable {
    private Runnable rewind = mark();

    public void rewind() {
      rewind.run();
    }

    public void keep() {
      rewind = () -> {};
    }

    @Override
    public void close() {
      rewind();
      openScopes--;
      releaseUnheld();
    }
  }

  private void releaseUnheld() {
    // Lost locks stay listed, so that the session keeps failing.
    if (openScopes == 0 && isAnyHeld() && !isLost()) {
      var unheld = new TreeMap<>(acquired);
      holds.forEach(hold -> unheld.remove(hold.key()));
      acquired.keySet().removeAll(unheld.keySet());
      unheld.values().forEach(Lock::close);
    }
  }

  /// Returns the number of locks that are held in the store. It cannot fall within a [Scope].
  public int count() {
    return acquired.size();
  }

  public boolean isAnyHeld() {
    return !acquired.isEmpty();
  }

  /// Whether other sessions may have taken this session's locks.
  public boolean isLost() {
    return isAnyHeld() && !lease.orElseThrow().isAlive();
  }

  public void requireAlive() {
    if (isLost()) {
      throw new SqlError(
          "08006",
          "the session has lost its advisory locks, because its lease has ended: connect again");
    }
  }

  /// Makes a transaction's later reads include the commits of the locks' previous holders.
  public void orderBefore(ReadTransaction tx) {
    acquired.values().forEach(lock -> tx.readAfterLock(new Timestamp(lock.token())));
  }

  /// Lets a transaction commit only while the locks are held, by making it read their keys.
  public void fence(Transaction tx) {
    if (!isAnyHeld()) {
      return;
    }
    orderBefore(tx);
    // A fixed snapshot cannot see a lock that is younger than itself.
    long visible =
        tx.followsLocks()
            ? Long.MAX_VALUE
            : tx.snapshot().map(Timestamp::packed).orElse(Long.MAX_VALUE);
    List<Lock> locks = acquired.values().stream().filter(lock -> lock.token() <= visible).toList();
    tx.readAhead(locks.stream().map(lock -> Wanted.key(lock.key())).toList());
    for (Lock lock : locks) {
      // If only the transaction's read is outdated, its commit reports a conflict.
      if (!shows(tx, lock) && !kv.<Boolean>reading(ReadOptions.STRICT, now -> shows(now, lock))) {
        close();
        break;
      }
    }
    requireAlive();
  }

  private static boolean shows(ReadTransaction tx, Lock lock) {
    return tx.getEntry(lock.key())
        .flatMap(Entry::version)
        .equals(Optional.of(new Timestamp(lock.token())));
  }

  /// Releases all locks.
  @Override
  public void close() {
    lease.ifPresent(Lease::close);
  }
}
