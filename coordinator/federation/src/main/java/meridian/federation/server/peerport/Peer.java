package meridian.federation.server.peerport;

import java.security.cert.X509Certificate;
import java.util.List;
import meridian.ledger.format.PublicKey;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;

/// A server of a federation, as the peer port knows it.
///
/// @param address the address of the server's peer port
/// @param authorities the TLS authorities of the server's organization
public record Peer(
    NodeId id,
    RegionId region,
    HostPort address,
    PublicKey key,
    List<X509Certificate> authorities) {}
