package meridian.simulate.cluster;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import meridian.assembly.CoordinatorNode;
import meridian.assembly.NodeAssembly;
import meridian.assembly.ServerNode;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.control.AutomationController;
import meridian.control.ClusterAdmin;
import meridian.control.ClusterMapSync;
import meridian.control.ControlPlaneHost;
import meridian.control.FeedAdmin;
import meridian.control.LocalClusterMap;
import meridian.control.LocalReplica;
import meridian.control.PeriodicTask;
import meridian.control.RecoveryGate;
import meridian.control.ReplicaCensus;
import meridian.control.ServerEnrollment;
import meridian.control.ShardLoadSampler;
import meridian.coordinate.CoordinatorHost;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.Router;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.PolledDirectoryValue;
import meridian.directory.ServerReplacement;
import meridian.identity.Epoch;
import meridian.identity.Gatekeeper;
import meridian.identity.NodeIdentity;
import meridian.identity.NodeRejectedException;
import meridian.identity.RecoveryProgress;
import meridian.identity.UnconfirmedDiskGuard;
import meridian.ledger.LedgerMessage;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.node.DelayedStartNode;
import meridian.node.Effects;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.paxos.PaxosMessage;
import meridian.rights.RightsChecker;
import meridian.rights.Users;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.server.etcd.EtcdRequestHandler;
import meridian.server.etcd.LeaseTasks;
import meridian.server.host.LeaseExpiryTask;
import meridian.server.host.NodeView;
import meridian.server.host.ReplacedServerResolver;
import meridian.shard.RecoveredStores;
import meridian.simulate.fault.FeatureCoveragePoint;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.EtcdOracle;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.sql.catalog.CatalogFence;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;
import meridian.txn.InvalidRequest;

/// A simulated process from start to crash, with the production control plane and identity checks.
/// Its threads run one at a time within the node's steps, so they pause and die with the process.
public final class SimProcess implements ForwardingNode, ControlPlaneHost, SimTransport.Process {
  private static final long LIVES_MAX = 1_000_000;

  /// The maximum age of the control plane's view of the replicas, as in production.
  private static final long VIEW_MICROS = 50_000;

  /// The delay before a retired server exits, which lets it answer the command that retired it.
  private static final long LAST_ANSWER_MICROS = 1_000_000;

  private static final int LATE_START_PERCENT = 30;

  private static final Options DIRECTORY = Options.defaults().withTimeout(Duration.ofSeconds(5));

  /// A simulated thread, and a client whose blocking calls yield to the simulation.
  private record Worker(ApplicationThread thread, Database database) {}

  private record Task(InternalClient client, Runnable work) {}

  private final SimulatedCluster cluster;
  private final NodeMachine machine;
  private final SimTransport peer;
  private final Router router;
  private final Node node;
  private final InternalClient directoryClient;

  /// The in-process clients. The lease reaper adds one when it starts.
  private final List<InternalClient> clients = new ArrayList<>();

  private final Machine.Boot boot;
  private final LocalClusterMap local;
  private final ClusterAdmin admin;
  private final ShardLoadSampler traffic = new ShardLoadSampler();
  private final ReplicaCensus census = new ReplicaCensus();
  private final List<Worker> workers = new ArrayList<>();
  private final ArrayDeque<Task> unstarted = new ArrayDeque<>();
  private final List<Effects.Send> outbox = new ArrayList<>();
  private Optional<Worker> running = Optional.empty();
  private List<NodeView.Replica> view = List.of();
  private long viewedMicros;
  private boolean syncsFeeds;

  private boolean reapsLeases;
  private boolean reapsEtcdLeases;
  private Optional<List<ShardId>> leaderless = Optional.empty();
  private Now now;

  /// The cluster map that determines which servers this process connects to and accepts.
  private ClusterMap followed;

