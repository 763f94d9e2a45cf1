package meridian.client;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Optional;
import meridian.client.grpc.Dialling;
import meridian.history.Recorder;

/// The event loop that the connections of a process share, so that one wake-up serves them all. It
/// stops when its last user releases it. Application code must never run on it.

final class ClientLoop {
  static final ClientLoop SHARED = new ClientLoop();

  private Optional<Vertx> running = Optional.empty();
  private int users;

  /// The context of a loop that its owner starts and stops.
  private Optional<Context> borrowed = Optional.empty();

  static ClientLoop borrowing(Context context) {
    var loop = new ClientLoop();
    loop.borrowed = Optional.of(context);
    loop.running = Optional.of(context.owner());
    loop.users = 1; // the owner, which never releases it
    return loop;
  }

  /// Returns the context for the streams of a connection that has acquired this loop.
  synchronized Context context() {
    return borrowed.orElseGet(running.orElseThrow()::getOrCreateContext);
  }

  /// Returns the shared loop, or a dedicated one if the connection has a history recorder. A
  /// recorder is application code that may block, and can be called on the loop.
  static ClientLoop forConnection(Optional<Recorder> recorder) {
    return recorder.isPresent() ? new ClientLoop() : SHARED;
  }

  synchronized Vertx acquire() {
    if (running.isEmpty()) {
      running = Optional.of(Vertx.vertx(Dialling.clientOptions()));
    }
    users++;
    return running.get();
  }

  /// Releases the loop, and stops it if no user remains. Must be called once for each `acquire`.
  synchronized void release() {
    if (--users == 0) {
      running.orElseThrow().close();
      running = Optional.empty();
    }
  }
}
