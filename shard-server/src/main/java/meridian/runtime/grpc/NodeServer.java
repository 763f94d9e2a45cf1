package meridian.runtime.grpc;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.Service;
import java.io.IOException;
import java.net.BindException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.grpc.Dialling;
import meridian.identity.Gatekeeper;
import meridian.identity.UpgradeState;
import meridian.model.ErrorReason;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Node;
import meridian.runtime.Authenticator;
import meridian.runtime.Cluster;
import meridian.runtime.Disk;
import meridian.runtime.GatekeeperView;
import meridian.runtime.LocalTransport;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.NodeAdmission;
import meridian.runtime.NodeCertificateBinding;
import meridian.runtime.NodeClock;
import meridian.runtime.NodeDriver;
import meridian.runtime.Outbox;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.storage.Feature;
import meridian.tls.Certificates;
import meridian.txn.ClientMessage;
import meridian.vertx.EventLoops;
import meridian.wire.ClientFrame;
import meridian.wire.TraceNote;
import meridian.wire.Traced;

/// One running node: its driver, its port and its streams, on its own event loop.
///
/// Thread-safe. It cannot be restarted once closed.
public final class NodeServer {
  /// A node's configuration.
  ///
  /// @param cluster a hash of the cluster file; peers with a different hash are refused
  /// @param host the address to listen on; `port` 0 selects a free port
  /// @param services more gRPC services on the same port
  /// @param certificates for TLS on all connections; empty for plaintext
  /// @param authenticator decides which clients are admitted
  /// @param claims verifies the node number that a server claims
  /// @param member in a federation, the organization reported to clients
  public record Setup(
      NodeId self,
      RegionId region,
      long cluster,
      String host,
      int port,
      List<Service> services,
      GatekeeperView features,
      NodeDriver.Settings driver,
      Optional<Certificates> certificates,
      Authenticator authenticator,
      NodeCertificateBinding claims,
      Colocation colocation,
      Optional<String> member) {
    public Setup {
      services = List.copyOf(services);
    }

    /// Configures a node that does not share its port.
    public Setup(
        NodeId self,
        RegionId region,
        long cluster,
        String host,
        int port,
        List<Service> services,
        GatekeeperView features,
        NodeDriver.Settings driver,
        Optional<Certificates> certificates,
        Authenticator authenticator,
        NodeCertificateBinding claims) {
      this(
          self,
          region,
          cluster,
          host,
          port,
          services,
          features,
          driver,
          certificates,
          authenticator,
          claims,
          Colocation.NONE,
          Optional.empty());
    }

    public Setup withMember(String name) {
      return new Setup(
          self,
          region,
          cluster,
          host,
          port,
          services,
          features,
          driver,
          certificates,
          authenticator,
          claims,
          colocation,
          Optional.of(name));
    }

    /// Configures a node without TLS or authentication.
    public Setup(
        NodeId self,
        RegionId region,
        long cluster,
        String host,
        int port,
        List<Service> services,
        GatekeeperView features,
        NodeDriver.Settings driver) {
      this(
          self,
          region,
          cluster,
          host,
          port,
          services,
          features,
          driver,
          Optional.empty(),
          Authenticator.NONE,
          NodeCertificateBinding.UNCHECKED);
    }
  }

  private final Setup setup;
  private final Context loop;
  private final NodeClock clock;
  private final Meters meters = new Meters();
  private final Peers peers;
  private final ClientSessions clients;
  private final NodeDriver driver;
  private final LocalTransport directoryClient;
  private final LocalTransport reaperClient;
  private final Optional<TlsPort> tls;
  private final HttpServer server;
  private volatile Predicate<HttpServerRequest> operators = this::refuseWhileStarting;
  private volatile Optional<Outbox> envelopes = Optional.empty();

  /// Creates a minimal Vert.x instance for nodes, with epoll where available.
  ///
  /// @param eventLoops one for each node that shares the instance
  public static Vertx vertx(int eventLoops) {
    return Vertx.vertx(options(eventLoops));
  }

  /// Creates the Vert.x instance of a server process, whose ports share a [ConnectionBudget].
  public static Vertx vertx(int eventLoops, long filesMax) {
    return Vertx.builder()
        .with(options(eventLoops))
        .withTransport(BudgetedTransport.of(filesMax))
        .build();
  }

  private static VertxOptions options(int eventLoops) {
    return new VertxOptions()
        .setPreferNativeTransport(true)
        .setEventLoopPoolSize(eventLoops)
        .setWorkerPoolSize(4)
        .setInternalBlockingPoolSize(2)
        // The blocked-thread check would print stack traces on a busy machine. A node reports its
        // own stalls.
        .setBlockedThreadCheckInterval(Integer.MAX_VALUE)
        .setAddressResolverOptions(Dialling.freshAddresses())
        .setFileSystemOptions(
            new FileSystemOptions()
                .setClassPathResolvingEnabled(false)
                .setFileCachingEnabled(false));
  }

