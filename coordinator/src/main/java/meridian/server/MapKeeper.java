package meridian.server;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.client.MeridianException;
import meridian.directory.Automation;
import meridian.directory.ClusterMap;
import meridian.directory.Cutter;
import meridian.directory.Events;
import meridian.directory.MapRows;
import meridian.directory.Planner;
import meridian.directory.Refused;
import meridian.directory.ReportRows;
import meridian.directory.Reports;
import meridian.directory.Watched;
import meridian.model.Cessions;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.node.ClockRule;
import meridian.node.Input;
import meridian.participant.Settings;
import meridian.paxos.PaxosMessage;
import meridian.runtime.Cluster;
import meridian.runtime.Features;
import meridian.runtime.NodeAdmission;
import meridian.runtime.PeerStatus;
import meridian.runtime.grpc.NodeServer;
import meridian.storage.Feature;
import meridian.storage.lmdb.DataDirectory;

/// Keeps a node up to date with its cluster's map, tells the directory who the members are of the
/// shards that this node leads, and lets new servers in.
public final class MapKeeper implements NodeAdmission, AutoCloseable {
  /// The last map, for the next start: those of the cluster file may all have gone by then.
  private static final String MAP_FILE = "MAP";

  private static final System.Logger LOG = System.getLogger("meridian.cluster");

  /// A server says that it listens before others have dialled it, which they try once a second.
  private static final long NEWCOMER_NANOS = 5_000_000_000L;

  private final Vertx vertx;
  private final NodeConfig config;
  private final CompletableFuture<NodeServer> node = new CompletableFuture<>();
  private final Watched<ClusterMap> store;
  private final Events events;
  private final Features features;
  private final ClusterMap ofFile;
  private volatile Reports measured = Reports.NONE;

  private volatile Consumer<PaxosMessage> tellAll = order -> {};
  private volatile Supplier<List<NodeView.Replica>> replicas = List::of;
  private volatile ClusterMap map;

  MapKeeper(Vertx vertx, NodeConfig config, Features features) {
    this.vertx = vertx;
    this.config = config;
    this.features = features;
    this.ofFile = first(config.cluster());
    this.map =
        config
            .data()
            .flatMap(data -> DataDirectory.kept(data, MAP_FILE))
            .map(text -> MapFile.read(new JsonObject(text), ofFile))
            .orElse(ofFile);
    this.store =
        new Watched<>(
            MapRows.CHANGES,
            new MapRows(this::first),
            () -> node.join().directory(),
            this::isInDirectory,
            this::look);
    this.events = new Events(config.node().orElse(NodeId.NONE), store::database);
  }

  /// Whether the map may have changed since the cluster began.
  private boolean isInDirectory() {
    return features.isInUse(Feature.CONFIGURATIONS) || features.isInUse(Feature.CESSIONS);
  }

  /// Whether servers keep their reports in the directory. All servers must be able to write there.
  /// Every release with procedures can, since it stores them there.
  boolean sharesReports() {
    return isInDirectory() || features.isInUse(Feature.PROCEDURES);
  }

  private ClusterMap first() {
    return features.isInUse(Feature.AUTOMATION) ? ofFile.with(Automation.USUAL) : ofFile;
  }

  /// The map that a cluster begins with.
  private static ClusterMap first(ClusterFile cluster) {
    SortedMap<NodeId, ClusterMap.Node> nodes = new TreeMap<>();
    for (Cluster.Member member : cluster.nodes()) {
      nodes.put(
          member.id(),
          new ClusterMap.Node(
              member.id(), member.region(), member.address(), 0, ClusterMap.State.IN));
    }
    SortedMap<ShardId, ClusterMap.Shard> shards = new TreeMap<>();
    for (ShardMap.Shard shard : cluster.layout().shards()) {
      shards.put(shard.id(), new ClusterMap.Shard(shard, 0));
    }
    return new ClusterMap(0, nodes, shards);
  }

  /// The node listens.
  ///
  /// @param view its replicas, as they looked lately
  /// @param orders tells all servers what somebody wants of a group
  void begin(
      NodeServer server, Supplier<List<NodeView.Replica>> view, Consumer<PaxosMessage> orders) {
    replicas = view;
    tellAll = orders;
    node.complete(server);
    if (map.changes() > 0) {
      tell(map);
    }
    if (config.node().isPresent()) {
      server.admission(this);
    }
    store.start();
  }

