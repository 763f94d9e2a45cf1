package meridian.simulate.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.shard.Tuning;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.control.ControlPlan;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.Trace;

/// Three regions, 40 ms apart, with the default settings. Each has a server and two clients: one
/// that knows all servers, and one that knows only its own, as a server's gateway does. The first
/// region also has a standalone coordinator with one client.
final class NetworkCluster extends SimulatedCluster {
  static final NodeId COORDINATOR = new NodeId(70_000);

  private static final int REGIONS = 3;
  private static final long FAR_MICROS = 20_000;
  private static final long NEAR_MICROS = 100;
  private static final long FIRST_CLIENT = 90_000;
  private static final ControlPlan PLAN =
      ControlPlan.of(REGIONS, REGIONS, Tuning.DEFAULT, FAR_MICROS);

  private final Connections connections;
  private final List<NetworkClient> clients = new ArrayList<>();

  NetworkCluster(long seed, Trace trace) {
    super(seed, PLAN, ClusterProfile.CURRENT, Set.of(), trace);
    connections = new Connections(this);
    world().network().keepOrder();
    world()
        .network()
        .tamper(
            (from, to, message) ->
                admits(from, to) ? connections.delays(from, to, message) : List.of());
    for (ClusterMap.Node node : PLAN.firstMap().nodes().values()) {
      var volume = SimDataDirectory.initial(node.id(), PLAN.founders(), profile(), false);
      var site = new NodeMachine(node.id(), node.region(), node.address(), volume);
      world().add(node.id(), new SimClock(0, 0), new SimDisk(site), place(site)).boot();
    }
    List<NodeId> servers = servers();
    for (NodeId home : servers) {
      addClient(
          new NodeId(FIRST_CLIENT + home.number()),
          Stream.concat(Stream.of(home), servers.stream()).distinct().toList());
      addClient(new NodeId(FIRST_CLIENT + REGIONS + home.number()), List.of(home));
    }
    var edge =
        new NodeMachine(
            COORDINATOR,
            machine(home(COORDINATOR)).region(),
            InitialClusterConfig.address(COORDINATOR.number()),
            new SimDataDirectory());
    world().add(COORDINATOR, new SimClock(0, 0), new SimDisk(edge), place(edge)).boot();
    addClient(new NodeId(FIRST_CLIENT + 2 * REGIONS + 1), List.of(COORDINATOR));
    measure();
  }

  private void addClient(NodeId id, List<NodeId> endpoints) {
    var client = new NetworkClient(id, endpoints, world(), connections);
    clients.add(client);
    world().add(id, new SimClock(0, 0), new SimDisk(new SimStores(false)), _ -> client).boot();
  }

  Connections connections() {
    return connections;
  }

  List<NetworkClient> clients() {
    return clients;
  }

  /// Returns the server in a machine's region.
  static NodeId home(NodeId machine) {
    return machine.isServer()
        ? machine
        : new NodeId(Math.floorMod(machine.number() - FIRST_CLIENT - 1, REGIONS) + 1);
  }

  @Override
  public InitialClusterConfig plan() {
    return PLAN;
  }

  @Override
  public List<NodeId> coordinators() {
    return nodes();
  }

  @Override
  public List<NodeId> everyone() {
    return Stream.concat(nodes().stream(), clients.stream().map(NetworkClient::id)).toList();
  }

  @Override
  public boolean isSwarm() {
    return false;
  }

  @Override
  public long oneWayMicros(NodeId from, NodeId to) {
    return home(from).equals(home(to)) ? NEAR_MICROS : FAR_MICROS;
  }

  @Override
  public long oneWayMicros(NodeMachine from, NodeMachine to) {
    return oneWayMicros(from.id(), to.id());
  }

  @Override
  public boolean carries(NodeId one, NodeId other) {
    return admits(one, other);
  }

  @Override
  protected boolean answersPings(NodeId from, NodeId to) {
    return connections.isIntact(from, to);
  }
}
