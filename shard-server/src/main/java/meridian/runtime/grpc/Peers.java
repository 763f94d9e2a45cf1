package meridian.runtime.grpc;

import io.vertx.core.Context;
import io.vertx.core.Future;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.identity.AdmissionVerdict;
import meridian.identity.Gatekeeper;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.identity.StreamAdmission;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.node.ClockStamp;
import meridian.node.RedialTimer;
import meridian.runtime.Cluster;
import meridian.runtime.GatekeeperView;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.NodeCertificateBinding;
import meridian.runtime.NodeDriver;
import meridian.runtime.PeerRefusal;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.storage.StoreUnusable;
import meridian.tls.Certificates;
import meridian.vertx.EventLoops;

/// Manages the streams between this node and others. Each server dials every other, so each pair
/// has two streams, and a server sends on the one that it has dialled. A standalone coordinator is
/// never dialled, and gets replies on its own stream.
final class Peers {
  private static final System.Logger LOG = System.getLogger("meridian.peers");
  private static final long PING_MILLIS = 500;

  /// Any stream is closed after this long without a frame. Its dialler replaces it much sooner if a
  /// new connection works.
  private static final long SILENCE_NANOS_MAX = 10_000_000_000L;

  /// The limit on bytes queued for one slow node; one frame may exceed it.
  private static final long BACKLOG_BYTES_MAX = 48L * 1024 * 1024;

  private static final int NANOS_PER_MICRO = 1_000;

  /// A process that sent data this recently counts as running; it pings four times in this
  /// interval.
  private static final long RUNNING_NANOS = 2_000_000_000L;

  private final PeerFrame.Hello us;
  private final GatekeeperView features;
  private final Context loop;
  private final Wan wan;
  private final Meters meters;
  private final InboundHandler delivery;
  private final ObjLongConsumer<NodeId> measured;
  private final Consumer<NodeId> receiving;
  private final Consumer<NodeId> down;
  private final Optional<Certificates> certificates;
  private final Handshake handshake;
  private final MisconfigurationDetector rejections;
  private final NewServerWaiter newcomers;
  private final NodeDriver.Fatal fatal;

  private final Map<NodeId, PeerLink> dialled = new HashMap<>();
  private final Map<NodeId, PeerLink> accepted = new HashMap<>();

  /// Links that have buffered messages since the last flush.
  private final List<PeerLink> filled = new ArrayList<>();

  private final SortedMap<NodeId, PeerDialler> diallers = new TreeMap<>();
  private final SortedMap<NodeId, PeerStatus> status = new ConcurrentSkipListMap<>();

  /// The dialled servers, at the addresses that the map lists.
  private final Map<NodeId, Cluster.Member> listed = new HashMap<>();

  private Map<NodeId, String> moved = Map.of();
  private final AddressProbes probes;
  private final PeerAcceptor acceptor;
  private long pingTimer;
  private long silenceTimer;

  private boolean isStopping;

  /// Creates the manager of a node's peer streams.
  ///
  /// @param measured receives the round-trip time to a node, in microseconds
  /// @param receiving called repeatedly while a large frame from a node arrives
  /// @param down called repeatedly while a previously connected server refuses connections
  Peers(
      PeerFrame.Hello us,
      GatekeeperView features,
      Context loop,
      Wan wan,
      Meters meters,
      InboundHandler delivery,
      ObjLongConsumer<NodeId> measured,
      Consumer<NodeId> receiving,
      Consumer<NodeId> down,
      Optional<Certificates> certificates,
      NodeCertificateBinding claims,
      NodeDriver.Fatal fatal) {
    this.us = us;
    this.features = features;
    this.loop = loop;
    this.wan = wan;
    this.meters = meters;
    this.delivery = delivery;
    this.measured = measured;
    this.receiving = receiving;
    this.down = down;
    this.certificates = certificates;
    this.handshake = new Handshake(us, certificates, claims);
    this.rejections = new MisconfigurationDetector(us.node(), features.greeting().isNew());
    this.newcomers = new NewServerWaiter(loop.owner());
    this.fatal = fatal;
    this.acceptor = new PeerAcceptor(this, handshake, loop, meters);
    this.probes =
        new AddressProbes(
            features,
            this::updateGatekeeper,
            at ->
                new PeerDialler(
                    this,
                    new Cluster.Member(AddressProbes.CALLEE, us.region(), at.urlHost(), at.port()),
                    loop,
                    meters,
                    certificates));
  }

