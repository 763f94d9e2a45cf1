package meridian.federation.server;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import meridian.admin.GatewayStatus;
import meridian.config.NodeConfig;
import meridian.federation.agreement.Agreement;
import meridian.federation.config.FederatedConfig;
import meridian.federation.config.FederationSection;
import meridian.federation.courier.ChannelStatus;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Roster;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.node.ByzantineNode;
import meridian.federation.node.ConfigurationLookup;
import meridian.federation.node.FederatedNode;
import meridian.federation.node.ServerIdentity;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.server.peerport.Peer;
import meridian.federation.server.peerport.PeerAuthenticator;
import meridian.federation.server.peerport.PeerPort;
import meridian.identity.Gatekeeper;
import meridian.identity.GatekeeperState;
import meridian.identity.NodeIdentity;
import meridian.ledger.format.Hash;
import meridian.model.Digest;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.runtime.Cluster;
import meridian.runtime.Disk;
import meridian.runtime.GatekeeperView;
import meridian.runtime.NodeCertificateBinding;
import meridian.runtime.NodeDriver;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.AuditLog;
import meridian.server.auth.LoginService;
import meridian.server.auth.UserStore;
import meridian.server.host.ClockFault;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.Telemetry;
import meridian.storage.StoreUnusable;
import meridian.vertx.EventLoops;

/// A running server of a federation. Its client port serves its own organization, like an ordinary
/// server's, and its peer port carries messages between replicas. Thread-safe.
public final class FederatedServer implements AutoCloseable {
  private static final long FOLLOW_MILLIS = 100;
  private static final long ROUND_TRIP_MILLIS = 500;
  private static final long JOURNAL_MILLIS = 1_000;

  private final NodeConfig config;
  private final ServerIdentity identity;
  private final FederatedNodeHandle access;
  private final UserStore users;
  private final AuditLog audit;
  private final LoginService logins;
  private final NodeServer server;
  private final PeerPort peerPort;
  private final Telemetry telemetry;

  /// Closes the open resources, in reverse order of opening.
  private final Deque<Runnable> closers;

  /// The configurations whose servers are the peer port's current peers. Confined to the event
  /// loop.
  private List<Configuration> connected = List.of();

  /// The peer federations whose servers the peer port knows. Confined to the event loop.
  private List<Map.Entry<Hash, Roster>> connectedPeers = List.of();

  /// The lookup that the peer port is running. Confined to the event loop.
  private Optional<ConfigurationLookup> lookup = Optional.empty();

  private volatile Optional<GatewayStatus> gateway = Optional.empty();

  /// @throws meridian.storage.StoreUnusable if the data directory cannot be used
  /// @throws IOException if a port is taken
  public static FederatedServer start(
      Vertx vertx, NodeConfig config, Wan wan, NodeDriver.Fatal fatal) throws IOException {
    Deque<Runnable> closers = new ArrayDeque<>();
    try {
      var started =
          new FederatedServer(
              vertx,
              config,
              wan,
              why ->
                  fatal.stopped(
                      why instanceof StoreUnusable unusable
                          ? FederatedDataDirectory.withRemedy(unusable)
                          : why),
              closers);
      started.connect(vertx);
      return started;
    } catch (IOException | RuntimeException failure) {
      closers.forEach(Runnable::run);
      if (failure instanceof StoreUnusable unusable) {
        throw FederatedDataDirectory.withRemedy(unusable);
      }
      throw failure;
    }
  }

  private FederatedServer(
      Vertx vertx, NodeConfig config, Wan wan, NodeDriver.Fatal fatal, Deque<Runnable> closers)
      throws IOException {
    this.config = config;
    this.closers = closers;
    FederatedConfig own = FederatedConfig.of(config);
    Path data = config.data().orElseThrow();
    SignatureScheme scheme = NativeEd25519.orPortable();
    identity =
        new ServerIdentity(
            own.first(),
            scheme,
            own.member(),
            own.self().id(),
            FederatedDataDirectory.signer(data, scheme));
    refuseKeyOfAnotherServer(own.seed(), data);
    Optional<Rekey> rekey = FederatedDataDirectory.rekey(data, identity);
    if (rekey.isEmpty() && own.seed().equals(own.first())) {
      FederatedDataDirectory.refuseFoundingWithFirstRules(data, own.first());
    }
    FederatedDataDirectory stores =
        FederatedDataDirectory.open(
            data, own.first().hash(), identity.self(), config.storageKeys());
    closers.push(stores::close);
    config.tls().saveRevocationsIn(data);

    var node =
        new FederatedNode(
            identity,
            own.seed(),
            own.seedChecked(),
            stores.records(),
            stores.state(),
            config.patience(),
            new SecureRandom());
    access =
        new FederatedNodeHandle(
            node,
            own.faultFile().isPresent()
                ? new ByzantineNode(node, new FaultFile(own.faultFile().get()))
                : node);
    // There are no users, but a gateway's callers still need certificates.
    users = UserStore.withoutUsers(() -> server().directory());
    audit = new AuditLog(config.rights().audit());
    closers.push(audit::close);
    logins = new LoginService(vertx, users, audit, Optional.empty());

    var disk =
        new Disk(
            stores.records(),
            stores.state(),
            stores::usableBytes,
            stores.lacksFiles(),
            config.headroomBytes());
    server =
        listening(
            config.listen(),
            NodeServer.start(
                vertx,
                clientPort(),
                access,
                Optional.of(disk),
                wan,
                ClockFault.newClock(config.clockFault()),
                fatal));
    closers.push(() -> server.close().await());
    telemetry =
        new Telemetry(
            config,
            server,
            new Telemetry.Sources(List::of, Optional.of(stores.state())),
            (_, _) -> 0L);
    closers.push(telemetry::close);
    repeat(vertx, JOURNAL_MILLIS, () -> startJournal(stores));
    var authenticator =
        new PeerAuthenticator(
            own.first().hash(),
            identity.self(),
            identity.signer(),
            config.tls().certificates(),
            rekey);
    peerPort =
        new PeerPort(
            vertx,
            authenticator,
            config.region(),
            wan,
            server.driver().meters(),
            (from, body) ->
                server
                    .driver()
                    .deliverFromNode(
                        from, ClockStamp.NONE, new Envelope(body, false), body.length));
    closers.push(() -> onLoop(peerPort::close).await());
  }

