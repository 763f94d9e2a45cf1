package meridian.client;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.txn.Session;

/// Internal: supplies a session with time and messages. The simulator implements this interface to
/// run the library in virtual time; applications need not implement it.
public interface SessionHost extends AutoCloseable {
  /// Runs an action with exclusive access to the session.
  void step(Consumer<Session> action);

  /// Unparks a thread once the current step has released the session.
  default void wakeAfterStep(Thread waiter) {
    LockSupport.unpark(waiter);
  }

  /// Called before the current thread waits for a callback from the session. A host that schedules
  /// its threads cooperatively returns only after the callback has occurred.
  default void beforeWaiting(BooleanSupplier hasCome) {}

  /// Returns whether this host is closed. Must be called within [#step].
  boolean isClosed();

  /// Returns a human-readable reason for the last stream failure, or an empty string if there was
  /// none.
  default String lastTrouble() {
    return "";
  }

  @Override
  void close();
}
