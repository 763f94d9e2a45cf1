package meridian.client;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.txn.Session;

/// Gives a session its time and its messages. Applications need none of their own: this is where
/// the simulator runs the library in virtual time.
public interface SessionHost extends AutoCloseable {
  /// Does something with the session, while nobody else does.
  void step(Consumer<Session> action);

  /// The calling thread is about to wait for what the session calls back. A host that runs its
  /// threads in turns returns only when that has come.
  default void beforeWaiting(BooleanSupplier hasCome) {}

  /// To be asked within a step.
  boolean isClosed();

  /// Why the last stream was lost, for people; empty if none was.
  default String lastTrouble() {
    return "";
  }

  @Override
  void close();
}