  void start() {
    pingTimer = loop.owner().setPeriodic(PING_MILLIS, id -> ping());
    checkSilence();
    review();
  }

  /// Returns the hello for a server that this node dials.
  PeerFrame.Hello hello(NodeId callee) {
    return handshake.hello(features.greeting(), callee);
  }

  /// Calls the gatekeeper, and applies any change to the streams.
  <T> T ask(Function<Gatekeeper, T> call) {
    T answer = features.apply(call);
    review();
    return answer;
  }

  /// Makes a call that needs the greetings of all servers, and returns the reason if it is refused.
  Future<Optional<String>> askWithAll(Function<Gatekeeper, Optional<String>> call) {
    return newcomers.await(() -> ask(call));
  }

  void updateGatekeeper(Consumer<Gatekeeper> news) {
    var _ =
        ask(
            gatekeeper -> {
              news.accept(gatekeeper);
              return true;
            });
  }

  /// Applies the gatekeeper's current verdict to each stream. A new greeting is sent before any
  /// message that depends on it.
  void review() {
    for (PeerLink link : links()) {
      StreamAdmission review =
          features.apply(
              gate ->
                  StreamAdmission.of(gate, link.peer(), link.greeting(), Optional.of(link.told())));
      review.news().ifPresent(ours -> link.sendGreeting(handshake.hello(ours, NodeId.NONE)));
      AdmissionVerdict verdict = review.verdict();
      link.admit(verdict instanceof AdmissionVerdict.Admit);
      switch (verdict) {
        case AdmissionVerdict.Admit admit -> showStatus(link, "");
        case AdmissionVerdict.Wait wait -> showStatus(link, wait.why());
        case AdmissionVerdict.Refuse refuse -> link.abort(refuse.why());
      }
    }
    if (features.isConfirmed()) {
      probes.onConfirmed();
    }
    followMovedServers();
    newcomers.absent(features.apply(Gatekeeper::absent));
    features.apply(Gatekeeper::dismissal).ifPresent(this::stop);
  }

  private void followMovedServers() {
    Map<NodeId, String> now = features.apply(Gatekeeper::movedServers);
    if (!now.equals(moved)) {
      moved = now;
      // Later, since the caller may be a dialler that this would close.
      loop.runOnContext(_ -> List.copyOf(listed.values()).forEach(this::dial));
    }
  }

  private void showStatus(PeerLink link, String trouble) {
    NodeId peer = link.peer();
    PeerStatus before = status.get(peer);
    boolean isConnected = links(peer).anyMatch(PeerLink::isAdmitted);
    if (links(peer).noneMatch(link::equals)
        || (isConnected && before != null && before.connected())) {
      return;
    }
    status.put(
        peer,
        new PeerStatus(
            peer, link.region(), isConnected, Optional.empty(), isConnected ? "" : trouble));
    if (isConnected && peer.isServer() && before != null && !before.trouble().isEmpty()) {
      LOG.log(Level.INFO, "{0} has a stream to {1}", us.node(), peer);
    }
  }

  private void stop(Throwable why) {
    if (!isStopping) {
      isStopping = true;
      fatal.stopped(why);
    }
  }

  private List<PeerLink> links() {
    return Stream.concat(dialled.values().stream(), accepted.values().stream()).toList();
  }

