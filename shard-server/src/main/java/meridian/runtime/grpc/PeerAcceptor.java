package meridian.runtime.grpc;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.identity.Gatekeeper;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.JoinRefusedException;
import meridian.runtime.Meters;
import meridian.runtime.NodeAdmission;
import meridian.runtime.PeerRefusal;
import meridian.vertx.EventLoops;
import meridian.wire.BadMessage;

/// Answers the streams that other nodes open. The first frame is a greeting, or a request to join.
final class PeerAcceptor {
  private static final System.Logger LOG = System.getLogger("meridian.peers");

  private final Peers peers;
  private final Handshake handshake;
  private final PeerFrame.Hello us;
  private final Context loop;
  private final Meters meters;
  private final RecentWarnings refusals = new RecentWarnings();
  private NodeAdmission admission = NodeAdmission.CLOSED;
  private Predicate<NodeId> isLocal = _ -> false;

  PeerAcceptor(Peers peers, Handshake handshake, Context loop, Meters meters) {
    this.peers = peers;
    this.handshake = handshake;
    this.us = handshake.us();
    this.loop = loop;
    this.meters = meters;
  }

  /// Sets the handler for servers' requests to join.
  void admission(NodeAdmission by) {
    admission = by;
  }

  void sharePortWith(Predicate<NodeId> nodes) {
    isLocal = nodes;
  }

  void accept(GrpcServerRequest<Buffer, Buffer> request) {
    new Accepted(request);
  }

  /// One stream, before and after its first frame.
  private final class Accepted {
    private final FrameStream stream;
    private Optional<PeerLink> link = Optional.empty();

    Accepted(GrpcServerRequest<Buffer, Buffer> request) {
      stream =
          FrameStream.serverEnd(
              request,
              Peers.backlog(),
              meters,
              this::read,
              why -> link.ifPresent(open -> peers.closedAccepted(open, why)));
    }

    private void read(byte[] bytes) throws BadMessage {
      PeerFrame frame = PeerFrame.decode(bytes);
      if (link.isPresent()) {
        peers.received(link.get(), frame, bytes.length);
      } else if (frame.hello().isEmpty()) {
        refuse("the first frame must identify the sender");
      } else if (frame.join().isPresent()) {
        NodeId number = frame.hello().get().node();
        NodeAdmission.Request wanted = frame.join().get();
        handshake
            .complaintAboutJoining(number, wanted, stream.certificate())
            .or(() -> peers.ask(gate -> gate.joinRefusal(frame.hello().get().greeting())))
            .ifPresentOrElse(this::refuse, () -> admit(wanted, number));
      } else if (frame.hello().get().callee().equals(AddressProbes.CALLEE)
          && !us.node().equals(AddressProbes.CALLEE)) {
        answerProbe(frame.hello().get());
      } else if (isForAnother(frame.hello().get())) {
        redirect(frame.hello().get());
      } else {
        PeerFrame.Hello them = frame.hello().get();
        peers
            .acceptHello(them, stream.certificate())
            .ifPresentOrElse(this::refuse, () -> greeted(them));
      }
    }

    private void answerProbe(PeerFrame.Hello them) {
      if (handshake.acceptsProbe(them, stream.certificate())) {
        stream.offer(PeerFrame.ofHello(peers.hello(NodeId.NONE)));
      }
      stream.refuse(GrpcStatus.FAILED_PRECONDITION, "a probe opens no stream");
      if (peers.isAuthenticServer(them, stream.certificate())) {
        peers.updateGatekeeper(gate -> gate.onProbedBy(them.node(), them.greeting()));
      }
    }

    private boolean isForAnother(PeerFrame.Hello them) {
      boolean hasOurNumber = them.node().equals(us.node()) && them.life() != us.life();
      return !hasOurNumber && them.callee().isServer() && !them.callee().equals(us.node());
    }

    /// Ends a stream meant for another node, which shares this node's port or was replaced by it.
    /// The stream must not displace the one that is meant for this node.
    private void redirect(PeerFrame.Hello them) {
      if (isLocal.test(them.callee())) {
        stream.end(GrpcStatus.UNAVAILABLE, Handshake.OTHER_NODE);
        return;
      }
      if (handshake.complaintAbout(them, stream.certificate()).isEmpty()) {
        stream.offer(PeerFrame.ofHello(peers.hello(NodeId.NONE)));
      }
      stream.refuse(
          GrpcStatus.FAILED_PRECONDITION,
          "%s should be at this address, but %s is".formatted(them.callee(), us.node()));
    }

    private void greeted(PeerFrame.Hello them) {
      Optional<String> refusal = peers.refusalOf(them);
      PeerFrame.Hello ours = peers.hello(NodeId.NONE);
      // Send the hello even before a refusal: the peer learns from it whether it must stop.
      stream.offer(PeerFrame.ofHello(ours));
      if (refusal.isPresent()) {
        refuse(refusal.get());
      } else {
        stream.markAsNode(() -> link.ifPresent(peers::receiving));
        link = Optional.of(peers.openedAccepted(ours, them, stream));
        peers.review();
      }
    }

    private void refuse(String why) {
      refuse(PeerRefusal.other(why));
    }

    private void refuse(PeerRefusal why) {
      Level level =
          refusals.shouldLog(why.message(), System.nanoTime()) ? Level.WARNING : Level.DEBUG;
      LOG.log(level, "{0} refused a stream: {1}", us.node(), why.message());
      stream.refuse(GrpcStatus.FAILED_PRECONDITION, why);
    }

    private void admit(NodeAdmission.Request wanted, NodeId number) {
      peers.updateGatekeeper(
          gate -> gate.onJoinRequest(new HostPort(wanted.host(), wanted.port()).toString()));
      Future<NodeAdmission.Granted> asked = admission.admit(wanted, number);
      EventLoops.bind(loop, asked)
          .map(
              granted ->
                  new NodeAdmission.Welcome(
                      granted,
                      peers.ask(gate -> gate.joined(granted.node(), wanted.disk())),
                      peers.ask(Gatekeeper::epoch)))
          .onSuccess(welcome -> stream.offer(PeerFrame.ofAdmitted(welcome)))
          .onFailure(
              why ->
                  stream.refuse(
                      GrpcStatus.FAILED_PRECONDITION, JoinRefusedException.refusalOf(why)));
    }
  }
}
