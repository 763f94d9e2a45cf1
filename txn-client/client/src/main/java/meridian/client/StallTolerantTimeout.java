package meridian.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeoutException;

/// A timeout that excludes time during which the event loop was stalled. On a busy machine, class
/// loading can stall the loop for seconds. Abandoning a connection attempt for that reason would
/// only restart it, with the same delay.
final class StallTolerantTimeout {
  private static final long TICK_MILLIS = 100;

  private StallTolerantTimeout() {}

  /// Returns a future with the result of `awaited`, or a [TimeoutException]. The timeout is counted
  /// down in short timer ticks. Each tick subtracts only its nominal length, however late it fires.
  static <T> Future<T> within(long millis, Vertx vertx, Future<T> awaited) {
    Promise<T> promise = Promise.promise();
    awaited.onComplete(
        result -> {
          if (result.succeeded()) {
            promise.tryComplete(result.result());
          } else {
            promise.tryFail(result.cause());
          }
        });
    tick(millis, vertx, promise);
    return promise.future();
  }

  private static <T> void tick(long leftMillis, Vertx vertx, Promise<T> promise) {
    if (promise.future().isComplete()) {
      return;
    }
    if (leftMillis <= 0) {
      promise.tryFail(new TimeoutException());
      return;
    }
    vertx.setTimer(
        Math.min(TICK_MILLIS, leftMillis), timer -> tick(leftMillis - TICK_MILLIS, vertx, promise));
  }
}
