package meridian.gateway.access;

import io.vertx.core.Context;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import meridian.client.Database;

/// The additional connections of one set of credentials: one on each event loop that uses them
/// often. A call on such a connection stays on one thread. They are opened in the background, and
/// no call waits for them. Thread-safe.
final class LoopConnections implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");

  /// The number of calls on a loop that justifies a connection and its login.
  static final int CALLS_MIN = 256;

  private static final class Usage {
    long calls;

    /// The number of calls at which to try to connect next.
    long connectAt = CALLS_MIN;

    Optional<Database> database = Optional.empty();
  }

  private final Semaphore capacity;
  private final Function<Context, Optional<Database>> connector;
  private final Map<Context, Usage> loops = new HashMap<>();
  private boolean isClosed;

  /// @param capacity limits such connections across all credentials
  LoopConnections(Semaphore capacity, Function<Context, Optional<Database>> connector) {
    this.capacity = capacity;
    this.connector = connector;
  }

  /// Counts a call, and returns the loop's connection if it has one.
  synchronized Optional<Database> use(Context loop) {
    Usage usage = loops.computeIfAbsent(loop, _ -> new Usage());
    if (++usage.calls >= usage.connectAt && !isClosed && capacity.tryAcquire()) {
      usage.connectAt = Long.MAX_VALUE;
      Thread.startVirtualThread(() -> adopt(usage, connect(loop)));
    }
    return usage.database;
  }

  private Optional<Database> connect(Context loop) {
    try {
      return connector.apply(loop);
    } catch (RuntimeException failure) {
      LOG.log(Level.DEBUG, "calls continue on the shared connection", failure);
      return Optional.empty();
    }
  }

  private synchronized void adopt(Usage usage, Optional<Database> opened) {
    if (opened.isEmpty()) {
      usage.connectAt = 2 * usage.calls;
      capacity.release();
    } else if (isClosed) {
      disconnect(opened.get());
    } else {
      usage.database = opened;
    }
  }

  private void disconnect(Database database) {
    capacity.release();
    database.close();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    loops.values().forEach(usage -> usage.database.ifPresent(this::disconnect));
    loops.clear();
  }
}