  SimProcess(SimulatedCluster cluster, NodeMachine machine, Machine.Boot boot) {
    this.cluster = cluster;
    this.machine = machine;
    this.boot = boot;
    this.now = boot.now();
    this.followed = firstMap();
    Gatekeeper gatekeeper =
        machine.id().isServer()
            ? machine
                .volume()
                .open(cluster.plan().seat(machine.id()), boot.log(), boot.chance().split("disk"))
            : Gatekeeper.ofCoordinator(machine.id(), cluster.plan().founders());
    machine.volume().setDismissal(Optional.empty());
    SimTransport.initialize(machine.id(), gatekeeper);
    this.peer = new SimTransport(cluster.peers(), machine, gatekeeper, this);
    this.local = new LocalClusterMap(this, machine.load(firstMap()));
    if (machine.id().isServer()) {
      var host = new SimShardHost(cluster, machine, peer.features(), local, boot.chance());
      ServerNode server =
          assembly()
              .server(
                  RecoveredStores.of(boot.log(), boot.state()), host, boot.chance(), boot.now());
      this.router = server.coordinator().router();
      this.node = guarded(server);
    } else {
      CoordinatorNode alone = assembly().standalone(cluster.plan().founders().size());
      this.router = alone.coordinator().router();
      this.node = alone;
    }
    this.directoryClient =
        InternalClient.of(
            NodeId.DIRECTORY_CLIENT, sessionName(boot), boot.chance().split("directory client"));
    clients.add(directoryClient);

    this.admin = new ClusterAdmin(this, local);
    cluster.peers().add(peer, machine.id().isServer());
    peer.follow(firstMap());
    SeededRandom start = boot.chance().split("start of the control plane");
    if (start.percent(LATE_START_PERCENT)) {
      // As in production, the node may tick before it is given its stored map.
      Duration delay = Duration.ofMillis(start.between(1, 50));
      spawn(
          () -> {
            sleep(delay);
            startControlPlane();
          });
    } else {
      startControlPlane();
    }
  }

  private void startControlPlane() {
    spawn(local::begin);
    PeriodicTask sync = new ClusterMapSync(this, local).periodicTask();
    spawn(() -> repeat(sync, () -> cluster.messageFaults().withholdsMapsFrom(machine.id())));
    if (machine.id().isServer()) {
      Duration retention = Duration.ofMillis(cluster.plan().tuning().settings().snapshotMillis());
      new AutomationController(
              this, local, machine.volume().stores().storedBytes(), traffic, retention)
          .periodicTasks()
          .forEach(chore -> spawn(() -> repeat(chore, () -> false)));
    }
  }

  private NodeAssembly assembly() {
    InitialClusterConfig plan = cluster.plan();
    return new NodeAssembly(
        machine.id(),
        machine.region(),
        plan.layout(),
        plan.tuning(),
        CoordinatorLimits.DEFAULT,
        cluster.knownRoundTrips(machine.id()),
        plan.clockRule(local.stored()),
        new CoordinatorHost(
            this::isInUse,
            cluster::serverOf,
            () -> peer.identity().roster().cluster(),
            new RecoveryGate(
                new SimAuthors(machine.id()),
                this::epoch,
                this::reportedRebuilds,
                () -> peer.features().conflict(),
                local::routingMap,
                CatalogFence::isBypassedBy),
            this::answer));
  }

  /// Handles a client request that the directory serves. A failed request gets no reply, so its
  /// client sees a timeout.
  private Optional<ClientMessage.Reply> answer(ClientMessage.OfDirectory request, NodeId client) {
    if (request instanceof ClientMessage.ChangeAccess) {
      return Optional.of(
          ClientMessage.Refused.of(request.id(), RightsChecker.NO_USERS, 0, Timestamp.ZERO));
    }
    if (request instanceof ClientMessage.FeedRequest feed) {
      spawn(
          () -> {
            try {
              outbox.add(
                  new Effects.Send(client, new FeedAdmin(this).answer(feed, "", Users.NONE)));
            } catch (ChangeRefusedException | MeridianException failure) {
              log(Level.DEBUG, feed + " has failed: " + failure.getMessage());
            }
          });
    }
    if (request instanceof ClientMessage.EtcdRequest etcd) {
      unstarted.add(new Task(reaperClient(), () -> answer(etcd, client)));
    }
    return NodeAssemblyFactory.answer(request);
  }

