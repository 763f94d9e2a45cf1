package meridian.identity;

import java.util.Optional;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Decides which releases may run beside this one: only the previous release, after its upgrade has
/// been finished (rule I11).
public final class SupportWindow {
  public static final String PREVIOUS_RELEASE = "0.5.0";

  private static final String REMEDIES =
      "Either stop all servers and coordinators, and then start them with this release; or upgrade one release at a time, and run `meridian admin upgrade finish` after each.";

  private SupportWindow() {}

  /// Returns why no messages may be exchanged with a peer. A server that knows the oldest cluster
  /// version adopts it from another server's greeting, before any message. It adopts nothing from a
  /// coordinator, whose requests it could log beside servers that cannot read them.
  static Optional<String> refusal(NodeId self, NodeId peer, Greeting theirs) {
    return !self.isServer() && peer.isServer() && theirs.identity().isConfirmed()
        ? unsupportedRelease(peer, theirs).or(() -> unfinishedUpgrade(peer, theirs))
        : unsupportedRelease(peer, theirs);
  }

  /// Returns why a server must not start this release for the first time beside another server. Its
  /// greeting would finish an upgrade that the operator may still want to roll back.
  public static Optional<NodeRejectedException> firstStartRefusal(NodeId server, Greeting theirs) {
    return unsupportedRelease(server, theirs)
        .or(() -> unfinishedUpgrade(server, theirs).filter(_ -> !theirs.isNew()))
        .map(
            why ->
                new NodeRejectedException(
                    NodeRejectedException.Reason.UNSUPPORTED_UPGRADE,
                    why + " This server's data is unchanged."));
  }

  private static Optional<String> unsupportedRelease(NodeId peer, Greeting theirs) {
    return theirs.knows(Feature.OLDEST_VERSION)
        ? Optional.empty()
        : Optional.of(
            "%s runs a release before %s, which cannot run beside this one. %s"
                .formatted(peer, PREVIOUS_RELEASE, REMEDIES));
  }

  private static Optional<String> unfinishedUpgrade(NodeId server, Greeting theirs) {
    return !theirs.uses(Feature.OLDEST_VERSION)
        ? Optional.of(
            "%s has not finished its upgrade to release %s. %s"
                .formatted(server, PREVIOUS_RELEASE, REMEDIES))
        : Optional.empty();
  }
}
