package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Chains the asynchronous operations of a transaction attempt, each of which reports a
/// [CallbackResult].
public final class AsyncSteps {
  private AsyncSteps() {}

  /// Returns a callback that passes a successful result to `next`. A failure, or an
  /// [InvalidRequest] thrown by `next`, is passed to `done`.
  public static <A, B> Consumer<CallbackResult<A>> then(
      Consumer<CallbackResult<B>> done, Consumer<A> next) {
    return answer -> {
      switch (answer) {
        case CallbackResult.Ok<A>(A value) -> {
          try {
            next.accept(value);
          } catch (InvalidRequest wrong) {
            done.accept(new CallbackResult.Failed<>(wrong));
          }
        }
        case CallbackResult.Failed<A>(RuntimeException why) ->
            done.accept(new CallbackResult.Failed<>(why));
      }
    };
  }

  /// Runs an operation as a transaction of its own.
  ///
  /// @param done gets the result if the transaction is known to have committed
  static <T> void transact(
      Session session,
      TxnOptions options,
      BiConsumer<Attempt, Consumer<CallbackResult<T>>> operation,
      Consumer<Optional<T>> done) {
    List<T> results = new ArrayList<>();
    TxnBody body =
        attempt ->
            operation.accept(
                attempt,
                answer -> {
                  switch (answer) {
                    case CallbackResult.Ok<T>(T value) -> {
                      results.add(value);
                      attempt.commit();
                    }
                    case CallbackResult.Failed<T>(RuntimeException why) -> attempt.fail(why);
                  }
                });
    var unused =
        session.transact(
            new CausalContext(),
            options,
            body,
            result ->
                done.accept(
                    result.end() instanceof TxnEnd.Committed
                        ? Optional.of(results.getLast())
                        : Optional.empty()));
  }
}