  private void answer(ClientMessage.EtcdRequest request, NodeId client) {
    ClientMessage.Reply reply;
    try {
      reply =
          new EtcdRequestHandler(running.orElseThrow().database(), EtcdOracle.USER).answer(request);
    } catch (InvalidRequest refused) {
      reply = refusal(request, refused.reason(), refused);
    } catch (MeridianException failure) {
      if (failure.errorReason() != ErrorReason.PERMISSION_DENIED) {
        log(Level.DEBUG, request + " has failed: " + failure.getMessage());
        return;
      }
      reply = refusal(request, failure.errorReason(), failure);
    }
    outbox.add(new Effects.Send(client, reply));
  }

  private static ClientMessage.Reply refusal(
      ClientMessage.Request request, ErrorReason reason, RuntimeException why) {
    var complaint = new Complaint(reason, String.valueOf(why.getMessage()));
    return ClientMessage.Refused.of(request.id(), complaint, 0, Timestamp.ZERO);
  }

  /// Connects on first use, so that runs without expiring keys need no such client.
  private InternalClient reaperClient() {
    if (clients.size() == 1) {
      var client =
          InternalClient.of(
              NodeId.REAPER_CLIENT, -sessionName(boot), boot.chance().split("reaper"));
      client.session().tick(now.monotonicMicros());
      clients.add(client);
    }
    return clients.getLast();
  }

  private Node guarded(ServerNode server) {
    long others =
        cluster.plan().founders().stream().filter(founder -> !founder.equals(machine.id())).count();
    return new DelayedStartNode(
        new UnconfirmedDiskGuard(
            PageFaultSimulator.prefetching(server, cluster, boot, this),
            peer.features()::isConfirmed),
        boot.log().recovered().isEmpty(),
        () -> peer.admitted().size() >= others);
  }

  public Router router() {
    return router;
  }

  public SimTransport peer() {
    return peer;
  }

  /// Lets a new server join.
  public NodeMachine enroll(ServerReplacement.Candidate candidate, Replaces replaces)
      throws ChangeRefusedException {
    NodeId id =
        new ServerEnrollment(this, local)
            .admit(candidate, ReplacedServerResolver.namedBy(replaces, candidate.address()))
            .id();
    return new NodeMachine(
        id, candidate.region(), candidate.address(), joined(id, candidate.disk()));
  }

  /// Adds a node to this server.
  public NodeMachine enrollSibling(long disk) throws ChangeRefusedException {
    NodeId id = new ServerEnrollment(this, local).admitSibling(disk).id();
    return new NodeMachine(id, machine.region(), machine.address(), joined(id, disk));
  }

  private SimDataDirectory joined(NodeId id, long disk) {
    long identity = peer.ask(gatekeeper -> gatekeeper.joined(id, disk));
    return SimDataDirectory.joined(NodeIdentity.member(id, disk, identity).in(epoch()));
  }

  public LocalClusterMap local() {
    return local;
  }

  public ClusterAdmin admin() {
    return admin;
  }

  public ClusterMap followed() {
    return followed;
  }

  /// Runs work on a new thread of this process, from its next step on.
  public void spawn(Runnable work) {
    unstarted.add(new Task(directoryClient, work));
  }

  /// Ends the connections and threads of a crashed process.
  void kill() {
    cluster.peers().remove(peer);
    workers.forEach(worker -> inTurn(worker, worker.thread()::close));
  }

  /// Runs a periodic task forever. Refusals and database errors are retried; other exceptions fail
  /// the run.
  private void repeat(PeriodicTask chore, BooleanSupplier isStalled) {
    while (true) {
      try {
        if (!isStalled.getAsBoolean()) {
          chore.work().run();
        }
      } catch (ChangeRefusedException | MeridianException notNow) {
        log(Level.DEBUG, chore.name() + " has to wait: " + notNow.getMessage());
      }
      sleep(cluster.pauseAfter(chore));
    }
  }

