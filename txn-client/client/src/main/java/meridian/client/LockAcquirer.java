package meridian.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.LeaseOperations;
import meridian.txn.LockClaim;

/// Acquires and releases one lock. It never leaves a lock or a queue entry behind under a live
/// lease, since other clients would wait for it forever. If it cannot confirm the cleanup, it lets
/// the lease expire.
final class LockAcquirer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Database db;
  private final LockClaim steps;
  private final Lease lease;

  private record AcquireResult(Optional<Key> obstacle, Timestamp at) {}

  LockAcquirer(Database db, LockClaim steps, Lease lease) {
    this.db = db;
    this.steps = steps;
    this.lease = lease;
  }

  /// Waits for the lock, and returns empty on timeout.
  Optional<Lock> acquire(Value value, Duration wait) {
    long beganNanos = System.nanoTime();
    Supplier<Duration> left = () -> wait.minusNanos(System.nanoTime() - beganNanos);
    AcquireResult turn = turn(value, wait.isPositive());
    try {
      while (turn.obstacle().isPresent() && awaitChange(turn, left)) {
        turn = turn(value, true);
      }
    } finally {
      if (wait.isPositive() && turn.obstacle().isPresent()) {
        cleanUp(tx -> tx.driver().runInSession(session -> steps.leaveQueue(tx.attempt())));
      }
    }
    if (turn.obstacle().isPresent()) {
      return Optional.empty();
    }
    // The reply may have been so late that the lease has expired and the lock has another holder.
    requireLease();
    return Optional.of(new Lock(this, steps.key(), turn.at()));
  }

  void release(Timestamp token) {
    cleanUp(tx -> tx.driver().<Boolean>await(then -> steps.release(tx.attempt(), token, then)));
  }

  /// Tries once to acquire the lock. If `waits` is set, retries until an outage has ended.
  private AcquireResult turn(Value value, boolean waits) {
    List<Optional<Key>> obstacles = new ArrayList<>();
    Work<Boolean, RuntimeException> work =
        tx ->
            obstacles.add(tx.driver().await(then -> steps.take(tx.attempt(), value, waits, then)));
    while (true) {
      requireWaiting();
      try {
        Timestamp at = db.execute(work).commitTimestamp().orElseThrow();
        return new AcquireResult(obstacles.getLast(), at);
      } catch (UnknownOutcomeException unknown) {
        if (resolve(unknown) instanceof Outcome.Committed(Timestamp at)) {
          return new AcquireResult(obstacles.getLast(), at);
        }
      } catch (RetriableException failed) {
        if (!waits) {
          throw failed;
        }
        pause();
      }
    }
  }

  private Outcome resolve(UnknownOutcomeException unknown) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      Outcome outcome = db.outcome(unknown.outcomeToken());
      if (outcome instanceof Outcome.Unknown) {
        lease.abandon();
        throw unknown;
      }
      return outcome;
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Waits for the blocking key to change. Returns `true` if it may have changed, and `false` on
  /// timeout.
  private boolean awaitChange(AcquireResult turn, Supplier<Duration> left) {
    if (!left.get().isPositive()) {
      return false;
    }
    try (Watch watch =
        db.watch(KeyRange.point(turn.obstacle().orElseThrow()), From.after(turn.at()))) {
      for (Duration rest = left.get(); rest.isPositive(); rest = left.get()) {
        requireWaiting();
        Optional<Revision> next =
            watch.poll(rest.compareTo(POLL_INTERVAL) < 0 ? rest : POLL_INTERVAL);
        if (next.isPresent() && !next.get().changes().isEmpty()) {
          return true;
        }
      }
      return false;
    } catch (MeridianException noWatch) {
      // The watch only avoids polling. The next attempt reports any relevant error.
      pause();
      return true;
    }
  }

  private void requireWaiting() {
    if (Thread.currentThread().isInterrupted()) {
      throw BlockingSession.interrupted();
    }
    requireLease();
  }

  private void requireLease() {
    if (!lease.isAlive()) {
      throw new PermanentException(LeaseOperations.ended(lease.id()));
    }
  }

  /// Repeats an idempotent transaction until it has committed or the lease is lost.
  private void cleanUp(Action<RuntimeException> action) {
    boolean wasInterrupted = Thread.interrupted();
    while (lease.isAlive()) {
      try {
        db.transact(action);
        break;
      } catch (PermanentException failed) {
        // The cleanup failed permanently, so let the lease expire, which deletes the lock or queue
        // entry. After an interrupt, retry instead: interrupting one thread must not release the
        // lease's other locks and keys.
        if (!Thread.currentThread().isInterrupted()) {
          lease.abandon();
        }
      } catch (RetriableException | UnknownOutcomeException notYet) {
        pause();
      }
      wasInterrupted |= Thread.interrupted();
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void pause() {
    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
  }
}
