package meridian.federation.membership;

import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.PublicKey;
import meridian.model.NodeId;

/// A server of a member or learner.
///
/// @param port the port for the clients and servers of its own organization
/// @param peerPort the port for the servers of other organizations
public record Server(NodeId id, PublicKey key, String region, String host, int port, int peerPort) {
  private static final int PORT_MAX = 65_535;

  public Server {
    CodecSupport.require(id.isServer(), "a server's id must be from 1 to " + NodeId.SERVER_MAX);
  }

  public boolean hasPeerAddressOf(Server other) {
    return host.equals(other.host) && peerPort == other.peerPort;
  }

  public static Server read(Decoder in) {
    return new Server(
        new NodeId(in.u63()),
        PublicKey.read(in),
        CodecSupport.readText(in),
        CodecSupport.readText(in),
        in.count(PORT_MAX),
        in.count(PORT_MAX));
  }

  public void write(Encoder out) {
    key.write(out.i64(id.number()));
    CodecSupport.writeText(region, out);
    CodecSupport.writeText(host, out);
    out.i32(port).i32(peerPort);
  }
}
