package meridian.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.model.LeaseId;

/// A lease that the connection renews in the background. When the lease is closed, or its renewals
/// stop for its time to live, the cluster deletes its keys and releases its locks. Instances are
/// thread-safe.
public final class Lease implements AutoCloseable {
  private final Leases leases;
  private final BlockingSession driver;
  private final LeaseId id;
  private final Duration ttl;
  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

  Lease(Leases leases, BlockingSession driver, LeaseId id, Duration ttl) {
    this.leases = leases;
    this.driver = driver;
    this.id = id;
    this.ttl = ttl;
  }

  public LeaseId id() {
    return id;
  }

  /// Returns how long the lease outlives its last renewal.
  public Duration ttl() {
    return ttl;
  }

  /// Returns `false` once the lease was closed, is known to be revoked, or has not been renewed for
  /// nine tenths of its time to live. A process can pause right after this check: protect writes
  /// with [Transaction#require(Lock)].
  public boolean isAlive() {
    // After a process pause, the timer that marks the lease as lost may not have run yet.
    driver.runEvenIfClosed(session -> {});
    return !lost.isDone();
  }

  /// Returns a future that completes when the lease stops being alive. A lost lease stays lost.
  public CompletableFuture<Void> whenLost() {
    return lost.thenRunAsync(() -> {}, Thread::startVirtualThread);
  }

  /// Revokes the lease. If that fails, the lease expires after its time to live.
  @Override
  public void close() {
    // Clear the interrupt flag during the call: workers are commonly stopped by an interrupt, and
    // their keys should still be deleted immediately.
    boolean wasInterrupted = Thread.interrupted();
    try {
      leases.revoke(id);
    } catch (MeridianException unreachable) {
      abandon();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Lets the lease expire.
  void abandon() {
    driver.runEvenIfClosed(session -> session.keepAlives().end(id));
  }

  /// Returns the action that marks this lease as lost. The action must not capture `this`: the
  /// session holds the action, and would then keep the connection reachable, so that
  /// [ConnectionLeakGuard] could not detect a leak.
  Runnable onLoss() {
    CompletableFuture<Boolean> future = lost;
    return () -> future.complete(true);
  }

  @Override
  public String toString() {
    return "lease " + id;
  }
}
