package meridian.runtime;

import java.security.cert.X509Certificate;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.model.RegionId;

/// Ties a server's number to its certificate, where that names a region alone.
public interface NodeClaims {
  /// Takes every server at its word.
  NodeClaims UNCHECKED =
      new NodeClaims() {
        @Override
        public String proof(X509Certificate own) {
          return "";
        }

        @Override
        public Optional<String> complaint(
            NodeId node, RegionId region, X509Certificate shown, String proof) {
          return Optional.empty();
        }
      };

  /// The server whose certificate a node uses.
  default NodeId serverOf(NodeId node) {
    return node;
  }

  /// What this node says to show that a certificate is its own; empty if it has nothing to say.
  String proof(X509Certificate own);

  /// What speaks against the holder of a certificate being that node, if anything.
  Optional<String> complaint(NodeId node, RegionId region, X509Certificate shown, String proof);
}
