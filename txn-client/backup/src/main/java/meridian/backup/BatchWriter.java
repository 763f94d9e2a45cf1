package meridian.backup;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.Value;

/// Bulk-loads rows into a cluster, with several transactions in flight. The last row for a key
/// wins. Not thread-safe.
public final class BatchWriter {
  private static final int BATCHES_MAX = 12;

  /// The maximum number of rows in a batch: few enough that a server handles the batch in one step
  /// without delaying other requests for long.
  public static final int BATCH_ROWS = 3_000;

  private static final int BATCH_BYTES = 512 * 1024;

  /// The maximum number of attempts to commit a batch. Each can take up to the database's timeout.
  private static final int TRIES_MAX = 5;

  private static final Executor THREADS =
      task -> Thread.ofVirtual().name("meridian-batch").start(task);

  private final Consumer<Collection<Row>> committer;
  private final Executor executor;
  private final Semaphore permits = new Semaphore(BATCHES_MAX);
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /// The batches that are being committed, in any order.
  private final Map<Long, Map<Key, Row>> inFlight = new ConcurrentHashMap<>();

  private long sent;
  private Key largest = Key.EMPTY;
  private Map<Key, Row> batch = new LinkedHashMap<>();
  private int bytes;

  public BatchWriter(Database database) {
    this(database, THREADS);
  }

  public BatchWriter(Database database, Executor executor) {
    this(rows -> commit(database, batchOf(rows)), executor);
  }

  /// @param committer commits a batch; it is called on several threads at once
  BatchWriter(Consumer<Batch> committer) {
    this(rows -> committer.accept(batchOf(rows)), THREADS);
  }

  private BatchWriter(Consumer<Collection<Row>> committer, Executor executor) {
    this.committer = committer;
    this.executor = executor;
  }

  /// Returns a writer that leaves existing keys unchanged, and counts them in `kept`.
  public static BatchWriter ofAbsentKeys(Database database, LongAdder kept) {
    return new BatchWriter(
        rows -> kept.add(database.transaction(tx -> putAbsent(tx, rows))), THREADS);
  }

  /// Returns a writer whose batches commit only while a key has a value, and otherwise throw
  /// `failure`.
  public static BatchWriter requiring(
      Database database, Key key, Value value, Supplier<RuntimeException> failure) {
    return new BatchWriter(
        rows -> {
          if (!commit(database, batchOf(rows).require(key, Optional.of(value)))) {
            throw failure.get();
          }
        },
        THREADS);
  }

  private static long putAbsent(Transaction tx, Collection<Row> rows) {
    Map<Key, Value> existing = tx.getAll(rows.stream().map(Row::key).toList());
    for (Row row : rows) {
      if (!existing.containsKey(row.key())) {
        Value value = row.value().orElseThrow();
        row.deadline()
            .ifPresentOrElse(
                deadline -> tx.putUntil(row.key(), value, deadline),
                () -> tx.put(row.key(), value));
      }
    }
    return existing.size();
  }

  private static Batch batchOf(Collection<Row> rows) {
    var batch = new Batch();
    for (Row row : rows) {
      Value value = row.value().orElseThrow();
      row.deadline()
          .ifPresentOrElse(
              deadline -> batch.putUntil(row.key(), value, deadline),
              () -> batch.put(row.key(), value));
    }
    return batch;
  }

  public void put(Row row) {
    Key key = row.key();
    if (key.compareTo(largest) <= 0
        && inFlight.values().stream().anyMatch(other -> other.containsKey(key))) {
      awaitCommits();
    }
    putDistinct(row);
  }

  /// Like [#put], for a key that no batch in flight has.
  public void putDistinct(Row row) {
    largest = row.key().compareTo(largest) > 0 ? row.key() : largest;
    batch.put(row.key(), row);
    bytes += row.size();
    if (batch.size() == BATCH_ROWS || bytes >= BATCH_BYTES) {
      send();
    }
  }

  /// Whether the next row begins a batch.
  public boolean isBetweenBatches() {
    return batch.isEmpty();
  }

  /// Returns when everything is committed.
  public void finish() {
    if (!batch.isEmpty()) {
      send();
    }
    awaitCommits();
  }

  private void awaitCommits() {
    permits.acquireUninterruptibly(BATCHES_MAX);
    permits.release(BATCHES_MAX);
    throwFailure();
  }

  private void send() {
    permits.acquireUninterruptibly();
    Collection<Row> full = batch.values();
    long number = sent++;
    inFlight.put(number, batch);
    batch = new LinkedHashMap<>();
    bytes = 0;
    executor.execute(
        () -> {
          try {
            committer.accept(full);
          } catch (RuntimeException | Error why) {
            failures.add(why);
          } finally {
            inFlight.remove(number);
            permits.release();
          }
        });
    if (!failures.isEmpty()) {
      awaitCommits();
    }
  }

  /// Rethrows the failure of a batch, if any has failed. An unknown outcome takes precedence,
  /// because its batch may still commit.
  private void throwFailure() {
    for (Throwable why : failures) {
      if (why instanceof UnknownOutcomeException unknown) {
        throw unknown;
      }
    }
    for (Throwable why : failures) {
      if (why instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) why;
    }
  }

  /// Commits a batch, retrying only if the earlier attempt cannot commit. A late commit could
  /// overwrite newer writes.
  ///
  /// @return false if a precondition failed
  private static boolean commit(Database database, Batch full) {
    for (int tries = 1; ; tries++) {
      try {
        return database.batch(full);
      } catch (UnknownOutcomeException unknown) {
        Outcome outcome = database.outcome(unknown.outcomeToken());
        if (outcome instanceof Outcome.Committed) {
          return true;
        }
        if (outcome instanceof Outcome.Unknown || tries == TRIES_MAX) {
          throw unknown;
        }
      } catch (RetriableException notNow) {
        if (tries == TRIES_MAX) {
          throw notNow;
        }
      }
    }
  }
}
