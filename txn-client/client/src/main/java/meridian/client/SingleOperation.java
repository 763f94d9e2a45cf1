package meridian.client;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.TxnBody;

/// A transaction of one read, or of writes alone. It has no code of the application, so the session
/// runs all its attempts by itself, and a caller waits only once, for the result.
final class SingleOperation<T> implements TxnBody {
  private final BiConsumer<Attempt, Consumer<CallbackResult<T>>> operation;

  /// The result of the latest attempt. It is valid only if that attempt commits.
  private Optional<T> found = Optional.empty();

  /// @param operation passes its result to the callback, unless it throws
  SingleOperation(BiConsumer<Attempt, Consumer<CallbackResult<T>>> operation) {
    this.operation = operation;
  }

  static SingleOperation<Boolean> writing(Consumer<Attempt> writes) {
    return new SingleOperation<>(
        (attempt, then) -> {
          try {
            writes.accept(attempt);
          } catch (RuntimeException refused) {
            then.accept(new CallbackResult.Failed<>(refused));
            return;
          }
          then.accept(new CallbackResult.Ok<>(true));
        });
  }

  @Override
  public void run(Attempt attempt) {
    found = Optional.empty();
    operation.accept(
        attempt,
        answer -> {
          switch (answer) {
            case CallbackResult.Ok<T>(var value) -> {
              found = Optional.of(value);
              attempt.commit();
            }
            case CallbackResult.Failed<T>(var why) -> attempt.fail(why);
          }
        });
  }

  /// Whether the latest attempt has asked to commit.
  boolean hasResult() {
    return found.isPresent();
  }

  T result() {
    return found.orElseThrow();
  }
}