  private void inTurn(Worker worker, Runnable turn) {
    running = Optional.of(worker);
    turn.run();
    running = Optional.empty();
  }

  @Override
  public void step(Input input, Now at, Effects out) {
    now = at;
    if (input instanceof Input.Deliver deliver) {
      if (deliver.message() instanceof SimTransport.Event event) {
        event.action().run();
        return;
      } else if (!isReceived(deliver)) {
        return;
      }
      traffic.count(deliver.message());
      census.observe(deliver.from(), deliver.message());
    }
    node.step(input, at, out);
    if (input instanceof Input.Tick) {
      clients.forEach(client -> client.session().tick(at.monotonicMicros()));
      startFeedSync();
      if (at.monotonicMicros() - viewedMicros >= VIEW_MICROS) {
        viewedMicros = at.monotonicMicros();
        view = ReplicaStateOracle.shards(node).stream().map(NodeView.Replica::of).toList();
        startReaper();
      }
    }
  }

  /// Starts the task that cleans up expired leases, once any key has a TTL or lease. The task is
  /// started lazily so that runs without such keys need no thread for it.
  private void startReaper() {
    if (!reapsLeases && view.stream().anyMatch(replica -> replica.changes().hasLifetimes())) {
      reapsLeases = true;
      PeriodicTask reaping =
          new LeaseExpiryTask(this::led, () -> running.orElseThrow().database()).chore();
      unstarted.add(new Task(reaperClient(), () -> repeat(reaping, () -> false)));
    }
    if (reapsLeases && !reapsEtcdLeases && cluster.oracles().etcd().isInUse()) {
      reapsEtcdLeases = true;
      var tasks =
          new LeaseTasks(
              key -> LeaseExpiryTask.mayFindExpiring(led(), key),
              () -> running.orElseThrow().database(),
              () -> now.monotonicMicros());
      for (PeriodicTask chore : tasks.chores()) {
        unstarted.add(new Task(reaperClient(), () -> repeat(chore, () -> false)));
      }
    }
  }

  private List<NodeView.Replica> led() {
    return view.stream()
        .filter(one -> one.serves() && one.ballot().leader().equals(machine.id()))
        .toList();
  }

  /// Starts the task that synchronizes change feeds, once feeds are in use. The task is started
  /// lazily so that runs without feeds need no thread for it.
  private void startFeedSync() {
    if (!syncsFeeds && isInUse(Feature.FEEDS)) {
      syncsFeeds = true;
      spawn(() -> repeat(local.feeds().periodicTask(), () -> false));
    }
  }

  private boolean isReceived(Input.Deliver deliver) {
    boolean isWithheld =
        deliver.message() instanceof PaxosMessage m
            && machine.withheld().equals(Optional.of(m.shard()));
    boolean isLost =
        deliver.message() instanceof PaxosMessage.ChangeMembers
            && cluster.messageFaults().losesOrders();
    boolean isLostBlock =
        machine.losesBlocks() && deliver.message() instanceof LedgerMessage.BlocksReply;
    return !isWithheld
        && !isLost
        && !isLostBlock
        && !isRequestBeforeGreeting(deliver)
        && cluster.carries(machine.id(), deliver.from());
  }

  /// Whether a client request has reached a standalone coordinator before the servers' handshakes,
  /// which list the features in use.
  ///
  /// This cannot happen in production: a coordinator ignores clients until servers have sent it the
  /// time, and on each stream the handshake precedes that message. It can happen in a swarm run,
  /// which also delivers messages outside any stream, such as those sent before a restart.
  private boolean isRequestBeforeGreeting(Input.Deliver deliver) {
    return deliver.message() instanceof ClientMessage.Request
        && !machine.id().isServer()
        && !peer.features().isConfirmed();
  }

