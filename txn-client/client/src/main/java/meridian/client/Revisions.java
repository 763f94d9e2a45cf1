package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.RefusalDetail;
import meridian.revision.AtRevision;
import meridian.revision.Body;
import meridian.revision.PlainPut;
import meridian.revision.RevisionUnavailable;
import meridian.revision.RevisionedSession;
import meridian.txn.Attempt;
import meridian.txn.AttemptAbortedException;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.TxnOptions;
import meridian.txn.UnconfirmedChange;

/// Internal: blocking access to etcd's key space, with unique revisions in real-time order. All
/// views of a connection share its rounds and lanes.
///
/// A body may run several times, and must not return null. Its exception is thrown only if it
/// arises on a valid snapshot. All methods throw the exceptions of [Database#transact].
public final class Revisions {
  private final BlockingSession driver;
  private final CausalContext memory;
  private final TxnOptions options;

  Revisions(BlockingSession driver, CausalContext memory, TxnOptions options) {
    this.driver = driver;
    this.memory = memory;
    this.options = options;
  }

  /// Returns a revision that is at least every revision that any client has seen before this call.
  public long current() {
    return await(RevisionedSession::current);
  }

  /// Returns a published revision. It usually sends no request.
  public long recent() {
    return await(RevisionedSession::recent);
  }

  /// Waits until [#current] returns at least a revision on every connection, and returns such a
  /// revision. Call it before a client sees an event or the progress of a watch.
  public long publish(long revision) {
    return await((session, done) -> session.publish(revision, done));
  }

  /// Returns the oldest revision that has not been compacted, or 0.
  public long compaction() {
    return await(RevisionedSession::compaction);
  }

  /// Reads the snapshot of [#current], or a nearby replica's if the read need not be linearizable.
  public <T> AtRevision<T> read(boolean isLinearizable, Function<ReadTransaction, T> work) {
    return new Call<T>(work)
        .run(
            false,
            (session, call) -> session.read(memory, options, isLinearizable, call, call::end));
  }

  /// Reads the snapshot of a revision. The result carries the current revision.
  ///
  /// @throws RevisionUnavailable if the revision is compacted or in the future
  public <T> AtRevision<T> readAt(long revision, Function<ReadTransaction, T> work) {
    return new Call<T>(work)
        .run(false, (session, call) -> session.readAt(memory, options, revision, call, call::end));
  }

  /// Runs a strictly serializable transaction, which may write reserved keys. If it writes, it gets
  /// a revision of its own, and returns once that is published.
  public <T> AtRevision<T> write(Function<Transaction, T> work) {
    return write(Optional.empty(), work);
  }

  /// Like [#write(Function)], but after this connection's earlier writes that have named the key.
  public <T> AtRevision<T> write(Optional<Key> key, Function<Transaction, T> work) {
    return new Call<T>(work)
        .run(true, (session, call) -> session.write(key, memory, options, call, call::end));
  }

  /// Like [#write(Optional, Function)], for a put that usually needs no read.
  ///
  /// @param withRead the same put as an ordinary body, which runs with the connection locked
  public <T> AtRevision<T> put(PlainPut<T> put, Body<T> withRead) {
    Mailbox<CallbackResult<AtRevision<T>>> answer = driver.mailbox();
    start(session -> session.put(put, memory, options, withRead, answer::post));
    return driver.answer(answer, BlockingSession::interruptedChange);
  }

  /// Like [#read], for single keys and without a thread. Their rows come in the same order.
  ///
  /// @param done called like a callback of [#start], with what returns the result or throws
  public void startGet(
      boolean isLinearizable,
      List<Key> keys,
      Consumer<Supplier<AtRevision<List<Optional<Entry>>>>> done) {
    start(session -> session.get(memory, options, isLinearizable, keys, deferred(done)));
  }

  /// Like [#put], in the manner of [#startGet].
  public <T> void startPut(
      PlainPut<T> put, Body<T> withRead, Consumer<Supplier<AtRevision<T>>> done) {
    start(session -> session.put(put, memory, options, withRead, deferred(done)));
  }

