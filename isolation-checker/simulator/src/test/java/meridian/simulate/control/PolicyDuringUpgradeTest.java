package meridian.simulate.control;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.control.PolicyAdmin;
import meridian.directory.ChangeRefusedException;
import meridian.directory.Policy;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.shard.Tuning;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the check that new and restored policies share (rule B16).
@Tag("slow")
class PolicyDuringUpgradeTest {
  @Test
  void aLeaderRegionNeedsAFinishedUpgrade() {
    ControlPlan usual = ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000);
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
      operator.awaitSetup();
      var server = cluster.process(new NodeId(1)).orElseThrow();
      var admin = new PolicyAdmin(server, server.local());
      var policy =
          new Policy(Key.EMPTY, List.of(), 3, false, false, Optional.of(new RegionId("r1")));
      var refusal = assertThrows(ChangeRefusedException.class, () -> admin.checkSupported(policy));
      assertTrue(refusal.toString().contains("upgrade finish"), refusal::toString);
      operator.finishUpgrade();
      operator.pause(2 * SimOperator.SECONDS);
      assertDoesNotThrow(() -> admin.checkSupported(policy));
    } finally {
      cluster.close();
    }
  }
}
