package meridian.simulate.federation;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.entry.LogEntry;
import meridian.federation.replica.FederatedReplica;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.RequestResults;
import meridian.model.ShardId;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.federation.byzantine.AttackKind;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.simulate.oracle.ClientHistory;
import meridian.simulate.oracle.IsolationOracle;
import meridian.simulate.oracle.RebuildLosses;
import meridian.simulate.oracle.VersionOracle;
import meridian.simulate.oracle.WatchOracle;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.SimClient;
import meridian.simulate.workload.StandardWorkloads;
import meridian.simulate.workload.Workload;
import meridian.simulate.workload.WorkloadPhases;

/// One run of a federation: production servers and clients, with Byzantine members and ordinary
/// faults.
public final class FederatedSimulation {
  private static final long SECONDS = 1_000_000;
  private static final long POLL_MICROS = 100_000;

  /// The liveness timeout. It is long because failed views double the view timeout up to 32 s, and
  /// consecutive leaders may be Byzantine.
  private static final long RECOVERY_MICROS = 150 * SECONDS;

  private final FederatedPlan plan;
  private final FederatedCluster cluster;
  private final World world;
  private final SeededRandom chance;
  private final Workload workload;
  private final WorkloadPhases phases;
  private final RebuildLosses noLosses = new RebuildLosses();
  private final ClientHistory history = new ClientHistory(noLosses);
  private final VersionOracle versions = new VersionOracle(noLosses);
  private final IsolationOracle isolationOracle = new IsolationOracle(versions, noLosses);
  private final WatchOracle watches;
  private final FederatedOutcomeOracle outcomes;
  private final FederatedChainOracle chains;
  private final FederatedVoteOracle votes;
  private final FederatedResultOracle results;
  private final FederatedNoteChecks notes;
  private final FederatedLearnerChecks learner;
  private final FederatedOperator operator;
  private final FederatedClients clients;
  private final Set<NodeId> slowLeaders = new TreeSet<>();

  private FederatedSimulation(FederatedPlan plan, Trace trace) {
    this.plan = plan;
    this.cluster = new FederatedCluster(plan, trace);
    this.world = cluster.world();
    this.chance = world.chance("run");
    this.workload = chance.pick(StandardWorkloads.all());
    this.phases = new WorkloadPhases(List.of(workload));
    this.outcomes = new FederatedOutcomeOracle(cluster);
    this.chains = new FederatedChainOracle(cluster, this::applied);
    this.watches = new WatchOracle(versions, chains::replayVisible);
    this.votes = new FederatedVoteOracle(cluster, chains);
    this.results = new FederatedResultOracle(cluster, versions);
    this.operator = new FederatedOperator(cluster);
    this.notes = new FederatedNoteChecks(cluster);
    this.learner = new FederatedLearnerChecks(cluster, versions);
    this.clients =
        new FederatedClients(
            cluster,
            workload,
            watches,
            new SimClient.SharedContext(
                phases,
                history,
                outcomes,
                isolationOracle,
                new SimClient.Tokens(),
                world::nowMicros,
                chance.pick(List.of(200_000L, 500_000L, 800_000L)),
                chance.percent(40),
                false,
                chance.percent(30),
                /* hasLocks= */ false,
                /* hasTinyBuffers= */ false));
    world.observe(chains);
    world.observe(votes);
  }

  /// Runs and checks one seed.
  ///
  /// @throws SimulationFailed if a check fails
  public static Summary run(
      long seed, int members, boolean isSwarm, Optional<Consumer<String>> printer) {
    FederatedPlan plan = FederatedPlan.draw(seed, members, isSwarm);
    try {
      return new FederatedSimulation(plan, printer.map(Trace::to).orElseGet(Trace::silent)).run();
    } catch (RuntimeException failure) {
      throw new SimulationFailed(
          plan.seed(),
          failure.getMessage() + "\n  Byzantine: " + plan.faulty() + " " + plan.attacks(),
          plan.command(),
          failure);
    }
  }

  private Summary run() {
    world.machines().forEach(Machine::boot);
    await(() -> unless(phases.phase() == WorkloadPhases.Phase.WORK, "the workload is not set up"));
    phases.workingSince(world.nowMicros());
    FederatedMachine victim = workAmidFaults();
    awaitRecovery();
    if (!plan.first().schedulesLocks()) {
      // Under the released rules, this attack can starve the last reads.
      cluster.attacks().remove(AttackKind.ROGUE_COORDINATOR);
    }
    await(clients::waiting);
    await(outcomes.heldLocks());
    phases.finish(List.of(workload, new PaymentWorkload("auditor", OptionalInt.empty())));
    await(
        () -> unless(phases.phase() == WorkloadPhases.Phase.OVER, "the last reads do not commit"));
    // The final checks need a moment without locks.
    cluster.attacks().remove(AttackKind.ROGUE_COORDINATOR);
    await(this::unsettled);
    if (plan.seed() % 5 == 1) {
      // Beyond the lifetime of results, and the pause between two passes of their sweepers.
      cluster.skipTime(2 * RequestResults.LIFETIME_MILLIS * 1_000);
      await(() -> results.unswept().or(this::unsettled));
    }
    if (plan.seed() % 5 == 2) {
      new FederatedRepair(cluster, this::await).run(victim);
      await(this::unsettled);
    }
    check();
    if (!plan.isSwarm()
        || plan.seed() % 4 == 1) { // Audit few swarm runs: an audit revalidates every block.
      new FederatedAudit(cluster).verify();
    }
    if (plan.first().managesSpace() && (plan.seed() % 5 == 3 || plan.toleratesLoss())) {
      new FederatedPruning(cluster, this::await).run();
    }
    noteSlowLeaders();
    EventCounters counters = world.tally();
    counters.count(FederatedCoveragePoint.SNAPSHOT_READS.label(), isolationOracle.snapshots());
    return new Summary(
        plan.seed(),
        workload.name(),
        ClusterProfile.CURRENT,
        world.nowMicros(),
        history.count(ClientHistory.End.COMMITTED),
        history.count(ClientHistory.End.ABORTED),
        history.count(ClientHistory.End.UNKNOWN),
        counters.of(FederatedCoveragePoint.VIEW_CHANGES.label()),
        counters.of(FederatedCoveragePoint.FAST_QUORUMS.label()),
        counters.all(),
        world.trace().hex());
  }