  private Stream<PeerLink> links(NodeId peer) {
    return Stream.concat(
        Stream.ofNullable(dialled.get(peer)), Stream.ofNullable(accepted.get(peer)));
  }

  PeerAcceptor acceptor() {
    return acceptor;
  }

  /// Keeps a stream open to a server from now on; does nothing if there is one at that address.
  void dial(Cluster.Member asListed) {
    listed.put(asListed.id(), asListed);
    Cluster.Member member =
        Optional.ofNullable(moved.get(asListed.id()))
            .map(HostPort::parse)
            .map(
                at -> new Cluster.Member(asListed.id(), asListed.region(), at.urlHost(), at.port()))
            .orElse(asListed);
    PeerDialler before = diallers.get(member.id());
    boolean isRetired = features.greeting().identity().roster().isRetired(member.id());
    if (isRetired || (before != null && before.isFor(member))) {
      return;
    }
    disconnect(member.id());
    status.put(
        member.id(),
        new PeerStatus(member.id(), member.region(), false, Optional.empty(), "not reached yet"));
    PeerDialler dialler = new PeerDialler(this, member, loop, meters, certificates);
    diallers.put(member.id(), dialler);
    dialler.dial();
  }

  AddressProbes probes() {
    return probes;
  }

  boolean acceptsProbeAnswer(PeerFrame.Hello them, Optional<X509Certificate> shown) {
    return handshake.acceptsProbe(them, shown);
  }

  boolean isAuthenticServer(PeerFrame.Hello them, Optional<X509Certificate> shown) {
    return them.node().isServer() && handshake.complaintAbout(them, shown).isEmpty();
  }

  /// Dials an unexpected server that has answered at an address. A node without a shard map knows
  /// only the servers of the cluster file, which may all have been replaced.
  void found(PeerFrame.Hello them, Cluster.Member at) {
    boolean isRetiredAddress = at.id().equals(AddressProbes.CALLEE) && features.isConfirmed();
    if (!isRetiredAddress && !diallers.containsKey(them.node())) {
      updateGatekeeper(gatekeeper -> gatekeeper.onUnexpectedGreeting(them.node(), them.greeting()));
      dial(new Cluster.Member(them.node(), them.region(), at.host(), at.port()));
    }
  }

  /// Refuses these servers from now on, and stops if this node is among them.
  void retired(Collection<NodeId> gone) {
    updateGatekeeper(gatekeeper -> gatekeeper.retired(gone));
    gone.forEach(this::disconnect);
  }

  /// Stops dialling a server that was retired or has changed its address.
  private void disconnect(NodeId node) {
    Optional.ofNullable(diallers.remove(node)).ifPresent(PeerDialler::close);
    Optional.ofNullable(dialled.remove(node)).ifPresent(PeerLink::cancel);
    if (!accepted.containsKey(node)) {
      status.remove(node);
      updateGatekeeper(gatekeeper -> gatekeeper.onDisconnected(node));
    }
  }

  void close() {
    loop.owner().cancelTimer(pingTimer);
    loop.owner().cancelTimer(silenceTimer);
    listed.clear();
    diallers.values().forEach(PeerDialler::close);
    probes.close();
    dialled.values().forEach(PeerLink::cancel);
    accepted.values().forEach(PeerLink::cancel);
    dialled.clear();
    accepted.clear();
    filled.clear();
  }

