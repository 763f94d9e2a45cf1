package meridian.simulate.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.PolledDirectoryValue;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ServerReplacement;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.server.host.NodeView;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;
import meridian.simulate.workload.WorkloadPhases;
import meridian.storage.Feature;

/// Sends commands to simulated servers as `meridian admin` does, and advances time while it waits.
public final class SimOperator {
  public static final long SECONDS = 1_000_000;

  /// Faults can delay progress indefinitely, so they pause once the operator has waited this long.
  private static final long FAULT_PAUSE_AFTER_MICROS = 40 * SECONDS;

  private static final long POLL_MICROS = 50_000;

  /// An administrative command, which runs on a thread of a server.
  public interface Command<T> {
    T run(SimProcess server) throws ChangeRefusedException;
  }

  /// Chooses a server, and gives it a command.
  private interface Asking<T> {
    Optional<T> ask(Command<T> command);
  }

  public interface Planning {
    List<ReplicaPlanner.MembershipOrder> plan(ReplicaPlanner planner) throws ChangeRefusedException;
  }

  private final ControlCluster cluster;
  private final World world;
  private final SeededRandom chance;
  private final long deadlineMicros;
  private long disks;
  private boolean isImpatient;
  private String lastAnswer = "";

  /// @param deadlineMicros the longest wait without progress
  public SimOperator(ControlCluster cluster, long deadlineMicros) {
    this.deadlineMicros = deadlineMicros;
    this.cluster = cluster;
    this.world = cluster.world();
    this.chance = world.chance("operator");
  }

  public void pause(long micros) {
    world.runUntil(world.nowMicros() + micros);
    // Remove the standalone coordinator once it could no longer start: it needs a directory replica
    // on a server listed in the cluster file.
    if (cluster.nodes().contains(ControlCluster.COORDINATOR)
        && map().directory().stream()
            .filter(cluster.servers()::contains)
            .noneMatch(cluster.plan().firstMap().nodes()::containsKey)) {
      cluster.remove(ControlCluster.COORDINATOR);
    }
  }

  /// Waits for a condition, and fails the run on a timeout.
  public void await(String what, BooleanSupplier isDone) {
    awaitResolved(complaintUnless(isDone, what));
  }

  /// Waits for a condition that requires moving a server's replicas. Only a few move at a time, and
  /// splits can create dozens, so the deadline restarts whenever their count reaches a new minimum.
  public void awaitMovesFrom(NodeId server, String what, BooleanSupplier isDone) {
    // Ignore outdated maps: while servers are down, the newest available map may predate this
    // server's replicas.
    awaitResolved(
        complaintUnless(() -> isDone.getAsBoolean() && !cluster.maps().isOutdated(map()), what),
        () -> cluster.maps().isOutdated(map()) ? Long.MAX_VALUE : map().replicasOf(server));
  }

  private static Supplier<Optional<String>> complaintUnless(BooleanSupplier isDone, String what) {
    return () -> isDone.getAsBoolean() ? Optional.empty() : Optional.of(what);
  }

  /// Waits until the supplier reports no problem. On a timeout, fails the run with the last one.
  public void awaitResolved(Supplier<Optional<String>> complaint) {
    awaitResolved(complaint, () -> 0);
  }

  private void awaitResolved(Supplier<Optional<String>> complaint, LongSupplier stepsLeft) {
    long began = world.nowMicros();
    long progressed = began;
    long fewestSteps = stepsLeft.getAsLong();
    boolean wasImpatient = isImpatient;
    for (Optional<String> left = complaint.get(); left.isPresent(); left = complaint.get()) {
      if (stepsLeft.getAsLong() < fewestSteps) {
        fewestSteps = stepsLeft.getAsLong();
        progressed = world.nowMicros();
      }
      Invariant.check(
          world.nowMicros() - progressed < deadlineMicros,
          "at %s s, still waiting for: %s; last answer: %s",
          world.nowMicros() / SECONDS,
          left.get(),
          lastAnswer);
      isImpatient = wasImpatient || world.nowMicros() - began > FAULT_PAUSE_AFTER_MICROS;
      pause(POLL_MICROS);
    }
    isImpatient = wasImpatient;
  }

  boolean isImpatient() {
    return isImpatient;
  }

  /// The newest map that a running node has.
  public ClusterMap map() {
    return cluster.map();
  }

