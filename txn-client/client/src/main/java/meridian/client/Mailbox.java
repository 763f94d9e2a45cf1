package meridian.client;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Passes events from the session to the one thread that waits for them. The host wakes that thread
/// only after it has released the session, for which the thread would otherwise block at once.
final class Mailbox<T> {
  private final SessionHost host;
  private final Queue<T> events = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Thread waiter;

  Mailbox(SessionHost host) {
    this.host = host;
  }

  /// Adds an event. Must be called within [SessionHost#step].
  void post(T event) {
    events.add(event);
    Thread waiting = waiter;
    if (waiting != null) {
      host.wakeAfterStep(waiting);
    }
  }

  /// Returns the next event. One that has already arrived takes precedence over an interrupt.
  T take() throws InterruptedException {
    T event = events.poll();
    if (event != null) {
      return event;
    }
    waiter = Thread.currentThread();
    try {
      for (event = events.poll(); event == null; event = events.poll()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        LockSupport.park(this);
      }
      return event;
    } finally {
      waiter = null;
    }
  }

  boolean hasEvent() {
    return !events.isEmpty();
  }
}
