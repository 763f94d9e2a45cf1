package meridian.client;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.txn.InvalidRequest;

/// Thrown when an operation cannot succeed as requested. Its transaction had no effect. The message
/// states the cause, the limit and the remedy.
///
/// Also thrown if the connection is closed, the transaction has already ended, or the thread is
/// interrupted during a read. After an interrupt, the kind of [#reason()] is `CANCELLED`.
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

  /// Returns whether the transaction read or wrote too much data in total, so that splitting it may
  /// help. If so, [#errorReason()] is `LIMIT_EXCEEDED`.
  public boolean isTransactionTooLarge() {
    return isTransactionTooLarge;
  }
}
