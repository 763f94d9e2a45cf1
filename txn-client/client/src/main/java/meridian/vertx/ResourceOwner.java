package meridian.vertx;

import io.vertx.core.Closeable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.function.Supplier;

/// Owns a short-lived Vert.x client, so that it leaks nothing once it is closed.
///
/// Vert.x registers each HTTP client with the context that creates it, to close both together, and
/// never unregisters a client that is closed earlier. An owner has a context of its own, which is
/// garbage collected with it. The owner must stay reachable until the client is closed, because
/// Vert.x refers to the client's connections strongly only from here.
public final class ResourceOwner {
  private final VertxInternal vertx;
  private final CloseFuture resources = new CloseFuture();

  public ResourceOwner(Vertx vertx) {
    this.vertx = (VertxInternal) vertx;
  }

  /// Creates a client that belongs to this owner, and runs on the caller's event loop.
  public <T> T create(Supplier<T> client) {
    ContextInternal own =
        vertx
            .contextBuilder()
            .withEventLoop(vertx.getOrCreateContext().nettyEventLoop())
            .withCloseFuture(resources)
            .build();
    ContextInternal before = own.beginDispatch();
    try {
      return client.get();
    } finally {
      own.endDispatch(before);
    }
  }

  /// Makes Vert.x call `close`, and wait for `closed`, before it stops its event loops. The
  /// registration ends when `closed` completes.
  public void closeBeforeShutdown(Runnable close, Future<Void> closed) {
    Closeable hook =
        done -> {
          close.run();
          closed.onComplete(done);
        };
    vertx.addCloseHook(hook);
    closed.onComplete(_ -> vertx.removeCloseHook(hook));
  }
}
