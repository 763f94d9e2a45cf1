package meridian.directory;

import meridian.model.ErrorReason;

/// Thrown when a requested cluster change is refused without any effect. The message gives the
/// reason and a remedy.
public final class ChangeRefusedException extends Exception {
  private static final long serialVersionUID = 1;

  private final ErrorReason reason;
  private final boolean needsFounder;

  public ChangeRefusedException(String why) {
    this(ErrorReason.INVALID_ARGUMENT, why);
  }

  public ChangeRefusedException(ErrorReason reason, String why) {
    this(reason, why, false);
  }

  private ChangeRefusedException(ErrorReason reason, String why, boolean needsFounder) {
    super(why);
    this.reason = reason;
    this.needsFounder = needsFounder;
  }

  /// Creates a refusal for a transient condition, so the same request may succeed later.
  public static ChangeRefusedException temporary(String why) {
    return new ChangeRefusedException(ErrorReason.UNAVAILABLE, why);
  }

  /// Creates a refusal because a shard needs a server of the cluster file for its first start.
  public static ChangeRefusedException untilFounderStarts(String why) {
    return new ChangeRefusedException(ErrorReason.UNAVAILABLE, why, true);
  }

  /// Whether a server of the cluster file must start under its own number first (rule I7).
  public boolean needsFounder() {
    return needsFounder;
  }

  public ErrorReason reason() {
    return reason;
  }
}
