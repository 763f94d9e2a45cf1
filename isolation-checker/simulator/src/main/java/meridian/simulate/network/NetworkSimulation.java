package meridian.simulate.network;

import static meridian.simulate.network.NetworkCluster.home;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.paxos.PaxosMessage;
import meridian.simulate.kernel.NetworkFault;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;
import meridian.txn.ClientMessage;

/// One run with one network fault. A client that can reach a majority must commit, and get events,
/// within the fault's bounds, and must keep its lease. Leaders must come to rest. After the fault,
/// every client must be back at its nearest server.
public final class NetworkSimulation implements Observer {
  private static final long SECONDS = 1_000_000;

  /// Longer than a lease lasts.
  private static final long FAULT_MICROS = 12 * SECONDS;

  /// Longer than a leader rests before it follows its load or returns to its first replica.
  private static final long PARTIAL_MICROS = 40 * SECONDS;

  private static final long RECOVERY_MICROS = 8 * SECONDS;

  /// Leaves a gateway's probe a second, so that `/readyz` fails within three.
  private static final long CUT_OFF_MICROS_MAX = 2 * SECONDS;

  private final NetworkCluster cluster;
  private final World world;
  private final NetworkFault fault;
  private NodeId victim = NodeId.NONE;
  private OptionalLong firstCutOffMicros = OptionalLong.empty();
  private long lastElectionMicros;