  /// The map as this node knows it.
  public ClusterMap map() {
    return map.changes() == 0 ? first() : map;
  }

  /// What that map says about clocks. It is on the disk, and the node has been told of it.
  synchronized LiveClocks clocks() {
    return new LiveClocks(config.cluster(), map);
  }

  /// Plans by that map. It may wait for the directory, and for servers that have just joined.
  public Planner planner() {
    long due = System.nanoTime() + NEWCOMER_NANOS;
    while (lacksNewcomer()
        && System.nanoTime() - due < 0
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(NEWCOMER_NANOS / 100);
    }
    return new Planner(map(), this::isUp, reports());
  }

  private boolean lacksNewcomer() {
    ClusterMap known = map();
    return known.nodes().values().stream()
        .anyMatch(
            one ->
                one.state() == ClusterMap.State.IN
                    && !isUp(one.id())
                    && known.replicasOf(one.id()) == 0);
  }

  /// Plans splits and merges by a map.
  public Cutter cutter(ClusterMap present) {
    return new Cutter(present, new Planner(present, this::isUp, measured));
  }

  /// What this node has measured itself.
  void measured(Reports own) {
    measured = own;
  }

  /// What all nodes have measured, as far as the directory tells.
  Reports reports() {
    try {
      return sharesReports()
          ? ReportRows.read(store.database(), this::isUp).and(measured)
          : measured;
    } catch (MeridianException unreachable) {
      return measured;
    }
  }

  /// Tells a group to change its members; to be repeated until the map shows it.
  public void order(Planner.Order order) {
    tellAll.accept(new PaxosMessage.ChangeMembers(order.shard(), order.present(), order.members()));
  }

  /// Changes the map, and notes the cession that this plans.
  public ClusterMap cut(String why, Watched.Change<ClusterMap, Refused> change) throws Refused {
    Optional<Cessions.Plan> known = map.cuts().cessions().plan();
    ClusterMap after = change(change);
    after
        .cuts()
        .cessions()
        .plan()
        .filter(plan -> !known.equals(Optional.of(plan)))
        .ifPresent(plan -> note(why + ": " + Contents.cession(plan)));
    return after;
  }

  /// Has the cluster use what changes need, and a feature more. Not for an event loop.
  ///
  /// @throws Refused if some server does not know them
  public void use(Feature feature) throws Refused {
    // The later one first: if that is refused, nothing has changed.
    for (Feature each : List.of(feature, Feature.CONFIGURATIONS)) {
      Optional<String> complaint =
          features.isInUse(each)
              ? Optional.empty()
              : node.join().begin(each).toCompletionStage().toCompletableFuture().join();
      if (complaint.isPresent()) {
        throw new Refused(complaint.get());
      }
    }
  }

  /// Changes the map.
  ///
  /// @throws Refused if that cannot be, and says why
  /// @throws meridian.client.MeridianException if the directory cannot be reached
  public ClusterMap change(Watched.Change<ClusterMap, Refused> change) throws Refused {
    ClusterMap changed = store.change(change);
    take(changed);
    return changed;
  }

  /// Has the cluster use what changes need, if all servers know it.
  Future<Void> mayChange() {
    return node.join()
        .begin(Feature.CONFIGURATIONS)
        .compose(
            complaint ->
                complaint.isPresent()
                    ? Future.failedFuture(new Refused(complaint.get()))
                    : Future.succeededFuture());
  }

  /// Twice a second.
  private void look(ClusterMap now) {
    take(now);
    tellAddress(now);
    for (NodeView.Replica replica : replicas.get()) {
      boolean isKnown =
          now.shard(replica.shard())
              .filter(known -> known.configuration() < replica.configuration().number())
              .isEmpty();
      if (replica.isSettled() && !isKnown) {
        take(store.change(before -> before.with(replica.shard(), replica.configuration())));
        note(replica.shard() + " has its replicas on " + names(replica.configuration().members()));
      }
      if (replica.serves()) {
        tellCessions(replica);
      }
    }
  }

  /// An heir says that it has its keys, and a shard without keys that nobody needs it.
  private void tellCessions(NodeView.Replica replica) {
    ShardId shard = replica.shard();
    Cessions applied = replica.changes().cessions();
    ClusterMap known = map;
    if (!known.inherited(shard, applied).equals(known)) {
      take(store.change(before -> before.inherited(shard, applied)));
      note(shard + " has its keys: " + Contents.keys(replica.range()));
    } else if (replica.changes().isSpent() && !known.dissolved(shard).equals(known)) {
      take(store.change(before -> before.dissolved(shard)));
      note(shard + " is dissolved");
    }
  }

