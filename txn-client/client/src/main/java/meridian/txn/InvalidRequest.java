package meridian.txn;

import meridian.model.ErrorReason;
import meridian.model.RefusalDetail;

/// Thrown for an operation that no retry can fix, such as an oversized key, an inverted range or an
/// addition to a non-numeric value. The message states the cause, the limit and the remedy. The
/// operation had no effect.
public final class InvalidRequest extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorReason reason;
  private final boolean isTransactionTooLarge;
  private final transient RefusalDetail detail;

  public InvalidRequest(String message) {
    this(ErrorReason.INVALID_ARGUMENT, message);
  }

  public InvalidRequest(ErrorReason reason, String message) {
    this(reason, message, false, RefusalDetail.Plain.NONE);
  }

  public InvalidRequest(ErrorReason reason, String message, RefusalDetail detail) {
    this(reason, message, false, detail);
  }

  InvalidRequest(ClientMessage.Refused refused) {
    this(refused.reason(), refused.message(), false, refused.detail());
  }

  private InvalidRequest(
      ErrorReason reason, String message, boolean isTransactionTooLarge, RefusalDetail detail) {
    super(message);
    this.reason = reason;
    this.detail = detail;
    this.isTransactionTooLarge = isTransactionTooLarge;
  }

  static InvalidRequest transactionTooLarge(String message) {
    return new InvalidRequest(ErrorReason.LIMIT_EXCEEDED, message, true, RefusalDetail.Plain.NONE);
  }

  public ErrorReason reason() {
    return reason;
  }

  public RefusalDetail detail() {
    return detail;
  }

  /// Whether the exceeded limit applies to the whole transaction, not to one key or value.
  public boolean isTransactionTooLarge() {
    return isTransactionTooLarge;
  }
}
