package meridian.simulate.control;

import java.util.Optional;
import meridian.shard.Tuning;
import meridian.simulate.Seeds;
import meridian.simulate.Swarm;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.kernel.Trace;
import meridian.simulate.report.LeaderlessCounts;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.SimWatcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Leaderless shards under faults. For more seeds, run `meridian simulate --swarm --leaderless 5`.
@Tag("slow")
class LeaderlessRunsTest {
  @Test
  void runsKeepEveryPromiseAndCommitWithoutALeader() {
    Seeds.runUntil(
        3,
        seed -> run(seed % 2 == 0 ? 5 : 3, seed),
        Seeds.reached(
            LeaderlessCounts.Event.PROOFS_WITHOUT_A_LEADER.label(),
            LeaderlessCounts.Event.CLAIMS_OF_TRANSACTIONS.label(),
            LeaderlessCounts.Event.QUORUM_READS.label()));
  }

  @Test
  void aPolicyInTheDirectoryMakesShardsLeaderless() {
    var cluster =
        new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 10_000), Trace.silent());
    try {
      cluster.world().observe(new LeaderlessCounts(cluster));
      var operator = new SimOperator(cluster, 60 * SimOperator.SECONDS);
      operator.awaitSetup();
      new CommitPolicyEpisode(cluster, operator).begin();
      operator.await(
          "a proof",
          () -> cluster.world().tally().all().containsKey(LeaderlessCounts.Event.PROOFS.label()));
      ControlSimulation.verifyRun(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  @Test
  @Tag("extended")
  void watchesExpiryTheLedgerAndBackupsRunTogether() {
    Seeds.runUntil(
        1,
        seed ->
            Simulation.run(
                new Simulation.Options(
                    seed,
                    Simulation.Options.COMBINED,
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    true,
                    Optional.of(3)),
                Optional.empty()),
        Seeds.reached(
            LeaderlessCounts.Event.PROOFS.label(), SimWatcher.RECEIVED, "ledger blocks verified"));
  }

  private static Summary run(int replicas, long seed) {
    return Swarm.run(seed, Optional.of(replicas), Optional.empty());
  }
}
