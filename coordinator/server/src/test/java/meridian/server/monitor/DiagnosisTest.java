package meridian.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.admin.ClusterStatus;
import meridian.admin.NodeStats;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
  @Test
  void aRecoveredClusterIsDegradedUntilItHasItsReplicas() {
    assertEquals(ClusterStatus.DEGRADED, verdict(3, "n1", "n4"));
    assertEquals(ClusterStatus.HEALTHY, verdict(3, "n1", "n4", "n5"));
    assertEquals(ClusterStatus.HEALTHY, verdict(0, "n1"));
  }

  @Test
  void aSilentServerMayBeCutOffAndNeedsNoRestart() {
    assertTrue(remedy(Optional.empty()).contains("restart it"));
    String silent = remedy(Optional.of(true));
    assertTrue(silent.contains("running but cut off") && !silent.contains("restart"), silent);
  }

  @Test
  void aLongRoundTripIsNotTakenForAWrongClock() {
    var peer = new NodeStats.Peer("n2", "r", true, Optional.of(800_000L), Optional.of(-410_000L));
    assertEquals(Optional.of(10_000L), Diagnosis.certainOffset(peer));
  }

  private static String remedy(Optional<Boolean> silent) {
    var server =
        new ClusterStatus.Server(
            "n2",
            "r",
            "host:7101",
            "in",
            false,
            Optional.empty(),
            Optional.of("no response"),
            true,
            silent);
    return Diagnosis.of("test", 0, List.of(server), List.of(), _ -> 0, List.of(), Optional.empty())
        .problems()
        .getFirst()
        .remedy();
  }

  private static String verdict(int wanted, String... members) {
    var shard =
        new ClusterStatus.Shard(
            "s1",
            "",
            List.of(members),
            Optional.of("n1"),
            new TreeMap<>(),
            0,
            0,
            List.of(),
            Optional.empty());
    return Diagnosis.of(
            "test", 0, List.of(), List.of(shard), _ -> wanted, List.of(), Optional.empty())
        .verdict();
  }
}
