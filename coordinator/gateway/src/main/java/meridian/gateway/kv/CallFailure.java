package meridian.gateway.kv;

import dev.meridian.v1.Failure;
import java.lang.System.Logger.Level;
import java.util.function.Supplier;
import meridian.client.GaveUpException;
import meridian.client.MeridianException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.gateway.access.LoginFailure;
import meridian.model.ErrorReason;
import meridian.model.LeaseId;
import meridian.txn.InvalidRequest;
import meridian.txn.LeaseOperations;

/// A failure as the caller will see it.
final class CallFailure extends RuntimeException {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");

  /// The length limit of an error message. Messages may quote input, and must fit in the 8 KiB that
  /// gRPC clients allow for trailers.
  private static final int MESSAGE_CHARS_MAX = 600;

  // The values of `Failure.retry`.
  private static final String RESEND = "resend";
  private static final String RESTART = "restart";
  private static final String NEVER = "never";

  private final Failure details;

  CallFailure(FailureReason reason, String message) {
    this(describe(reason, message));
  }

  private CallFailure(Failure.Builder details) {
    super(details.getMessage(), null, false, false);
    this.details = details.build();
  }

  private static Failure.Builder describe(FailureReason reason, String message) {
    return Failure.newBuilder()
        .setReason(reason.name())
        .setMessage(
            message.length() > MESSAGE_CHARS_MAX
                ? message.substring(0, MESSAGE_CHARS_MAX) + "..."
                : message)
        .setRetry(reason == FailureReason.UNAVAILABLE ? RESEND : NEVER);
  }

  /// A failure from a receipt, which no other copy of the request can overturn.
  static CallFailure stored(Failure failure) {
    return new CallFailure(
        describe(FailureReason.valueOf(failure.getReason()), "")
            .mergeFrom(failure)
            .setOutcome("aborted"));
  }

  /// A conflict with another transaction, which new reads can resolve.
  static CallFailure conflict(String message) {
    return new CallFailure(describe(FailureReason.CONDITION_FAILED, message).setRetry(RESTART));
  }

  static CallFailure leaseEnded(LeaseId lease) {
    return new CallFailure(
        FailureReason.LEASE_ENDED, String.valueOf(LeaseOperations.ended(lease).getMessage()));
  }

  static CallFailure epochEnded(String current) {
    return new CallFailure(
        describe(
                FailureReason.OUTCOME_UNKNOWN,
                "the cluster was recovered or replaced since firstEpoch, or this is another member of a federation, so the request may have taken effect, even in part: check its keys, and do not send it again")
            .setEpoch(current));
  }

  /// Returns this failure for a request that is safe to repeat.
  CallFailure resendable() {
    return new CallFailure(details.toBuilder().setRetry(RESEND));
  }

  static CallFailure invalid(String message) {
    return new CallFailure(FailureReason.INVALID_ARGUMENT, message);
  }

  static CallFailure shuttingDown() {
    return new CallFailure(FailureReason.UNAVAILABLE, "the gateway is shutting down: try again");
  }

  static CallFailure unknownOutcome(String token) {
    return new CallFailure(
        describe(
                FailureReason.OUTCOME_UNKNOWN,
                "the request may or may not have taken effect: pass the outcome token to the Outcome call")
            .setOutcomeToken(token));
  }

  /// Runs a parser of the client library, whose `IllegalArgumentException` means invalid input.
  static <T> T parsing(String field, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException wrong) {
      throw invalid(field + ": " + wrong.getMessage());
    }
  }

  /// Converts any exception to the failure reported to the caller.
  ///
  /// @param mayHaveWritten whether the error may have followed a commit that must not be repeated
  static CallFailure of(Throwable failure, boolean mayHaveWritten) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case CallFailure known -> known;
      case LoginFailure login -> new CallFailure(FailureReason.of(login.reason()), message);
      case InvalidRequest refused -> new CallFailure(FailureReason.of(refused.reason()), message);
      case GaveUpException _ -> new CallFailure(FailureReason.PROGRAM_ABORTED, message);
      case UnknownOutcomeException _ when !mayHaveWritten ->
          new CallFailure(
                  FailureReason.OUTCOME_UNKNOWN,
                  "the request may or may not have taken effect: send it again")
              .resendable();
      case UnknownOutcomeException unknown -> unknownOutcome(unknown.outcomeToken());
      // The time ran out between attempts, for example during a split. A new one reads afresh.
      case RetriableException aborted when aborted.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD ->
          new CallFailure(FailureReason.UNAVAILABLE, message);
      case MeridianException known ->
          new CallFailure(FailureReason.of(known.errorReason()), message);
      default -> {
        LOG.log(Level.ERROR, "a key-value call failed", failure);
        yield new CallFailure(
            mayHaveWritten ? FailureReason.OUTCOME_UNKNOWN : FailureReason.INTERNAL,
            "internal error: see the gateway's log");
      }
    };
  }

  FailureReason reason() {
    return FailureReason.valueOf(details.getReason());
  }

  Failure toMessage() {
    return details;
  }
}
