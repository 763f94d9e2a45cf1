package meridian.directory;

import meridian.model.ErrorReason;

/// Why a cluster cannot be changed as somebody wants, and what to do instead; nothing has changed.
public final class Refused extends Exception {
  private static final long serialVersionUID = 1;

  private final ErrorReason reason;

  public Refused(String why) {
    this(ErrorReason.INVALID_ARGUMENT, why);
  }

  public Refused(ErrorReason reason, String why) {
    super(why);
    this.reason = reason;
  }

  public ErrorReason reason() {
    return reason;
  }
}
