package meridian.gateway.access;

import meridian.model.ErrorReason;

/// A caller did not get a connection to the cluster.
public final class LoginFailure extends RuntimeException {
  private final ErrorReason reason;

  LoginFailure(ErrorReason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /// `UNAUTHENTICATED`, `UNAVAILABLE` or `RESOURCE_EXHAUSTED`.
  public ErrorReason reason() {
    return reason;
  }
}
