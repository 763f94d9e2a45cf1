package meridian.runtime;

import java.security.cert.X509Certificate;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.model.RegionId;

/// Binds a server's node number to its certificate, if the certificate names only a region.
public interface NodeCertificateBinding {
  /// Accepts every claimed node number.
  NodeCertificateBinding UNCHECKED =
      new NodeCertificateBinding() {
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

  /// Returns the server whose certificate a node uses; by default, the node itself.
  default NodeId serverOf(NodeId node) {
    return node;
  }

  /// Whether a server may show a certificate with another's number, as a replacement does.
  default boolean mayInheritCertificate(NodeId server) {
    return false;
  }

  /// Whether a joining server takes the place of `named`, or of one of its replacements.
  default boolean replaces(NodeAdmission.Request joining, NodeId named) {
    return false;
  }

  /// Returns this node's proof that it owns a certificate, or an empty string if it has none.
  String proof(X509Certificate own);

  /// Returns why a certificate's holder is not accepted as `node`, or empty if it is.
  Optional<String> complaint(NodeId node, RegionId region, X509Certificate shown, String proof);
}
