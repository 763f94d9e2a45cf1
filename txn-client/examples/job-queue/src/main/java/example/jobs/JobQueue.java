package example.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;
import org.springframework.stereotype.Component;

/// A durable queue. A worker leases a job, which becomes due again unless it is completed in time.
///
/// ```
/// ("job-id")                 the last ID
/// ("job", id)                the payload
/// ("job-by-due", time, id)   secondary index: when the job can next be claimed
/// ```
@Component
public class JobQueue {
  public record Job(long id, String payload, Instant leasedUntil) {}

  private final Database db;

  public JobQueue(Database db) {
    this.db = db;
  }

  public long submit(String payload, Instant due) {
    return db.transact(
        tx -> {
          long id = tx.add(Key.tuple("job-id"), 1);
          tx.put(jobKey(id), Value.utf8(payload));
          tx.put(indexKey(due, id), Value.EMPTY);
          return id;
        });
  }

  /// Leases the job that has been due longest. If two workers pick the same job, their transactions
  /// conflict, and the client retries one of them.
  public Optional<Job> claim(Instant now, Duration lease) {
    KeyRange due = KeyRange.of(Key.tuple("job-by-due"), indexKey(now, Long.MAX_VALUE));
    return db.transact(
        tx -> {
          List<Entry> first = tx.scan(due).limit(1).list();
          if (first.isEmpty()) {
            return Optional.empty();
          }
          Key entry = first.getFirst().key();
          long id = (Long) entry.toTuple().getLast();
          var job = new Job(id, tx.get(jobKey(id)).orElseThrow().toUtf8(), now.plus(lease));
          tx.delete(entry);
          tx.put(indexKey(job.leasedUntil(), id), Value.EMPTY);
          return Optional.of(job);
        });
  }

  /// Removes the job. Returns false if its lease expired and another worker has claimed it.
  public boolean complete(Job job) {
    Key entry = indexKey(job.leasedUntil(), job.id());
    return db.transact(
        tx -> {
          if (tx.get(entry).isEmpty()) {
            return false;
          }
          tx.delete(entry);
          tx.delete(jobKey(job.id()));
          return true;
        });
  }

  private static Key jobKey(long id) {
    return Key.tuple("job", id);
  }

  private static Key indexKey(Instant due, long id) {
    return Key.tuple("job-by-due", due.toEpochMilli(), id);
  }
}
