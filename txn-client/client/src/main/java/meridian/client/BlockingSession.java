package meridian.client;

import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Timestamp;
import meridian.revision.RevisionedSession;
import meridian.txn.AttemptAbortedException;
import meridian.txn.CallbackResult;
import meridian.txn.InvalidRequest;
import meridian.txn.OperationHandle;
import meridian.txn.Session;
import meridian.txn.TxnEnd;
import meridian.txn.UnconfirmedChange;

/// Gives application threads blocking access to the callback-based session.
final class BlockingSession implements AutoCloseable {
  private final SessionHost host;
  private final BackgroundServices services;
  private final ConnectionLeakGuard guard;

  /// The object whose garbage collection signals a leaked connection; see [ConnectionLeakGuard].
  /// All instances that keep the connection open share it.
  private final Object handle;

  private final List<ClientListener> listeners;
  private final Optional<ClientTrace> trace;

  /// Created on first use, and shared by all views of the connection.
  private final AtomicReference<RevisionedSession> revisions;

  BlockingSession(SessionHost host) {
    this.host = host;
    this.services = new BackgroundServices();
    this.guard = new ConnectionLeakGuard(host, services);
    this.handle = new Object();
    this.listeners = new CopyOnWriteArrayList<>();
    this.trace = Optional.empty();
    this.revisions = new AtomicReference<>();
    // Only network connections are guarded against leaks. Any other host is closed by its creator.
    if (host instanceof StreamHost) {
      guard.watch(handle);
    }
  }

  private BlockingSession(BlockingSession of, Object handle, Optional<ClientTrace> trace) {
    this.host = of.host;
    this.services = of.services;
    this.guard = of.guard;
    this.handle = handle;
    this.listeners = of.listeners;
    this.trace = trace;
    this.revisions = of.revisions;
  }

  /// Runs an action with the connection's state for etcd's key space.
  void runWithRevisions(Consumer<RevisionedSession> action) {
    runInSession(
        session ->
            action.accept(
                revisions.updateAndGet(own -> own != null ? own : new RevisionedSession(session))));
  }

  List<ClientListener> listeners() {
    return listeners;
  }

  /// Notifies the listeners that a transaction starts.
  ListenerNotifier observe(ClientListener.Kind kind) {
    return listeners.isEmpty() ? ListenerNotifier.NONE : new ListenerNotifier(listeners, kind);
  }

  /// Returns a view whose requests belong to the transaction's trace, if it has one.
  BlockingSession tracing(ListenerNotifier transaction) {
    return transaction.trace().isEmpty()
        ? this
        : new BlockingSession(this, handle, transaction.trace());
  }

  /// Returns a view for a background service, which must not keep a leaked connection open.
  BlockingSession detached() {
    return new BlockingSession(this, new Object(), trace);
  }

  void leaseGranted() {
    guard.leaseGranted();
  }

  void viewClosed() {
    try {
      guard.viewClosed();
    } finally {
      Reference.reachabilityFence(handle);
    }
  }

  /// Runs an action on the session, and then carries out the resulting effects.
  ///
  /// @throws PermanentException if the connection is closed or the request is invalid
  void runInSession(Consumer<Session> action) {
    try {
      host.step(
          session -> {
            if (host.isClosed()) {
              throw new PermanentException("the connection is closed: connect again");
            }
            if (trace.isPresent() && host instanceof StreamHost streams) {
              streams.runTraced(trace.get(), action);
            } else {
              action.accept(session);
            }
          });
    } catch (InvalidRequest wrong) {
      throw translated(wrong);
    } finally {
      Reference.reachabilityFence(handle);
    }
  }

  /// Returns a value that the session can compute without waiting.
  ///
  /// @throws PermanentException if the connection is closed or the request is invalid
  <T> T query(Function<Session, T> question) {
    var answer = new ArrayList<T>(1);
    runInSession(session -> answer.add(question.apply(session)));
    return answer.getFirst();
  }

  /// Runs the session's due timers and then an action that sends nothing.
  void runEvenIfClosed(Consumer<Session> action) {
    host.step(action);
  }

  /// Releases a retained snapshot timestamp.
  void release(Timestamp at) {
    host.step(session -> session.letGo(at));
  }

  /// Stops waiting for an operation, even if the connection has been closed.
  void release(OperationHandle what) {
    host.step(session -> what.abandon());
  }

  /// Starts an operation and waits for its result, at most until the deadline of its transaction.
  ///
  /// @throws PermanentException if the thread is interrupted
  <T> T await(Consumer<Consumer<CallbackResult<T>>> operation) {
    return await(false, operation);
  }

