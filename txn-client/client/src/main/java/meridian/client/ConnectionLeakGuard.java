package meridian.client;

import java.lang.ref.Cleaner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Closes a connection that the application can no longer reach.
final class ConnectionLeakGuard {
  private static final Logger LOG = Logger.getLogger(ConnectionLeakGuard.class.getName());
  private static final Cleaner CLEANER = Cleaner.create();

  private final SessionHost host;
  private final BackgroundServices services;
  private volatile boolean hasClosedView;

  ConnectionLeakGuard(SessionHost host, BackgroundServices services) {
    this.host = host;
    this.services = services;
  }

  /// Treats the connection as leaked once `handle` is garbage collected.
  ///
  /// @param handle an object that is reachable from everything through which the application uses
  ///   the connection
  void watch(Object handle) {
    var origin = new Throwable("the connection was opened here");
    CLEANER.register(handle, () -> release(origin));
  }

  /// Records that a lease was granted, and forgets any earlier `close` of a view of the connection.
  /// [#release] takes such a call as a sign that the application no longer needs its leases, which
  /// does not hold for a lease granted afterwards.
  void leaseGranted() {
    hasClosedView = false;
  }

  void viewClosed() {
    hasClosedView = true;
  }

  /// Closes a leaked connection, unless it holds leases. An application may take a lock for the
  /// life of its process and keep no reference to the connection. Closing the connection would let
  /// another client take the lock while the application still relies on it. However, if the
  /// application has called `close` on a view of the connection, it presumably meant to close the
  /// connection itself, which is then closed despite its leases.
  private void release(Throwable origin) {
    var mayClose = new AtomicBoolean();
    var isOpen = new AtomicBoolean();
    host.step(
        session -> {
          isOpen.set(!host.isClosed());
          mayClose.set(hasClosedView || session.keepAlives().isEmpty());
        });
    if (!isOpen.get()) {
      return;
    }
    if (mayClose.get()) {
      services.stop();
      host.close();
    }
    LOG.log(
        Level.WARNING,
        "an unreachable Meridian connection "
            + (mayClose.get() ? "was closed" : "keeps renewing its leases")
            + ": close the Database that connect() returned, not a view of it",
        origin);
  }
}
