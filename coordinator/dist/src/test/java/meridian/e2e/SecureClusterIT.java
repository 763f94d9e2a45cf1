package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the pages of `docs/operate` on one cluster with TLS and users. It fails if any page there
/// has a command that is neither run nor skipped with a reason.
@Timeout(800)
class SecureClusterIT {
  private static final int UNAVAILABLE = 69;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Map<String, Page> pages = new TreeMap<>();
  private Processes processes;
  private PageRunner runner;

  @BeforeEach
  void readPages() throws IOException {
    processes = new Processes(folder);
    runner = new PageRunner(folder, processes);
    try (Stream<Path> files = Files.walk(Page.DOCS.resolve("operate"))) {
      for (Path file : files.filter(any -> any.toString().endsWith(".md")).toList()) {
        String name = Page.DOCS.relativize(file).toString();
        pages.put(name, new Page(name));
      }
    }
    pages.remove(RecoveryIT.PAGE);
    pages.remove("operate/ledger.md"); // LedgerPageTest runs it.
    pages.remove("operate/regional-shop.md"); // RegionalShopPageIT runs it.
  }

  @AfterEach
  void stopProcesses() {
    processes.close();
  }

  @Test
  void theCommandsOfTheOperationsPagesWork() throws Exception {
    deploy(page("deploy"));
    secure(page("security"));
    runner.run(page("gateways").takeRest());
    processes.terminate("gateway");
    assertEquals(0, processes.exitCode("gateway"));
    monitor(page("monitoring"));
    // The diagnostics page uses n2, so it must run before the scaling page retires that server.
    runner.run(page("diagnostics").takeRest());
    runner.run(page("storage").takeRest());
    scale(page("scaling"));
    backUp(page("backup"));
    runner.run(page("upgrades").takeRest());
    setCommitMode(page("leaderless"));
    replaceDisk();
    page("leaders").skip("pin-leader", "the pin would keep the scaling page from retiring n2");
    page("sizing").skip("simulate --large", "LargeSimulationTest runs that profile");
    page("sizing").skip("bench large", "it needs 60 GB of disk space");
    page("alerts").skip("federation evidence", "it needs a federation; FederationPageIT runs it");
    page("rebuild").skip("offline unfence", "RecoveryIT runs it");
    page("etcd-import").skip("--prefix", "it needs an etcd; EtcdImportTest runs it");
    page("etcd-import").skip("--into etcd", "it needs an etcd; EtcdKubernetesIT runs it");
    page("etcd-import").skip("--from-etcd", "it only names the command");
    revoke(page("certificates"));
    pages.values().forEach(Page::assertCovered);
  }

  private void deploy(Page page) throws Exception {
    runner.save("cluster.yaml", page.blocks("yaml").getFirst());
    runner.run(page.takeThrough("meridian init"));
    for (int node = 1; node <= 3; node++) {
      processes.awaitSaid("n" + node, "with TLS as CN=node" + node);
    }
    awaitHealth(health -> health.getBoolean("fit"), 8101, 8102, 8103);
    String shell = page.take("shell --connect 127.0.0.1:7101");
    assertEquals("ok\n50\n", runner.output(shell, "put alice 50", "get alice"));
    String address = runner.onFreePorts(page.take("meridian://"));
    Options patient =
        Options.defaults().withConnectTimeout(Duration.ofSeconds(PageRunner.TIMEOUT_SECONDS));
    try (Database db =
        Meridian.connect(address.replace("certs/", folder.resolve("certs") + "/"), patient)) {
      assertEquals(Optional.of(Value.utf8("50")), db.get(Key.utf8("alice")));
    }
    otherClientsNeedTlsToo();

    runner.run(page.takeThrough("meridian coordinator"));
    assertEquals("50\n", runner.output(page.take("shell --connect"), "get alice"));
    page.skip("dev --secure", "part of `meridian quick-start`, which the build runs");
    page.skip("quick-start", "the build runs it before the integration tests");
  }

  private void otherClientsNeedTlsToo() throws Exception {
    String nodes =
        runner.output(
            "env MERIDIAN_TLS=certs/ana MERIDIAN_CONNECT=127.0.0.1:7101 ./meridian sql"
                + " -c 'create table city(id int primary key)' -c '\\nodes'");
    assertTrue(nodes.contains(runner.onFreePorts("127.0.0.1:7101")), nodes);
    // On a busy machine, a short timeout expires before the server has refused the connection.
    String shell = "./meridian shell --connect 127.0.0.1:7101 --timeout ";
    String hint = "it may require TLS";
    var quick = runner.attempt(shell + 1, "get alice");
    var plain = quick.err().contains(hint) ? quick : runner.attempt(shell + 15, "get alice");
    assertEquals(UNAVAILABLE, plain.exitCode(), plain::err);
    assertTrue(plain.err().contains(hint), plain::err);
  }