  /// Whether a node answers this one.
  public boolean isUp(NodeId other) {
    PeerStatus peer = node.join().peers().get(other);
    return config.node().filter(other::equals).isPresent() || (peer != null && peer.connected());
  }

  /// Writes down what has happened, for people; without it things go on as well.
  void note(String what) {
    LOG.log(Level.INFO, "{0}", what);
    try {
      events.note(Instant.now(), what);
    } catch (MeridianException unreachable) {
      LOG.log(Level.DEBUG, "the directory does not answer: {0}", unreachable.getMessage());
    }
  }

  /// What has happened lately, the newest first.
  ///
  /// @throws MeridianException if the directory cannot be reached
  List<Events.Event> events(int most) {
    return events.last(most);
  }

  static String names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(" "));
  }

  /// A server that has joined, and listens elsewhere since its last start, says so. Until then
  /// others answer on the streams that it has dialled.
  private void tellAddress(ClusterMap now) {
    HostPort listen = config.listen();
    Optional<ClusterMap.Node> elsewhere =
        config
            .node()
            .flatMap(now::node)
            .filter(self -> self.disk() != 0 && !listen.isAnyAddress())
            .filter(self -> !self.address().equals(listen));
    if (elsewhere.isPresent()) {
      ClusterMap.Node self = elsewhere.get();
      take(
          store.change(
              before ->
                  before.with(
                      new ClusterMap.Node(
                          self.id(), self.region(), listen, self.disk(), self.state()))));
    }
  }

  private synchronized void take(ClusterMap now) {
    if (now.changes() > map.changes()) {
      map = now;
      config.data().ifPresent(data -> keep(data, now));
      tell(now);
    }
  }

  private static void keep(Path data, ClusterMap now) {
    DataDirectory.keep(data, MAP_FILE, MapFile.write(now).encodePrettily() + "\n");
  }

  private void tell(ClusterMap now) {
    NodeServer server = node.join();
    List<Cluster.Member> members =
        now.nodes().values().stream()
            .filter(any -> any.state() != ClusterMap.State.RETIRED)
            .map(
                any ->
                    new Cluster.Member(
                        any.id(), any.region(), any.address().host(), any.address().port()))
            .toList();
    config.node().ifPresent(self -> features.otherServers(members.size() - 1));
    // Nodes that took any free port are dialled by whoever started them.
    server.join(new Cluster(members.stream().filter(member -> member.port() != 0).toList()));
    server.hangUp(
        now.nodes().values().stream()
            .filter(any -> any.state() == ClusterMap.State.RETIRED)
            .map(ClusterMap.Node::id)
            .toList());
    Leaders leaders = LiveSettings.leaders(config.cluster().leaders(), now.wishes().settings());
    server.learn(
        new Input.Mapped(
            now.shardMap(),
            now.directory(),
            Optional.of(new Input.Mapped.Leading(leaders.followLoad(), leaders.pins())),
            clocksOf(now)));
  }

  private Optional<Input.Mapped.Clocks> clocksOf(ClusterMap now) {
    ClockRule rule = new LiveClocks(config.cluster(), now).rule();
    Settings closing = config.tuning().under(rule.bound()).settings();
    return Optional.of(
            new Input.Mapped.Clocks(rule, closing.closedLagMillis(), closing.closeMicros()))
        .filter(any -> rule.isChanged());
  }

  @Override
  public Future<Granted> admit(Request wanted, NodeId number) {
    HostPort address = new HostPort(wanted.host(), wanted.port());
    Optional<String> wrong = HostPort.complaintAbout(wanted.host());
    if (wrong.isPresent()) {
      return Future.failedFuture(new Refused(address + ": " + wrong.get()));
    }
    return mayChange()
        .compose(
            ready ->
                vertx.executeBlocking(
                    () -> {
                      ClusterMap joined =
                          change(
                              before ->
                                  before.joined(wanted.region(), address, wanted.disk(), number));
                      NodeId id = joined.ofDisk(wanted.disk()).orElseThrow().id();
                      note("%s joins in %s at %s".formatted(id, wanted.region(), address));
                      return new Granted(id, config.cluster().toYaml());
                    },
                    false));
  }

  @Override
  public void close() {
    store.close();
  }
}
