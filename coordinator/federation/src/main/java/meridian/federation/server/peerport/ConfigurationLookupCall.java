package meridian.federation.server.peerport;

import io.vertx.core.net.NetClient;
import java.util.function.Consumer;

/// Sends one request to a server, and takes one reply on the same connection. The server does not
/// prove its key, so the reply must authenticate itself.
final class ConfigurationLookupCall {
  private final OutboundConnection outbound;
  private final byte[] request;
  private final Consumer<byte[]> receiver;
  private boolean isSent;
  private boolean isClosed;

  ConfigurationLookupCall(
      Peer source,
      PeerAuthenticator authenticator,
      NetClient client,
      byte[] request,
      Consumer<byte[]> receiver) {
    this.request = request;
    this.receiver = receiver;
    this.outbound =
        new OutboundConnection(
            PeerConnectionKind.LOOKUP,
            source,
            authenticator,
            client,
            () -> 0,
            _ -> {},
            this::receive);
  }

  void tick() {
    if (isClosed) {
      return;
    }
    outbound.tick();
    if (outbound.hasGreeted() && !isSent) {
      outbound.send(request);
      outbound.flush();
    }
    isSent = outbound.hasGreeted();
  }

  private void receive(byte[] reply) {
    close();
    receiver.accept(reply);
  }

  void close() {
    isClosed = true;
    outbound.close();
  }
}
