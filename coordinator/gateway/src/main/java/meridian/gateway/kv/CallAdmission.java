package meridian.gateway.kv;

import io.vertx.core.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import meridian.gateway.http.CallDurations;
import meridian.gateway.http.PortLoop;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.Scrape;

/// Admits and measures the calls of all event loops of a port. Thread-safe.
final class CallAdmission {
  /// The most operations that one pipeline runs at a time.
  static final int PIPELINE_DEPTH_MAX = 256;

  private static final int STREAMED_COMMITS_MAX = 64;

  private final int limit;
  private final Semaphore calls;
  private final int waitingLimit;
  private final Semaphore waiting;
  private final Semaphore pipelines;
  private final Semaphore operations;
  private final Semaphore streamedCommits = new Semaphore(STREAMED_COMMITS_MAX);
  private final CallDurations durations = new CallDurations();
  private volatile boolean isServing = true;

  CallAdmission(int limit, int waitingLimit) {
    this.limit = limit;
    this.calls = new Semaphore(limit);
    this.waitingLimit = waitingLimit;
    this.waiting = new Semaphore(waitingLimit);
    this.pipelines = new Semaphore(limit);
    this.operations = new Semaphore(limit);
  }

  boolean isServing() {
    return isServing;
  }

  void stopServing() {
    isServing = false;
  }

  /// Runs a call, or throws if it is refused.
  ///
  /// @param call reports whether the call succeeded, once it holds no more resources
  Future<Boolean> admit(Rpc rpc, Supplier<Future<Boolean>> call) {
    return rpc.waits()
        ? admit(rpc, waiting, waitingLimit, call)
        : admit(rpc, rpc == Rpc.PIPELINE ? pipelines : calls, limit, call);
  }

  /// Like [#admit]. These have their own limit, since a slow sender occupies one for long.
  Future<Boolean> admitStreamedCommit(Supplier<Future<Boolean>> call) {
    return admit(Rpc.COMMIT, streamedCommits, STREAMED_COMMITS_MAX, call);
  }

  private Future<Boolean> admit(
      Rpc rpc, Semaphore slots, int slotCount, Supplier<Future<Boolean>> call) {
    if (!isServing) {
      throw CallFailure.shuttingDown();
    }
    if (!slots.tryAcquire()) {
      throw new CallFailure(
          FailureReason.UNAVAILABLE,
          "the gateway is running " + slotCount + " such calls, which is its limit: try again");
    }
    long startNanos = System.nanoTime();
    return PortLoop.catching(call)
        .andThen(
            result -> {
              slots.release();
              recordDuration(rpc, result.succeeded() && result.result(), startNanos);
            });
  }

  /// Admits one more operation of a pipeline, if there is room. The first needs no slot, so a
  /// pipeline only ever waits for its own operations. It takes no more slots than it leaves free,
  /// so busy pipelines converge on equal shares.
  ///
  /// @param running the pipeline's unfinished operations
  boolean tryStartOperation(int running) {
    return running == 0
        || (running < Math.min(PIPELINE_DEPTH_MAX, operations.availablePermits())
            && operations.tryAcquire());
  }

  /// @param remaining the pipeline's other unfinished operations
  void endOperation(int remaining) {
    if (remaining > 0) {
      operations.release();
    }
  }

  void recordDuration(Rpc rpc, boolean isOk, long startNanos) {
    durations.record(rpc.name(), isOk, startNanos);
  }

  void addTo(Scrape scrape) {
    scrape.add(MetricCatalog.GATEWAY_WAITING, waitingLimit - waiting.availablePermits());
    durations.addTo(scrape);
  }
}
