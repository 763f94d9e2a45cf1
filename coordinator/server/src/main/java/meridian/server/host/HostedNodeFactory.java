package meridian.server.host;

import io.vertx.core.Vertx;
import io.vertx.grpc.server.Service;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import meridian.assembly.CoordinatorNode;
import meridian.assembly.NodeAssembly;
import meridian.assembly.ServerNode;
import meridian.config.LeaderConfig;
import meridian.config.NodeConfig;
import meridian.config.RoundTripEstimates;
import meridian.control.RecoveryGate;
import meridian.coordinate.CoordinatorHost;
import meridian.identity.UnconfirmedDiskGuard;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.net.HostPort;
import meridian.node.DelayedStartNode;
import meridian.node.Now;
import meridian.paxos.RoundTripMatrix;
import meridian.runtime.CachedStateStore;
import meridian.runtime.Disk;
import meridian.runtime.GatekeeperView;
import meridian.runtime.NodeClock;
import meridian.runtime.NodeDriver;
import meridian.runtime.PeerStatus;
import meridian.runtime.Prefetcher;
import meridian.runtime.Wan;
import meridian.runtime.grpc.Colocation;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.PasswordReset;
import meridian.server.auth.RebuildPermit;
import meridian.server.telemetry.Telemetry;
import meridian.shard.RecoveredStores;
import meridian.shard.Tuning;
import meridian.shard.placement.PlacementPolicy;
import meridian.sql.catalog.CatalogFence;
import meridian.storage.Feature;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.LmdbStores;
import meridian.storage.lmdb.MapLimits;
import meridian.storage.tables.ShardSizeScanner;

/// Starts one [HostedNode]: opens its stores, assembles the node, and binds its address.
final class HostedNodeFactory {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Vertx vertx;
  private final NodeConfig config;
  private final NodeGroup group;
  private final Wan wan;
  private final List<Service> services;
  private final NodeDriver.Fatal fatal;

  /// The resources opened so far. They pass to the node, or are closed if the start fails.
  private final List<AutoCloseable> stores = new ArrayList<>();

  HostedNodeFactory(
      Vertx vertx,
      NodeConfig config,
      NodeGroup group,
      Wan wan,
      List<Service> services,
      NodeDriver.Fatal fatal) {
    this.vertx = vertx;
    this.config = config;
    this.group = group;
    this.wan = wan;
    this.services = services;
    this.fatal = fatal;
  }

  HostedNode start() throws IOException {
    try {
      HostedNode node = config.node().isPresent() ? server(config.node().get()) : coordinator();
      group.add(node);
      return node;
    } catch (IOException | RuntimeException failure) {
      HostedNode.close(stores);
      throw failure;
    }
  }

