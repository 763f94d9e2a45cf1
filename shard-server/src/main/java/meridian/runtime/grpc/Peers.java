package meridian.runtime.grpc;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.ObjLongConsumer;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.node.Stamp;
import meridian.runtime.Cluster;
import meridian.runtime.Features;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.NodeAdmission;
import meridian.runtime.NodeClaims;
import meridian.runtime.NodeDriver;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.storage.StoreUnusable;
import meridian.tls.Certificates;
import meridian.wire.BadMessage;

/// The streams between this node and others. Each server dials every other, so that between two of
/// them there are two, and each speaks on the one that it has dialled; whoever is not dialled, a
/// coordinator of its own, is answered on the stream that it has dialled.
final class Peers {
  private static final System.Logger LOG = System.getLogger("meridian.peers");
  private static final long PING_MILLIS = 500;

  /// A stream on which nothing was heard for so long is given up; half-dead ones leave no other
  /// sign.
  private static final long SILENCE_NANOS_MAX = 10_000_000_000L;

  /// How much may wait for one node that does not keep up; one frame may go beyond it.
  private static final long BACKLOG_BYTES_MAX = 48L * 1024 * 1024;

  private static final int NANOS_PER_MICRO = 1_000;

  /// Every release refuses with these words, and they are all that the refused one is told.
  private static final String OTHER_FILE = "were started with different cluster files";

  private final PeerFrame.Hello us;
  private final Features features;
  private final ContextInternal loop;
  private final Wan wan;
  private final Meters meters;
  private final Delivery delivery;
  private final ObjLongConsumer<NodeId> measured;
  private final Optional<Certificates> certificates;
  private final NodeClaims claims;

  private final Map<NodeId, PeerLink> dialled = new HashMap<>();
  private final Map<NodeId, PeerLink> accepted = new HashMap<>();

  /// Links that hold messages since the last flush.
  private final List<PeerLink> filled = new ArrayList<>();

  private final SortedMap<NodeId, PeerDialler> diallers = new TreeMap<>();
  private final SortedMap<NodeId, PeerStatus> status = new ConcurrentSkipListMap<>();
  private NodeAdmission admission = NodeAdmission.CLOSED;
  private final RecentWarnings refusals = new RecentWarnings();
  private long pingTimer;

  /// Told if this server is new and its cluster file is the odd one; nobody once a stream was open.
  private Optional<NodeDriver.Fatal> whenOdd = Optional.empty();

  /// @param measured told how long a node took to answer, in microseconds
  Peers(
      PeerFrame.Hello us,
      Features features,
      ContextInternal loop,
      Wan wan,
      Meters meters,
      Delivery delivery,
      ObjLongConsumer<NodeId> measured,
      Optional<Certificates> certificates,
      NodeClaims claims) {
    this.us = us;
    this.features = features;
    this.loop = loop;
    this.wan = wan;
    this.meters = meters;
    this.delivery = delivery;
    this.measured = measured;
    this.certificates = certificates;
    this.claims = claims;
  }

  void start() {
    features.whenMore(this::tellInUse);
    pingTimer = loop.owner().setPeriodic(PING_MILLIS, id -> ping());
  }

  /// How this node greets others now.
  PeerFrame.Hello hello() {
    String proof =
        certificates
            .flatMap(ours -> ours.current().own())
            .map(own -> claims.proof(own.chain().getFirst()))
            .orElse("");
    return us.with(features.greeting(), proof);
  }

  /// Before any message that needs them. Who cannot do without one and does not know it must go.
  private void tellInUse() {
    List<PeerLink> links = new ArrayList<>(dialled.values());
    links.addAll(accepted.values());
    for (PeerLink link : links) {
      features
          .complaintAbout(link.peer(), link.features())
          .ifPresentOrElse(
              link::giveUp, () -> link.sendControl(PeerFrame.ofInUse(features.greeting())));
    }
  }

  /// Has a server with an empty disk end once most servers have refused its cluster file. One that
  /// has data stays, since the others may be wrong.
  void endIfOdd(NodeDriver.Fatal fatal) {
    whenOdd = Optional.of(fatal).filter(any -> features.greeting().isNew());
  }

  /// Who lets new servers in.
  void admission(NodeAdmission by) {
    admission = by;
  }

  /// Keeps a stream open to a server from now on; does nothing if there is one at that address.
  void dial(Cluster.Member member) {
    PeerDialler before = diallers.get(member.id());
    if (before != null && before.isFor(member)) {
      return;
    }
    hangUp(member.id());
    status.put(
        member.id(),
        new PeerStatus(member.id(), member.region(), false, Optional.empty(), "not reached yet"));
    PeerDialler dialler = new PeerDialler(this, member, loop, meters, certificates);
    diallers.put(member.id(), dialler);
    dialler.dial();
  }