  /// Returns the only server whose stored data may have been damaged.
  private FederatedMachine workAmidFaults() {
    var faults = new FederatedFaults(cluster, clients.ids());
    if (plan.seed() % 8 == 2) {
      // This comes first, since most other faults would end the leader's view too early.
      awaitTime(faults.slowDownLeader());
      noteSlowLeaders();
    }
    long endMicros = world.nowMicros() + (plan.isSwarm() ? chance.between(2, 5) : 42) * SECONDS;
    faults.injectUntil(endMicros);
    notes.submitUntil(endMicros);
    operator.schedule(endMicros, faults.victim());
    awaitTime(endMicros);
    faults.heal();
    return faults.victim();
  }

  private void noteSlowLeaders() {
    cluster.honest().stream()
        .flatMap(site -> site.replicas().stream())
        .flatMap(replica -> replica.slowLeaders().stream())
        .filter(slowLeaders::add)
        .forEach(_ -> cluster.count(FederatedCoveragePoint.SLOW_LEADERS));
  }

  private void awaitTime(long micros) {
    await(() -> unless(world.nowMicros() >= micros, "the faults go on"));
  }

  /// Waits until commits resume and locks are released, while all attacks continue.
  private void awaitRecovery() {
    Supplier<Optional<String>> locks = outcomes.heldLocks();
    if (plan.isSwarm()) {
      clients.endWorkload();
    }
    await(operator::unfinished);
    clients.probe();
    await(clients::unansweredProbe);
    phases.stop();
    await(locks);
  }

  private void applied(ShardId shard, LogEntry entry) {
    outcomes.applied(shard, entry.command());
    versions.chosen(shard, entry);
    watches.chosen(entry.command());
  }

  private Optional<String> unsettled() {
    return unfinished().or(this::laggingReplica).or(learner::lag);
  }

  private Optional<String> unfinished() {
    return clients
        .waiting()
        .or(votes::unloggedFastVote)
        .or(outcomes.heldLocks())
        .or(() -> notes.unlogged(chains));
  }

  private Optional<String> laggingReplica() {
    return cluster.honest().stream()
        .flatMap(
            site ->
                site.replicas().stream()
                    .filter(
                        replica ->
                            !replica.isAvailable()
                                || !replica.agreement().isVoting()
                                || replica.state().closedThrough().isBefore(versions.newest()))
                    .map(replica -> site.id() + " lags in " + replica.state().shard()))
        .findFirst();
  }

  private void check() {
    outcomes.check();
    results.check();
    votes.checkStoredEvidence();
    learner.check();
    for (FederatedMachine site : cluster.honest()) {
      site.replicas()
          .forEach(
              replica ->
                  versions.checkShownBy(
                      site.id(), replica.state(), plan.first().range(replica.state().shard())));
    }
    Optional<String> complaint =
        history
            .violation()
            .or(isolationOracle::violation)
            .or(watches::violation)
            .or(workload::violation);
    Invariant.check(complaint.isEmpty(), "isolation: %s", complaint.orElse(""));
  }

  private void await(Supplier<Optional<String>> obstacle) {
    long deadline = world.nowMicros() + RECOVERY_MICROS;
    for (var found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
      if (world.nowMicros() >= deadline) {
        throw new IllegalStateException(
            "liveness: after %d s, %s%s"
                .formatted(RECOVERY_MICROS / SECONDS, found.get(), describeReplicas()));
      }
      world.runUntil(world.nowMicros() + POLL_MICROS);
      chains.replay();
    }
  }

  private String describeReplicas() {
    var text = new StringBuilder();
    for (NodeId server : cluster.servers()) {
      text.append("\n  ").append(server).append(':');
      for (FederatedReplica replica : cluster.site(server).replicas()) {
        text.append(
            " %s view %s height %d%s;"
                .formatted(
                    replica.state().shard(),
                    replica.agreement().view(),
                    replica.appliedHeight(),
                    replica.isAvailable() ? "" : " (recovering)"));
      }
    }
    return text.toString();
  }

  private static Optional<String> unless(boolean holds, String obstacle) {
    return holds ? Optional.empty() : Optional.of(obstacle);
  }
}
