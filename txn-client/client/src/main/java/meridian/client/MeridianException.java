package meridian.client;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.RefusalDetail;
import meridian.model.TxnId;

/// The base class of failures reported by connections and transactions. Exceptions thrown by
/// application code propagate unchanged. The three subclasses differ in what is known about the
/// transaction's outcome, which determines how the caller should respond.
public abstract sealed class MeridianException extends RuntimeException
    permits RetriableException, PermanentException, UnknownOutcomeException {
  private static final long serialVersionUID = 1;

  private final transient Optional<AbortReason> reason;

  private final ErrorReason errorReason;

  MeridianException(String message, ErrorReason errorReason, Optional<AbortReason> reason) {
    super(message);
    this.errorReason = errorReason;
    this.reason = reason;
  }

  /// Returns the reason for the failure. Test this instead of the message, whose wording may
  /// change.
  public ErrorReason errorReason() {
    return errorReason;
  }

  /// Internal: returns what the cluster has said about a refusal beyond its reason.
  public RefusalDetail detail() {
    return RefusalDetail.Plain.NONE;
  }

  /// Returns the abort reason, if the cluster rejected the operation.
  public Optional<AbortReason> reason() {
    return reason;
  }

  /// Returns the key that caused the failure, if any.
  public Optional<Key> key() {
    return reason.flatMap(AbortReason::key);
  }

  /// Returns the ID of the conflicting transaction, if any.
  public Optional<TxnId> holder() {
    return reason.flatMap(AbortReason::holder);
  }
}