  @Override
  public void finish(Now at, Effects out) {
    node.finish(at, out);
    deliverInternally(out);
    while (!unstarted.isEmpty()) {
      Task task = unstarted.remove();
      ApplicationThread thread = new ApplicationThread(task.client().session());
      Worker worker = new Worker(thread, Meridian.over(thread, DIRECTORY));
      workers.add(worker);
      inTurn(worker, () -> thread.start(task.work()));
    }
    workers.forEach(worker -> inTurn(worker, worker.thread()::proceed));
    workers.removeIf(worker -> worker.thread().isIdle());
    outbox.forEach(send -> out.send(send.to(), send.message()));
    outbox.clear();
    deliverInternally(out);
    clients.forEach(client -> client.sendRequests(this::arrive));
  }

  private void deliverInternally(Effects out) {
    for (InternalClient client : clients) {
      client.takeReplies(out.sends());
      client.takeReplies(out.sendsAhead());
    }
  }

  private void arrive(Input input) {
    cluster.world().machine(machine.id()).arrive(input);
  }

  @Override
  public Node node() {
    return node;
  }

  @Override
  public boolean isRunning() {
    return isAlive() && cluster.world().machine(machine.id()).isRunning();
  }

  boolean isAlive() {
    return cluster.process(machine.id()).equals(Optional.of(this));
  }

  @Override
  public void post(SimTransport.Event event) {
    if (isAlive()) {
      arrive(new Input.Deliver(NodeId.NONE, Timestamp.ZERO, event));
    }
  }

  @Override
  public void dismiss(NodeRejectedException why) {
    if (machine.volume().dismissal().isEmpty()) {
      machine.volume().setDismissal(Optional.of(why));
      cluster.trace("dismissed", machine.id(), String.valueOf(why.getMessage()));
      cluster
          .world()
          .after(
              why.reason() == NodeRejectedException.Reason.RETIRED ? LAST_ANSWER_MICROS : 0,
              this::exit);
    }
  }

  private void exit() {
    if (isAlive()) {
      cluster.world().machine(machine.id()).crash();
    }
  }

  @Override
  public Optional<NodeId> self() {
    return Optional.of(machine.id()).filter(NodeId::isServer);
  }

  @Override
  public Optional<HostPort> address() {
    return Optional.of(machine.address());
  }

  @Override
  public ClusterMap firstMap() {
    return cluster.plan().firstMap();
  }

  @Override
  public SortedMap<ShardId, NodeId> pinnedLeaders(ClusterMap map) {
    return cluster.plan().tuning().placement().pins();
  }

  @Override
  public ClockBound wantedClocks(ClusterMap map) {
    return cluster.plan().clocksWantedBy(map);
  }

  @Override
  public Database directory() {
    return running.orElseThrow().database();
  }

  @Override
  public List<LocalReplica> replicas() {
    return view.stream().map(NodeView.Replica::local).toList();
  }

  @Override
  public boolean isUp(NodeId server) {
    return server.equals(machine.id()) || peer.admitted().contains(server);
  }

  @Override
  public SortedMap<NodeId, Long> roundTripMicros() {
    return cluster.roundTrips(machine.id());
  }

  @Override
  public OptionalLong spareBytes() {
    return OptionalLong.of(machine.isFull() ? 0 : 1L << 30);
  }

  @Override
  public void broadcast(PaxosMessage message) {
    if (message instanceof PaxosMessage.Members rebuilt) {
      cluster.oracles().rebuilt(rebuilt.shard(), rebuilt.configuration());
    }
    local.servers().forEach(server -> send(server, message));
  }

  @Override
  public void send(NodeId server, Message message) {
    if (message instanceof PaxosMessage.ChangeMembers order) {
      cluster.maps().ordered(order);
    }
    if (cluster.exists(server)) {
      outbox.add(new Effects.Send(server, message));
    }
  }

  @Override
  public Epoch epoch() {
    return peer.features().epoch();
  }

