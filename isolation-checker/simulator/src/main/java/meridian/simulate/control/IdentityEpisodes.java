package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.ClusterMap;
import meridian.entry.Configuration;
import meridian.identity.Gatekeeper;
import meridian.identity.GatekeeperState;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.identity.NodeRejectedException;
import meridian.identity.Roster;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.simulate.cluster.ConvergenceChecks;
import meridian.simulate.cluster.IdentityChecks;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.control.AdminEpisodes.Kind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;
import meridian.storage.Feature;

/// Operator scenarios with lost, unmounted or outdated disks, and with processes of an earlier,
/// lost cluster.
final class IdentityEpisodes {
  /// The administrative operations that may run while a server's disk is empty.
  private static final List<Kind> MEANWHILE =
      List.of(Kind.SPLIT, Kind.MERGE, Kind.MOVE, Kind.RESIZE, Kind.JOIN);

  private final ControlCluster cluster;
  private final SimOperator operator;
  private final ControlFaults faults;
  private final AdminEpisodes episodes;
  private final World world;
  private final IdentityChecks checks;
  private final SeededRandom chance;

  IdentityEpisodes(
      ControlCluster cluster, SimOperator operator, ControlFaults faults, AdminEpisodes episodes) {
    this.cluster = cluster;
    this.operator = operator;
    this.faults = faults;
    this.episodes = episodes;
    this.world = cluster.world();
    this.checks = cluster.peers().checks();
    this.chance = world.chance("identities");
  }

  private List<NodeId> founders() {
    return cluster.servers().stream().filter(cluster.plan().founders()::contains).toList();
  }

  private boolean haveGroupsChanged() {
    return operator.map().shards().values().stream().anyMatch(shard -> shard.configuration() > 0);
  }

  /// Restarts an initial server several times with an empty disk. The cluster accepts the disk if
  /// no group has changed its members; otherwise the server joins with `--replaces`.
  void loseDisk() {
    episodes.ensureRedundancy();
    if (founders().isEmpty()) {
      return;
    }
    NodeMachine machine = cluster.machine(chance.pick(founders()));
    SimDataDirectory lost = machine.volume();
    boolean hasChanged = haveGroupsChanged();
    world.machine(machine.id()).loseDisk();
    if (hasChanged) {
      checks.forbid(machine.volume(), "groups have changed");
    }
    cluster.count("empty disk");
    startRepeatedly(List.of(machine.id()));
    if (chance.percent(40)) {
      episodes.play(chance.pick(MEANWHILE));
    }
    operator.await(
        "the empty disk of " + machine.id() + " to be confirmed or dismissed",
        () -> isConfirmed(machine) || machine.volume().dismissal().isPresent());
    if (!isConfirmed(machine)) {
      episodes.replaceInOneStep(machine.id());
    } else if (checks.isSuperseded(lost) && chance.flip()) {
      returnSuperseded(machine, lost);
    }
  }

  private boolean isConfirmed(NodeMachine machine) {
    return cluster
        .process(machine.id())
        .filter(node -> node.peer().features().isConfirmed())
        .isPresent();
  }

  /// Restarts servers a few times, sometimes during a partition or together with all other nodes.
  private void startRepeatedly(List<NodeId> servers) {
    for (long left = chance.between(1, 3); left > 0; left--) {
      if (chance.percent(30)) {
        faults.isolate(chance.pick(cluster.servers()), chance.between(0, 2 * SECONDS));
      }
      operator.restart(chance.percent(20) ? cluster.nodes() : servers);
      operator.pause(chance.skewed(4 * SECONDS));
    }
  }

  /// Starts a server on its old, replaced disk, expects it to be rejected, and restarts it on its
  /// current disk.
  private void returnSuperseded(NodeMachine machine, SimDataDirectory old) {
    faults.stop();
    world.machine(machine.id()).crash();
    awaitDismissal(
        new NodeMachine(machine.id(), machine.region(), machine.address(), old),
        NodeRejectedException.Reason.SUPERSEDED);
    world.machine(machine.id()).boot();
    faults.start();
    cluster.count("replaced disk that returns");
  }

  /// Restarts a server that was retired while it was down, and expects it to be rejected.
  void returnRetired(NodeId server) {
    awaitDismissal(cluster.machine(server), NodeRejectedException.Reason.RETIRED);
    cluster.count("retired server that returns");
  }

  private void awaitDismissal(NodeMachine machine, NodeRejectedException.Reason reason) {
    Gatekeeper gatekeeper =
        machine.volume().open(cluster.plan().seat(machine.id()), machine.openLog(), chance);
    // Hide the retirement from the server's map, so that it must learn of it from its peers'
    // handshakes.
    ClusterMap map = operator.map();
    ClusterMap dialled = map.with(map.node(machine.id()).orElseThrow().in(ClusterMap.State.IN));
    awaitDismissal(new RejectedProcess(cluster.peers(), machine, gatekeeper, dialled), reason);
  }

