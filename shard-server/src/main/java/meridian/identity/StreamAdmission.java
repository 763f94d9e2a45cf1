package meridian.identity;

import java.util.Optional;
import meridian.model.NodeId;

/// The action to take on a peer's stream after the [Gatekeeper]'s state has changed. Both the
/// production and the simulated transport carry it out.
///
/// @param news an updated greeting, to be sent before any further message or a refusal
public record StreamAdmission(Optional<Greeting> news, AdmissionVerdict verdict) {
  /// Decides whether to admit a peer's stream, and whether to send an updated greeting on it.
  ///
  /// @param theirs the peer's last greeting on the stream
  /// @param told this node's last greeting on the stream, if it has sent one
  public static StreamAdmission of(
      Gatekeeper gatekeeper, NodeId peer, Greeting theirs, Optional<Greeting> told) {
    Greeting ours = gatekeeper.greeting();
    AdmissionVerdict verdict = gatekeeper.verdict(peer, theirs);
    boolean isNews = !told.equals(Optional.of(ours));
    return new StreamAdmission(isNews ? Optional.of(ours) : Optional.empty(), verdict);
  }
}