  /// Refuses a data directory that holds another server's key. An unknown key is accepted, since it
  /// may be in a configuration that this server has not fetched yet.
  private void refuseKeyOfAnotherServer(Configuration seed, Path data) {
    for (Peer peer : peersOf(seed)) {
      if (peer.key().equals(identity.signer().publicKey())) {
        throw new StoreUnusable(
            "%s has the key of %s. Name the data directory of %s."
                .formatted(data, peer.id(), identity.self()));
      }
    }
  }

  /// Returns the setup of the client port. Its [Gatekeeper] neither verifies nor stores disk
  /// identities, since a federated server's signing key already identifies its disk. A
  /// per-organization cluster hash keeps other organizations off this port even without TLS.
  private NodeServer.Setup clientPort() {
    NodeId self = identity.self();
    var gatekeeper =
        new Gatekeeper(
            new Gatekeeper.ConfiguredRole(
                self,
                new TreeSet<>(identity.member().servers().stream().map(Server::id).toList()),
                false),
            new GatekeeperState(NodeIdentity.member(self, self.number(), 0)),
            Set.of(),
            Gatekeeper.Store.NONE);
    long organization =
        new Digest()
            .add(identity.first().hash().bytes())
            .add(CodecSupport.utf8(identity.member().name()))
            .value();
    return new NodeServer.Setup(
            self,
            config.region(),
            organization,
            config.listen().host(),
            config.listen().port(),
            List.of(),
            new GatekeeperView(gatekeeper),
            NodeDriver.Settings.DEFAULT,
            config.tls().certificates(),
            logins,
            NodeCertificateBinding.UNCHECKED)
        .withMember(
            "%s of federation %.16s".formatted(identity.member().name(), identity.first().hash()));
  }

  private void connect(Vertx vertx) throws IOException {
    access.onKeyRetired(() -> peerPort.setPeers(peersOfAll(access.view().peerConfigurations())));
    HostPort address = config.federation().orElseThrow().peerListen();
    listening(
        address,
        onLoop(() -> peerPort.start(address, peersOfAll(access.view().peerConfigurations()))));
    server.sendEnvelopesThrough(peerPort);
    access.shipThrough(peerPort.foreignLinks());
    server.admission((_, _) -> Future.failedFuture("--join is " + FederatedConfig.JOIN_REFUSAL));
    dialOwnServers(identity.member());
    repeat(vertx, FOLLOW_MILLIS, this::followConfiguration);
    repeat(vertx, FOLLOW_MILLIS, this::followLookup);
    repeat(vertx, FOLLOW_MILLIS, this::followPeerFederations);
    repeat(vertx, ROUND_TRIP_MILLIS, this::reportRoundTrips);
  }

  private void repeat(Vertx vertx, long millis, Runnable action) {
    long timer = EventLoops.repeat(server.loop(), millis, action);
    closers.push(() -> vertx.cancelTimer(timer));
  }

  private void startJournal(FederatedDataDirectory stores) {
    try {
      stores.followRules(access.view().configuration().rulesVersion());
    } catch (StoreUnusable unwritable) {
      // Commits work without the journal and report a failing disk. The next call tries again.
    }
  }

  private void reportRoundTrips() {
    for (PeerStatus peer : peerPort.status()) {
      peer.rttMicros().ifPresent(micros -> server.driver().measured(peer.node(), micros));
    }
  }

  private void followConfiguration() {
    List<Configuration> inUse = access.view().peerConfigurations();
    if (!inUse.equals(connected)) {
      connected = inUse;
      peerPort.setPeers(peersOfAll(inUse));
      inUse.getLast().memberOf(identity.self()).ifPresent(this::dialOwnServers);
    }
    peerPort.setOtherAddresses(access.view().otherAddresses());
    // Submit a key change that a peer has presented in its handshake. No retry is needed here,
    // since the peer presents the change again with each connection attempt.
    peerPort
        .takeRekey()
        .ifPresent(
            rekey ->
                access.call(
                    (node, now, out) -> {
                      node.submit(rekey, now, out);
                      return rekey;
                    }));
  }

