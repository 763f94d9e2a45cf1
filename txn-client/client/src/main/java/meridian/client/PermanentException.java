package meridian.client;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.txn.InvalidRequest;

/// The operation can never work as it was asked for; nothing of its transaction happened. The
/// message names the thing, the limit and the remedy. Thrown too when the connection or the
/// transaction had been ended before, and in a thread that is interrupted while it reads, whose
/// reason is then of the kind CANCELLED.
public sealed class PermanentException extends MeridianException permits GaveUpException {
  private static final long serialVersionUID = 1;

  private final boolean isTransactionTooLarge;

  PermanentException(String message) {
    this(ErrorReason.INVALID_ARGUMENT, message);
  }

  PermanentException(ErrorReason reason, String message) {
    super(message, reason, Optional.empty());
    this.isTransactionTooLarge = false;
  }

  PermanentException(InvalidRequest wrong) {
    super(String.valueOf(wrong.getMessage()), wrong.reason(), Optional.empty());
    this.isTransactionTooLarge = wrong.isTransactionTooLarge();
  }

  PermanentException(String message, AbortReason reason) {
    this(message, reason, reason.kind().defaultReason());
  }

  PermanentException(String message, AbortReason reason, ErrorReason errorReason) {
    super(message, errorReason, Optional.of(reason));
    this.isTransactionTooLarge = false;
  }

  /// Whether a transaction read or wrote too much in total, so that splitting it can help. The
  /// reason is then `LIMIT_EXCEEDED`.
  public boolean isTransactionTooLarge() {
    return isTransactionTooLarge;
  }
}