  /// Starts a node. It listens and processes inputs, but dials no peer before `join`.
  ///
  /// @param disk empty for a node that never writes
  /// @return a future that fails with a message for the operator if the port cannot be bound
  public static Future<NodeServer> start(
      Vertx vertx, Setup setup, Node node, Optional<Disk> disk, Wan wan, NodeDriver.Fatal fatal) {
    return start(vertx, setup, node, disk, wan, new NodeClock(), fatal);
  }

  /// Starts a node with the given clock.
  public static Future<NodeServer> start(
      Vertx vertx,
      Setup setup,
      Node node,
      Optional<Disk> disk,
      Wan wan,
      NodeClock clock,
      NodeDriver.Fatal fatal) {
    return start(
        vertx,
        setup,
        node,
        disk,
        wan,
        clock,
        fatal,
        ClientSessions.SlowClientLimits.of(setup.colocation.heapBytes()));
  }

  static Future<NodeServer> start(
      Vertx vertx,
      Setup setup,
      Node node,
      Optional<Disk> disk,
      Wan wan,
      NodeClock clock,
      NodeDriver.Fatal fatal,
      ClientSessions.SlowClientLimits patience) {
    Context loop = setup.colocation.newContext(vertx);
    return EventLoops.submit(
        loop, () -> new NodeServer(loop, setup, node, disk, wan, clock, fatal, patience).listen());
  }

  private NodeServer(
      Context loop,
      Setup setup,
      Node node,
      Optional<Disk> disk,
      Wan wan,
      NodeClock clock,
      NodeDriver.Fatal fatal,
      ClientSessions.SlowClientLimits patience) {
    this.loop = loop;
    this.setup = setup;
    this.clock = clock;
    var hello =
        new PeerFrame.Hello(
            PeerFrame.PROTOCOL,
            setup.self,
            setup.cluster,
            setup.region,
            setup.features.greeting(),
            "",
            new SecureRandom().nextLong(),
            NodeId.NONE,
            setup.colocation.siblingOf());
    peers =
        new Peers(
            hello,
            setup.features,
            loop,
            wan,
            meters,
            this::deliverFromNode,
            this::measured,
            this::receiving,
            this::down,
            setup.certificates,
            setup.claims,
            fatal);
    clients =
        new ClientSessions(
            setup.self,
            loop,
            patience,
            meters,
            this::deliverFromClient,
            setup.certificates,
            setup.authenticator);
    driver =
        new NodeDriver(
            setup.self,
            node,
            new Streams(),
            loop,
            clock,
            meters,
            setup.driver,
            disk,
            why -> {
              loop.runOnContext(go -> closeStreams());
              fatal.stopped(why);
            });
    directoryClient =
        new LocalTransport(
            action -> loop.runOnContext(now -> action.run()),
            request -> driver.deliverFromClient(NodeId.DIRECTORY_CLIENT, request, 0));
    reaperClient =
        new LocalTransport(
            action -> loop.runOnContext(now -> action.run()),
            request -> driver.deliverFromClient(NodeId.REAPER_CLIENT, request, 0));
    driver.onBackpressure(crowded -> clients.setReading(!crowded));
    GrpcServer grpc = GrpcServer.server(loop.owner(), GrpcServices.grpcServerOptions());
    peers.acceptor().sharePortWith(setup.colocation.isLocal());
    grpc.callHandler(GrpcServices.PEER_SERVED, peers.acceptor()::accept);
    grpc.callHandler(
        GrpcServices.STORE_SERVED,
        call -> {
          setup.member.ifPresent(
              member -> call.response().headers().set(ClientFrame.MEMBER_HEADER, member));
          clients.accept(call);
        });
    setup.services.forEach(grpc::addService);
    String name = setup.self.toString();
    Runnable counter = () -> meters.add(Meter.CONNECTIONS_REFUSED, 1);
    tls = setup.certificates.map(ours -> new TlsPort(ours, ClientAuth.REQUIRED, name, counter));
    HttpServerOptions plain = GrpcServices.serverOptions();
    server =
        new PortGuard(PortGuard.Bounds.ofNode(setup.colocation.heapBytes()), name, counter)
            .server(
                loop.owner(),
                tls.map(port -> port.secured(plain)).orElse(plain),
                request -> {
                  if (!operators.test(request)) {
                    grpc.handle(request);
                  }
                });
    RefusedConnectionLog refusals = new RefusedConnectionLog(name, counter);
    server.invalidRequestHandler(
        request -> {
          refusals.refused(
              request.remoteAddress().host(),
              "it does not speak HTTP/2; it may require TLS, and this side has no certificates");
          HttpServerRequest.DEFAULT_INVALID_REQUEST_HANDLER.handle(request);
        });
  }