  /// Like [#write], in the manner of [#startGet]. The body runs with the connection locked.
  public <T> void startWrite(
      Optional<Key> key, Body<T> body, Consumer<Supplier<AtRevision<T>>> done) {
    start(session -> session.write(key, memory, options, body, deferred(done)));
  }

  private static <T> Consumer<CallbackResult<T>> deferred(Consumer<Supplier<T>> done) {
    return result -> done.accept(() -> BlockingSession.value(result));
  }

  /// Starts operations for which no thread waits. Their callbacks run on any thread, with the
  /// connection locked, so they must not block. Pass their failures to [#translated].
  public void start(Consumer<RevisionedSession> operations) {
    driver.runWithRevisions(operations);
  }

  /// Returns the exception that a blocking method would throw for a failure.
  public static RuntimeException translated(RuntimeException failure) {
    return BlockingSession.translated(failure);
  }

  private long await(BiConsumer<RevisionedSession, Consumer<CallbackResult<Long>>> question) {
    Mailbox<CallbackResult<Long>> answer = driver.mailbox();
    start(session -> question.accept(session, answer::post));
    return driver.answer(answer, BlockingSession::interrupted);
  }

  /// Runs the attempts of a body on the calling thread.
  private final class Call<T> implements Body<T> {
    private final Function<? super Transaction, T> work;
    private final Mailbox<Runnable> steps = driver.mailbox();
    private Optional<CallbackResult<AtRevision<T>>> result = Optional.empty();

    /// Whether the calling thread has left. Guarded by the connection's lock.
    private boolean isAbandoned;

    /// Receives the result of the attempt that waits for the calling thread. Guarded likewise.
    private Optional<Consumer<CallbackResult<T>>> pending = Optional.empty();

    Call(Function<? super Transaction, T> work) {
      this.work = work;
    }

    AtRevision<T> run(boolean mayWrite, BiConsumer<RevisionedSession, Call<T>> operation) {
      driver.runWithRevisions(session -> operation.accept(session, this));
      try {
        while (result.isEmpty()) {
          driver.take(steps).run();
        }
        return BlockingSession.value(result.get());
      } catch (InterruptedException interrupted) {
        PermanentException cancelled = BlockingSession.interrupted();
        throw mayWrite
            ? new UnknownOutcomeException(new UnconfirmedChange("the thread was interrupted"))
            : cancelled;
      } finally {
        if (result.isEmpty()) {
          driver.runEvenIfClosed(_ -> abandon());
        }
      }
    }

    @Override
    public void run(Attempt attempt, Consumer<CallbackResult<T>> then) {
      pending = Optional.of(then);
      if (isAbandoned) {
        abandon();
      } else {
        attempt.overflow().allow();
        steps.post(() -> runOnce(attempt));
      }
    }

    void end(CallbackResult<AtRevision<T>> ended) {
      steps.post(() -> result = Optional.of(ended));
    }

    private void runOnce(Attempt attempt) {
      CallbackResult<T> outcome = outcomeOf(attempt);
      driver.runInSession(_ -> finish(outcome));
    }

    private CallbackResult<T> outcomeOf(Attempt attempt) {
      try {
        return new CallbackResult.Ok<>(
            work.apply(new Transaction(driver, attempt, Optional.empty())));
      } catch (RuntimeException error) {
        // The session must recognize a refusal of its snapshot.
        return new CallbackResult.Failed<>(
            error instanceof PermanentException refused
                    && (refused.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD
                        || refused.detail() == RefusalDetail.Plain.FUTURE_TIMESTAMP)
                ? new InvalidRequest(
                    refused.errorReason(), String.valueOf(refused.getMessage()), refused.detail())
                : error);
      }
    }

    private void abandon() {
      isAbandoned = true;
      var reason = AbortReason.of(AbortReason.Kind.CANCELLED, "the caller has left");
      finish(new CallbackResult.Failed<>(new AttemptAbortedException(reason)));
    }

    private void finish(CallbackResult<T> outcome) {
      Optional<Consumer<CallbackResult<T>>> then = pending;
      pending = Optional.empty();
      then.ifPresent(waiting -> waiting.accept(outcome));
    }
  }
}
