package example.jobs;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Lease;
import meridian.client.Revision;
import meridian.client.Transaction;
import meridian.client.Watch;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;
import org.springframework.stereotype.Component;

/// A durable queue that runs each job at least once.
///
/// ```
/// ("job-id")              the last ID
/// ("queue", "job", id)    the payload
/// ("queue", "hold", id)   exists while the job is delayed (a TTL) or claimed (a worker's lease)
/// ("job-done", id)        the payload, for a day after completion
/// ```
///
/// The cluster deletes a hold when its delay ends or its worker dies, and a watch then wakes the
/// idle workers. A claim reads all holds, so this layout suits up to about a thousand of them.
@Component
public class JobQueue {
  public record Job(long id, String payload) {}

  private record Claim(Optional<Job> job, boolean isQueueEmpty) {}

  private static final Duration RETENTION = Duration.ofDays(1);

  private final Database db;

  public JobQueue(Database db) {
    this.db = db;
  }

  public long submit(String payload, Duration delay) {
    return db.transact(
        tx -> {
          long id = tx.add(Key.tuple("job-id"), 1);
          tx.put(jobKey(id), Value.utf8(payload));
          if (delay.isPositive()) {
            tx.put(holdKey(id), Value.EMPTY, delay);
          }
          return id;
        });
  }

  /// Waits for a job, and claims it for as long as the lease lives. Returns empty once all jobs are
  /// complete.
  public Optional<Job> take(Lease lease) {
    while (true) {
      var result = db.execute(tx -> claim(tx, lease));
      if (result.value().job().isPresent() || result.value().isQueueEmpty()) {
        return result.value().job();
      }
      // Starting at the transaction's timestamp leaves no gap in which a change could be missed.
      awaitChange(result.commitTimestamp().orElseThrow());
    }
  }

  /// If two workers pick the same job, their transactions conflict, and the client retries one.
  private static Claim claim(Transaction tx, Lease lease) {
    Set<Long> held =
        tx.scan(KeyRange.tuple("queue", "hold")).list().stream()
            .map(JobQueue::id)
            .collect(Collectors.toSet());
    List<Entry> oldest = tx.scan(KeyRange.tuple("queue", "job")).limit(held.size() + 1).list();
    Optional<Job> free =
        oldest.stream()
            .filter(entry -> !held.contains(id(entry)))
            .findFirst()
            .map(entry -> new Job(id(entry), entry.value().toUtf8()));
    free.ifPresent(job -> tx.put(holdKey(job.id()), owner(lease), lease));
    return new Claim(free, oldest.isEmpty());
  }

  private void awaitChange(Timestamp after) {
    try (Watch watch = db.watch(KeyRange.tuple("queue"), From.after(after))) {
      for (Revision revision : watch) {
        if (!revision.changes().isEmpty()) {
          return;
        }
      }
    }
  }

  /// Removes the job. Returns false if the claim has ended with its lease.
  public boolean complete(Job job, Lease lease) {
    return db.transact(
        tx -> {
          if (!tx.get(holdKey(job.id())).equals(Optional.of(owner(lease)))) {
            return false;
          }
          tx.delete(holdKey(job.id()));
          tx.delete(jobKey(job.id()));
          tx.put(Key.tuple("job-done", job.id()), Value.utf8(job.payload()), RETENTION);
          return true;
        });
  }

  private static Value owner(Lease lease) {
    return Value.utf8(lease.id().toString());
  }

  private static long id(Entry entry) {
    return (Long) entry.key().toTuple().getLast();
  }

  private static Key jobKey(long id) {
    return Key.tuple("queue", "job", id);
  }

  private static Key holdKey(long id) {
    return Key.tuple("queue", "hold", id);
  }
}