  @Override
  public long randomLong() {
    return boot.chance().split("random number at " + monotonicNanos()).nextLong();
  }

  @Override
  public int reportedRebuilds() {
    return peer.features().greeting().rebuilds();
  }

  @Override
  public <T> T askGatekeeper(Function<Gatekeeper, T> call) {
    return peer.ask(call);
  }

  @Override
  public ReplicaCensus census() {
    return census;
  }

  @Override
  public void follow(ClusterMap map) {
    if (machine.id().isServer()) {
      ClusterMapOracle.checkKept(machine.id(), followed, map);
    }
    followed = map;
    cluster.maps().followed(machine.id(), map);
    cluster.oracles().mapped(map);
    peer.follow(map);
    deliverMap();
  }

  /// Makes the given shards leaderless, overriding the map's policies. Has no effect until the node
  /// has adopted its stored map.
  void setLeaderless(List<ShardId> shards) {
    if (!leaderless.equals(Optional.of(shards)) && followed.equals(local.map())) {
      leaderless = Optional.of(shards);
      deliverMap();
    }
  }

  private void deliverMap() {
    Input.Mapped mapped = cluster.plan().mapped(followed);
    arrive(
        new Input.Mapped(
            mapped.map(),
            mapped.directory(),
            mapped.leading(),
            mapped.clocks(),
            mapped.configurations(),
            leaderless.orElse(mapped.leaderless()),
            mapped.preferredLeaders()));
  }

  @Override
  public void store(ClusterMap map) {
    machine.store(map);
  }

  @Override
  public boolean isInUse(Feature feature) {
    return peer.features().isInUse(feature);
  }

  @Override
  public void begin(Feature feature, List<NodeId> lost) throws ChangeRefusedException {
    refuseIf(peer.ask(gatekeeper -> gatekeeper.enable(feature, lost)));
  }

  @Override
  public Set<NodeId> roster() {
    return peer.identity().roster().disks().keySet();
  }

  @Override
  public void retireInRoster(NodeId server) {
    peer.tell(gatekeeper -> gatekeeper.retired(List.of(server)));
  }

  public RecoveryProgress recoveryProgress() {
    return peer.features().greeting().recovery();
  }

  /// Does the work of `admin finish-upgrade`.
  public void finishUpgrade() throws ChangeRefusedException {
    boolean isUpgrading = !isInUse(Feature.NEWEST_VERSION);
    refuseIf(peer.ask(Gatekeeper::finishUpgrade));
    if (isUpgrading && cluster.profile() == ClusterProfile.UPGRADING) {
      cluster.world().tally().count(FeatureCoveragePoint.UPGRADE_FINISHED.label());
    }
  }

  private static void refuseIf(Optional<String> complaint) throws ChangeRefusedException {
    if (complaint.isPresent()) {
      throw new ChangeRefusedException(complaint.get());
    }
  }

  @Override
  public void force(Feature feature) {
    peer.tell(gatekeeper -> gatekeeper.forceEnable(feature));
  }

  @Override
  public long monotonicNanos() {
    return 1_000 * now.monotonicMicros();
  }

  @Override
  public Instant wallTime() {
    return Instant.ofEpochMilli(now.wallMicros() / 1_000);
  }

  @Override
  public void sleep(Duration duration) {
    long due = monotonicNanos() + duration.toNanos();
    running.orElseThrow().thread().beforeWaiting(() -> monotonicNanos() >= due);
  }

  @Override
  public boolean isStopping() {
    return false;
  }

  @Override
  public void log(Level level, String line) {
    cluster.trace("control", machine.id(), line);
  }

  /// Returns a session name that is unique across all processes and restarts.
  public static long sessionName(Machine.Boot boot) {
    return boot.id().number() * LIVES_MAX + boot.life();
  }

  /// Changes the map in the same way as the split, merge and settings commands.
  public ClusterMap changeMap(
      String what, PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    local().use(Feature.MIGRATIONS);
    return local().planMigration(what, change);
  }
}
