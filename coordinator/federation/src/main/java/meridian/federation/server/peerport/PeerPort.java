package meridian.federation.server.peerport;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Server;
import meridian.federation.node.EnvelopeCodec;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.Outbox;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Exchanges envelopes with the other servers of a federation.
public final class PeerPort implements Outbox {
  private static final long TICK_MILLIS = 100;
  private static final long REVIEW_MILLIS = 3_000;

  private final Vertx vertx;
  private final PeerAuthenticator authenticator;
  private final RegionId region;
  private final Wan wan;
  private final Meters meters;
  private final NetClient client;
  private final InboundConnections inbound;
  private final ForeignLinks foreign;
  private final SortedMap<NodeId, Link> outbound = new ConcurrentSkipListMap<>();
  private final List<Long> timers = new ArrayList<>();
  private List<ConfigurationLookupCall> lookups = List.of();
  private Optional<NetServer> server = Optional.empty();
  private Optional<Credentials> presented = Optional.empty();
  private Optional<SSLContext> tls = Optional.empty();

  /// @param receiver gets the body of each envelope, with its authenticated sender
  public PeerPort(
      Vertx vertx,
      PeerAuthenticator authenticator,
      RegionId region,
      Wan wan,
      Meters meters,
      BiConsumer<NodeId, byte[]> receiver) {
    this.vertx = vertx;
    this.authenticator = authenticator;
    this.region = region;
    this.wan = wan;
    this.meters = meters;
    this.client = vertx.createNetClient();
    this.foreign = new ForeignLinks(authenticator, client);
    this.inbound =
        new InboundConnections(
            authenticator,
            id -> Optional.ofNullable(outbound.get(id)).map(Link::peer),
            receiver.andThen(
                (_, body) -> {
                  meters.add(Meter.MESSAGES_RECEIVED, 1);
                  meters.add(Meter.BYTES_RECEIVED, body.length);
                }),
            foreign,
            meters);
  }

  /// Listens, and dials the peers.
  public Future<Void> start(HostPort address, List<Peer> peers) {
    setPeers(peers);
    return vertx
        .createNetServer()
        .connectHandler(socket -> inbound.accept(socket, tls))
        .listen(address.port(), address.host())
        .onSuccess(
            listening -> {
              server = Optional.of(listening);
              timers.add(vertx.setPeriodic(1, TICK_MILLIS, _ -> tick()));
              timers.add(vertx.setPeriodic(REVIEW_MILLIS, _ -> review()));
            })
        .mapEmpty();
  }

  /// Replaces the other servers. Those that have changed or left are disconnected.
  public void setPeers(List<Peer> peers) {
    for (Link link : List.copyOf(outbound.values())) {
      if (!peers.contains(link.peer())) {
        link.close();
        outbound.remove(link.peer().id());
        inbound.disconnect(link.peer().id());
      }
    }
    for (Peer peer : peers) {
      outbound.computeIfAbsent(
          peer.id(),
          _ -> new Link(peer, authenticator, client, () -> wan.oneWayNanos(region, peer.region())));
    }
    updateTls();
  }

  /// Replaces the servers of peer federations. Those that have changed or left are disconnected.
  public void setForeignPeers(List<Peer> peers) {
    foreign.replace(peers).forEach(inbound::disconnectForeign);
    updateTls();
  }

  public ForeignLinks foreignLinks() {
    return foreign;
  }

  /// Sets the addresses that are tried in turn while a peer is not at its own. Open connections
  /// stay.
  public void setOtherAddresses(List<Server> others) {
    outbound.forEach(
        (peer, link) ->
            link.setOtherAddresses(
                others.stream()
                    .filter(other -> other.id().equals(peer))
                    .map(other -> new HostPort(other.host(), other.peerPort()))
                    .toList()));
  }

  /// Asks `sources` for the next configuration, replacing any lookups in progress. Without lookups,
  /// a server that has missed its peers' key changes could never catch up (rule D10).
  ///
  /// @param replies receives at most one unauthenticated envelope from each source
  public void lookUp(List<Peer> sources, Envelope request, Consumer<Envelope> replies) {
    endLookups();
    lookups =
        sources.stream()
            .map(
                source ->
                    new ConfigurationLookupCall(
                        source,
                        authenticator,
                        client,
                        request.body(),
                        body -> replies.accept(new Envelope(body, false))))
            .toList();
  }

  public void endLookups() {
    lookups.forEach(ConfigurationLookupCall::close);
    lookups = List.of();
  }

  private void tick() {
    outbound.values().forEach(Link::tick);
    foreign.tick();
    lookups.forEach(ConfigurationLookupCall::tick);
  }

  /// Removes and returns an unverified key change presented by a peer with a valid certificate.
  /// Peers are served in order of arrival.
  public Optional<Rekey> takeRekey() {
    return inbound.takeRekey();
  }

  private void review() {
    inbound.review();
    if (!presented.equals(authenticator.certificates().map(Certificates::current))) {
      updateTls();
    }
  }

  private void updateTls() {
    presented = authenticator.certificates().map(Certificates::current);
    tls =
        authenticator.serverContext(
            Stream.concat(outbound.values().stream().map(Link::peer), foreign.peers().stream())
                .toList());
  }

  /// Sends an envelope to a peer. The clock stamp is omitted, so that no organization can advance
  /// another's clock.
  @Override
  public void send(NodeId to, ClockStamp stamp, Message message) {
    byte[] body = ((Envelope) message).body();
    Link link = outbound.get(to);
    if (link == null) {
      meters.add(Meter.DROPPED_NO_ROUTE, 1);
      return;
    }
    Meter result =
        wan.isCut(authenticator.self(), to) ? Meter.DROPPED_PARTITIONED : send(link, body);
    meters.add(result, 1);
    if (result == Meter.MESSAGES_SENT) {
      meters.add(Meter.BYTES_SENT, body.length);
    }
  }

  private Meter send(Link link, byte[] body) {
    return EnvelopeCodec.isOffer(body) && inbound.reply(link.peer().id(), body)
        ? Meter.MESSAGES_SENT
        : link.send(body);
  }

  @Override
  public void flush() {
    outbound.values().forEach(Link::flush);
  }

  /// Returns the status of the connection to each peer. Thread-safe.
  public List<PeerStatus> status() {
    return outbound.values().stream().map(Link::status).toList();
  }

  /// Returns the latest version of the validation rules that this server and each connected peer
  /// have. Thread-safe.
  public SortedMap<NodeId, Integer> rules() {
    SortedMap<NodeId, Integer> rules = new TreeMap<>();
    rules.put(authenticator.self(), Configuration.RULES_LATEST);
    outbound.forEach((peer, link) -> link.rules().ifPresent(version -> rules.put(peer, version)));
    return rules;
  }

  public Future<Void> close() {
    timers.forEach(vertx::cancelTimer);
    outbound.values().forEach(Link::close);
    endLookups();
    foreign.replace(List.of());
    inbound.close();
    return client
        .close()
        .eventually(() -> server.map(NetServer::close).orElseGet(Future::succeededFuture));
  }
}
