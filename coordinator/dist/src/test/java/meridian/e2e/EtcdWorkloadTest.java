package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import meridian.bench.peer.EtcdExecutable;
import meridian.harness.etcd.EtcdSession;
import meridian.harness.etcd.EtcdWorkload;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.net.HostPort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The workload `etcd` of `meridian torture` must demand nothing that etcd itself does not provide.
@Tag("slow")
class EtcdWorkloadTest {
  private static final int STEPS = 300;

  @Test
  void findsNothingInEtcd(@TempDir Path folder) throws Exception {
    String version = EtcdExecutable.in(Programs.find("etcd")).orElseThrow().version();
    assumeTrue(
        Version.parse(version).compareTo(Version.parse("3.5.13")) >= 0,
        "etcd " + version + " has faults in its progress notifications: install 3.5.13 or later");
    try (var etcd = new EtcdProcess(folder)) {
      HostPort address = HostPort.parse(etcd.url().replace("http://", ""));
      var findings = new Findings();
      var workload = new EtcdWorkload(() -> address, new RunNamespace("run"), findings);
      List<EtcdSession> sessions =
          IntStream.range(0, 3).mapToObj(seed -> workload.session(new Random(seed))).toList();
      List<Long> committed =
          sessions.stream()
              .gather(Gatherers.mapConcurrent(sessions.size(), EtcdWorkloadTest::run))
              .toList();
      assertEquals(List.of(), findings.list());
      assertEquals(List.of(), findings.unknowns());
      assertTrue(committed.stream().allMatch(steps -> steps > STEPS / 2), committed::toString);
    }
  }

  private static long run(EtcdSession session) {
    long committed = IntStream.range(0, STEPS).filter(_ -> session.step().isCommitted()).count();
    session.finish();
    return committed;
  }
}