  private void awaitDismissal(RejectedProcess rejected, NodeRejectedException.Reason reason) {
    operator.await(
        "a dismissal as " + reason,
        () -> rejected.dismissal().filter(why -> why.reason() == reason).isPresent());
    rejected.leave();
  }

  /// Starts some initial servers on empty disks, as if their volumes were not mounted, in a
  /// situation where the cluster must not accept an empty disk. Then restarts them with their
  /// volumes.
  void startUnmounted() {
    operator.finishUpgrade();
    operator.awaitResolved(() -> ConvergenceChecks.ofIdentities(cluster));
    List<NodeId> founders = new ArrayList<>(founders());
    Collections.shuffle(founders, chance);
    List<NodeId> holders =
        founders.stream().filter(id -> cluster.plan().seat(id).holdsSoleReplica()).toList();
    if (haveGroupsChanged()) {
      startUnmounted(founders.stream().limit(chance.between(1, 2)).toList(), "groups have changed");
    } else if (!holders.isEmpty()) {
      startUnmounted(holders, "the previous disk has the only replica of a shard");
    } else if (founders.size() == cluster.plan().founders().size()) {
      startUnmounted(
          founders.subList(0, Configuration.majority(founders)),
          "a majority of the disks is missing");
    }
  }

  private void startUnmounted(List<NodeId> servers, String whyNot) {
    SortedMap<NodeId, SimDataDirectory> volumes = new TreeMap<>();
    for (NodeId server : servers) {
      volumes.put(server, cluster.machine(server).volume());
      mount(server, new SimDataDirectory());
      checks.forbid(cluster.machine(server).volume(), whyNot);
    }
    startRepeatedly(servers);
    volumes.forEach(this::mount);
    operator.restart(servers);
    cluster.count("unmounted volume");
  }

  private void mount(NodeId server, SimDataDirectory volume) {
    world.machine(server).crash();
    cluster.machine(server).mount(volume);
  }

  /// Revives a coordinator and a server of a lost cluster that had the same cluster file. The
  /// server keeps connecting during the next episodes.
  void greetFromLostCluster() {
    operator.finishUpgrade();
    ControlPlan plan = cluster.plan();
    // A cluster without an identity has disks of generation 0.
    boolean hasIdentity = chance.percent(70);
    SortedMap<NodeId, Roster.Disk> disks = new TreeMap<>();
    for (int i = 1; i <= plan.founders().size() + 2; i++) {
      disks.put(new NodeId(i), new Roster.Disk(hasIdentity ? 1 : 0, true, chance.nextLong() | 1));
    }
    Roster roster = new Roster(hasIdentity ? chance.nextLong() | 1 : 0, disks);
    NodeId id = chance.pick(List.copyOf(disks.keySet()));
    var identity = new NodeIdentity(roster.disk(id).orElseThrow().id(), 0, true, roster);
    Set<Feature> features = EnumSet.of(Feature.OLDEST_VERSION, Feature.CONFIGURATIONS);

    // The old coordinator stops only once a majority of the initial servers has presented the new
    // cluster identity to it, so test it only if a majority of those servers remains.
    if (2 * founders().size() > plan.founders().size()) {
      NodeMachine machine = foreignSite(new NodeId(ControlCluster.COORDINATOR.number() + 1));
      Gatekeeper coordinator = Gatekeeper.ofCoordinator(machine.id(), plan.founders());
      coordinator.onGreeting(id, Greeting.of(features, false, identity));
      coordinator.onDisconnected(id);
      awaitDismissal(
          new RejectedProcess(cluster.peers(), machine, coordinator, plan.firstMap()),
          NodeRejectedException.Reason.OTHER_CLUSTER);
    }
    NodeMachine machine = foreignSite(id);
    Gatekeeper server =
        new Gatekeeper(plan.seat(id), new GatekeeperState(identity), features, machine.volume());
    RejectedProcess rejected =
        new RejectedProcess(cluster.peers(), machine, server, plan.firstMap());
    world.after(chance.between(SECONDS, 10 * SECONDS), rejected::leave);
    cluster.count("lost cluster that returns");
  }

  private NodeMachine foreignSite(NodeId id) {
    SimDataDirectory volume = new SimDataDirectory();
    checks.markForeign(volume);
    return new NodeMachine(id, new RegionId("elsewhere"), InitialClusterConfig.address(0), volume);
  }
}
