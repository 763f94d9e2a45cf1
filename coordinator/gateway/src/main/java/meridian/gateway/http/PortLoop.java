package meridian.gateway.http;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.txn.CallbackResult;

/// One event loop of an HTTP port. Its methods must be called on that loop, and their futures
/// complete on it.
public final class PortLoop {
  /// The size up to which a message is processed on the loop. A larger one would delay the loop's
  /// other connections.
  public static final int SMALL_BYTES = 32 << 10;

  private final Context context;
  private final Duration transferTimeout;

  /// The pending deadlines, earliest first. All have the same length, so one timer serves them,
  /// which is cheaper than two timers per call.
  private final SequencedSet<TransferDeadline> deadlines = new LinkedHashSet<>();

  private boolean hasTimer;

  public PortLoop(Context context, Duration transferTimeout) {
    this.context = context;
    this.transferTimeout = transferTimeout;
  }

  /// May be called on any thread.
  public Context context() {
    return context;
  }

  /// May be called on any thread.
  public Duration transferTimeout() {
    return transferTimeout;
  }

  /// Starts an asynchronous step, and turns an exception into a failed future.
  public static <T> Future<T> catching(Supplier<Future<T>> step) {
    try {
      return step.get();
    } catch (RuntimeException | Error failure) {
      return Future.failedFuture(failure);
    }
  }

  /// Runs blocking work on a virtual thread.
  public <T> Future<T> onThread(Supplier<T> work) {
    Promise<T> promise = Promise.promise();
    Thread.startVirtualThread(
        () -> complete(promise, catching(() -> Future.succeededFuture(work.get()))));
    return promise.future();
  }

  /// Runs work that does not block: at once if it processes few bytes, and otherwise on a thread.
  public <T> Future<T> compute(long bytes, Supplier<T> work) {
    return bytes <= SMALL_BYTES
        ? catching(() -> Future.succeededFuture(work.get()))
        : onThread(work);
  }

  /// Starts an operation of the client library. Its result is always queued, so that nothing else
  /// runs while the callback holds the connection's lock.
  public <T> Future<T> fromCallback(Consumer<Consumer<CallbackResult<T>>> operation) {
    Promise<T> promise = Promise.promise();
    operation.accept(
        result -> {
          switch (result) {
            case CallbackResult.Ok<T>(T value) -> complete(promise, Future.succeededFuture(value));
            case CallbackResult.Failed<T>(RuntimeException why) ->
                complete(promise, Future.failedFuture(why));
          }
        });
    return promise.future();
  }

  private <T> void complete(Promise<T> promise, Future<T> result) {
    try {
      context.runOnContext(_ -> promise.handle(result));
    } catch (RejectedExecutionException stopped) {
      // The gateway has shut down, and has closed the caller's connection.
    }
  }

  /// Writes to a caller, and disconnects it if it does not read in time.
  ///
  /// @return whether the bytes have left; it never fails
  public Future<Boolean> write(HttpConnection connection, Supplier<Future<Void>> output) {
    Promise<Boolean> written = Promise.promise();
    TransferDeadline deadline =
        afterTransferTimeout(
            () -> {
              ConnectionLimiter.abort(connection);
              written.tryComplete(false);
            });
    catching(output)
        .onComplete(
            result -> {
              deadline.cancel();
              written.tryComplete(result.succeeded());
            });
    return written.future();
  }

  public TransferDeadline afterTransferTimeout(Runnable action) {
    var deadline = new TransferDeadline(action);
    deadlines.add(deadline);
    setTimer();
    return deadline;
  }

  private void setTimer() {
    if (!hasTimer && !deadlines.isEmpty()) {
      hasTimer = true;
      long millis = Math.ceilDiv(deadlines.getFirst().remainingNanos(), 1_000_000);
      context.owner().setTimer(Math.max(1, millis), _ -> expire());
    }
  }

  private void expire() {
    try {
      while (!deadlines.isEmpty() && deadlines.getFirst().remainingNanos() <= 0) {
        deadlines.removeFirst().action.run();
      }
    } finally {
      hasTimer = false;
      setTimer();
    }
  }

  /// The time by which a transfer must have ended or made progress.
  public final class TransferDeadline {
    /// The least that counts as progress, so that a trickle cannot hold its memory for ever.
    private static final int STEP_BYTES = 8 << 10;

    private final Runnable action;
    private long dueNanos = System.nanoTime() + transferTimeout.toNanos();
    private long bytesSinceRestart;

    private TransferDeadline(Runnable action) {
      this.action = action;
    }

    private long remainingNanos() {
      return dueNanos - System.nanoTime();
    }

    public void noteProgress(int bytes) {
      bytesSinceRestart += bytes;
      if (bytesSinceRestart >= STEP_BYTES && deadlines.remove(this)) {
        bytesSinceRestart = 0;
        dueNanos = System.nanoTime() + transferTimeout.toNanos();
        deadlines.add(this);
      }
    }

    public void cancel() {
      deadlines.remove(this);
    }
  }
}
