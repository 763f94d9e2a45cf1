package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.OperationHandle;
import meridian.txn.Session;
import meridian.txn.SingleRead;
import meridian.txn.TxnBody;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;

/// A transaction of one read, or of writes alone. It has no code of the application, so the session
/// runs all its attempts by itself, and a caller waits only once, for the result.
sealed class SingleOperation<T> implements TxnBody {
  private final BiConsumer<Attempt, Consumer<CallbackResult<T>>> operation;

  /// The result of the latest attempt. It is valid only if that attempt commits.
  private Optional<T> found = Optional.empty();

  /// @param operation passes its result to the callback, unless it throws
  SingleOperation(BiConsumer<Attempt, Consumer<CallbackResult<T>>> operation) {
    this.operation = operation;
  }

  static SingleOperation<List<Optional<Entry>>> reading(List<Key> keys) {
    return keys.size() == 1
        ? new OfOneKey(keys)
        : new SingleOperation<>((attempt, then) -> attempt.getAll(keys, then));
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

  OperationHandle start(
      Session session, CausalContext memory, TxnOptions options, Consumer<TxnResult> done) {
    return session.transact(memory, options, this, done);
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

  private static final class OfOneKey extends SingleOperation<List<Optional<Entry>>>
      implements SingleRead.Body {
    private final Key key;

    OfOneKey(List<Key> keys) {
      super((attempt, then) -> attempt.getAll(keys, then));
      this.key = keys.getFirst();
    }

    @Override
    OperationHandle start(
        Session session, CausalContext memory, TxnOptions options, Consumer<TxnResult> done) {
      return SingleRead.start(session, memory, options, key, this, done);
    }

    @Override
    public void found(Optional<Entry> entry) {
      super.found = Optional.of(List.of(entry));
    }
  }
}
