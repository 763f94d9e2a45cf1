package meridian.identity;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Keeps standalone coordinators of releases before 0.3.0 out of a cluster with siblings
/// (additional nodes in one server). Such a coordinator counts a server's clock once per node, so
/// one wrong clock could form a majority (rule N25). Also tracks those of any release without
/// epochs, whose clients a rebuild cannot protect (rule N43).
final class LegacyCoordinatorGuard {
  private final SortedMap<NodeId, Greeting> connected = new TreeMap<>();
  private boolean hasSiblings;

  /// Records the greeting of a coordinator that is not refused.
  void onGreeting(NodeId peer, Greeting theirs) {
    connected.put(peer, theirs);
  }

  void onDisconnected(NodeId peer) {
    connected.remove(peer);
  }

  void recordSibling() {
    hasSiblings = true;
  }

  Optional<String> refusalReason(NodeId peer, Greeting theirs) {
    return hasSiblings && isEarlier(peer, theirs)
        ? Optional.of(
            FeatureNegotiation.outdated(peer.toString(), List.of(Feature.SIBLINGS.label())))
        : Optional.empty();
  }

  /// Returns a message that names the connected outdated coordinators, if there are any.
  Optional<String> obstacle() {
    List<NodeId> outdated = lacking(Feature.SIBLINGS);
    return outdated.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the standalone coordinators %s run a release before 0.3.0: upgrade or stop them first"
                .formatted(outdated));
  }

  /// Returns the connected coordinators that do not support a feature.
  List<NodeId> lacking(Feature feature) {
    return connected.entrySet().stream()
        .filter(peer -> !peer.getValue().knows(feature))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isEarlier(NodeId peer, Greeting theirs) {
    return !peer.isServer() && !theirs.knows(Feature.SIBLINGS);
  }
}
