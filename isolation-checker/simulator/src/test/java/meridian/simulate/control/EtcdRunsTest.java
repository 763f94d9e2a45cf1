package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;

import java.util.function.BiConsumer;
import meridian.shard.Tuning;
import meridian.simulate.Seeds;
import meridian.simulate.kernel.Trace;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.etcd.EtcdWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// etcd's API under faults. For more seeds, run `meridian simulate --workload etcd`, with and
/// without `--control`.
@Tag("slow")
class EtcdRunsTest {
  @Test
  void revisionsAndWatchesSurviveFaultsAndSplits() {
    Seeds.runUntil(
        3,
        Seeds.resharding(EtcdWorkload.NAME),
        Seeds.reached(EtcdWorkload.WRITES, EtcdWorkload.EVENTS, "fault: split"));
  }

  @Test
  void serversRevokeAndExpireLeases() {
    Seeds.runUntil(
        1,
        seed -> run(seed, (_, operator) -> operator.pause(12 * SECONDS)),
        Seeds.reached(EtcdWorkload.REVOCATIONS, EtcdWorkload.EXPIRIES));
  }

  @Test
  @Tag("extended")
  void noRevisionIsReusedAfterADisaster() {
    Seeds.runUntil(
        2, seed -> run(seed, EtcdRunsTest::playDisaster), Seeds.reached("fault: recovery"));
  }

  private static void playDisaster(ControlCluster cluster, SimOperator operator) {
    new AdminEpisodes(cluster, operator, new ControlFaults(cluster, operator))
        .play(AdminEpisodes.Kind.DISASTER);
  }

  private static Summary run(long seed, BiConsumer<ControlCluster, SimOperator> episode) {
    var cluster =
        new ControlCluster(seed, ControlPlan.of(3, 3, Tuning.DEFAULT, 10_000), Trace.silent());
    try {
      var operator = new SimOperator(cluster, 120 * SECONDS);
      operator.awaitSetup();
      operator.finishUpgrade();
      cluster.clients().addEtcdGateways();
      operator.awaitResolved(EtcdWorkload.stalled(cluster.world().tally()));
      episode.accept(cluster, operator);
      operator.awaitResolved(EtcdWorkload.stalled(cluster.world().tally()));
      ControlSimulation.verifyRun(cluster, operator);
      return Summary.of(seed, EtcdWorkload.NAME, cluster);
    } finally {
      cluster.close();
    }
  }
}