  /// Starts an operation that may change permissions, procedures or metadata, and waits for its
  /// result.
  ///
  /// @throws UnknownOutcomeException if the thread is interrupted during a change, which may still
  ///   take effect and so must not be reported as failed (rule C12)
  <T> T await(boolean isChange, Consumer<Consumer<CallbackResult<T>>> operation) {
    Mailbox<CallbackResult<T>> waiting = mailbox();
    runInSession(any -> operation.accept(waiting::post));
    return answer(
        waiting, isChange ? BlockingSession::interruptedChange : BlockingSession::interrupted);
  }

  /// Waits for a future that the session completes.
  <T> T get(CompletableFuture<T> answer) throws InterruptedException {
    host.beforeWaiting(answer::isDone);
    try {
      return answer.get();
    } catch (ExecutionException neverCompletedSo) {
      throw new IllegalStateException(neverCompletedSo);
    } finally {
      Reference.reachabilityFence(handle);
    }
  }

  <T> Mailbox<T> mailbox() {
    return new Mailbox<>(host);
  }

  /// Waits for the next event that the session posts.
  <T> T take(Mailbox<T> events) throws InterruptedException {
    host.beforeWaiting(events::hasEvent);
    try {
      return events.take();
    } finally {
      Reference.reachabilityFence(handle);
    }
  }

  <T> T answer(Mailbox<CallbackResult<T>> waiting, Supplier<MeridianException> whenInterrupted) {
    try {
      return value(take(waiting));
    } catch (InterruptedException interrupted) {
      throw whenInterrupted.get();
    }
  }

  /// Returns the value of an answer, or throws its failure.
  static <T> T value(CallbackResult<T> answer) {
    return switch (answer) {
      case CallbackResult.Ok<T>(T value) -> value;
      case CallbackResult.Failed<T>(RuntimeException why) -> throw translated(why);
    };
  }

  /// Starts several operations concurrently, and waits for all of them.
  <T> void awaitAll(List<Consumer<Consumer<CallbackResult<T>>>> operations) {
    var waiting = new ArrayList<Mailbox<CallbackResult<T>>>();
    for (Consumer<Consumer<CallbackResult<T>>> operation : operations) {
      Mailbox<CallbackResult<T>> one = mailbox();
      waiting.add(one);
      runInSession(any -> operation.accept(one::post));
    }
    waiting.forEach(one -> answer(one, BlockingSession::interrupted));
  }

  /// Restores the thread's interrupt flag, and returns the exception to throw.
  static PermanentException interrupted() {
    Thread.currentThread().interrupt();
    String message = "interrupted while waiting for the store";
    return new PermanentException(message, AbortReason.of(AbortReason.Kind.CANCELLED, message));
  }

  static UnknownOutcomeException interruptedChange() {
    Thread.currentThread().interrupt();
    return new UnknownOutcomeException(new UnconfirmedChange("the thread was interrupted"));
  }

  /// Translates a session error into an exception of the public API.
  static RuntimeException translated(RuntimeException why) {
    return switch (why) {
      case InvalidRequest wrong -> new PermanentException(wrong);
      case AttemptAbortedException over ->
          failure(new TxnEnd.Aborted(over.reason(), over.errorReason()), "");
      case UnconfirmedChange change -> new UnknownOutcomeException(change);
      default -> why;
    };
  }

  /// Returns the exception for an abort reason.
  ///
  /// @param note text to append to the message; may be empty
  static MeridianException failure(TxnEnd.Aborted aborted, String note) {
    AbortReason reason = aborted.reason();
    ErrorReason errorReason = aborted.errorReason();
    String message = reason + note;
    return switch (reason.kind()) {
      case INVALID, CANCELLED ->
          new PermanentException(message, reason, errorReason, aborted.detail());
      case CLOCK_SKEW,
          READ_CONFLICT,
          WRITE_CONFLICT,
          LOCK_CONFLICT,
          TOO_OLD,
          DEADLINE,
          RECOVERED,
          OVERLOADED,
          PROGRAM_OVER ->
          new RetriableException(message, reason, errorReason);
    };
  }

  String lastConnectionError() {
    return host.lastTrouble();
  }

  BackgroundServices services() {
    return services;
  }

  @Override
  public void close() {
    try {
      services.stop();
      host.close();
    } finally {
      Reference.reachabilityFence(handle);
    }
  }
}
