package example.jobs;

import java.time.Duration;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.model.ErrorReason;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/// Runs jobs until the queue is empty.
@Component
class Worker {
  private final Database db;
  private final JobQueue queue;
  private final Duration leaseTtl;
  private final Duration jobTime;

  Worker(
      Database db,
      JobQueue queue,
      @Value("${lease-ttl:10s}") Duration leaseTtl,
      @Value("${job-time:0s}") Duration jobTime) {
    this.db = db;
    this.queue = queue;
    this.leaseTtl = leaseTtl;
    this.jobTime = jobTime;
  }

  void run() throws InterruptedException {
    while (true) {
      // After a failure, closing the lease releases any job that this worker has claimed, even if
      // the worker never learned whether its claim committed.
      try (Lease lease = db.leases().grant(leaseTtl)) {
        drain(lease);
        return;
      } catch (MeridianException failure) {
        if (!isTransient(failure)) {
          throw failure;
        }
        System.err.println("continuing with a new lease: " + failure.getMessage());
      }
    }
  }

  private void drain(Lease lease) throws InterruptedException {
    for (var job = queue.take(lease); job.isPresent(); job = queue.take(lease)) {
      // Side effects belong outside transactions. After a failure they may be repeated.
      System.out.println("preparing " + job.get().payload());
      Thread.sleep(jobTime);
      System.out.println("sent " + job.get().payload());
      queue.complete(job.get(), lease);
    }
  }

  /// Whether the worker can continue with a new lease. This includes two permanent errors that a
  /// long outage can cause: the lease has expired (NOT_FOUND), or the history that a watch needs
  /// has been discarded (SNAPSHOT_TOO_OLD).
  private static boolean isTransient(MeridianException failure) {
    return !(failure instanceof PermanentException)
        || failure.errorReason() == ErrorReason.NOT_FOUND
        || failure.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD;
  }
}
