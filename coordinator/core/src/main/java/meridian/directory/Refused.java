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

  /// A refusal that can end without a change to the request, so that a retry makes sense.
  public static Refused temporary(String why) {
    return new Refused(ErrorReason.UNAVAILABLE, why);
  }

  public ErrorReason reason() {
    return reason;
  }
}
