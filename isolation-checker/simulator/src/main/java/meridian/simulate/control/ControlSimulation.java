package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.simulate.cluster.AvailabilityProbe;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.ConvergenceChecks;
import meridian.simulate.cluster.LeaderlessSwitcher;
import meridian.simulate.control.AdminEpisodes.Kind;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.simulate.ledger.LedgerChecks;
import meridian.simulate.oracle.Oracles;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.simulate.report.LeaderlessCounts;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.Workload;
import meridian.simulate.workload.WorkloadPhases;
import meridian.simulate.workload.etcd.EtcdWorkload;

/// One run in which servers join, drain, retire, are lost and rebuilt, under client load and
/// injected faults. Afterwards every planned change must finish, every node must serve requests,
/// and the clients' history must be strictly serializable.
public final class ControlSimulation {
  private static final String GROUPS = "groups";

  /// The workloads that can be added to a run. That of groups has the ledger too.
  public static final List<String> ADDITIONS =
      List.of(LedgerChecks.WORKLOAD, EtcdWorkload.NAME, GROUPS);

  private static final int EPISODES_MAX = 4;

  /// The number of random episodes that a run omits if it replaces all servers. The replacement is
  /// slow, and would otherwise make such runs longer than others.
  private static final int TURNOVER_COST = 3;

  private static final long DEADLINE_MICROS = 120 * SECONDS;

  private ControlSimulation() {}

  /// Runs and checks one seed.
  ///
  /// @param printer receives a line for every event, if present
  /// @throws SimulationFailed if a check fails
  public static Summary run(long seed, Optional<Consumer<String>> printer) {
    return run(seed, "", Optional.empty(), printer);
  }

  /// Runs and checks one seed, optionally with leaderless shards of the given number of replicas.
  ///
  /// @param addition one of [#ADDITIONS], or any other text for none
  public static Summary run(
      long seed,
      String addition,
      Optional<Integer> leaderless,
      Optional<Consumer<String>> printer) {
    boolean hasGroups = addition.equals(GROUPS);
    boolean hasLedger = hasGroups || addition.equals(LedgerChecks.WORKLOAD);
    SeededRandom chance = new SeededRandom(seed).split("plan");
    ControlPlan plan = ControlPlan.draw(chance, leaderless);
    ControlCluster cluster =
        new ControlCluster(
            seed,
            hasGroups ? plan.forGroups() : plan,
            printer.map(Trace::to).orElseGet(Trace::silent));

    if (!hasGroups && new SeededRandom(seed).split("tiny blocks").percent(50)) {
      cluster.codec().useTinyBlocks();
    }
    leaderless.ifPresent(_ -> cluster.world().observe(new LeaderlessCounts(cluster)));
    boolean storesPolicies = leaderless.isPresent() && seed % 2 == 0;
    try {
      play(
          cluster,
          chance,
          hasLedger ? Optional.of(new LedgerChecks(cluster)) : Optional.empty(),
          leaderless.filter(_ -> !storesPolicies).map(_ -> new LeaderlessSwitcher(cluster)),
          storesPolicies,
          hasWatchers(seed, cluster.plan()),
          seed % 3 != 0,
          addition);
      long presents = cluster.oracles().promises().clockBasedReads();
      cluster.world().tally().count("reads of the present by the clock", presents);
      return Summary.of(seed, "control", cluster);
    } catch (World.Failure | Invariant.Broken failure) {
      throw new SimulationFailed(
          seed,
          String.valueOf(failure.getMessage()),
          "meridian simulate --control --seed "
              + seed
              + (ADDITIONS.contains(addition) ? " --workload " + addition : "")
              + leaderless.map(replicas -> " --leaderless " + replicas).orElse(""),
          failure);
    } finally {
      cluster.close();
    }
  }

  /// Whether a run has watchers. Such runs omit deliberate data loss, since watchers are checked
  /// against a single history.
  private static boolean hasWatchers(long seed, ControlPlan plan) {
    return seed % 4 == 1 && plan.profile() == ClusterProfile.CURRENT;
  }