  private NetworkSimulation(NetworkCluster cluster, NetworkFault fault) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.fault = fault;
  }

  /// Runs and checks one seed, which also selects the fault.
  ///
  /// @throws SimulationFailed if a check fails
  public static Summary run(long seed, Optional<Consumer<String>> printer) {
    var cluster = new NetworkCluster(seed, printer.map(Trace::to).orElseGet(Trace::silent));
    NetworkFault fault = faultOf(seed);
    try {
      new NetworkSimulation(cluster, fault).play();
      return summary(seed, fault, cluster);
    } catch (World.Failure | Invariant.Broken failure) {
      throw new SimulationFailed(
          seed,
          fault.label() + ": " + failure.getMessage(),
          "meridian simulate --network --seed " + seed,
          failure);
    } finally {
      cluster.close();
    }
  }

  private static Summary summary(long seed, NetworkFault fault, NetworkCluster cluster) {
    List<NetworkClient> clients = cluster.clients();
    return new Summary(
        seed,
        fault.label(),
        cluster.profile(),
        cluster.world().nowMicros(),
        clients.stream().mapToLong(NetworkClient::committed).sum(),
        clients.stream().mapToLong(NetworkClient::aborted).sum(),
        clients.stream().mapToLong(NetworkClient::unknown).sum(),
        cluster.oracles().chosenLog().elections(),
        cluster.oracles().outcomes().fast(),
        cluster.world().tally().all(),
        cluster.world().trace().hex());
  }

  static NetworkFault faultOf(long seed) {
    return List.of(NetworkFault.values()).get(Math.floorMod(seed, NetworkFault.values().length));
  }

  private void play() {
    world.observe(this);
    world.runUntil(world.chance("start").between(4 * SECONDS, 5 * SECONDS));
    victim =
        cluster
            .replicas()
            .filter(replica -> replica.shard().id().equals(new ShardId(1)))
            .findFirst()
            .orElseThrow()
            .replica()
            .ballot()
            .leader();
    long beganMicros = world.nowMicros();
    cluster.clients().forEach(this::forgetPauses);
    inject();
    cluster.count(fault.label());
    boolean isPartial = fault == NetworkFault.PARTIAL || fault == NetworkFault.COORDINATOR;
    world.runUntil(beganMicros + (isPartial ? PARTIAL_MICROS : FAULT_MICROS));
    cluster.clients().stream().filter(this::canReachMajority).forEach(this::checkPauses);
    checkServers(beganMicros);
    cluster.connections().heal();
    world.runUntil(world.nowMicros() + RECOVERY_MICROS);
    cluster.clients().forEach(this::forgetPauses);
    world.runUntil(world.nowMicros() + SECONDS);
    for (NetworkClient client : cluster.clients()) {
      Invariant.check(
          client.commits.take(world.nowMicros()) < SECONDS
              && client.lastCoordinator().equals(client.endpoints().getFirst()),
          "%s does not commit at its nearest server after the fault",
          client.id());
    }
  }

  private void forgetPauses(NetworkClient client) {
    client.commits.take(world.nowMicros());
    client.events.take(world.nowMicros());
  }

  private void inject() {
    Connections connections = cluster.connections();
    List<NodeId> others = cluster.servers().stream().filter(id -> !id.equals(victim)).toList();
    NodeId other = world.chance("other").pick(others);
    BiPredicate<NodeId, NodeId> isRemote = (from, to) -> !home(from).equals(home(to));
    switch (fault) {
      case CUT_OFF -> connections.dropAll((from, to) -> from.equals(victim) && to.isServer());
      case BLACK_HOLE -> connections.dropAll((from, _) -> from.equals(victim));
      case ONE_WAY -> connections.dropAll(isRemote.and((from, _) -> from.equals(victim)));
      case FORGOTTEN -> connections.stall((_, _) -> true);
      case PARTIAL -> connections.dropAll((from, to) -> from.equals(victim) && to.equals(other));
      case COORDINATOR ->
          connections.dropAll(
              (from, to) -> from.equals(victim) && to.equals(NetworkCluster.COORDINATOR));
      case LARGE_PACKETS ->
          connections.dropLarge(
              isRemote.and((from, to) -> from.equals(victim) || to.equals(victim)));
      case LOSS -> connections.dropSome(isRemote);
    }
  }

  private boolean canReachMajority(NetworkClient client) {
    return switch (fault) {
      case CUT_OFF, BLACK_HOLE, ONE_WAY, LARGE_PACKETS ->
          !client.endpoints().equals(List.of(victim));
      case FORGOTTEN, PARTIAL, COORDINATOR, LOSS -> true;
    };
  }

  private void checkPauses(NetworkClient client) {
    checkPause(client, "commit", client.commits, fault.commitPauseMax());
    checkPause(client, "event", client.events, fault.eventPauseMax());
    Invariant.check(client.holdsLease(), "a client of %s has lost its lease", client.endpoints());
  }

  private void checkPause(NetworkClient client, String kind, Pauses pauses, Duration limit) {
    long millis = pauses.take(world.nowMicros()) / 1_000;
    String line =
        "a client of %s has had no %s for %d ms".formatted(client.endpoints(), kind, millis);
    cluster.trace("pause", client.id(), line);
    Invariant.check(millis <= limit.toMillis(), "%s", line);
  }

  private void checkServers(long beganMicros) {
    switch (fault) {
      case CUT_OFF, ONE_WAY ->
          Invariant.check(
              firstCutOffMicros.orElse(Long.MAX_VALUE) - beganMicros <= CUT_OFF_MICROS_MAX,
              "%s has not reported in time that it is cut off",
              victim);
      case PARTIAL, COORDINATOR -> {
        Invariant.check(firstCutOffMicros.isEmpty(), "a server with a majority is cut off");
        Invariant.check(
            lastElectionMicros - beganMicros <= 1_000 * fault.commitPauseMax().toMillis(),
            "a leader has moved %s ms after the fault began",
            (lastElectionMicros - beganMicros) / 1_000);
      }
      case LOSS -> {
        Invariant.check(firstCutOffMicros.isEmpty(), "a server with a majority is cut off");
        Invariant.check(lastElectionMicros < beganMicros, "packet loss has moved a leader");
      }
      case BLACK_HOLE, FORGOTTEN, LARGE_PACKETS -> {}
    }
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (message instanceof ClientMessage.Welcome welcome
        && welcome.isCutOff()
        && firstCutOffMicros.isEmpty()) {
      firstCutOffMicros = OptionalLong.of(world.nowMicros());
    } else if (message instanceof PaxosMessage.Prepare) {
      lastElectionMicros = world.nowMicros();
    }
  }
}
