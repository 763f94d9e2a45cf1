package meridian.simulate.control;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.control.ClusterRecovery;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryState;
import meridian.identity.Gatekeeper;
import meridian.identity.NodeRejectedException;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.simulate.cluster.ConvergenceChecks;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.fault.FeatureCoveragePoint;
import meridian.simulate.kernel.SeededRandom;

/// An operator's `admin recover --apply`. Each step goes to a random survivor. Between the steps,
/// the lost servers return with their old disks, and must be fenced (rules I8, N26).
final class RecoveryEpisode {
  private final ControlCluster cluster;
  private final SimOperator operator;
  private final List<NodeId> lost;
  private final SeededRandom chance;
  private boolean hasFenced;

  RecoveryEpisode(ControlCluster cluster, SimOperator operator, List<NodeId> lost) {
    this.cluster = cluster;
    this.operator = operator;
    this.lost = lost.stream().sorted().toList();
    this.chance = cluster.world().chance("recovery at " + cluster.world().nowMicros());
  }

  static ClusterRecovery on(SimProcess server) {
    return new ClusterRecovery(server, server.local());
  }

  /// Tries `admin rebuild` for each shard. It refuses some cases, which [#recover] then completes.
  void rebuildEach(Runnable interruption) {
    int epoch = operator.retryUntilDone("the epoch", server -> server.epoch().number());
    for (ShardId id : operator.map().shards().keySet()) {
      operator
          .ask(
              server -> {
                ClusterRecovery.Rebuild plan = on(server).planRebuild(id);
                if (!plan.lost().equals(absent())) {
                  throw ChangeRefusedException.temporary("other servers are absent");
                }
                return on(server).rebuild(id, plan.lost(), _ -> List.of());
              })
          .ifPresent(_ -> cluster.count("rebuild"));
      hasFenced =
          cluster.servers().stream()
              .flatMap(one -> cluster.process(one).stream())
              .anyMatch(server -> server.epoch().number() > epoch);
      interruption.run();
    }
  }

  private List<NodeId> absent() {
    return hasFenced ? List.of() : lost;
  }

  /// Recovers, and returns the report.
  ///
  /// @param interruption runs after each step
  List<RecoveryFinding> recover(Runnable interruption) {
    var consent = new ClusterRecovery.Consent(absent(), true, true);
    operator.await(
        "the plan of a recovery",
        () ->
            operator
                .ask(server -> on(server).preview())
                .filter(plan -> hasFenced || (plan.isDue() && plan.absent().equals(lost)))
                .isPresent());
    operator.await(
        "the end of the recovery",
        () -> {
          Optional<String> done =
              operator.retryUntilDone(
                  "a step of the recovery", server -> on(server).step(consent, _ -> List.of()));
          done.ifPresent(step -> cluster.trace("operator", NodeId.NONE, step));
          interruption.run();
          returnOldServers();
          return done.isEmpty();
        });
    restartCoordinator();
    cluster.count("recovery");
    cluster.world().tally().count(FeatureCoveragePoint.RECOVERY_FINISHED.label());
    return operator.retryUntilDone("the report", server -> on(server).report());
  }

  /// Starts a server in place of each lost one, and waits until the cluster has healed itself.
  void replaceLostServers(Runnable interruption) {
    for (NodeId gone : lost) {
      operator.joinInPlaceOf(gone);
      interruption.run();
      returnOldServers();
    }
    for (ShardId id : operator.map().shards().keySet()) {
      operator.await(
          "the replicas of " + id, () -> RecoveryState.wantedReplicas(operator.map(), id) == 0);
    }
    lost.forEach(
        gone ->
            operator.awaitMovesFrom(
                gone, "the moves from " + gone, () -> operator.map().replicasOf(gone) == 0));
  }

  /// Starts a server on a snapshot of its volume, which the others must refuse (rule I9).
  void returnOldCopy() {
    NodeId id = chance.pick(cluster.servers());
    recordProgress();
    SimDataDirectory snapshot = cluster.machine(id).volume().snapshot();
    recordProgress();
    recordProgress(); // Peers store what they have seen with their own next mark.
    operator.restart(cluster.servers());
    cluster.world().machine(id).crash();
    expectDismissal(id, snapshot, NodeRejectedException.Reason.OLD_COPY);
    cluster.world().machine(id).boot();
    cluster.count("old copy that returns");
  }

  private void recordProgress() {
    operator.awaitResolved(() -> ConvergenceChecks.ofIdentities(cluster));
    for (NodeId id : cluster.servers()) {
      operator.ask(
          id, server -> server.askGatekeeper(cluster.machine(id).volume()::recordProgress));
    }
    operator.pause(SimOperator.SECONDS / 2);
  }

  private void returnOldServers() {
    operator.await("one epoch", () -> epochs(cluster.servers()) == 1);
    for (NodeId gone : lost) {
      expectDismissal(
          gone, cluster.machine(gone).volume().snapshot(), NodeRejectedException.Reason.FENCED);
    }
  }

  private long epochs(List<NodeId> nodes) {
    return nodes.stream().map(id -> cluster.process(id).map(SimProcess::epoch)).distinct().count();
  }

  /// Restarts the fenced standalone coordinator, as its supervisor would.
  void restartCoordinator() {
    operator.await(
        "a coordinator of the new epoch",
        () -> {
          cluster.world().machine(ControlCluster.COORDINATOR).boot();
          return epochs(cluster.nodes()) == 1;
        });
  }

  private void expectDismissal(
      NodeId id, SimDataDirectory volume, NodeRejectedException.Reason reason) {
    cluster.peers().checks().markForeign(volume);
    var machine =
        new NodeMachine(id, cluster.machine(id).region(), cluster.machine(id).address(), volume);
    Gatekeeper gatekeeper = volume.open(cluster.plan().seat(id), machine.openLog(), chance);
    // It gets the addresses of the running servers, but must learn of its fate from them.
    ClusterMap map = operator.map();
    SortedMap<NodeId, ClusterMap.Node> running = new TreeMap<>(map.nodes());
    running.keySet().retainAll(cluster.servers());
    var process =
        new RejectedProcess(
            cluster.peers(), machine, gatekeeper, new ClusterMap(0, running, map.shards()));
    operator.await(
        "a dismissal of " + id + " as " + reason,
        () ->
            process.dismissal().filter(why -> why.reason() == reason).isPresent() || isSuspended());
    process.leave();
  }

  /// Whether all survivors have restarted since the last step, and so fence no server until the
  /// next (rule I10).
  private boolean isSuspended() {
    return cluster.servers().stream()
        .allMatch(
            id ->
                cluster
                    .process(id)
                    .filter(server -> server.recoveryProgress().isSuspended())
                    .isPresent());
  }

  /// Runs `admin rebuild` on a server, and returns whether it has succeeded.
  static boolean rebuild(SimOperator operator, NodeId at, ShardId id) {
    return operator
        .ask(
            at, server -> on(server).rebuild(id, on(server).planRebuild(id).lost(), _ -> List.of()))
        .isPresent();
  }
}
