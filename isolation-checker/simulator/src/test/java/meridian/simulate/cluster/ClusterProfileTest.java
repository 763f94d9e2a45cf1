package meridian.simulate.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import meridian.model.NodeId;
import meridian.shard.Tuning;
import meridian.simulate.control.ControlCluster;
import meridian.simulate.control.ControlPlan;
import meridian.simulate.control.SimOperator;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.Trace;
import meridian.storage.Feature;
import meridian.storage.StateFlush;
import org.junit.jupiter.api.Test;

class ClusterProfileTest {
  private final ControlPlan usual = ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000);

  @Test
  void aNewClusterHasTheNewestVersion() {
    var cluster = new ControlCluster(1, usual, Trace.silent());
    try {
      assertVersion(true, cluster, new SimOperator(cluster, 60 * SimOperator.SECONDS));
    } finally {
      cluster.close();
    }
  }

  @Test
  void anEarlierClusterKeepsItsVersionUntilTheUpgradeIsFinished() {
    var plan =
        new ControlPlan(
            usual.firstMap(),
            usual.layout(),
            usual.tuning(),
            usual.farMicros(),
            ClusterProfile.PREVIOUS,
            usual.mix(),
            usual.workload(),
            usual.thinkMicrosMax(),
            false);
    var cluster = new ControlCluster(1, plan, Trace.silent());
    try {
      var operator = new SimOperator(cluster, 60 * SimOperator.SECONDS);
      assertVersion(false, cluster, operator);
      operator.finishUpgrade();
      assertVersion(true, cluster, operator);
    } finally {
      cluster.close();
    }
  }

  private static void assertVersion(
      boolean isCurrent, ControlCluster cluster, SimOperator operator) {
    List<StateFlush> flushes = new ArrayList<>();
    cluster
        .world()
        .observe(
            new Observer() {
              @Override
              public void flushed(NodeId machine, StateFlush flush) {
                flushes.add(flush);
              }
            });
    operator.await("a flush", () -> !flushes.isEmpty());
    cluster
        .servers()
        .forEach(
            id ->
                assertEquals(
                    isCurrent, cluster.process(id).orElseThrow().isInUse(Feature.NEWEST_VERSION)));
  }
}