  private Future<NodeServer> listen() {
    return server
        .listen(setup.port, setup.host)
        .map(
            listening -> {
              driver.start();
              peers.start();
              clients.start();
              tls.ifPresent(port -> port.follow(loop.owner(), server));
              return this;
            })
        .recover(failure -> Future.failedFuture(explain(failure)));
  }

  private Throwable explain(Throwable failure) {
    if (!(failure instanceof IOException)) {
      return failure;
    }
    var where = new HostPort(setup.host, setup.port);
    var explained = new BindException("cannot listen on " + where + ": " + failure.getMessage());
    explained.initCause(failure);
    return explained;
  }

  /// Dials the servers of a cluster, and keeps on dialling those that cannot be reached.
  public Future<Void> join(Cluster cluster) {
    return EventLoops.submit(
        loop,
        () -> {
          peers.updateGatekeeper(
              gate -> gate.servers(cluster.members().stream().map(Cluster.Member::id).toList()));
          for (Cluster.Member member : cluster.members()) {
            if (!member.id().equals(setup.self)) {
              peers.dial(callable(member));
            }
          }
          return Future.succeededFuture();
        });
  }

  /// Looks for an existing cluster at an address, while this server's disk is unconfirmed.
  public void probe(HostPort address) {
    loop.runOnContext(go -> peers.probes().findCluster(address));
  }

  /// Applies what the cluster map says about recoveries.
  ///
  /// @param finishedEpoch the number of the last epoch whose recovery has finished
  /// @param servers the addresses of all servers, including retired ones
  public void followRecovery(int finishedEpoch, int rebuilds, Map<NodeId, HostPort> servers) {
    loop.runOnContext(
        go -> {
          peers.updateGatekeeper(
              gatekeeper -> {
                gatekeeper.splitBrain().finished(finishedEpoch);
                gatekeeper.noteRebuilds(rebuilds);
              });
          peers.probes().watchRetired(servers);
        });
  }

  /// Refuses retired servers from now on. If this node is one of them, it stops.
  public void retirePeers(Collection<NodeId> gone) {
    loop.runOnContext(go -> peers.retired(gone));
  }

  /// Sets the handler for servers' requests to join.
  public void admission(NodeAdmission by) {
    loop.runOnContext(go -> peers.acceptor().admission(by));
  }

  /// Sets a handler that sees each HTTP request first, and returns true if it answers instead of
  /// gRPC.
  public void operators(Predicate<HttpServerRequest> answers) {
    operators = answers;
  }

  /// The port listens before [#operators] is called. gRPC's refusal would tell an operator's
  /// command that the address is wrong, and the command would not wait.
  private boolean refuseWhileStarting(HttpServerRequest request) {
    if (String.valueOf(request.getHeader("content-type")).startsWith("application/grpc")) {
      return false;
    }
    request
        .response()
        .setStatusCode(503)
        .putHeader(ClientFrame.REASON_HEADER, ErrorReason.UNAVAILABLE.name())
        .end(self() + " is starting\n");
    return true;
  }

  /// Sets the transport for the [Envelope] messages of a federation. They are dropped until it is
  /// set.
  public void sendEnvelopesThrough(Outbox transport) {
    envelopes = Optional.of(transport);
  }

  /// The event loop that steps the node.
  public Context loop() {
    return loop;
  }

  /// Delivers a new shard map to the node.
  public void learn(Input.Mapped map) {
    loop.runOnContext(go -> driver.mapped(map));
  }

  /// Puts the host in URL form, because the gRPC client derives the address from the request's
  /// authority.
  private static Cluster.Member callable(Cluster.Member member) {
    return new Cluster.Member(
        member.id(), member.region(), member.address().urlHost(), member.port());
  }

  /// Returns the features that the node uses.
  public GatekeeperView features() {
    return setup.features;
  }

  /// Enables the pending features, if all servers support them.
  ///
  /// @return the reason for a refusal, or empty on success
  public Future<Optional<String>> finishUpgrade() {
    return askWithAll(Gatekeeper::finishUpgrade);
  }

  public Future<UpgradeState> upgradeState() {
    return EventLoops.submit(
        loop, () -> Future.succeededFuture(features().apply(Gatekeeper::upgradeState)));
  }