  private HostedNode server(NodeId self) throws IOException {
    Path where = config.data().orElseThrow();
    DataDirectory data =
        DataDirectory.open(
            where,
            new DataDirectory.Identity(config.cluster().identity(), self),
            config.storageKeys());
    stores.add(data);
    RebuildPermit.revoke(where);

    Colocation colocation = group.nextPlace();
    if (!group.isSibling(self)) {
      config.tls().saveRevocationsIn(where);
      SupportWindowCheck.run(vertx, config, data);
    }
    LmdbStores.Opened opened = openStores(data, group.serverOf(self));
    LogStore log = opened.log();
    stores.add(log);
    CachedStateStore state = new CachedStateStore(opened.state(), colocation.heapBytes() / 8);
    stores.add(state);
    Timestamp bound = log.recoveredClockBound();

    boolean hasTakenPart =
        !log.recovered().isEmpty() || bound.isAfter(Timestamp.ZERO) || data.isReplacement();
    GatekeeperView gatekeeper = NodeIdentitySetup.ofServer(config, self, data, hasTakenPart);
    group.inheritLogins(self, gatekeeper);
    Supplier<Signer> ledgerKey = LedgerKey.in(where);
    DirectoryServices directory = directoryServices(gatekeeper);
    ControlPlaneService controlPlane = new ControlPlaneService(config, gatekeeper);

    UnaryOperator<NodeId> serverOf = group.serverResolver(self, controlPlane, gatekeeper);
    ServerNode node =
        assembly(self, gatekeeper, directory, controlPlane, serverOf)
            .server(
                RecoveredStores.of(log, state),
                new ProcessShardHost(
                    config, gatekeeper, controlPlane, serverOf, data.isReplacement(), ledgerKey),
                new SplittableRandom(RANDOM.nextLong()),
                // Monotonic time is 0 until the node starts running.
                new Now(0, ClockFault.newClock(config.clockFault()).now().wallMicros()));
    Prefetcher prefetcher = new Prefetcher(node, opened.state(), opened.state()::cacheMisses);
    stores.add(prefetcher);
    PeerConnectivity connections = new PeerConnectivity(config.otherFounderCount());
    DelayedStartNode delayed =
        new DelayedStartNode(
            new UnconfirmedDiskGuard(prefetcher, gatekeeper::isConfirmed),
            log.recovered().isEmpty(),
            connections);
    MonitoredNode monitored = MonitoredNode.of(self, config.region(), node, delayed);
    Disk disk =
        new Disk(
            log,
            state,
            () -> usableBytes(data),
            opened.state()::lacksFiles,
            config.headroomBytes());
    NodeServer server =
        listen(
            setup(self, gatekeeper, directory, controlPlane, colocation),
            monitored,
            Optional.of(disk),
            ClockFault.newClock(config.clockFault()));
    connections.of = Optional.of(server);
    prefetcher.onReady(server.driver()::wakeUp);
    if (!group.isSibling(self)) {
      stores.add(new RestartReporter(data.state(), self, hasTakenPart, server::directory));
    }
    stores.add(new DamageReporter(self, monitored::damageTotals, server::directory));
    return new HostedNode(
        vertx,
        config,
        group,
        server,
        monitored,
        directory,
        controlPlane,
        stores,
        log.damage(),
        Optional.of(new ShardSizeScanner(opened.state())),
        new Telemetry.Sources(node.shards()::replicas, Optional.of(state)));
  }

  /// Opens the stores. Once the cluster has had a membership change, damaged stores fail the start
  /// instead of being replaced by empty ones. With empty stores, the node would try to recover its
  /// lost Paxos promises from its peers, but the replicas that knew them may have left (rule N8).
  private LmdbStores.Opened openStores(DataDirectory data, NodeId self) {
    boolean isMoved = data.features().contains(Feature.CONFIGURATIONS);
    try {
      return LmdbStores.open(data, MapLimits.DEFAULT, !isMoved && !config.holdsSoleReplica());
    } catch (StoreUnusable unusable) {
      if (isMoved && unusable.getCause() instanceof StoreUnusable damaged && damaged.isDamage()) {
        throw new StoreUnusable(damaged.damage() + ". " + replacementAdvice(self), unusable);
      }
      throw unusable;
    }
  }

  private static String replacementAdvice(NodeId self) {
    return ("The cluster has changed since it was created, so an empty disk cannot take the number"
            + " %1$s. If this server has the only replica of a shard, keep the data directory: put a"
            + " complete copy back, or save what is readable to another disk. Otherwise move it"
            + " away, and start the server with --replaces %1$s")
        .formatted(self);
  }

  /// Reports whether the node is connected to all other initial servers. The [NodeServer], which
  /// has the connections, is created after the node and so is set later. Until then, no peer counts
  /// as connected.
  private static final class PeerConnectivity implements BooleanSupplier {
    private final int others;
    private volatile Optional<NodeServer> of = Optional.empty();

    PeerConnectivity(int others) {
      this.others = others;
    }

    @Override
    public boolean getAsBoolean() {
      return of.map(NodeServer::peers).stream()
              .flatMap(peers -> peers.values().stream())
              .filter(PeerStatus::connected)
              .count()
          >= others;
    }
  }

  private DirectoryServices directoryServices(GatekeeperView gatekeeper) {
    return new DirectoryServices(
        vertx,
        gatekeeper,
        config.rights(),
        config.tls().certificates(),
        group.backoff(vertx),
        config.data().flatMap(PasswordReset::pendingIn));
  }

