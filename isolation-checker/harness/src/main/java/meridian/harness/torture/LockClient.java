package meridian.harness.torture;

import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import meridian.checker.Level;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.Lock;
import meridian.client.PermanentException;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Value;

/// Competes for one lock, and stores its fencing token in writes that require the lock. Holders
/// release the lock, revoke its lease or disconnect, and then try to write again.
final class LockClient implements SelfCheckingClient {
  static final String NAME = "lock";

  private static final Duration TTL = Duration.ofSeconds(2);
  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final Duration ORPHAN_PAUSE = Duration.ofMillis(200);

  /// The number of successful writes under an abandoned lock at which the client reports that the
  /// lock failed to expire. The client pauses before each write, so this many writes take at least
  /// 30 times the lease's TTL.
  private static final int ORPHAN_WRITES_MAX = 300;

  private static final int DISCONNECTS_EVERY = 25;

  private final Database db;
  private final Supplier<Database> connect;
  private final Random random;
  private final Findings findings;
  private final Key key;
  private final Key resource;

  /// A lock whose lease is no longer renewed.
  private Optional<Lock> orphan = Optional.empty();

  private int orphanWrites;

  LockClient(
      Database db, Supplier<Database> connect, RunNamespace run, Random random, Findings findings) {
    this.db = db;
    this.connect = connect;
    this.random = random;
    this.findings = findings;
    this.key = Key.utf8(run.key(NAME, 0));
    this.resource = Key.utf8(run.key(NAME, 2)); // In another shard than the lock key.
  }

  @Override
  public ClientOutcome<?> step() {
    if (orphan.isEmpty() && random.nextInt(DISCONNECTS_EVERY) == 0) {
      try (Database doomed = connect.get()) {
        orphan = doomed.tryLock(key, doomed.leases().grant(TTL), WAIT);
        orphanWrites = 0;
      } catch (PermanentException failure) {
        rethrowUnlessLost(failure); // The new lease may have expired during a fault.
      }
    }
    boolean hasWritten = orphan.map(this::writeAsOrphan).orElseGet(this::compete);
    return hasWritten
        ? new ClientOutcome.Committed<>(key)
        : new ClientOutcome.Aborted<>("the lock is not held");
  }

  private boolean compete() {
    try (Lease lease = db.leases().grant(TTL)) {
      return db.tryLock(key, lease, WAIT).map(lock -> hold(lock, lease)).orElse(false);
    } catch (PermanentException failure) {
      rethrowUnlessLost(failure);
      return false;
    }
  }

  private boolean hold(Lock lock, Lease lease) {
    boolean hasWritten = write(lock, lock.token() - 1) && write(lock, lock.token());
    if (!hasWritten && db.leases().deadline(lease.id()).isPresent()) {
      fail(lock + " was lost although its lease exists");
    }
    if (release(lock, lease) && write(lock, lock.token())) {
      fail(lock + " allowed a write after its release");
    }
    return hasWritten;
  }

  /// Releases the lock or revokes its lease. Returns whether the lock is certainly released.
  private boolean release(Lock lock, Lease lease) {
    if (random.nextBoolean()) {
      db.leases().revoke(lease.id());
      return true;
    }
    lock.close();
    return lease.isAlive();
  }

  private boolean writeAsOrphan(Lock lock) {
    LockSupport.parkNanos(ORPHAN_PAUSE.toNanos());
    if (!write(lock, lock.token())) {
      orphan = Optional.empty();
      return false;
    }
    if (++orphanWrites == ORPHAN_WRITES_MAX) {
      fail(lock + " did not expire after its holder had disconnected");
    }
    return true;
  }

  /// Writes the fencing token in a transaction that requires the lock. Returns whether the write
  /// was allowed.
  ///
  /// @param highest the highest token that may have been written before
  private boolean write(Lock lock, long highest) {
    try {
      long previous =
          db.transaction(
              tx -> {
                tx.requireLock(key, lock.token());
                long found =
                    tx.get(resource).map(value -> value.asNumber().orElseThrow()).orElse(0L);
                tx.put(resource, Value.number(lock.token()));
                return found;
              });
      if (previous > highest) {
        fail(lock + " allowed a write after one with token " + previous);
      }
      return true;
    } catch (PermanentException failure) {
      rethrowUnlessLost(failure);
      return false;
    }
  }

  private static void rethrowUnlessLost(PermanentException failure) {
    if (failure.errorReason() != ErrorReason.NOT_FOUND) {
      throw failure;
    }
  }

  private void fail(String what) {
    findings.add(Level.READ_COMMITTED, what);
  }
}
