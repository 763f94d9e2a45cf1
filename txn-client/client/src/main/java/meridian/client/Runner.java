package meridian.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.history.Recorder;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.txn.Attempt;
import meridian.txn.CausalContext;
import meridian.txn.OperationHandle;
import meridian.txn.Session;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;

/// Runs a transaction body on the calling thread, once for each attempt that the session starts.
final class Runner implements TxnBody {
  /// An event that the session passes to the calling thread.
  private sealed interface Step {
    record Run(Attempt attempt) implements Step {}

    record Ended(Attempt attempt, TxnEnd end, long micros) implements Step {}

    record Finished(TxnResult result) implements Step {}
  }

  private final BlockingSession driver;
  private final ListenerNotifier observations;
  private final CausalContext memory;
  private final TxnOptions options;
  private final Optional<HistoryRecording.ReservedSession> lease;
  private final Mailbox<Step> steps;
  private final long startedNanos = System.nanoTime();
  private Optional<OperationHandle> underway = Optional.empty();
  private Optional<HistoryRecording.AttemptJournal> journal = Optional.empty();

  /// The exception that the body threw in its last attempt, if any.
  private Optional<Throwable> thrown = Optional.empty();

  /// Whether the last attempt had writes to commit.
  private boolean hasWritten;

  /// Whether the thread was already interrupted when it submitted its last request.
  private boolean wasInterruptedAtSubmit;

  /// Whether an interrupt ended the wait for the cluster.
  private boolean isAbandoned;

  Runner(
      BlockingSession driver,
      CausalContext memory,
      TxnOptions options,
      Optional<HistoryRecording> recording) {
    this(driver, memory, options, recording, ClientListener.Kind.TRANSACTION);
  }

  Runner(
      BlockingSession driver,
      CausalContext memory,
      TxnOptions options,
      Optional<HistoryRecording> recording,
      ClientListener.Kind kind) {
    this.observations = driver.observe(kind);
    this.driver = driver.tracing(observations);
    this.steps = driver.mailbox();
    this.memory = memory;
    this.options = options;
    this.lease = recording.map(HistoryRecording::lease);
  }

  /// Queues an attempt for the calling thread. Called by the session.
  @Override
  public void run(Attempt attempt) {
    attempt.overflow().allow();
    steps.post(new Step.Run(attempt));
  }

  @Override
  public void ended(Attempt attempt, TxnEnd end) {
    steps.post(new Step.Ended(attempt, end, Recorder.nowMicros()));
  }

  /// Starts the transaction.
  Runner start() {
    return submit(session -> session.transact(memory, options, this, this::finished));
  }

  private Runner submit(Function<Session, OperationHandle> start) {
    return observations.submit(
        () -> {
          ask(session -> underway = Optional.of(start.apply(session)));
          return this;
        });
  }

  private void finished(TxnResult result) {
    steps.post(new Step.Finished(result));
  }

  /// Starts a transaction that the session runs by itself, and waits for its result. No history
  /// records it.
  <T> Result<T> runInSession(SingleOperation<T> operation, boolean writes) {
    submit(session -> operation.start(session, memory, options, this::finished));
    TxnResult result = ((Step.Finished) take()).result();
    hasWritten = writes && operation.hasResult();
    try {
      check(result);
    } catch (RuntimeException failure) {
      throw BlockingSession.translated(failure);
    }
    return result(result, operation.result());
  }

  /// Submits a session action whose completion this thread will wait for.
  void ask(Consumer<Session> action) {
    wasInterruptedAtSubmit = Thread.currentThread().isInterrupted();
    driver.runInSession(action);
  }

  /// Runs attempts until the transaction finishes.
  <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> Result<T> run(
      Work<T, X> work) throws X {
    Optional<Returned<T>> returned = Optional.empty();
    while (true) {
      switch (take()) {
        case Step.Run(Attempt attempt) -> returned = runOnce(attempt, work);
        case Step.Ended ended -> recordAttempt(ended);
        case Step.Finished(TxnResult result) -> {
          check(result);
          return result(result, returned.orElseThrow().value());
        }
      }
    }
  }

  /// Returns the first attempt as an explicit transaction.
  ///
  /// @throws RetriableException if no coordinator is reached in time
  OpenTransaction open() {
    while (true) {
      switch (take()) {
        case Step.Run(Attempt attempt) -> {
          journal = lease.map(session -> session.begin(options, attempt.isOnLearner()));
          driver.runEvenIfClosed(_ -> attempt.setMayIdle(true));
          return new OpenTransaction(driver, attempt, journal, this);
        }
        case Step.Ended ended -> recordAttempt(ended);
        case Step.Finished(TxnResult result) -> check(result);
      }
    }
  }

