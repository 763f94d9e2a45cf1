package meridian.peerport;

import meridian.federation.node.LinkRouter;
import meridian.peerport.Connection.Kind;

/// The two connections that a server may have to a peer.
enum Lane {
  MAIN(Kind.HELLO, Connection.ENVELOPE_BYTES_MAX),

  /// Opened only once the main one has been congested. Earlier releases refuse its hello.
  EXPRESS(Kind.EXPRESS_HELLO, LinkRouter.LARGE_BYTES);

  final Kind hello;
  final int envelopeBytesMax;

  Lane(Kind hello, int envelopeBytesMax) {
    this.hello = hello;
    this.envelopeBytesMax = envelopeBytesMax;
  }
}
