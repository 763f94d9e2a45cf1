package meridian.server.host;

import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;
import meridian.cert.NodeKey;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.runtime.NodeCertificateBinding;

/// Verifies a peer's claimed node id against the region and key in the cluster map. An id that is
/// not in the map is accepted: the map may be stale, and that peer the only source of a newer one.
///
/// @param key this server's key, if it joined the cluster after its creation
record NodeIdentityVerifier(Optional<NodeKey> key, Function<NodeId, Optional<ClusterMap.Node>> rows)
    implements NodeCertificateBinding {
  static NodeIdentityVerifier of(NodeConfig config, ControlPlaneService keeper) {
    return new NodeIdentityVerifier(
        config.data().flatMap(JoinRecord::key), node -> keeper.map().node(node));
  }

  @Override
  public NodeId serverOf(NodeId node) {
    return rows.apply(node).map(ClusterMap.Node::server).orElse(node);
  }

  /// A server that has joined proves its number with its own key, so the number in its certificate
  /// adds nothing. A server of the cluster file has no such key.
  @Override
  public boolean mayInheritCertificate(NodeId server) {
    return server.isServer()
        && rows.apply(server).map(row -> NodeKey.isFingerprint(row.disk())).orElse(true);
  }

  @Override
  public String proof(X509Certificate own) {
    return key.map(ours -> ours.prove(own)).orElse("");
  }

  @Override
  public Optional<String> complaint(
      NodeId node, RegionId region, X509Certificate shown, String proof) {
    return rows.apply(node)
        .flatMap(
            row -> {
              if (!row.region().equals(region)) {
                return Optional.of(
                    "is for %s, and %s is in %s".formatted(region, node, row.region()));
              }
              return NodeKey.isFingerprint(row.disk())
                      && !NodeKey.isProven(row.disk(), shown, proof)
                  ? Optional.of(
                      "is another node's: %s has joined with another key, which is in its data directory"
                          .formatted(node))
                  : Optional.empty();
            });
  }
}
