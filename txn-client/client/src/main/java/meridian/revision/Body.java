package meridian.revision;

import java.util.function.Consumer;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;

/// The reads and writes of a request. It may run several times.
@FunctionalInterface
public interface Body<T> {
  /// Passes its result to `then` exactly once, and leaves it to the caller to end the attempt.
  void run(Attempt attempt, Consumer<CallbackResult<T>> then);
}