  private HostedNode coordinator() throws IOException {
    NodeId self = randomCoordinatorId();

    int servers = config.cluster().nodes().size();
    GatekeeperView gatekeeper = NodeIdentitySetup.ofCoordinator(config, self);
    DirectoryServices directory = directoryServices(gatekeeper);
    ControlPlaneService controlPlane = new ControlPlaneService(config, gatekeeper);
    CoordinatorNode node =
        assembly(
                self,
                gatekeeper,
                directory,
                controlPlane,
                id -> controlPlane.serverOf(gatekeeper.serverOf(id)))
            .standalone(servers);
    MonitoredNode monitored = MonitoredNode.of(self, config.region(), node);
    NodeServer server =
        listen(
            setup(self, gatekeeper, directory, controlPlane, Colocation.NONE),
            monitored,
            Optional.empty(),
            new NodeClock());
    return new HostedNode(
        vertx,
        config,
        group,
        server,
        monitored,
        directory,
        controlPlane,
        List.of(),
        List.of(),
        Optional.empty(),
        Telemetry.Sources.DISKLESS);
  }

  private NodeAssembly assembly(
      NodeId self,
      GatekeeperView gatekeeper,
      DirectoryServices directory,
      ControlPlaneService controlPlane,
      UnaryOperator<NodeId> serverOf) {
    var roundTrips = new RoundTripEstimates(config);
    SortedMap<NodeId, Long> fromHere = roundTrips.from(config.region());
    config.node().ifPresent(server -> fromHere.put(server, 0L));
    return new NodeAssembly(
        self,
        config.region(),
        config.cluster().layout(),
        tuning(roundTrips.betweenNodes()),
        config.patience(),
        fromHere,
        controlPlane.clocks().rule(),
        new CoordinatorHost(
            gatekeeper::isInUse,
            serverOf,
            () -> gatekeeper.greeting().identity().roster().cluster(),
            new RecoveryGate(
                directory.logins(),
                gatekeeper::epoch,
                () -> gatekeeper.greeting().rebuilds(),
                gatekeeper::conflict,
                controlPlane::routingMap,
                CatalogFence::isBypassedBy),
            directory::answer));
  }

  private Tuning tuning(RoundTripMatrix distances) {
    LeaderConfig leaders = config.cluster().leaders();
    return config
        .tuning()
        .withFastPath(config.tuning().fastPath().withDistances(distances))
        .withPlacement(
            PlacementPolicy.withDefaults(leaders.followLoad(), distances, leaders.pins()))
        .withClockBound(config.cluster().clocks());
  }

  private NodeServer listen(
      NodeServer.Setup setup, MonitoredNode monitored, Optional<Disk> disk, NodeClock clock)
      throws IOException {
    try {
      return HostedNode.await(NodeServer.start(vertx, setup, monitored, disk, wan, clock, fatal));
    } catch (IOException failure) {
      throw HostedNode.cannotListen(new HostPort(setup.host(), setup.port()), failure);
    }
  }

  private static NodeId randomCoordinatorId() {
    NodeId drawn = new NodeId(RANDOM.nextLong());
    return drawn.isServer() || drawn.equals(NodeId.NONE) ? randomCoordinatorId() : drawn;
  }

  private NodeServer.Setup setup(
      NodeId self,
      GatekeeperView gatekeeper,
      DirectoryServices directory,
      ControlPlaneService controlPlane,
      Colocation colocation) {
    return new NodeServer.Setup(
        self,
        config.region(),
        config.cluster().hash(),
        config.listen().host(),
        config.listen().port(),
        services,
        gatekeeper,
        NodeDriver.Settings.DEFAULT,
        config.tls().certificates(),
        new UnconfirmedDiskRefusal(directory.logins(), gatekeeper),
        NodeIdentityVerifier.of(config, controlPlane, gatekeeper),
        colocation,
        Optional.empty());
  }

  private static long usableBytes(DataDirectory data) {
    try {
      return data.usableBytes();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
