package meridian.login;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;

/// Has steps that concern the same thing follow each other. Steps of others do not wait for them.
final class Turns {
  private final Vertx vertx;
  private final int waitingMax;

  /// What waits behind a step that is being taken; nothing where none is.
  private final Map<String, Queue<Runnable>> lines = new HashMap<>();

  /// @param waitingMax for the same thing
  Turns(Vertx vertx, int waitingMax) {
    this.vertx = vertx;
    this.waitingMax = waitingMax;
  }

  /// Takes a step once those before it are over.
  ///
  /// @return what comes of it; fails at once if too many wait
  <T> Future<T> take(String what, Supplier<Future<T>> step) {
    Promise<T> done = Promise.promise();
    Runnable turn =
        () ->
            Future.succeededFuture()
                .compose(now -> step.get())
                .onComplete(
                    result -> {
                      next(what);
                      if (result.succeeded()) {
                        done.complete(result.result());
                      } else {
                        done.fail(result.cause());
                      }
                    });
    synchronized (this) {
      Queue<Runnable> line = lines.get(what);
      if (line != null) {
        return line.size() < waitingMax && line.add(turn)
            ? done.future()
            : Future.failedFuture("too many concurrent logins from this address: try again");
      }
      lines.put(what, new ArrayDeque<>());
    }
    turn.run();
    return done.future();
  }

  private synchronized void next(String what) {
    Runnable turn = lines.getOrDefault(what, new ArrayDeque<>()).poll();
    if (turn == null) {
      lines.remove(what);
    } else {
      // Each begins anew: many that end at once would be a deep stack.
      vertx.runOnContext(go -> turn.run());
    }
  }
}
