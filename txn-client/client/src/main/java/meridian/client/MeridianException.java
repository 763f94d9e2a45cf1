package meridian.client;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.TxnId;

/// Something did not work. Nothing else is thrown by a connection or a transaction, but for what
/// the application's own code throws. The three kinds differ in what is known of the transaction,
/// and that is what a caller must decide by.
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

  /// Why the operation failed. Test this instead of the message, whose wording may change.
  public ErrorReason errorReason() {
    return errorReason;
  }

  /// Why the store refused it, if it was the store.
  public Optional<AbortReason> reason() {
    return reason;
  }

  /// The key to blame, if it is one.
  public Optional<Key> key() {
    return reason.flatMap(AbortReason::key);
  }

  /// The transaction that was in the way, if one was.
  public Optional<TxnId> holder() {
    return reason.flatMap(AbortReason::holder);
  }
}
