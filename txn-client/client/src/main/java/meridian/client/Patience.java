package meridian.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeoutException;

/// Waits for so long and no longer, by the time that this process has had. On a busy machine an
/// event loop that loads its classes may be held up for seconds. To give up a dial then, for being
/// late, is to begin again and be as late.
final class Patience {
  private static final long TICK_MILLIS = 100;

  private Patience() {}

  /// What comes of a future, or a [TimeoutException]. A tick that comes late is one tick.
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
