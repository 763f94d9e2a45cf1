package meridian.client;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.RefusalDetail;
import meridian.txn.InvalidRequest;

/// Thrown when an operation cannot succeed as requested. Its transaction had no effect. The message
/// states the cause, the limit and the remedy.
///
/// Also thrown if the connection is closed, the transaction has already ended, or the thread is
/// interrupted during a read. After an interrupt, the kind of [#reason()] is `CANCELLED`.
public sealed class PermanentException extends MeridianException permits GaveUpException {
  private static final long serialVersionUID = 1;

  private final boolean isTransactionTooLarge;
  private final transient RefusalDetail detail;

  PermanentException(String message) {
    this(ErrorReason.INVALID_ARGUMENT, message);
  }

  PermanentException(ErrorReason reason, String message) {
    super(message, reason, Optional.empty());
    this.isTransactionTooLarge = false;
    this.detail = RefusalDetail.Plain.NONE;
  }

  PermanentException(InvalidRequest wrong) {
    super(String.valueOf(wrong.getMessage()), wrong.reason(), Optional.empty());
    this.isTransactionTooLarge = wrong.isTransactionTooLarge();
    this.detail = wrong.detail();
  }

  PermanentException(String message, AbortReason reason) {
    this(message, reason, reason.kind().defaultReason(), RefusalDetail.Plain.NONE);
  }

  PermanentException(
      String message, AbortReason reason, ErrorReason errorReason, RefusalDetail detail) {
    super(message, errorReason, Optional.of(reason));
    this.detail = detail;
    this.isTransactionTooLarge = false;
  }

  @Override
  public RefusalDetail detail() {
    return detail;
  }

  /// Returns whether the transaction read or wrote too much data in total, so that splitting it may
  /// help. If so, [#errorReason()] is `LIMIT_EXCEEDED`.
  public boolean isTransactionTooLarge() {
    return isTransactionTooLarge;
  }
}
