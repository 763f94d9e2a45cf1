package meridian.client;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.txn.Attempt;

/// A transaction that the caller explicitly commits or rolls back. It is not retried: after a
/// conflict, begin a new one. Closing an uncommitted transaction rolls it back, and so does a
/// minute without an operation.
///
/// At the serializable levels it reads one snapshot with every commit that was acknowledged before
/// it began, so its results are right without a commit. A read that cannot keep that promise throws
/// [RetriableException].
public final class OpenTransaction extends Transaction implements AutoCloseable {
  private final Runner runner;
  private boolean isOver;

  OpenTransaction(
      BlockingSession driver,
      Attempt attempt,
      Optional<HistoryRecording.AttemptJournal> journal,
      Runner runner) {
    super(driver, attempt, journal);
    this.runner = runner;
  }

  /// Commits this transaction.
  ///
  /// @throws RetriableException if the transaction aborted because of a conflict or a timeout
  /// @throws UnknownOutcomeException if no response arrived in time
  /// @throws PermanentException if the transaction has already ended
  public Result<Optional<Void>> commit() {
    runner.ask(session -> attempt().commit());
    isOver = true;
    return runner.finish();
  }

  /// Rolls back this transaction, discarding its writes.
  ///
  /// @throws PermanentException if the transaction has already ended
  public void rollback() {
    runner.ask(session -> attempt().rollback());
    isOver = true;
    try {
      runner.finish();
    } catch (PermanentException asWanted) {
      // Expected: a rollback is reported as a cancellation.
    }
  }

  /// Internal: runs work that does not count as idle time, even if it makes no request.
  public <T> T whileBusy(Supplier<T> work) {
    driver().runEvenIfClosed(_ -> attempt().setMayIdle(false));
    try {
      return work.get();
    } finally {
      driver().runEvenIfClosed(_ -> attempt().setMayIdle(true));
    }
  }

  @Override
  public void close() {
    if (!isOver) {
      rollback();
    }
  }
}
