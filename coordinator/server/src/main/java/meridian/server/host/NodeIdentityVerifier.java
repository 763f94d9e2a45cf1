package meridian.server.host;

import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.cert.NodeKey;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.directory.ServerReplacement;
import meridian.identity.Gatekeeper;
import meridian.identity.Roster;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.GatekeeperView;
import meridian.runtime.NodeAdmission;
import meridian.runtime.NodeCertificateBinding;

/// Verifies a peer's claimed node id against the region and key in the cluster map. If the map is
/// too old to list the id, the key is that of the roster, which admitted peers keep current (rule
/// I12).
///
/// @param key this server's key, if it joined the cluster after its creation
record NodeIdentityVerifier(
    Optional<NodeKey> key,
    Supplier<ClusterMap> map,
    Supplier<Roster> roster,
    BooleanSupplier reachesMajority)
    implements NodeCertificateBinding {
  static NodeIdentityVerifier of(
      NodeConfig config, ControlPlaneService keeper, GatekeeperView gatekeeper) {
    return new NodeIdentityVerifier(
        config.data().flatMap(JoinRecord::key),
        keeper::map,
        () -> gatekeeper.greeting().identity().roster(),
        () -> gatekeeper.apply(Gatekeeper::reachesMajority));
  }

  @Override
  public NodeId serverOf(NodeId node) {
    return map.get().node(node).map(ClusterMap.Node::server).orElse(node);
  }

  /// A server that has joined proves its number with its own key, so the number in its certificate
  /// adds nothing. A server of the cluster file has no such key. An unknown server is believed only
  /// while this node lacks a majority, since it may then be the only source of a newer map.
  @Override
  public boolean mayInheritCertificate(NodeId server) {
    return server.isServer()
        && disk(server)
            .map(NodeKey::isFingerprint)
            .orElseGet(() -> !reachesMajority.getAsBoolean());
  }

  @Override
  public boolean replaces(NodeAdmission.Request joining, NodeId named) {
    ClusterMap known = map.get();
    NodeId heir = ServerReplacement.latestReplacement(known, named);
    return ReplacedServerResolver.namedBy(
            joining.replaces(), new HostPort(joining.host(), joining.port()))
        .apply(known)
        .filter(lost -> ServerReplacement.latestReplacement(known, lost).equals(heir))
        .isPresent();
  }

  @Override
  public String proof(X509Certificate own) {
    return key.map(ours -> ours.prove(own)).orElse("");
  }

  @Override
  public Optional<String> complaint(
      NodeId node, RegionId region, X509Certificate shown, String proof) {
    Optional<RegionId> listed = map.get().node(node).map(ClusterMap.Node::region);
    if (listed.isPresent() && !listed.get().equals(region)) {
      return Optional.of("is for %s, and %s is in %s".formatted(region, node, listed.get()));
    }
    return disk(node)
        .filter(disk -> NodeKey.isFingerprint(disk) && !NodeKey.isProven(disk, shown, proof))
        .map(
            _ ->
                "is another node's: %s has joined with another key, which is in its data directory"
                    .formatted(node));
  }

  private Optional<Long> disk(NodeId node) {
    return map.get()
        .node(node)
        .map(ClusterMap.Node::disk)
        .or(() -> roster.get().disk(node).map(Roster.Disk::id));
  }
}
