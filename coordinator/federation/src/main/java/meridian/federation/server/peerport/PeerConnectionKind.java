package meridian.federation.server.peerport;

import java.util.stream.Stream;
import meridian.federation.courier.Shipment;
import meridian.federation.node.LinkRouter;
import meridian.federation.server.peerport.Connection.Kind;
import meridian.ledger.format.InvalidChain;

/// The connections that a server may have to a peer.
enum PeerConnectionKind {
  MAIN(Kind.HELLO, Connection.ENVELOPE_BYTES_MAX),

  /// Carries small envelopes once the main connection has been congested.
  EXPRESS(Kind.EXPRESS_HELLO, LinkRouter.LARGE_BYTES),
  /// Carries a [ConfigurationLookupCall] and its reply.
  LOOKUP(Kind.LOOKUP_HELLO, Connection.CONTROL_BYTES_MAX),

  /// Carries shipments between federations; see [ForeignLinks].
  FOREIGN(Kind.FOREIGN_HELLO, Shipment.BYTES_MAX);

  final Kind hello;
  final int envelopeBytesMax;

  PeerConnectionKind(Kind hello, int envelopeBytesMax) {
    this.hello = hello;
    this.envelopeBytesMax = envelopeBytesMax;
  }

  /// @throws InvalidChain if the frame is no hello
  static PeerConnectionKind openedBy(Kind kind) {
    return Stream.of(values())
        .filter(lane -> lane.hello == kind)
        .findFirst()
        .orElseThrow(() -> new InvalidChain("expected a hello"));
  }
}
