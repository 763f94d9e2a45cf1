package meridian.simulate.federation;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.node.FederatedNode;
import meridian.federation.node.ServerIdentity;
import meridian.federation.testbed.FederatedWire;
import meridian.federation.testbed.SimulatedPeerPorts;
import meridian.model.NodeId;
import meridian.node.Node;
import meridian.simulate.federation.byzantine.Adversary;
import meridian.simulate.federation.byzantine.AttackKind;
import meridian.simulate.federation.byzantine.TwinRouting;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;

/// The servers of a simulated federation.
final class FederatedCluster {
  private static final long TWIN_EPOCH_MICROS = 1_500_000;

  private final FederatedPlan plan;
  private final World world;
  private final Map<NodeId, FederatedMachine> sites = new TreeMap<>();
  private final Set<AttackKind> attacks = EnumSet.noneOf(AttackKind.class);
  private final Set<NodeId> twinned = new TreeSet<>();
  private final SimulatedPeerPorts ports = new SimulatedPeerPorts();
  private long skippedMicros;

  FederatedCluster(FederatedPlan plan, Trace trace) {
    this.plan = plan;
    this.world = new World(plan.seed(), new FederatedWire(), plan::oneWayMicros, trace);
    for (Member member : plan.first().members()) {
      for (Server server : member.servers()) {
        add(server.id(), plan.identity(member, server.id(), FederatedPlan.signer(server.id(), 0)));
      }
    }
  }

  FederatedMachine add(NodeId machine, ServerIdentity identity) {
    sites.put(machine, new FederatedMachine(world, machine, identity, this::wrap));
    world.machine(machine).clock().step(skippedMicros);
    return site(machine);
  }

  /// Advances all wall clocks permanently, so that shards collect outcomes and versions within a
  /// short run.
  void skipTime(long micros) {
    world.tally().count("fault: skipped time");
    skippedMicros += micros;
    world.machines().forEach(machine -> machine.clock().step(micros));
  }

  private Node wrap(FederatedNode honest, Machine.Boot boot) {
    reportRoundTrips(honest, boot);
    if (plan.isSwarm() && plan.seed() % 3 != 0) {
      honest.pacer().paceAlways();
    }
    Node node =
        isHonest(boot.id())
            ? honest
            : new Adversary(honest, attacks, boot.chance().split("attacks"), world.tally());
    // Simulate the peer ports' authentication of senders only for even seeds. For odd seeds,
    // removed members and holders of retired signing keys can still send to every server.
    if (plan.seed() % 2 == 0) {
      node = ports.connect(honest, node);
    }
    return plan.attacks().contains(AttackKind.TWINS)
        ? new TwinRouting(
            node, boot.id(), twinned, () -> plan.seed() + world.nowMicros() / TWIN_EPOCH_MICROS)
        : node;
  }

  /// Gives a node's replicas their round-trip times, which are measured outside the protocol. Every
  /// fifth swarm seed understates them, as a faulty peer or a route change can.
  private void reportRoundTrips(FederatedNode node, Machine.Boot boot) {
    boolean isUnderstated = plan.isSwarm() && plan.seed() % 5 == 0;
    for (NodeId peer : servers()) {
      long micros = isUnderstated ? 0 : 2 * plan.oneWayMicros(boot.id(), peer);
      node.measured(peer, micros);
    }
  }

  /// Returns a Byzantine server's twin, a second machine with the same identity. Creates it on
  /// first use.
  FederatedMachine twinOf(NodeId server) {
    NodeId twin = TwinRouting.twinOf(server);
    return twinned.add(server) ? add(twin, site(server).identity()) : site(twin);
  }

  FederatedPlan plan() {
    return plan;
  }

  World world() {
    return world;
  }

  /// The attacks in progress. Callers may change the set.
  Set<AttackKind> attacks() {
    return attacks;
  }

  FederatedMachine site(NodeId machine) {
    return Objects.requireNonNull(sites.get(machine));
  }

  List<NodeId> servers() {
    return List.copyOf(sites.keySet());
  }

  /// Whether a machine is a server of an honest member.
  boolean isHonest(NodeId machine) {
    return machine.isServer() && plan.isHonest(FederatedPlan.memberOf(machine));
  }

  List<FederatedMachine> honest() {
    return sites.values().stream().filter(site -> isHonest(site.id())).toList();
  }

  void count(FederatedCoveragePoint mark) {
    world.tally().count(mark.label());
  }
}
