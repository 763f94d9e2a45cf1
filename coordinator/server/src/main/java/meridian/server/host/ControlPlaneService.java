package meridian.server.host;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.config.LiveClockSettings;
import meridian.config.NodeConfig;
import meridian.control.AutomationController;
import meridian.control.ClusterAdmin;
import meridian.control.ClusterMapSync;
import meridian.control.ClusterRecovery;
import meridian.control.FeedAdmin;
import meridian.control.FeedSync;
import meridian.control.LocalClusterMap;
import meridian.control.PeriodicTask;
import meridian.control.PolicyAdmin;
import meridian.control.ReplicaCensus;
import meridian.control.ServerEnrollment;
import meridian.control.ShardLoadSampler;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterEventLog;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMeasurements;
import meridian.directory.MapText;
import meridian.directory.PolledDirectoryValue;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryFinding;
import meridian.directory.ReplicaPlanner;
import meridian.directory.SplitPlanner;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.paxos.PaxosMessage;
import meridian.runtime.GatekeeperView;
import meridian.runtime.grpc.NodeServer;
import meridian.server.monitor.TaskHealth;
import meridian.sql.catalog.CatalogFence;
import meridian.storage.Feature;
import meridian.storage.tables.ShardSizeScanner;

/// Runs the control plane in a real process, and is its facade for the rest of the process. The
/// methods are documented in [LocalClusterMap] and [ClusterAdmin]. Blocking ones must not be called
/// on an event loop.
public final class ControlPlaneService implements AutoCloseable {
  private final NodeConfig config;
  private final ProcessControlPlaneHost host;
  private final LocalClusterMap local;
  private final ClusterAdmin admin;
  private final PeriodicTaskRunner sync;
  private final TaskHealth tasks = new TaskHealth();

  ControlPlaneService(NodeConfig config, GatekeeperView features) {
    this.config = config;
    this.host = new ProcessControlPlaneHost(config, features);
    this.local = new LocalClusterMap(host, host.load());
    this.admin = new ClusterAdmin(host, local);
    this.sync =
        new PeriodicTaskRunner(
            List.of(new ClusterMapSync(host, local).periodicTask(), local.feeds().periodicTask()),
            tasks);
  }

  /// Starts the control plane. Called once the node is listening.
  ///
  /// @param view supplies the latest status of the node's replicas
  /// @param orders broadcasts a command for a replica group to all servers
  void begin(
      NodeServer server,
      Supplier<List<NodeView.Replica>> view,
      Consumer<PaxosMessage> orders,
      BiConsumer<NodeId, Message> sender,
      ReplicaCensus census) {
    host.begin(server, view, orders, sender, census);
    local.begin();
    sync.start();
  }

  /// Returns a server's periodic control tasks, which report on its shards and manage the cluster.
  List<PeriodicTask> controller(ShardSizeScanner stored, ShardLoadSampler traffic) {
    Duration retention = Duration.ofMillis(config.tuning().settings().snapshotMillis());
    return new AutomationController(host, local, stored, traffic, retention).periodicTasks();
  }

  public TaskHealth tasks() {
    return tasks;
  }

  /// Returns the executor of administrative operations.
  public ClusterAdmin admin() {
    return admin;
  }

  public ClusterRecovery recovery() {
    return new ClusterRecovery(host, local);
  }

  /// Invalidates what SQL connections have cached, and returns the damage that this reveals.
  public List<RecoveryFinding> fenceSql(List<KeyRange> lost) {
    try {
      return CatalogFence.raise(
              host.server().reaper(),
              RebuildHistory.of(map()).clientEpoch(0, host.epoch(), host.reportedRebuilds()),
              lost)
          .entrySet()
          .stream()
          .map(table -> new RecoveryFinding("damaged", table.getKey(), table.getValue()))
          .toList();
    } catch (IllegalArgumentException unreadable) {
      return List.of(
          new RecoveryFinding(
              "damaged", "SQL", "its definitions are unreadable: " + unreadable.getMessage()));
    }
  }

  public FeedAdmin feedAdmin() {
    return new FeedAdmin(host);
  }

  public PolicyAdmin policies() {
    return new PolicyAdmin(host, local);
  }

  public FeedSync feeds() {
    return local.feeds();
  }

  List<NodeId> servers() {
    return local.servers();
  }

  NodeId serverOf(NodeId node) {
    return local.serverOf(node);
  }

  boolean listsSelf() {
    return local.listsSelf();
  }

  ServerEnrollment enrollment() {
    return new ServerEnrollment(host, local);
  }

  ClusterMap routingMap() {
    return local.routingMap();
  }

  /// The map as this node knows it.
  public ClusterMap map() {
    return local.map();
  }

  /// Returns the clock settings in this node's map.
  LiveClockSettings clocks() {
    return new LiveClockSettings(config.cluster(), local.map());
  }

  public ReplicaPlanner planner() throws ChangeRefusedException {
    return admin.planner();
  }

  public SplitPlanner splitPlanner(ClusterMap present) {
    return admin.splitPlanner(present);
  }

  public ClusterMeasurements reports() {
    return local.reports();
  }

  public ClusterMeasurements reachableReports() {
    return local.reachableReports();
  }

  public void order(ReplicaPlanner.MembershipOrder order) {
    local.order(order);
  }

  public ClusterMap cut(
      String why, PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    return local.planMigration(why, change);
  }

  public void use(Feature feature) throws ChangeRefusedException {
    local.use(feature);
  }

  public ClusterMap change(PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    return local.change(change);
  }

  /// Whether `other` is this server, or is connected to this node.
  public boolean isUp(NodeId other) {
    return host.isUp(other);
  }

  public void recordEvent(String what) {
    local.recordEvent(what);
  }

  public List<ClusterEventLog.Event> events(int most) {
    return local.events(most);
  }

  public static String names(List<NodeId> nodes) {
    return MapText.names(nodes);
  }

  @Override
  public void close() {
    sync.close();
  }
}