  /// Talks no more to a server that has gone for good, or elsewhere.
  void hangUp(NodeId node) {
    Optional.ofNullable(diallers.remove(node)).ifPresent(PeerDialler::close);
    Optional.ofNullable(dialled.remove(node)).ifPresent(PeerLink::cancel);
    if (!accepted.containsKey(node)) {
      status.remove(node);
    }
  }

  void close() {
    loop.owner().cancelTimer(pingTimer);
    diallers.values().forEach(PeerDialler::close);
    dialled.values().forEach(PeerLink::cancel);
    accepted.values().forEach(PeerLink::cancel);
    dialled.clear();
    accepted.clear();
    filled.clear();
  }

  /// Whether there is a stream to this node; then the message leaves on it at the next flush.
  boolean send(NodeId to, Stamp stamp, Message message) {
    PeerLink link = dialled.get(to);
    if (link == null) {
      link = accepted.get(to);
      if (link == null) {
        return false;
      }
    }
    if (link.add(stamp, message)) {
      filled.add(link);
    }
    return true;
  }

  void flush() {
    for (int i = 0; i < filled.size(); i++) {
      filled.get(i).flush();
    }
    filled.clear();
  }

  /// How the other servers are reached, and the coordinators that have a stream open. Any thread.
  SortedMap<NodeId, PeerStatus> status() {
    return new TreeMap<>(status);
  }

  /// Each stream between nodes has a backlog of its own: a frozen node is nobody else's trouble.
  static Backlog backlog() {
    return new Backlog(BACKLOG_BYTES_MAX);
  }

  /// A stream that another node has opened: it must say who it is first.
  void accept(GrpcServerRequest<Buffer, Buffer> request) {
    new Accepted(request);
  }

  /// One stream that was accepted, before and after its first frame.
  private final class Accepted {
    private final FrameStream stream;
    private Optional<PeerLink> link = Optional.empty();

    Accepted(GrpcServerRequest<Buffer, Buffer> request) {
      stream =
          FrameStream.called(
              request,
              backlog(),
              meters,
              this::read,
              why -> link.ifPresent(l -> over(accepted, l, why)));
    }

    private void read(byte[] bytes) throws BadMessage {
      PeerFrame frame = PeerFrame.decode(bytes);
      if (link.isPresent()) {
        received(link.get(), frame, bytes.length);
        return;
      }
      boolean joins = frame.hello().isPresent() && frame.join().isPresent();
      Optional<String> complaint =
          frame.hello().isEmpty()
              ? Optional.of("the first frame must say who speaks")
              : joins
                  ? complaintAboutCertificate(
                      frame.hello().get().node(), frame.join().get().region(), stream.certificate())
                  : complaintAbout(frame.hello().get(), stream.certificate());
      if (complaint.isPresent()) {
        Level level =
            refusals.isNews(complaint.get(), System.nanoTime()) ? Level.WARNING : Level.DEBUG;
        LOG.log(level, "{0} refused a stream: {1}", us.node(), complaint.get());
        stream.refuse(GrpcStatus.FAILED_PRECONDITION, complaint.get());
      } else if (joins) {
        admit(frame.join().orElseThrow(), frame.hello().orElseThrow().node());
      } else {
        stream.isOfNode();
        stream.offer(PeerFrame.ofHello(hello()));
        link = Optional.of(opened(accepted, frame.hello().orElseThrow(), stream));
      }
    }

    private void admit(NodeAdmission.Request wanted, NodeId number) {
      admission
          .admit(wanted, number)
          .onComplete(
              answer ->
                  loop.runOnContext(
                      go -> {
                        if (answer.succeeded()) {
                          stream.offer(PeerFrame.ofAdmitted(answer.result()));
                        } else {
                          stream.refuse(
                              GrpcStatus.FAILED_PRECONDITION,
                              String.valueOf(answer.cause().getMessage()));
                        }
                      }));
    }
  }

  /// What is wrong with somebody who wants to talk, if anything.
  ///
  /// @param shown his certificate, over TLS
  Optional<String> complaintAbout(PeerFrame.Hello them, Optional<X509Certificate> shown) {
    return complaintAboutCertificate(them.node(), them.region(), shown)
        .or(() -> complaintAbout(them))
        .or(
            () ->
                shown
                    .flatMap(its -> claims.complaint(them.node(), them.region(), its, them.proof()))
                    .map(what -> refusal(them.node(), what)));
  }

  private static String refusal(NodeId node, String what) {
    return "%s cannot take part: its certificate %s".formatted(node, what);
  }

  private Optional<String> complaintAboutCertificate(
      NodeId node, RegionId region, Optional<X509Certificate> shown) {
    return certificates
        .flatMap(
            ours ->
                ours.membership()
                    .complaintAboutNode(shown.orElseThrow(), region.name(), node.number()))
        .map(what -> refusal(node, what));
  }

