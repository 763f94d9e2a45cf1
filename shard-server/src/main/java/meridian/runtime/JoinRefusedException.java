package meridian.runtime;

import java.io.IOException;

/// Thrown when a server is not admitted to a cluster.
public final class JoinRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  private final PeerRefusal.Reason reason;

  public JoinRefusedException(PeerRefusal refusal) {
    super(refusal.message());
    this.reason = refusal.reason();
  }

  /// Returns the refusal that a failed request to join amounts to.
  public static PeerRefusal refusalOf(Throwable failure) {
    return new PeerRefusal(
        failure instanceof JoinRefusedException refused ? refused.reason : PeerRefusal.Reason.OTHER,
        String.valueOf(failure.getMessage()));
  }

  public PeerRefusal.Reason reason() {
    return reason;
  }
}
