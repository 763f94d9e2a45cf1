package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.harness.cluster.Processes;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples of `docs/develop/etcd-api.md` on a cluster with TLS and users.
@Tag("extended")
@Timeout(400)
class EtcdApiPageIT {
  private static final String ETCDCTL =
      "etcdctl --command-timeout 30s --endpoints https://localhost:2379 --cacert certs/ca.crt ";
  private static final String KUBE = ETCDCTL + "--cert certs/kube.crt --key certs/kube.key ";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void theExamplesWork() throws Exception {
    Programs.find("etcdctl");
    var page = new Page("develop/etcd-api.md");
    page.skip("meridian dev", "the tests of that command run it");
    try (var processes = new Processes(folder)) {
      var runner = new PageRunner(folder, processes);
      deploy(runner);
      runner.run(page.takeThrough("--etcd-advertise"));
      aSecondGatewayIsListedWithoutAnyLogin(runner, processes);

      runner.save("password", "correct horse");
      runner.run(page.takeThrough("--key certs/kube.key put"));
      assertEquals("/service/greeting\nhello\n", runner.output(page.take("--user patroni")));
      page.assertCovered();

      assertRefused(runner, "--user 'patroni:correct horse' get /registry/", "permission denied");
      assertRefused(runner, "get /service/greeting", "user name is empty");
      aLeaseExpires(runner);
      aNativeClientMayOnlyRead(runner);
      String metrics = Look.page(runner.port(9379), "/metrics");
      assertTrue(metrics.contains("meridian_gateway_etcd_streams"), metrics);
    }
  }

  private static void deploy(PageRunner runner) throws Exception {
    runner.save(
        "cluster.yaml",
        """
        cluster: shop
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: 7101}
        shards: {spread: 1, replicas: 1}
        """);
    runner.run(
        List.of(
            "./meridian cert ca --cluster cluster.yaml",
            "./meridian cert node --cluster cluster.yaml",
            "./meridian server --cluster cluster.yaml --node 1 --data ./n1 --tls certs/node1 --health 127.0.0.1:8101",
            "./meridian init --at 127.0.0.1:7101 --tls certs/node1",
            "export MERIDIAN_PASSWORD=$(./meridian init-users --at http://127.0.0.1:8101)",
            "export MERIDIAN_USER=root"));
  }

  private static void aSecondGatewayIsListedWithoutAnyLogin(PageRunner runner, Processes processes)
      throws Exception {
    processes.startScript(
        "second",
        Map.of(),
        runner.onFreePorts(
            "exec ./meridian gateway --connect 127.0.0.1:7101 --tls certs/gateway1"
                + " --etcd 127.0.0.1:2380 --health 127.0.0.1:9379"));
    processes.awaitSaid("second", "listens on", PageRunner.TIMEOUT_SECONDS);
    Look.await("two members", () -> runner.output(ETCDCTL + "member list").lines().count() == 2);
  }

  private static void assertRefused(PageRunner runner, String arguments, String why)
      throws Exception {
    String said = runner.attempt(ETCDCTL + arguments).err();
    assertTrue(said.contains(why), said);
  }

  private static void aLeaseExpires(PageRunner runner) throws Exception {
    String lease = runner.output(KUBE + "lease grant 5").split(" ", -1)[1];
    runner.output(KUBE + "put /leased x --lease " + lease);
    Look.await("the lease's end", () -> runner.output(KUBE + "get /leased").isEmpty());
  }

  private void aNativeClientMayOnlyRead(PageRunner runner) throws Exception {
    String address =
        "meridian://127.0.0.1:%d?ca=%2$s/ca.crt&cert=%2$s/kube.crt&key=%2$s/kube.key"
            .formatted(runner.port(7101), folder.resolve("certs"));
    Key key = EtcdSpace.stored(EtcdProcess.bytes("/service/greeting"));
    try (Database db = Meridian.connect(address)) {
      assertTrue(db.get(key).isPresent());
      var refusal =
          assertThrows(
              MeridianException.class,
              () ->
                  db.revisions()
                      .write(
                          tx -> {
                            tx.delete(key);
                            return true;
                          }));
      assertEquals(ErrorReason.PERMISSION_DENIED, refusal.errorReason());
    }
  }
}