  private void followPeerFederations() {
    List<ChannelStatus> channels = access.view().channels();
    // A corrected peer often has the same servers under another id (rule Z34).
    List<Map.Entry<Hash, Roster>> current =
        channels.stream()
            .filter(ChannelStatus::isCurrent)
            .map(channel -> Map.entry(channel.id(), channel.peer()))
            .toList();
    if (!current.equals(connectedPeers)) {
      connectedPeers = current;
      peerPort.setForeignPeers(
          ForeignPeers.of(
              channels, identity.first().cluster(), config.tls().certificates().isPresent()));
    }
  }

  private void followLookup() {
    Optional<ConfigurationLookup> wanted = access.view().lookup();
    if (!wanted.equals(lookup)) {
      lookup = wanted;
      wanted.ifPresentOrElse(this::startLookup, peerPort::endLookups);
    }
  }

  private void startLookup(ConfigurationLookup wanted) {
    List<NodeId> servers = wanted.servers();
    peerPort.lookUp(
        peersOf(wanted.sources()).stream().filter(peer -> servers.contains(peer.id())).toList(),
        wanted.request(),
        reply ->
            access.call(
                (node, now, _) -> {
                  node.onLookupReply(reply, now);
                  return reply;
                }));
  }

  private List<Peer> peersOfAll(List<Configuration> oldestFirst) {
    Map<NodeId, Peer> peers = new TreeMap<>();
    oldestFirst.forEach(one -> peersOf(one).forEach(peer -> peers.put(peer.id(), peer)));
    return List.copyOf(peers.values());
  }

  private void dialOwnServers(Member member) {
    server.join(
        new Cluster(
            member.servers().stream()
                .map(
                    one ->
                        new Cluster.Member(
                            one.id(), new RegionId(one.region()), one.host(), one.port()))
                .toList()));
  }

  private List<Peer> peersOf(Configuration configuration) {
    List<Peer> peers = new ArrayList<>();
    for (Member member : configuration.members()) {
      for (Server one : member.servers()) {
        if (!one.id().equals(identity.self())) {
          peers.add(
              new Peer(
                  one.id(),
                  new RegionId(one.region()),
                  new HostPort(one.host(), one.peerPort()),
                  one.key(),
                  FederationSection.authorities(member)));
        }
      }
    }
    return peers;
  }

  private <T> Future<T> onLoop(Supplier<Future<T>> action) {
    return EventLoops.submit(server.loop(), action);
  }

  private static <T> T listening(HostPort address, Future<T> started) throws IOException {
    try {
      return started.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException failed) {
      throw HostedNode.cannotListen(address, failed);
    }
  }

  /// Asks for another leader of a shard, and describes the request.
  public Future<String> depose(ShardId shard) {
    return access.call(
        (node, now, out) -> {
          if (!identity.first().shards().contains(shard)) {
            throw new IllegalArgumentException(
                "there is no shard "
                    + shard
                    + ": expected s0 to "
                    + identity.first().shards().getLast());
          }
          FederatedReplica replica =
              node.replica(shard)
                  .orElseThrow(
                      () ->
                          new IllegalArgumentException(
                              shard
                                  + " is not on this server: ask "
                                  + identity.member().serverOf(shard).id()));
          Agreement agreement = replica.agreement();
          if (!replica.isAvailable() || !agreement.isVoting()) {
            throw new IllegalArgumentException(
                "this server does not vote in "
                    + shard
                    + " now: repeat the command when `meridian federation status` reports it as healthy");
          }
          NodeId leader = agreement.leader();
          replica.depose(now, out);
          return "%s asks to replace %s as leader of %s; that takes %d members"
              .formatted(
                  identity.member().name(), leader, shard, agreement.committee().weakQuorum());
        });
  }

  public NodeConfig config() {
    return config;
  }

  public ServerIdentity identity() {
    return identity;
  }

  public FederatedNodeHandle access() {
    return access;
  }

  public NodeServer server() {
    return server;
  }

  public List<PeerStatus> peers() {
    return peerPort.status();
  }

  /// Returns the connections to the servers of a peer federation.
  public List<PeerStatus> peersIn(Hash federation) {
    return peerPort.foreignLinks().status(federation);
  }

  /// See [PeerPort#rules].
  public Map<NodeId, Integer> rules() {
    return peerPort.rules();
  }

  public Telemetry telemetry() {
    return telemetry;
  }

  public UserStore users() {
    return users;
  }

  public LoginService logins() {
    return logins;
  }

  public AuditLog audit() {
    return audit;
  }

  public Optional<GatewayStatus> gateway() {
    return gateway;
  }

  public void reportGateway(GatewayStatus status) {
    gateway = Optional.of(status);
  }

  /// Stops at once, as a crash would. Blocks, so it must not be called on an event loop.
  @Override
  public synchronized void close() {
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }
}