  private static void play(
      ControlCluster cluster,
      SeededRandom chance,
      Optional<LedgerChecks> ledger,
      Optional<LeaderlessSwitcher> leaderless,
      boolean storesPolicies,
      boolean hasWatchers,
      boolean hasSiblings,
      String addition) {
    boolean hasEtcd = addition.equals(EtcdWorkload.NAME);
    boolean hasGroups = addition.equals(GROUPS);
    SimOperator operator = new SimOperator(cluster, DEADLINE_MICROS);
    ControlFaults faults = new ControlFaults(cluster, operator);
    AdminEpisodes episodes = new AdminEpisodes(cluster, operator, faults);
    if (chance.flip()) {
      // Partition the initial servers during startup, so that they may vote for different cluster
      // identities.
      faults.start();
      cluster.servers().forEach(id -> faults.isolate(id, chance.skewed(3 * SECONDS)));
    }
    operator.awaitSetup();
    faults.start();
    if (hasWatchers) {
      // Enable all features explicitly. A new cluster normally enables them by itself, but not if
      // an initial server restarted before it first contacted the others.
      operator.finishUpgrade();
      cluster.clients().addWatchers();
    } else if (!hasEtcd && chance.split("lost cluster").percent(15)) {
      episodes.play(Kind.LOST_CLUSTER);
    }
    if (hasEtcd) {
      operator.finishUpgrade();
      cluster.clients().addEtcdGateways();
    }
    if (hasGroups) {
      operator.finishUpgrade();
      cluster.clients().addCrowd();
      cluster.bunchRequests();
    }
    // Run the empty-disk scenarios first: a cluster accepts an empty disk only before any
    // membership change.
    if (cluster.plan().hasSoleReplica() && chance.flip()) {
      episodes.play(Kind.UNMOUNT);
    } else if (chance.percent(35)) {
      episodes.play(chance.pick(List.of(Kind.EMPTY_DISK, Kind.EMPTY_DISK, Kind.UNMOUNT)));
    }
    cluster.mayConvertMapWithin(20 * SECONDS);
    Optional<CommitPolicyEpisode> policies =
        storesPolicies ? Optional.of(new CommitPolicyEpisode(cluster, operator)) : Optional.empty();
    policies.ifPresent(CommitPolicyEpisode::begin);
    if (faults.sparesClocks()) {
      episodes.play(Kind.CLOCKS);
    }
    if (chance.percent(40)) {
      episodes.play(Kind.AUTOMATE);
    }
    // Use few kinds per run, so that they often repeat and overlap.
    List<Kind> all =
        Stream.of(Kind.values())
            .filter(kind -> kind != Kind.TURNOVER && kind != Kind.DISASTER)
            .filter(kind -> !(hasWatchers || hasEtcd) || kind != Kind.LOST_CLUSTER)
            .toList();
    List<Kind> kinds = List.of(chance.pick(all), chance.pick(all), chance.pick(all));
    if (cluster.has(DisruptionKind.LOST_ORDERS) && chance.flip()) {
      episodes.play(Kind.RETIRE_COPYING);
    }
    long count = chance.between(2, EPISODES_MAX);
    if (cluster.servers().size() == 3 && chance.split("turnover").percent(20)) {
      episodes.play(Kind.TURNOVER);
      count -= TURNOVER_COST;
    }
    for (long left = count; left > 0; left--) {
      if (cluster.has(DisruptionKind.DISK_DAMAGE) && chance.percent(30)) {
        episodes.play(Kind.DAMAGE_DISK);
      }
      episodes.play(chance.pick(kinds));
      policies.ifPresent(CommitPolicyEpisode::change);
      operator.pause(chance.skewed(6 * SECONDS));
    }
    var leaderRegion = new LeaderRegionEpisode(cluster, operator);
    leaderRegion.playSometimes();
    SeededRandom disasters = chance.split("disaster");
    for (int percent = hasEtcd || hasGroups ? 90 : 30;
        !hasWatchers && disasters.percent(percent);
        percent /= 3) {
      episodes.play(Kind.DISASTER);
    }
    if (hasSiblings) {
      new MultiNodeServerEpisode(cluster, operator, episodes).play();
    }
    faults.stop();
    leaderless.ifPresent(LeaderlessSwitcher::stopSwitching);
    operator.awaitResolved(leaderRegion::misplacedLeader);
    if (hasEtcd) {
      operator.awaitResolved(EtcdWorkload.stalled(cluster.world().tally()));
    }
    verifyRun(cluster, operator);
    if (ledger.isPresent()) {
      operator.awaitResolved(ledger.get()::unsettled);
      ledger.get().verifyChains();
    }
  }

  /// Fails unless the cluster converges, serves requests on every node, and passes all oracles.
  static void verifyRun(ControlCluster cluster, SimOperator operator) {
    Oracles oracles = cluster.oracles();
    WorkloadPhases phases = cluster.clients().running().phases();
    List<Workload> workloads = List.of(cluster.plan().workload());
    operator.awaitService();
    operator.stopClients();
    operator.awaitResolved(() -> ConvergenceChecks.unmetCondition(cluster, operator.map()));
    operator.awaitResolved(
        new AvailabilityProbe(cluster.world(), cluster, operator.map().shardMap())::unanswered);
    phases.finish(workloads);
    operator.await("the last reads", () -> phases.phase() == WorkloadPhases.Phase.OVER);
    awaitEqualReplicas(oracles.replicas(), operator, cluster.world().chance("looks"));
    if (oracles.clocks().violation().isPresent()) {
      operator.pause(Math.max(0, oracles.clocks().settledMicros() - cluster.world().nowMicros()));
    }
    Optional<String> complaint = oracles.violation(workloads);
    Invariant.check(complaint.isEmpty(), "%s", complaint.orElse(""));
  }

  /// Waits until replicas have equal states and no undecided transactions. Polls at random
  /// intervals: leaders close timestamps at a fixed rate, so regular polls could find a follower
  /// one slot behind every time.
  private static void awaitEqualReplicas(
      ReplicaStateOracle replicas, SimOperator operator, SeededRandom chance) {
    operator.awaitResolved(
        () -> {
          operator.pause(chance.between(0, SECONDS / 20));
          return replicas.compareCurrent()
              ? replicas.undecided()
              : Optional.of("equal replicas: " + replicas.describeUnconverged());
        });
  }
}
