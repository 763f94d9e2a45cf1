package meridian.gateway.activity;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;

/// Passes cancel requests to the other gateways. A PostgreSQL client cancels on a new connection,
/// which a load balancer may send to any gateway. Thread-safe.
public final class CancelForwarder {
  private static final System.Logger LOG = System.getLogger("meridian.pg");
  private static final int CONCURRENT_MAX = 16;

  /// How long a request that has found no session keeps its permit, and how long others wait for
  /// one. A request needs no login and reaches every gateway, so wrong keys must be limited.
  private static final long PENALTY_MILLIS = 1_000;

  private final ClusterLink link;
  private final Semaphore permits = new Semaphore(CONCURRENT_MAX, true);

  public CancelForwarder(ClusterLink link) {
    this.link = link;
  }

  /// Returns once the request is delivered or dropped. Clients wait for that, so that it cannot
  /// cancel their next statement.
  public void forward(long key) {
    try {
      if (permits.tryAcquire(PENALTY_MILLIS, TimeUnit.MILLISECONDS)) {
        send(key);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(long key) throws InterruptedException {
    long holdMillis = PENALTY_MILLIS;
    try {
      link.send(Routes.SQL_CANCEL_KEY, new SqlRequest.CancelKey(key, false), Map.of());
      holdMillis = 0;
    } catch (AdminException failure) {
      LOG.log(Level.INFO, "a cancel request was not delivered: {0}", failure.getMessage());
    } finally {
      CompletableFuture.delayedExecutor(holdMillis, TimeUnit.MILLISECONDS)
          .execute(permits::release);
    }
  }
}
