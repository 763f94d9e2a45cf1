package meridian.federation.server.peerport;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import meridian.federation.courier.PeerAddress;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;

/// A server of a federation, as the peer port knows it.
///
/// @param address the address of the server's peer port
/// @param authorities the TLS authorities of the server's organization
/// @param federation empty for a server of this federation
public record Peer(
    NodeId id,
    RegionId region,
    HostPort address,
    PublicKey key,
    List<X509Certificate> authorities,
    Optional<Federation> federation) {
  /// A federation with which this one exchanges messages.
  public record Federation(Hash id, String cluster) {}

  public Peer(
      NodeId id,
      RegionId region,
      HostPort address,
      PublicKey key,
      List<X509Certificate> authorities) {
    this(id, region, address, key, authorities, Optional.empty());
  }

  PeerAddress foreignAddress() {
    return new PeerAddress(federation.orElseThrow().id(), id);
  }
}
