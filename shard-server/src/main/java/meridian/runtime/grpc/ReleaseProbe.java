package meridian.runtime.grpc;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import meridian.client.grpc.Dial;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.Meters;
import meridian.runtime.NodeCertificateBinding;
import meridian.tls.Certificates;
import meridian.wire.BadMessage;

/// Asks a server for its greeting, before this node has opened its stores. The request lists no
/// feature as in use, so that every release answers it, and adopts nothing from it.
public final class ReleaseProbe {
  private static final long ANSWER_SECONDS_MAX = 10;

  private final Vertx vertx;
  private final Handshake handshake;

  /// @param cluster a hash of the cluster file
  public ReleaseProbe(
      Vertx vertx,
      NodeId self,
      RegionId region,
      long cluster,
      Optional<Certificates> certificates,
      NodeCertificateBinding claims) {
    Greeting greeting = Greeting.of(Set.of(), false, NodeIdentity.blank(self.number()));
    this.vertx = vertx;
    this.handshake =
        new Handshake(
            new PeerFrame.Hello(
                PeerFrame.PROTOCOL,
                self,
                cluster,
                region,
                greeting,
                "",
                0,
                NodeId.NONE,
                NodeId.NONE),
            certificates,
            claims);
  }

  /// Returns the greeting of the server at an address, or empty if none of this cluster answers.
  public Future<Optional<Greeting>> ask(HostPort server) {
    Promise<Optional<Greeting>> answer = Promise.promise();
    Dial dial =
        new Dial(
            vertx,
            GrpcServices.grpcClientOptions(),
            GrpcServices.clientOptions(),
            handshake.certificates().map(Certificates::current));
    byte[] hello =
        PeerFrame.ofHello(handshake.hello(handshake.us().greeting(), AddressProbes.CALLEE));
    dial.client()
        .request(
            SocketAddress.inetSocketAddress(server.port(), server.urlHost()),
            GrpcServices.PEER_CALLED)
        .onSuccess(
            request ->
                FrameStream.clientEnd(
                        request,
                        Peers.backlog(),
                        new Meters(),
                        bytes -> answer.tryComplete(greetingIn(bytes)),
                        why -> answer.tryFail(why.message()))
                    .offer(hello))
        .onFailure(answer::tryFail);
    return answer
        .future()
        .timeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
        .otherwise(Optional.empty())
        .onComplete(_ -> dial.close());
  }

  private Optional<Greeting> greetingIn(byte[] frame) throws BadMessage {
    return PeerFrame.decode(frame)
        .hello()
        .filter(them -> them.cluster() == handshake.us().cluster())
        .map(PeerFrame.Hello::greeting);
  }
}