  private void secure(Page page) throws Exception {
    runner.run(page.takeSection("Enable authentication"));
    awaitHealth(health -> health.containsKey("usersHeardMillisAgo"), 8101, 8102, 8103);
    runner.run(page.takeThrough("cert user"));
    var ada = runner.attempt(page.take("--tls certs/ada"), "put cart/1 pear", "get alice");
    assertEquals("ok\n", ada.out(), ada::err);
    assertNotEquals(0, ada.exitCode(), "ada has no right to read alice");
    runner.run(page.takeSection("Encryption at rest"));
  }

  private void monitor(Page page) throws Exception {
    runner.enter(
        page.take("hot-keys").replace("HOST:PORT,HOST:PORT", "127.0.0.1:8101,127.0.0.1:8102"));
    runner.run(page.takeRest());
  }

  private void scale(Page page) throws Exception {
    runner.run(page.takeSection("Add a server"));
    awaitNode("n4 .* up ");
    runner.run(page.takeRest());
    assertTrue(processes.endsWithin("n2", PageRunner.TIMEOUT_SECONDS), "a retired server exits");
  }

  private void backUp(Page page) throws Exception {
    runner.save(
        "spare.yaml",
        """
        cluster: shop
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: 7201}
        shards: {spread: 1, replicas: 1}
        """);
    runner.enter(
        "./meridian server --cluster spare.yaml --node 1 --data ./spare --tls certs/node1"
            + " --health 127.0.0.1:8201");
    runner.enter("./meridian init --at 127.0.0.1:8201");
    awaitHealth(health -> health.getBoolean("fit"), 8201);
    for (String option : List.of("--every", "--list", "--table")) {
      page.skip(option, "it needs the backup service, which never ends; BackupServiceTest runs it");
    }
    for (String location : List.of("--to s3://", "--from s3://")) {
      page.skip(location, "it needs an S3 service; S3BackupTest covers it");
    }
    page.skip("--follow", "it never ends; ChangeCaptureTest runs it");
    page.skip("--from backups/week", "ChangeCaptureTest restores to a time");
    runner.save("orders.csv", "key,value\norder/1,pear\n");
    runner.run(page.takeThrough("--to backups/monday"));
    // The spare cluster has one region, so it cannot meet the policy of the scaling page.
    runner.enter(page.take("--from backups/monday") + " --without policies");
    runner.run(page.takeRest());
    assertTrue(Files.readString(folder.resolve("all.jsonl")).contains("alice"));
    assertEquals("50\n", runner.output("./meridian shell --connect 127.0.0.1:7201", "get alice"));
    processes.kill("spare");
  }

  private void setCommitMode(Page page) throws Exception {
    runner.run(page.takeSection("Set the commit mode"));
    for (String command : List.of("meridian dev", "meridian torture", "meridian bench")) {
      page.skip(command, "it starts its own cluster");
    }
  }

  private void replaceDisk() throws Exception {
    processes.kill("n3");
    Files.move(folder.resolve("n3"), folder.resolve("lost"));
    runner.enter(new Page("operate/deploy.md").take("--node 3"));
    awaitNode("n3 .* retired");
    assertEquals(
        "pear\n", runner.output("./meridian shell --connect 127.0.0.1:7103", "get order/1"));
  }

  private void revoke(Page page) throws Exception {
    for (String step : List.of("begin", "renew", "finish")) {
      page.skip("cert rotate " + step, "CertificateRotationIT runs it under load");
    }
    runner.run(page.takeRest());
    // Three certificates are revoked: ada's, and the two earlier ones of node1.
    awaitHealth(
        health ->
            health.getBoolean("fit") && health.getJsonObject("tls").getInteger("revoked") == 3,
        8101);
  }

  private Page page(String name) {
    return Objects.requireNonNull(pages.get("operate/" + name + ".md"), name);
  }

  private void awaitNode(String row) throws Exception {
    Predicate<String> hasRow = Pattern.compile(row).asPredicate();
    Look.await(
        row,
        () ->
            hasRow.test(runner.attempt("./meridian admin nodes --at http://127.0.0.1:8101").out()));
  }

  private void awaitHealth(Predicate<JsonObject> condition, int... ports) throws Exception {
    runner.awaitStarted();
    for (int port : ports) {
      Look.await(
          "the expected /healthz at " + port,
          () -> {
            try {
              return condition.test(new JsonObject(Look.page(runner.port(port), "/healthz")));
            } catch (ConnectException notListeningYet) {
              return false;
            }
          });
    }
  }
}