  /// Runs a command on one server.
  ///
  /// @return the result; empty if the command is refused or its outcome is unknown
  public <T> Optional<T> ask(NodeId server, Command<T> command) {
    Optional<SimProcess> process = cluster.process(server);
    List<Optional<T>> answer = new ArrayList<>();
    process.ifPresent(node -> node.spawn(() -> answer.add(run(node, command))));
    await(
        "an answer of " + server,
        () -> !answer.isEmpty() || process.isEmpty() || !cluster.process(server).equals(process));
    return answer.stream().flatMap(Optional::stream).findFirst();
  }

  /// Runs a command on a random server from which no shard's log is being withheld.
  <T> Optional<T> ask(Command<T> command) {
    List<NodeId> servers =
        cluster.servers().stream().filter(id -> cluster.machine(id).withheld().isEmpty()).toList();
    return ask(chance.pick(servers), command);
  }

  private <T> Optional<T> run(SimProcess server, Command<T> command) {
    try {
      return Optional.of(command.run(server));
    } catch (ChangeRefusedException | MeridianException no) {
      lastAnswer = String.valueOf(no.getMessage());
      cluster.trace("refused", server.self().orElseThrow(), lastAnswer);
      return Optional.empty();
    }
  }

  /// Repeats a command until a server has carried it out.
  public <T> T retryUntilDone(String what, Command<T> command) {
    return retryUntilDone(what, command, this::ask);
  }

  private <T> T retryUntilDone(String what, Command<T> command, Asking<T> asking) {
    cluster.trace("operator", NodeId.NONE, what);
    List<T> result = new ArrayList<>();
    await(
        what,
        () -> {
          asking.ask(command).ifPresentOrElse(result::add, () -> pause(SECONDS / 2));
          return !result.isEmpty();
        });
    return result.getFirst();
  }

  /// Repeats a command, which may be refused, until the map shows a result.
  public void repeat(String what, Command<?> command, Predicate<ClusterMap> isDone) {
    cluster.trace("operator", NodeId.NONE, what);
    await(what, () -> askUnless(isDone, command));
  }

  /// Repeats `admin replace` until the server has no replicas.
  void replace(NodeId lost) {
    String what = "replacing " + lost;
    cluster.trace("operator", NodeId.NONE, what);
    Command<?> command = ordering(planner -> planner.drain(List.of(lost)));
    awaitMovesFrom(lost, what, () -> askUnless(map -> map.replicasOf(lost) == 0, command));
  }

  /// Runs a command once, unless the map already satisfies `isDone`.
  ///
  /// @return whether the map now satisfies `isDone`
  private boolean askUnless(Predicate<ClusterMap> isDone, Command<?> command) {
    if (!isDone.test(map())) {
      var _ = ask(command);
      pause(SECONDS);
    }
    return isDone.test(map());
  }

  public void change(
      String what, PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change) {
    retryUntilDone(what, server -> server.changeMap(what, change));
  }

  void setClockBound(long millis) {
    String what = "a clock bound of " + millis;
    retryUntilDone(
        what,
        server -> {
          server.local().use(Feature.CLOCK_RULES);
          return server.changeMap(what, map -> ControlPlan.withClockBound(map, millis));
        });
  }

  /// Runs `admin finish-upgrade` on all servers at once, repeating it until all use every feature.
  public void finishUpgrade() {
    await(
        "the end of the upgrade",
        () -> {
          if (!isUpgraded()) {
            cluster.servers().stream()
                .flatMap(id -> cluster.process(id).stream())
                .forEach(node -> node.spawn(() -> run(node, SimOperator::finishUpgrade)));
            pause(SECONDS / 2);
          }
          return isUpgraded();
        });
  }

  private static boolean finishUpgrade(SimProcess server) throws ChangeRefusedException {
    server.finishUpgrade();
    return true;
  }

  private boolean isUpgraded() {
    return cluster.nodes().stream()
        .map(cluster::process)
        .allMatch(
            process ->
                process
                    .filter(
                        node ->
                            node.isInUse(Feature.IDENTITIES)
                                && node.isInUse(Feature.NEWEST_VERSION))
                    .isPresent());
  }

  /// Starts a new server.
  public NodeId join(RegionId region) {
    return join(region, InitialClusterConfig.address(NodeId.SERVER_MAX + disks), Replaces.NONE);
  }

  /// Starts a new server that asks only some servers to admit it.
  NodeId joinThrough(List<NodeId> servers, RegionId region) {
    HostPort address = InitialClusterConfig.address(NodeId.SERVER_MAX + disks);
    return join(region, address, Replaces.NONE, command -> ask(chance.pick(servers), command));
  }

  /// Starts a new server with `--replaces`, at the address of the lost one.
  NodeId joinInPlaceOf(NodeId lost) {
    NodeMachine machine = cluster.machine(lost);
    Replaces replaces = chance.flip() ? new Replaces.Server(lost) : new Replaces.AtAddress();
    return join(machine.region(), machine.address(), replaces);
  }

