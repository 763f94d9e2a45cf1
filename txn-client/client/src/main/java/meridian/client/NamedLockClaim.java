package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import meridian.base.Sha256;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Timestamp;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.txn.Entry;
import meridian.txn.LeaseOperations;
import meridian.txn.LockClaim;

/// Internal: one acquisition of a lock, whose progress is stored in the cluster under a name. Any
/// connection can repeat its calls, in any order (rule X18). It shares the lock's key and queue
/// with [LockAcquirer].
public final class NamedLockClaim {
  /// How long an ended claim refuses delayed calls.
  private static final Duration ENDED_LIFETIME = Duration.ofHours(1);

  private static final Value REFUSED = Value.utf8("refused");

  /// How soon a wait notices that it is no longer wanted.
  private static final long POLL_MICROS = 500_000;

  /// The state of a claim.
  public sealed interface State {
    /// It holds the lock with this fencing token.
    record Held(Timestamp token) implements State {}

    /// It waits for the deletion of a key.
    record Queued(Key obstacle) implements State {}

    /// It did not wait, and the lock was not free.
    record Refused() implements State {}

    /// It was ended, or has lost the lock.
    record Ended() implements State {}

    record LeaseEnded() implements State {}
  }

  private final Database db;
  private final BlockingSession driver;
  private final Key key;
  private final LeaseId lease;

  /// An expiring row that exists once the claim has ended.
  private final Key endedRow;

  /// An attachment row, which is deleted with the lease. Its value is the claim's key in the queue,
  /// and later the lock's key. Its version is then the fencing token.
  private final Key progressRow;

  NamedLockClaim(Database db, BlockingSession driver, Key key, LeaseId lease, String name) {
    this.db = db.at(Isolation.STRICT_SERIALIZABLE);
    this.driver = driver;
    this.key = key;
    this.lease = lease;
    byte[] hash = Sha256.start().digest(Key.tuple(key.unsafeBytes(), name).unsafeBytes());
    this.endedRow = UserSpace.RECEIPTS.key(lease.owner(), lease.number(), hash);
    this.progressRow = LeaseSpace.attachment(lease, endedRow);
  }

  /// Tries to take the lock. With a positive `wait`, the claim joins the queue, and stays there
  /// after the call.
  public State acquire(Value value, Duration wait, BooleanSupplier isWanted) {
    long untilMicros = nowMicros() + TimeUnit.MICROSECONDS.convert(wait);
    while (true) {
      Result<Optional<State>> result = db.execute(tx -> advance(tx, value, wait.isPositive()));
      Timestamp at = result.commitTimestamp().orElseThrow();
      State state = result.value().orElse(new State.Held(at));
      if (!(state instanceof State.Queued(Key obstacle))
          || !awaitChange(obstacle, at, untilMicros, isWanted)) {
        return state;
      }
    }
  }

  /// Returns the claim's state, or empty if this transaction takes the lock.
  private Optional<State> advance(Transaction tx, Value value, boolean waits) {
    tx.getAll(List.of(LeaseSpace.state(lease), endedRow, progressRow, key));
    if (!isLeaseAlive(tx)) {
      return Optional.of(new State.LeaseEnded());
    }
    Optional<Value> ended = tx.get(endedRow);
    if (ended.isPresent()) {
      return Optional.of(
          ended.get().equals(REFUSED) && !waits ? new State.Refused() : new State.Ended());
    }
    Optional<Entry> progress = tx.getEntry(progressRow);
    Optional<Timestamp> token = progress.flatMap(this::token);
    if (token.isPresent()) {
      boolean isHeld = tx.getEntry(key).flatMap(Entry::version).equals(token);
      return Optional.of(isHeld ? new State.Held(token.get()) : new State.Ended());
    }
    LockClaim steps = progress.map(this::steps).orElseGet(() -> newSteps(tx));
    Optional<Key> obstacle = driver.await(then -> steps.take(tx.attempt(), value, waits, then));
    if (obstacle.isEmpty()) {
      tx.put(progressRow, Value.wrap(key.unsafeBytes()));
    } else if (progress.isEmpty() && waits) {
      tx.put(progressRow, Value.wrap(steps.place().unsafeBytes()));
    } else if (progress.isEmpty()) {
      tx.put(endedRow, REFUSED, ENDED_LIFETIME);
      return Optional.of(new State.Refused());
    }
    return obstacle.map(State.Queued::new);
  }

  /// Releases the lock or leaves the queue, and keeps delayed calls from claiming it again.
  public void end() {
    db.transact(
        tx -> {
          tx.getAll(List.of(LeaseSpace.state(lease), progressRow));
          tx.getEntry(progressRow).ifPresent(progress -> withdraw(tx, progress));
          if (isLeaseAlive(tx)) {
            tx.put(endedRow, Value.EMPTY, ENDED_LIFETIME);
          }
        });
  }

  private void withdraw(Transaction tx, Entry progress) {
    LockClaim steps = steps(progress);
    token(progress)
        .ifPresentOrElse(
            token -> driver.<Boolean>await(then -> steps.release(tx.attempt(), token, then)),
            () -> driver.runInSession(session -> steps.leaveQueue(tx.attempt())));
    tx.delete(progressRow);
  }

  private boolean isLeaseAlive(Transaction tx) {
    return LeaseOperations.ttlMillis(tx.getEntry(LeaseSpace.state(lease))).isPresent();
  }

  private Optional<Timestamp> token(Entry progress) {
    return steps(progress).place().equals(key) ? progress.version() : Optional.empty();
  }

  private LockClaim steps(Entry progress) {
    return new LockClaim(key, lease, Key.wrap(progress.value().unsafeBytes()));
  }

  private LockClaim newSteps(Transaction tx) {
    return driver.query(
        session -> LockClaim.of(key, lease, session.now(), StatelessOperations.uniqueNumber(tx)));
  }

  /// Returns whether the key may have changed before the wait was over.
  private boolean awaitChange(
      Key obstacle, Timestamp after, long untilMicros, BooleanSupplier isWanted) {
    if (nowMicros() >= untilMicros) {
      return false;
    }
    try (Watch watch = db.watch(KeyRange.point(obstacle), From.after(after))) {
      while (isWanted.getAsBoolean() && nowMicros() < untilMicros) {
        Duration slice = Duration.ofNanos(1_000 * Math.min(POLL_MICROS, untilMicros - nowMicros()));
        if (watch.poll(slice).filter(revision -> !revision.changes().isEmpty()).isPresent()) {
          return true;
        }
      }
      return false;
    } catch (PermanentException failed) {
      if (failed.errorReason() != ErrorReason.SNAPSHOT_TOO_OLD) {
        throw failed;
      }
      return true;
    }
  }

  private long nowMicros() {
    return driver.query(session -> session.keepAlives().nowMicros());
  }
}