  /// Waits for an explicit transaction to finish.
  Result<Optional<Void>> finish() {
    while (true) {
      switch (take()) {
        case Step.Run run ->
            throw new IllegalStateException("an explicit transaction cannot be retried");
        case Step.Ended ended -> recordAttempt(ended);
        case Step.Finished(TxnResult result) -> {
          check(result);
          return result(result, Optional.empty());
        }
      }
    }
  }

  /// The body's return value, which may be null.
  private record Returned<T extends @org.jspecify.annotations.Nullable Object>(T value) {}

  private <T extends @org.jspecify.annotations.Nullable Object, X extends Exception>
      Optional<Returned<T>> runOnce(Attempt attempt, Work<T, X> work) {
    journal = lease.map(session -> session.begin(options, attempt.isOnLearner()));
    thrown = Optional.empty();
    T value;
    try {
      value = work.run(new Transaction(driver, attempt, journal));
    } catch (
        Throwable
            error) { // any throwable may result from inconsistent reads until they are validated
      thrown = Optional.of(error);
      ask(session -> attempt.fail(error));
      return Optional.empty();
    }
    ask(session -> attempt.commit());
    return Optional.of(new Returned<>(value));
  }

  private void recordAttempt(Step.Ended ended) {
    journal.ifPresent(to -> to.end(ended.attempt().txn(), ended.end(), ended.micros()));
    journal = Optional.empty();
    hasWritten = thrown.isEmpty() && !ended.attempt().buffer().isReadOnly();
  }

  private void check(TxnResult result) {
    observations.finish(result);
    if (!(result.end() instanceof TxnEnd.Unknown)) {
      lease.ifPresent(HistoryRecording.ReservedSession::release);
    }
    switch (result.end()) {
      case TxnEnd.Committed committed -> {}
      case TxnEnd.Aborted aborted -> throw aborted(driver, result, aborted);
      case TxnEnd.Unknown(var token) -> {
        if (hasWritten) {
          throw new UnknownOutcomeException(token);
        }
        throw unvalidated(result);
      }
      case TxnEnd.Failed(Throwable error) -> throw Runner.<RuntimeException>rethrow(error);
    }
  }

  /// Returns the exception for reads that were not validated in time. The outcome of the validating
  /// commit is irrelevant, because it had no writes.
  private MeridianException unvalidated(TxnResult result) {
    if (isAbandoned) {
      return BlockingSession.interrupted();
    }
    MeridianException late = validationTimeout(driver, result);
    thrown.ifPresent(late::initCause);
    return late;
  }

  static MeridianException validationTimeout(BlockingSession driver, TxnResult result) {
    var reason =
        AbortReason.of(
            AbortReason.Kind.DEADLINE,
            "the reads were not validated in time, and nothing was written");
    return aborted(driver, result, new TxnEnd.Aborted(reason, ErrorReason.UNAVAILABLE));
  }

  static MeridianException aborted(
      BlockingSession driver, TxnResult result, TxnEnd.Aborted aborted) {
    return BlockingSession.failure(
        aborted, attemptsNote(result) + connectionErrorNote(driver, aborted.reason()));
  }

  private <T extends @org.jspecify.annotations.Nullable Object> Result<T> result(
      TxnResult result, T value) {
    return new Result<>(
        value,
        result.end() instanceof TxnEnd.Committed(var ts) ? ts : Optional.empty(),
        result.txn(),
        result.attempts(),
        result.shards(),
        result.regions(),
        Duration.ofNanos(System.nanoTime() - startedNanos));
  }

  private static String attemptsNote(TxnResult result) {
    return result.attempts() > 1 ? " (after " + result.attempts() + " attempts)" : "";
  }

  private static String connectionErrorNote(BlockingSession driver, AbortReason reason) {
    return reason.kind() == AbortReason.Kind.DEADLINE && !driver.lastConnectionError().isEmpty()
        ? "; last connection error: " + driver.lastConnectionError()
        : "";
  }

  /// Waits for the next event. If the thread is interrupted after submitting its request, the
  /// operation is abandoned, and a commit that was already sent has an unknown outcome. If the
  /// interrupt flag was already set at submission, the thread waits normally, since it may be
  /// running this transaction to clean up after the interrupt.
  private Step take() {
    boolean wasInterrupted = wasInterruptedAtSubmit && Thread.interrupted();
    try {
      while (true) {
        try {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          return driver.take(steps);
        } catch (InterruptedException interrupted) {
          wasInterrupted = true;
          wasInterruptedAtSubmit = true;
          isAbandoned = true;
          underway.ifPresent(driver::release);
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Rethrows the body's exception, checked or not. The body's type parameter has already declared
  /// it to the compiler.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <X extends Throwable> X rethrow(Throwable error) throws X {
    throw (X) error;
  }
}
