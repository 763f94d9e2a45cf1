package meridian.gateway.kv;

import dev.meridian.v1.Failure;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.GaveUpException;
import meridian.client.MeridianException;
import meridian.client.UnknownOutcomeException;
import meridian.gateway.access.LoginFailure;
import meridian.gateway.access.MessageBudget;
import meridian.txn.InvalidRequest;

/// A failure as the caller will see it.
final class CallFailure extends RuntimeException {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");

  /// The length limit of an error message. Messages may quote input, and must fit in the 8 KiB that
  /// gRPC clients allow for trailers.
  private static final int MESSAGE_CHARS_MAX = 600;

  private final FailureReason reason;
  private final Optional<String> outcomeToken;

  CallFailure(FailureReason reason, String message) {
    this(reason, message, Optional.empty());
  }

  private CallFailure(FailureReason reason, String message, Optional<String> outcomeToken) {
    super(
        message.length() > MESSAGE_CHARS_MAX
            ? message.substring(0, MESSAGE_CHARS_MAX) + "..."
            : message,
        null,
        false,
        false);
    this.reason = reason;
    this.outcomeToken = outcomeToken;
  }

  static CallFailure invalid(String message) {
    return new CallFailure(FailureReason.INVALID_ARGUMENT, message);
  }

  static CallFailure shuttingDown() {
    return new CallFailure(FailureReason.UNAVAILABLE, "the gateway is shutting down: try again");
  }

  static CallFailure requestTooLarge() {
    return new CallFailure(
        FailureReason.LIMIT_EXCEEDED,
        "the request has more than " + MessageBudget.MESSAGE_BYTES_MAX + " bytes: split it");
  }

  static CallFailure requestTooSlow(Duration timeout) {
    return new CallFailure(
        FailureReason.UNAVAILABLE,
        "the request did not arrive within " + timeout.toMillis() + " ms: try again");
  }

  static CallFailure unknownOutcome(String token) {
    return new CallFailure(
        FailureReason.OUTCOME_UNKNOWN,
        "the request may or may not have taken effect: pass the outcome token to the Outcome call",
        Optional.of(token));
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
  /// @param mayHaveWritten whether an unexpected error may have followed a commit
  static CallFailure of(Throwable failure, boolean mayHaveWritten) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case CallFailure known -> known;
      case LoginFailure login -> new CallFailure(FailureReason.of(login.reason()), message);
      case InvalidRequest refused -> new CallFailure(FailureReason.of(refused.reason()), message);
      case GaveUpException _ -> new CallFailure(FailureReason.PROGRAM_ABORTED, message);
      case UnknownOutcomeException unknown -> unknownOutcome(unknown.outcomeToken());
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
    return reason;
  }

  Failure toMessage() {
    var failure =
        Failure.newBuilder().setReason(reason.name()).setMessage(String.valueOf(getMessage()));
    outcomeToken.ifPresent(failure::setOutcomeToken);
    return failure.build();
  }
}