  private NodeId join(RegionId region, HostPort address, Replaces replaces) {
    return join(region, address, replaces, this::ask);
  }

  private NodeId join(
      RegionId region, HostPort address, Replaces replaces, Asking<NodeMachine> asking) {
    var candidate = new ServerReplacement.Candidate(region, address, ++disks, NodeId.NONE);
    NodeMachine machine =
        retryUntilDone("a join in " + region, server -> server.enroll(candidate, replaces), asking);
    Invariant.check(
        !cluster.exists(machine.id()), "a new server got the number of %s", machine.id());
    cluster.add(machine);
    cluster.count("join");
    return machine.id();
  }

  /// Makes a server start another node in its process.
  void addSibling(NodeId server) {
    long disk = ++disks;
    cluster.addSibling(
        server,
        retryUntilDone(
            "a sibling of " + server,
            own -> own.enrollSibling(disk),
            command -> ask(server, command)));
    cluster.count("sibling");
  }

  void set(NodeId id, ClusterMap.State state) {
    retryUntilDone(id + " to be " + state, server -> server.admin().set(id, state));
  }

  /// Returns a command that plans membership changes and requests the first one.
  public static Command<List<ReplicaPlanner.MembershipOrder>> ordering(Planning planning) {
    return server -> {
      List<ReplicaPlanner.MembershipOrder> orders = planning.plan(server.admin().planner());
      if (!orders.isEmpty()) {
        server.admin().order(orders.getFirst(), false);
      }
      return orders;
    };
  }

  /// Restarts nodes at the same time.
  public void restart(List<NodeId> nodes) {
    cluster.trace("operator", NodeId.NONE, "restart of " + nodes);
    nodes.forEach(node -> world.machine(node).crash());
    pause(chance.between(0, SECONDS));
    nodes.forEach(node -> world.machine(node).boot());
    world.tally().count("fault: restart", nodes.size());
  }

  /// Waits until the workload is set up and every group has started. A group can start only while
  /// all its members are reachable: a replica with an empty disk might have forgotten its promises,
  /// so it first asks every other member for theirs (rule M4).
  public void awaitSetup() {
    WorkloadPhases phases = cluster.clients().running().phases();
    await("the setup", () -> phases.phase() == WorkloadPhases.Phase.WORK);
    phases.workingSince(world.nowMicros());
    awaitIntactReplicas();
  }

  /// Waits until every replica has a complete log and state, so that the cluster tolerates a loss.
  void awaitIntactReplicas() {
    awaitResolved(() -> stoppedServer().or(this::incompleteReplica));
  }

  private Optional<String> stoppedServer() {
    return cluster.servers().stream()
        .filter(id -> cluster.process(id).isEmpty())
        .findFirst()
        .map(id -> id + " to run");
  }

  private Optional<String> incompleteReplica() {
    return cluster
        .replicas()
        .filter(one -> !isIntact(one))
        .findFirst()
        .map(
            one ->
                "an intact replica of %s on %s, at slot %d"
                    .formatted(one.shard().id(), one.group().self(), one.shardState().slot()));
  }

  /// Waits until all replicas are intact, and all stored versions and outcomes are readable.
  void awaitRepairs() {
    awaitIntactReplicas();
    await(
        "repairs",
        () -> {
          pause(SECONDS / 2);
          return !cluster.oracles().replicas().areDamaged();
        });
  }

  private static boolean isIntact(ShardReplica replica) {
    return replica.shardState().slot() > 0
        && replica.shardState().isComplete()
        && !replica.replica().isDamaged()
        && !NodeView.Replica.of(replica).isNewcomer();
  }

  /// Waits until the client of each node has committed.
  void awaitService() {
    List<NodeId> nodes = cluster.nodes();
    List<Long> before = nodes.stream().map(cluster.clients()::commits).toList();
    for (int i = 0; i < nodes.size(); i++) {
      NodeId node = nodes.get(i);
      long commits = before.get(i);
      await(
          "a commit through " + node,
          () -> cluster.clients().commits(node) > commits || !cluster.nodes().contains(node));
    }
  }

  /// Stops all clients, and waits for their transactions.
  public void stopClients() {
    cluster.clients().running().phases().stop();
    await(
        "idle clients",
        () ->
            cluster.clients().running().waiting().isEmpty()
                && !cluster.messageFaults().hasLateMessages());
    awaitResolved(cluster.oracles()::undecided);
  }

  void startClients() {
    cluster.clients().running().phases().resume();
  }
}
