package meridian.txn;

import meridian.model.AbortReason;
import meridian.model.ErrorReason;

/// Thrown when an attempt cannot continue: its deadline has passed, or the cluster cannot serve it
/// in time. A transaction body must let it propagate.
public final class AttemptAbortedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient AbortReason reason;
  private final ErrorReason errorReason;

  public AttemptAbortedException(AbortReason reason) {
    this(reason, reason.kind().defaultReason());
  }

  public AttemptAbortedException(AbortReason reason, ErrorReason errorReason) {
    super(reason.toString());
    this.errorReason = errorReason;
    this.reason = reason;
  }

  public AbortReason reason() {
    return reason;
  }

  public ErrorReason errorReason() {
    return errorReason;
  }
}
