package meridian.federation.membership;

import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.chain.PublicKey;
import meridian.model.NodeId;

/// A server of a member or learner.
///
/// @param port for the clients and servers of its own organization
/// @param peerPort for the servers of other organizations
public record Server(NodeId id, PublicKey key, String region, String host, int port, int peerPort) {
  private static final int PORT_MAX = 65_535;

  public Server {
    Formats.require(id.isServer(), "a server's id must be from 1 to " + NodeId.SERVER_MAX);
  }

  public static Server read(Decoder in) {
    return new Server(
        new NodeId(in.u63()),
        PublicKey.read(in),
        Formats.readText(in),
        Formats.readText(in),
        in.count(PORT_MAX),
        in.count(PORT_MAX));
  }

  public void write(Encoder out) {
    key.write(out.i64(id.number()));
    Formats.writeText(region, out);
    Formats.writeText(host, out);
    out.i32(port).i32(peerPort);
  }
}