  /// Buffers a message until the next flush. Returns false if there is no admitted stream to the
  /// node.
  boolean send(NodeId to, ClockStamp stamp, Message message) {
    PeerLink link = dialled.get(to);
    if (link == null || !link.isAdmitted()) {
      link = accepted.get(to);
      if (link == null || !link.isAdmitted()) {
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

  /// Returns the connection status of the other servers and of connected coordinators. Thread-safe.
  SortedMap<NodeId, PeerStatus> status() {
    // The copy constructor and putAll read the size first, and omit entries if the map grows.
    SortedMap<NodeId, PeerStatus> copy = new TreeMap<>();
    status.forEach(
        (peer, known) ->
            copy.put(
                peer,
                wan.isCut(us.node(), peer)
                    ? new PeerStatus(
                        peer, known.region(), false, Optional.empty(), "emulated partition")
                    : known));
    return copy;
  }

  /// Creates the send backlog of one stream. Streams between nodes do not share one, so that a
  /// stalled node does not affect others.
  static SendBacklog backlog() {
    return new SendBacklog(BACKLOG_BYTES_MAX);
  }

  /// Checks a node's first frame, and passes its greeting to the gatekeeper.
  ///
  /// @param shown the node's TLS certificate
  /// @return the reason, if the greeting was not recorded
  Optional<PeerRefusal> acceptHello(PeerFrame.Hello them, Optional<X509Certificate> shown) {
    return handshake
        .complaintAbout(them, shown)
        .or(() -> complaintAboutDuplicate(them))
        .or(() -> recordGreeting(them.node(), them.greeting()).map(PeerRefusal::other));
  }

  private Optional<PeerRefusal> complaintAboutDuplicate(PeerFrame.Hello them) {
    NodeIdentity theirs = them.greeting().identity();
    return links(them.node())
        .filter(link -> link.life() != them.life() && link.silenceNanos() < RUNNING_NANOS)
        // Do not report a server of another cluster as a duplicate: the gatekeeper refuses it with
        // a more accurate reason.
        .filter(
            link ->
                !theirs.isConfirmed()
                    || link.greeting().identity().roster().cluster() == theirs.roster().cluster())
        .findAny()
        .map(_ -> Handshake.runningTwice(them.node()));
  }

  /// Returns the gatekeeper's reason for refusing a node, if any. Call it after [#acceptHello].
  Optional<String> refusalOf(PeerFrame.Hello them) {
    return features.apply(gatekeeper -> gatekeeper.verdict(them.node(), them.greeting()))
            instanceof AdmissionVerdict.Refuse(String why)
        ? Optional.of(why)
        : Optional.empty();
  }

  /// Passes a peer's greeting to the gatekeeper.
  ///
  /// @return the reason, if the greeting could not be stored. The stream then ends, and the peer
  ///   repeats the greeting on its next stream
  private Optional<String> recordGreeting(NodeId peer, Greeting theirs) {
    try {
      updateGatekeeper(gatekeeper -> gatekeeper.onGreeting(peer, theirs));
      return Optional.empty();
    } catch (StoreUnusable diskFailed) {
      features.apply(Gatekeeper::dismissal).ifPresent(this::stop);
      return Optional.of(us.node() + " cannot record a greeting: " + diskFailed.getMessage());
    }
  }

  /// Registers a stream that this node has dialled. The caller must call `review` after storing the
  /// returned link.
  PeerLink openedDialled(PeerFrame.Hello ours, PeerFrame.Hello them, FrameStream stream) {
    return opened(dialled, ours, them, stream);
  }

  PeerLink openedAccepted(PeerFrame.Hello ours, PeerFrame.Hello them, FrameStream stream) {
    return opened(accepted, ours, them, stream);
  }

  void closedAccepted(PeerLink link, String why) {
    over(accepted, link, why);
  }

  void closedDialled(PeerLink link, String why) {
    over(dialled, link, why);
  }

  /// Records that a server was unreachable, or refused the stream.
  void unreachable(NodeId node, PeerRefusal refusal) {
    String why = refusal.message();
    PeerStatus before = status.get(node);
    if (before != null && !before.trouble().equals(why)) {
      LOG.log(Level.INFO, "{0} has no stream to {1}: {2}", us.node(), node, why);
      status.put(node, new PeerStatus(node, before.region(), false, Optional.empty(), why));
    }
    rejections
        .failed(node, refusal.reason(), diallers.size(), System.nanoTime())
        .ifPresent(this::stop);
  }

  /// Reports a previously connected server as down after it refuses a connection, unless a stream
  /// to or from it is still open. The report can trigger an immediate election, so acting on a
  /// refusal or a broken stream alone could depose a healthy leader (rule B11).
  void refused(Cluster.Member server) {
    NodeId id = server.id();
    Runnable report =
        () -> {
          if (links(id).findAny().isEmpty()
              && !wan.isCut(us.node(), id)
              && !wan.isCut(id, us.node())) {
            down.accept(id);
          }
        };
    // Delay the report by three emulated one-way trips: the close, the new connection request, and
    // its refusal.
    long delayNanos = 3 * wan.oneWayNanos(server.region(), us.region());
    var _ = EventLoops.of(loop).schedule(report, delayNanos, TimeUnit.NANOSECONDS);
  }

  private PeerLink opened(
      Map<NodeId, PeerLink> links, PeerFrame.Hello ours, PeerFrame.Hello them, FrameStream stream) {
    if (them.node().isServer() && them.siblingOf().isServer()) {
      features.addSibling(them.node(), them.siblingOf());
    }
    PeerLink link = new PeerLink(ours, them, stream, wan, EventLoops.of(loop), meters);
    PeerLink before = links.put(them.node(), link);
    rejections.streamOpened();
    if (before != null) {
      before.cancel(); // the peer has restarted, or abandoned that stream
    }
    meters.add(Meter.STREAMS_OPENED, 1);
    return link;
  }

  private void over(Map<NodeId, PeerLink> links, PeerLink link, String why) {
    if (!links.remove(link.peer(), link)) {
      return; // another stream has taken its place
    }
    if (links(link.peer()).findAny().isPresent()) {
      return;
    }
    if (link.peer().isServer()) {
      status.put(
          link.peer(), new PeerStatus(link.peer(), link.region(), false, Optional.empty(), why));
    } else {
      status.remove(link.peer()); // a coordinator never returns under the same number
    }
    updateGatekeeper(gatekeeper -> gatekeeper.onDisconnected(link.peer()));
  }

  /// Called when part of a large frame has arrived, which shows that the peer is alive.
  void receiving(PeerLink link) {
    link.heard();
    if (link.isAdmitted()) {
      receiving.accept(link.peer());
    }
  }

  void received(PeerLink link, PeerFrame frame, int sizeBytes) {
    link.heard();
    Optional<Greeting> again = frame.hello().map(PeerFrame.Hello::greeting);
    if (again.isPresent()) {
      link.greeted(again.get());
      recordGreeting(link.peer(), again.get()).ifPresent(link::abort);
    }
    if (frame.ping() != 0) {
      link.sendControl(PeerFrame.ofPong(frame.ping()));
    }
    if (frame.pong() != 0) {
      link.onPong();
    }
    if (!link.isAdmitted()) {
      return;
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

  /// Uses single timers, since a periodic one makes up for a pause with a burst of calls.
  private void checkSilence() {
    silenceTimer = loop.owner().setTimer(RedialTimer.CHECK_MICROS / 1_000, id -> checkSilence());
    List.copyOf(diallers.values()).forEach(PeerDialler::checkSilence);
  }

  /// A large message may have stalled one of a peer's streams. Small pings on the other stream
  /// would hide that, so they become large while any ping is unanswered (rule C25).
  private void ping() {
    Set<NodeId> late =
        links().stream()
            .filter(PeerLink::awaitsPong)
            .map(PeerLink::peer)
            .collect(Collectors.toSet());
    for (PeerLink link : links()) {
      if (link.silenceNanos() > SILENCE_NANOS_MAX) {
        link.abort("nothing was received for " + SILENCE_NANOS_MAX / 1_000_000_000L + " s");
      } else {
        link.ping(late.contains(link.peer()));
      }
    }
  }
}
