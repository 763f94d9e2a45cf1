package meridian.simulate.control;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.node.Node;
import meridian.simulate.cluster.ClusterMapOracle;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.World;
import meridian.simulate.workload.SimClient;
import meridian.simulate.workload.SimClients;
import meridian.simulate.workload.SimWatcher;
import meridian.simulate.workload.etcd.EtcdWorkload;

/// The clients of a control-plane run. Each node has a dedicated client, whose commits show that
/// the node serves requests. The other clients fail over between all nodes.
final class ControlClients {
  /// Added to a node's id to form the id of its dedicated client.
  private static final long OWN_FROM = 100_000;

  /// The offset added to an initial server's id to form the id of a client in its region that fails
  /// over between nodes.
  private static final long ROAMING_FROM = 2 * OWN_FROM;

  /// The same for the gateways of etcd's API.
  private static final long GATEWAYS_FROM = 9 * OWN_FROM;

  private static final int GATEWAYS = 3;

  /// The same for the first client of a crowd. Each further one adds [#OWN_FROM].
  private static final long CROWD_FROM = 10 * OWN_FROM;

  private static final int CROWD = 6;

  private final ControlCluster cluster;
  private final World world;
  private final SimClients running;
  private final List<NodeId> roaming;

  /// The clients that fail over between nodes, and were added during the run.
  private final List<NodeId> extras = new ArrayList<>();

  private Optional<EtcdWorkload> etcd = Optional.empty();
  private boolean trustsClocks;
  private boolean hasWatchers;

  ControlClients(ControlCluster cluster) {
    ControlPlan plan = cluster.plan();
    this.cluster = cluster;
    this.world = cluster.world();
    var context =
        SimClient.SharedContext.of(
            cluster, List.of(plan.workload()), plan.thinkMicrosMax(), plan.mixesLevels());
    this.running = new SimClients(world, context, cluster::exists);
    this.roaming =
        plan.founders().stream()
            .limit(plan.mix().contains(DisruptionKind.BROKEN_STREAMS) ? 3 : 1)
            .map(founder -> new NodeId(ROAMING_FROM + founder.number()))
            .toList();
    roaming.forEach(
        id -> cluster.addMachine(id, new SimStores(false), boot -> start(boot, nearest(id))));
  }

  /// Returns the node whose region a client shares. A node maps to itself.
  static NodeId home(NodeId machine) {
    return new NodeId(machine.number() % OWN_FROM);
  }

  private static NodeId own(NodeId node) {
    return new NodeId(OWN_FROM + node.number());
  }

  /// Enables clock-based reads whenever a clock bound is in force.
  void trustClocks() {
    trustsClocks = true;
  }

  SimClients running() {
    return running;
  }

  /// Returns the number of commits by a node's dedicated client.
  long commits(NodeId node) {
    return running.commits(own(node));
  }

  void added(NodeId node) {
    cluster.addMachine(own(node), new SimStores(false), boot -> start(boot, List.of(node))).boot();
  }

  void removed(NodeId node) {
    world.machine(own(node)).destroy();
    reconnect();
  }

  /// Restarts the clients that fail over, so that they use the current set of nodes.
  void reconnect() {
    Stream.concat(roaming.stream(), extras.stream())
        .map(world::machine)
        .forEach(
            machine -> {
              machine.crash();
              machine.boot();
            });
  }

  /// Gives a watcher to each client that starts from now on, and restarts those that fail over.
  void addWatchers() {
    hasWatchers = true;
    reconnect();
  }

  /// Starts gateways of etcd's API, which fail over between all nodes.
  void addEtcdGateways() {
    var workload = new EtcdWorkload(cluster.plan().thinkMicrosMax(), true);
    etcd = Optional.of(workload);
    for (NodeId founder : cluster.plan().founders().stream().limit(GATEWAYS).toList()) {
      var id = new NodeId(GATEWAYS_FROM + founder.number());
      extras.add(id);
      cluster.addMachine(id, new SimStores(false), boot -> startGateway(boot, workload)).boot();
    }
  }

  /// Starts further clients in one region, so that each shard gets several requests at a time.
  void addCrowd() {
    long home = cluster.plan().founders().first().number();
    for (int i = 0; i < CROWD; i++) {
      var id = new NodeId(CROWD_FROM + i * OWN_FROM + home);
      extras.add(id);
      cluster
          .addMachine(
              id,
              new SimStores(false),
              boot -> running.start(boot, nearest(id), cluster.plan().workload(), false))
          .boot();
    }
  }

  private Node startGateway(Machine.Boot boot, EtcdWorkload workload) {
    SimClient client = running.start(boot, nearest(boot.id()), workload, false);
    workload.tasks(client.session(), cluster, boot.chance().split("tasks")).forEach(client::add);
    return client;
  }

  /// Returns the keys at which a shard may be split, given those of the drawn workload.
  List<Key> splitKeys(List<Key> plain) {
    return Stream.concat(
            plain.stream(),
            etcd.stream().flatMap(workload -> plain.stream().map(workload::splitKeyNear)))
        .toList();
  }

  private List<NodeId> nearest(NodeId client) {
    return cluster.nodes().stream()
        .sorted(Comparator.comparing(node -> !node.equals(home(client))))
        .toList();
  }

  private Node start(Machine.Boot boot, List<NodeId> nodes) {
    boolean isFirst = boot.id().equals(roaming.getFirst());
    SimClient client = running.start(boot, nodes, cluster.plan().workload(), isFirst);
    client.followBound(
        () -> trustsClocks && ClusterMapOracle.rule(cluster.map()).bound().isKnown());
    if (hasWatchers) {
      client.add(new SimWatcher(client.session(), cluster, boot.chance().split("watcher")));
    }
    return client;
  }
}