  private Optional<String> complaintAbout(PeerFrame.Hello them) {
    if (them.protocol() != us.protocol()) {
      return Optional.of(
          "%s speaks version %d of the protocol and %s version %d: run the same release on both"
              .formatted(us.node(), us.protocol(), them.node(), them.protocol()));
    } else if (them.cluster() != us.cluster()) {
      return Optional.of(
          "%s and %s %s (%016x and %016x): give both the same"
              .formatted(us.node(), them.node(), OTHER_FILE, us.cluster(), them.cluster()));
    } else if (them.node().equals(us.node())) {
      return Optional.of(us.node() + " is there already: give each node a number of its own");
    } else if (them.node().equals(NodeId.NONE)) {
      return Optional.of("a node's number is not 0");
    }
    return features.complaintAbout(them.node(), them.features());
  }

  PeerLink openedDialled(PeerFrame.Hello them, FrameStream stream) {
    return opened(dialled, them, stream);
  }

  void overDialled(PeerLink link, String why) {
    over(dialled, link, why);
  }

  /// A server could not be reached, or did not want to talk.
  void unreachable(NodeId node, String why) {
    PeerStatus before = status.get(node);
    if (before != null && !before.trouble().equals(why)) {
      LOG.log(Level.INFO, "{0} has no stream to {1}: {2}", us.node(), node, why);
      status.put(node, new PeerStatus(node, before.region(), false, Optional.empty(), why));
      whenOdd.ifPresent(this::endIfMostRefuse);
    }
  }

  private void endIfMostRefuse(NodeDriver.Fatal fatal) {
    List<NodeId> refusing =
        status.values().stream()
            .filter(peer -> peer.trouble().contains(OTHER_FILE))
            .map(PeerStatus::node)
            .toList();
    if (2 * refusing.size() > diallers.size() + 1) {
      whenOdd = Optional.empty();
      fatal.stopped(
          new StoreUnusable(
              "%s and %s %s. Start %s with theirs, and with a new data directory."
                  .formatted(us.node(), refusing, OTHER_FILE, us.node())));
    }
  }

  private PeerLink opened(Map<NodeId, PeerLink> links, PeerFrame.Hello them, FrameStream stream) {
    PeerLink link = new PeerLink(us, them, stream, wan, loop.nettyEventLoop(), meters);
    PeerLink before = links.put(them.node(), link);
    features.heard(them.node(), them.features());
    whenOdd = Optional.empty();
    if (before != null) {
      before.cancel(); // the other side has started anew, or given that stream up
    }
    meters.add(Meter.STREAMS_OPENED, 1);
    PeerStatus known =
        status.put(
            them.node(), new PeerStatus(them.node(), them.region(), true, Optional.empty(), ""));
    if (known != null && !known.trouble().isEmpty()) {
      LOG.log(Level.INFO, "{0} has a stream to {1}", us.node(), them.node());
    }
    return link;
  }

  private void over(Map<NodeId, PeerLink> links, PeerLink link, String why) {
    if (!links.remove(link.peer(), link)) {
      return; // another stream has taken its place
    }
    boolean connected = dialled.containsKey(link.peer()) || accepted.containsKey(link.peer());
    if (!connected && !link.peer().isServer()) {
      status.remove(link.peer()); // a coordinator never returns under the same number
    } else if (!connected) {
      status.put(
          link.peer(), new PeerStatus(link.peer(), link.region(), false, Optional.empty(), why));
    }
  }

  void received(PeerLink link, PeerFrame frame, int sizeBytes) {
    link.heard();
    if (!frame.inUse().isEmpty()) {
      features.heardInUse(Features.split(frame.inUse()));
    }
    if (frame.ping() != 0) {
      link.sendControl(PeerFrame.ofPong(frame.ping()));
    }
    if (frame.pong() != 0) {
      long rttMicros = (System.nanoTime() - frame.pong()) / NANOS_PER_MICRO;
      status.put(
          link.peer(),
          new PeerStatus(link.peer(), link.region(), true, Optional.of(rttMicros), ""));
      measured.accept(link.peer(), rttMicros);
    }
    List<Message> messages = frame.messages();
    if (!messages.isEmpty()) {
      meters.add(Meter.MESSAGES_RECEIVED, messages.size());
      int each = sizeBytes / messages.size();
      for (Message message : messages) {
        delivery.deliver(link.peer(), frame.stamp(), message, each);
      }
    }
  }

  private void ping() {
    List<PeerLink> links = new ArrayList<>(dialled.values());
    links.addAll(accepted.values());
    for (PeerLink link : links) {
      if (link.silenceNanos() > SILENCE_NANOS_MAX) {
        link.giveUp("nothing was heard for " + SILENCE_NANOS_MAX / 1_000_000_000L + " s");
      } else {
        link.sendControl(PeerFrame.ofPing(System.nanoTime() | 1));
      }
    }
  }
}
