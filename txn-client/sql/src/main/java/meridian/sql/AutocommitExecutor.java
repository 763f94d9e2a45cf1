package meridian.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Result;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.client.Work;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.h2.StatementStats;
import meridian.sql.h2.lock.LockPolicy;

/// Runs statements in autocommit mode. Each is its own transaction, which the client retries after
/// a conflict. The client validates the reads of a failed statement too, so an error caused by
/// stale reads leads to a retry instead of being reported.
record AutocommitExecutor(
    Database kv, Engine engine, CatalogCache known, StatementRunner runner, LockSettings locking) {
  /// The margin that distinguishes a slow store from a slow statement. A wait for the store ends at
  /// the deadline, so a statement that overruns the deadline by this much must have been computing.
  private static final Duration LATENESS_MAX = Duration.ofMillis(500);

  /// A statement was still computing at its transaction's deadline.
  static final class Overrun extends SQLException {
    private static final long serialVersionUID = 1;

    final RetriableException deadline;

    Overrun(Duration limit, RetriableException deadline) {
      super(
          "the statement ran longer than its transaction's limit of %d ms: split it into smaller statements"
              .formatted(limit.toMillis()),
          "54000");
      this.deadline = deadline;
    }
  }

  <T> T run(Job<T> job, ReadsSetting reads) throws SQLException {
    return switch (job.plan().kind()) {
      case QUERY -> query(job, reads);
      case DEFINITION -> schemaChanges().define(job);
      default ->
          SchemaChanges.isTruncate(job.plan()) ? schemaChanges().truncate(job) : transact(job);
    };
  }

  private SchemaChanges schemaChanges() {
    return new SchemaChanges(kv, engine, known, runner);
  }

  private <T> T query(Job<T> job, ReadsSetting reads) throws SQLException {
    if (job.plan().asOf().isPresent()) {
      return readAt(
          ReadOptions.at(
              AsOfTimeParser.parse(job.plan().asOf().get(), kv.now(), engine.timeZone())),
          job);
    }
    if (!reads.isStrict()) {
      return readAt(reads.how(), job);
    }
    return job.plan().isOneRequest() && !locking.isReadCommitted()
        ? confirmed(
            kv.<T, SQLException>execute(
                ReadOptions.STRICT, tx -> runLocking(tx, Optional.empty(), job)),
            job.cost())
        : transact(job);
  }

  private <T> T runLocking(ReadTransaction tx, Optional<Transaction> writer, Job<T> job)
      throws SQLException {
    return runner.runLocking(tx, writer, job, locking.policy(locking.isReadCommitted(), true));
  }

  private <T> T transact(Job<T> job) throws SQLException {
    if (kv.hasLeftRegion()
        && LockFreeAttempt.suits(job.plan(), engine, locking.isReadCommitted())) {
      var attempt = new LockFreeAttempt(engine);
      Work<T, SQLException> lockFree =
          tx ->
              attempt.within(
                  tx, () -> runner.runLocking(tx, Optional.of(tx), job, LockPolicy.LOCK_FREE));
      Optional<T> result = attempt.run(kv, once -> transact(once, job, lockFree));
      if (result.isPresent()) {
        return result.get();
      }
    }
    return transact(kv, job, tx -> runLocking(tx, Optional.of(tx), job));
  }

  private <T> T transact(Database store, Job<T> job, Work<T, SQLException> statement)
      throws SQLException {
    var body =
        new TimedBody<T>(
            tx -> {
              engine.deferred().begin();
              T result = statement.run(tx);
              runner.checkDeferred(tx, true, Optional.empty());
              if (job.plan().kind() != ClassifiedStatement.Kind.QUERY) {
                engine.advisoryLocks().fence(tx);
              }
              return result;
            });
    try {
      return confirmed(store.execute(body), job.cost());
    } catch (RetriableException failed) {
      Duration limit = kv.options().timeout();
      boolean isQuery = job.plan().kind() == ClassifiedStatement.Kind.QUERY;
      if (body.took.compareTo(body.result.isPresent() ? limit : limit.plus(LATENESS_MAX)) < 0
          || (body.attempts > 1 && !isQuery) // conflicts used up the time
          || Thread.currentThread().isInterrupted()) {
        throw failed;
      }
      // A query that finished late can still return its result if its reads are valid. Exclude
      // EXPLAIN, because EXPLAIN ANALYZE may have made writes, which did not commit.
      if (isQuery
          && !job.plan().explains()
          && body.result.isPresent()
          && isCurrent(body.attempt.orElseThrow())) {
        return body.result.get();
      }
      if (isQuery && job.plan().hasEffects()) {
        // An advisory lock's requests have their own deadlines, so the store may have been slow.
        throw failed;
      }
      throw new Overrun(limit, failed);
    } finally {
      engine.deferred().end();
    }
  }

  /// Validates the reads of an attempt that passed its deadline, so that its result need not be
  /// recomputed.
  private boolean isCurrent(Transaction ended) {
    try {
      kv.validateReads(ended);
      known.confirm(ended.id());
      return true;
    } catch (RetriableException outdated) {
      return false;
    }
  }

  /// A transaction body that records the result of its last attempt and the elapsed time.
  private static final class TimedBody<T> implements Work<T, SQLException> {
    private final Work<T, SQLException> body;
    private Optional<Transaction> attempt = Optional.empty();
    private Optional<T> result = Optional.empty();
    private int attempts;
    private final long startNanos = System.nanoTime();

    /// The time from the start of the first attempt to the end of the last.
    private Duration took = Duration.ZERO;

    TimedBody(Work<T, SQLException> body) {
      this.body = body;
    }

    @Override
    public T run(Transaction tx) throws SQLException {
      attempts++;
      attempt = Optional.of(tx);
      result = Optional.empty();
      try {
        result = Optional.of(body.run(tx));
        return result.get();
      } finally {
        took = Duration.ofNanos(System.nanoTime() - startNanos);
      }
    }
  }

  private <T> T confirmed(Result<T> result, StatementStats cost) {
    known.confirm(result.txn());
    cost.recordResult(result);
    return result.value();
  }

  /// Runs a query at a possibly earlier timestamp, with the catalog of that timestamp.
  private <T> T readAt(ReadOptions how, Job<T> job) throws SQLException {
    long version = engine.catalog().version();
    try {
      return kv.<T, SQLException>read(
          how,
          tx -> {
            known.refresh(tx);
            return runner.run(tx, Optional.empty(), job);
          });
    } finally {
      if (engine.catalog().version() != version) {
        known.refresh(Optional.empty()); // the next statement needs the current catalog
      }
    }
  }
}
