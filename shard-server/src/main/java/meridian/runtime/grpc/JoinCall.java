package meridian.runtime.grpc;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientRequest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import meridian.client.grpc.Dial;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.JoinRefusedException;
import meridian.runtime.Meters;
import meridian.runtime.NodeAdmission;
import meridian.tls.Credentials;
import meridian.wire.BadMessage;

/// Asks a running server to admit a new one to its cluster.
public final class JoinCall {
  /// The timeout for a join request. It allows for one or more cross-region transactions.
  private static final long ANSWER_SECONDS_MAX = 20;

  private final Promise<NodeAdmission.Welcome> answer = Promise.promise();
  private final NodeAdmission.Request wanted;
  private final NodeId number;

  private JoinCall(NodeAdmission.Request wanted, NodeId number) {
    this.wanted = wanted;
    this.number = number;
  }

  /// Sends a request to join the cluster, and returns the reply.
  ///
  /// @param server the address of any running server
  /// @param number the requested node number, or `NodeId.NONE` for the next free one
  /// @return a future that fails with a message for the operator if the server cannot join
  public static Future<NodeAdmission.Welcome> ask(
      Vertx vertx,
      HostPort server,
      NodeAdmission.Request wanted,
      NodeId number,
      Optional<Credentials> certificates) {
    Dial dial =
        new Dial(
            vertx, GrpcServices.grpcClientOptions(), GrpcServices.clientOptions(), certificates);
    JoinCall call = new JoinCall(wanted, number);
    dial.client()
        .request(
            SocketAddress.inetSocketAddress(server.port(), server.urlHost()),
            GrpcServices.PEER_CALLED)
        .onSuccess(call::ask)
        .onFailure(why -> call.answer.tryFail(dial.whyNotReached(why)));
    return call.answer
        .future()
        .timeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
        .onComplete(over -> dial.close());
  }

  private void ask(GrpcClientRequest<Buffer, Buffer> request) {
    FrameStream stream =
        FrameStream.clientEnd(
            request,
            Peers.backlog(),
            new Meters(),
            this::read,
            why -> answer.tryFail(new JoinRefusedException(why)));
    var hello =
        new PeerFrame.Hello(
            PeerFrame.PROTOCOL,
            number,
            0,
            wanted.region(),
            Greeting.of(Set.of(), true, NodeIdentity.ABSENT),
            "",
            0,
            NodeId.NONE,
            NodeId.NONE);
    stream.offer(PeerFrame.ofJoin(hello, wanted));
  }

  private void read(byte[] bytes) throws BadMessage {
    PeerFrame.decode(bytes)
        .admitted()
        .ifPresentOrElse(
            answer::tryComplete,
            () -> answer.tryFail("it has answered without admitting this server"));
  }
}