  /// Returns the releases of the connected clients.
  public List<String> clientReleases() {
    return clients.releases();
  }

  /// Returns why an on-demand feature cannot be enabled, or empty if it can.
  public Future<Optional<String>> enableRefusal(Feature feature) {
    return askWithAll(gatekeeper -> gatekeeper.enableRefusal(feature));
  }

  /// Enables an on-demand feature in the cluster.
  ///
  /// @return the reason for a refusal, or empty on success
  public Future<Optional<String>> begin(Feature feature) {
    return askWithAll(gatekeeper -> gatekeeper.enable(feature, List.of()));
  }

  /// Enables a feature without checking that the other servers support it, since they may be
  /// permanently lost.
  public Future<Void> forceEnable(Feature feature) {
    return EventLoops.submit(
        loop,
        () -> {
          peers.updateGatekeeper(gatekeeper -> gatekeeper.forceEnable(feature));
          return Future.succeededFuture();
        });
  }

  /// Calls the node's gatekeeper on its event loop, and notifies the peers of any change.
  public <T> Future<T> ask(Function<Gatekeeper, T> call) {
    return EventLoops.submit(loop, () -> Future.succeededFuture(peers.ask(call)));
  }

  /// Like [#ask], for a call that is refused while servers are absent. Waits briefly for new
  /// servers to connect.
  public Future<Optional<String>> askWithAll(Function<Gatekeeper, Optional<String>> call) {
    return EventLoops.submit(loop, () -> peers.askWithAll(call));
  }

  /// Stops at once, like a crash, and completes when the disk may be closed.
  public Future<Void> close() {
    directoryClient.closeDatabase();
    reaperClient.closeDatabase();
    Future<Void> driverClosed = driver.close();
    return EventLoops.submit(
            loop,
            () -> {
              closeStreams();
              return server.close();
            })
        .transform(closed -> driverClosed);
  }

  public NodeId self() {
    return setup.self;
  }

  /// Returns the port that the node listens on.
  public int port() {
    return server.actualPort();
  }

  /// Returns the shared in-process client for the directory's keys. The node closes it. Do not call
  /// on an event loop.
  public Database directory() {
    return directoryClient.database();
  }

  /// Returns the in-process client that ends expired leases, with access to all users' keys. The
  /// node closes it. Do not call on an event loop.
  public Database reaper() {
    return reaperClient.database();
  }

  /// Returns the driver, for example to inject a pause.
  public NodeDriver driver() {
    return driver;
  }

  /// Returns the clock, for example to inject skew.
  public NodeClock clock() {
    return clock;
  }

  public Meters.Snapshot counters() {
    return meters.snapshot();
  }

  /// Returns the connection status of each peer.
  public SortedMap<NodeId, PeerStatus> peers() {
    return peers.status();
  }

  private void closeStreams() {
    tls.ifPresent(port -> port.stop(loop.owner()));
    peers.close();
    clients.close();
  }

  private void deliverFromNode(NodeId from, ClockStamp sent, Message message, int sizeBytes) {
    driver.deliverFromNode(from, sent, message, sizeBytes);
  }

  private void measured(NodeId node, long roundTripMicros) {
    driver.measured(node, roundTripMicros);
  }

  private void receiving(NodeId from) {
    driver.receiving(from);
  }

  private void down(NodeId server) {
    driver.down(server);
  }

  private void deliverFromClient(NodeId from, ClockStamp sent, Message message, int sizeBytes) {
    driver.deliverFromClient(from, message, sizeBytes);
  }

  /// Routes outgoing messages to nodes and clients.
  private final class Streams implements Outbox {
    @Override
    public void send(NodeId to, ClockStamp stamp, Message message) {
      if (message instanceof Envelope) {
        envelopes.ifPresent(transport -> transport.send(to, stamp, message));
        return;
      }
      boolean sent =
          Traced.unwrap(message) instanceof ClientMessage reply
              ? toClient(to, reply, Traced.notesOf(message))
              : peers.send(to, stamp, message);
      if (!sent) {
        meters.add(Meter.DROPPED_NO_ROUTE, 1);
      }
    }

    private boolean toClient(NodeId to, ClientMessage reply, List<TraceNote> notes) {
      if (to.equals(NodeId.REAPER_CLIENT)) {
        return reaperClient.answer(reply);
      }
      return to.equals(NodeId.DIRECTORY_CLIENT)
          ? directoryClient.answer(reply)
          : clients.send(to, reply, notes);
    }

    @Override
    public void flush() {
      peers.flush();
      clients.flush();
      envelopes.ifPresent(Outbox::flush);
    }
  }
}
