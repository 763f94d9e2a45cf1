package meridian.revision;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.RefusalDetail;
import meridian.txn.Attempt;
import meridian.txn.AttemptAbortedException;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.InvalidRequest;
import meridian.txn.Session;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// Runs the transactions on bookkeeping rows, and builds their results.
final class Steps {
  /// The time limit of such a transaction. It spans an election.
  static final TxnOptions OPTIONS = TxnOptions.within(5_000_000);

  static final TxnOptions STRICT = OPTIONS.reading(TxnOptions.Reads.STRICT);

  private Steps() {}

  /// Runs a body as a transaction, and reports the result of the attempt that has committed. An
  /// unknown outcome counts as a failure, since all bookkeeping can be repeated.
  static <T> void transact(
      Session session,
      CausalContext memory,
      TxnOptions options,
      Body<T> body,
      Consumer<CallbackResult<T>> done) {
    var latest =
        new Object() {
          Optional<CallbackResult<T>> result = Optional.empty();
        };
    BiConsumer<Attempt, CallbackResult<T>> end =
        (attempt, result) -> {
          latest.result = Optional.of(result);
          switch (result) {
            case CallbackResult.Ok<T> _ -> attempt.commit();
            case CallbackResult.Failed<T>(var why) -> attempt.fail(why);
          }
        };
    var _ =
        session.transact(
            memory,
            options,
            attempt -> body.run(attempt, result -> end.accept(attempt, result)),
            result ->
                done.accept(
                    result.end() instanceof TxnEnd.Committed
                        ? latest.result.orElseThrow()
                        : failed(errorOf(result.end()))));
  }

  /// Returns the error for a transaction that is not known to have committed.
  static RuntimeException errorOf(TxnEnd end) {
    return switch (end) {
      // Its keys have moved, or its lane or epoch has ended. No revision is too old.
      case TxnEnd.Aborted aborted when aborted.reason().kind() == AbortReason.Kind.TOO_OLD ->
          unavailability(aborted.reason().detail());
      case TxnEnd.Aborted aborted ->
          new AttemptAbortedException(aborted.reason(), aborted.errorReason());
      case TxnEnd.Failed(InvalidRequest refused)
          when refused.detail() == RefusalDetail.Plain.FUTURE_TIMESTAMP ->
          unavailability("a coordinator's clock is behind the latest revision: compare the clocks");
      case TxnEnd.Failed(Throwable error) -> (RuntimeException) error;
      case TxnEnd.Unknown _, TxnEnd.Committed _ ->
          unavailability("the cluster did not answer in time");
    };
  }

  static <T> CallbackResult<T> ok(T value) {
    return new CallbackResult.Ok<>(value);
  }

  static <T> CallbackResult<T> failed(RuntimeException why) {
    return new CallbackResult.Failed<>(why);
  }

  static <T> CallbackResult<T> unavailable(String why) {
    return failed(unavailability(why));
  }

  static RuntimeException unavailability(String why) {
    return new AttemptAbortedException(AbortReason.of(AbortReason.Kind.DEADLINE, why));
  }
}
