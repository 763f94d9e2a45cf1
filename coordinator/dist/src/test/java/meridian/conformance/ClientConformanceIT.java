package meridian.conformance;

import static meridian.conformance.Driver.assertFails;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.conformance.Driver.Handle;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the packaged clients together on one cluster of real processes.
@Timeout(1200)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClientConformanceIT {
  private static final double RESPONSE_LOSS = 0.02;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  private static SecureCluster cluster;
  private static Database java;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = new SecureCluster(folder);
    cluster.start();
    java = cluster.connect();
  }

  @AfterAll
  static void stopCluster() {
    Optional.ofNullable(java).ifPresent(Database::close);
    cluster.close();
  }

  @BeforeEach
  void repairCluster() throws Exception {
    cluster.repair();
  }

  @Test
  void callsHaveTheSameResultsInAllLanguages() {
    List<Consumer<CallChecks>> checks =
        List.of(
            CallChecks::valuesAndNumbers,
            CallChecks::tuples,
            CallChecks::pages,
            CallChecks::ownWrites,
            CallChecks::ownWritesOfTuples,
            CallChecks::largeTransaction,
            CallChecks::validation,
            CallChecks::watchesAndExpiry);
    Driver.each(
        driver -> {
          Handle db = cluster.connect(driver);
          Tasks.each(
              checks,
              check ->
                  check.accept(
                      new CallChecks(
                          db, java, "calls/%s/%d/".formatted(driver, checks.indexOf(check)))));
          new CallChecks(db, java, "election/" + driver).electionsAndClosing();
        });
  }

  @Test
  void bothSidesMustAuthenticate() {
    Driver.each(
        driver -> {
          assertFails("UNTRUSTED", () -> driver.connect(cluster.gateways()));
          assertFails(
              "UNAUTHENTICATED",
              () -> driver.connect(cluster.gateways(), "ca", cluster.authority()));
        });
  }

  @Test
  void aHolderThatIsCutOffKnowsOfItsLossBeforeItsSuccessorBegins() {
    Driver.each(
        driver -> {
          try (var link = new Link(cluster.links.getFirst().targetPort)) {
            String key = "cut/" + driver;
            Handle db = cluster.connect(driver);
            Handle first =
                cluster
                    .connect(driver, link.address())
                    .open("campaign", "key", key, "value", "", "ttl", 5);
            link.isSilent = true;
            Handle second = db.open("campaign", "key", key, "value", "", "ttl", 600);
            assertFalse(first.isHeld());
            first.call("awaitLost");
            assertTrue(second.call("token").asLong() > first.call("token").asLong());
            assertFails(
                "LOCK_LOST",
                () ->
                    db.transact(
                        tx -> tx.call("require", "key", key, "number", first.call("token"))));
          }
        });
  }

  @Test
  @Order(Integer.MAX_VALUE) // last, which saves restarting its processes
  void clientsAndExamplesSurviveTheLossOfGatewaysAndServers() throws Exception {
    runWithFaults(1, 2);
  }

  @Test
  @Tag("extended")
  void clientsAndExamplesSurviveTheLossOfEachProcess() throws Exception {
    runWithFaults(3, 4);
  }

  private static void runWithFaults(int rounds, int steps) throws Exception {
    Processes processes = cluster.processes;
    try (var examples = new Examples(cluster, java);
        var workload = new Workload(java)) {
      workload.start(cluster, Installation.all());
      for (int round = 0; round < rounds; round++) {
        cluster.repair();
        String paused = "gateway" + round % 2;
        String killed = "gateway" + (round + 1) % 2;
        String server = "n" + (round % 3 + 1);
        workload.runThrough(() -> processes.signal(paused, "STOP"), steps);
        // All clients have moved to the other gateway. This one now runs their stale requests.
        processes.signal(paused, "CONT");
        workload.runThrough(
            () -> {
              processes.kill(killed);
              processes.kill(server);
              loseResponses(RESPONSE_LOSS);
            },
            steps);
      }
      workload.stopAndCheck();
      examples.check();
    }
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
      isolation:; _transaction.py; list(self._seen); []
      fencing:; _transaction.py; self._locks if commit else []; []
      additions:; _transport.py; extra["firstEpoch"] = first_epoch; extra |= {"requestId": str(uuid.uuid4())} if call == "add" else {}
      revisions:; _watch.py; {"after": message["token"]}; {}
      """)
  void aBrokenClientIsCaught(
      String finding, String file, String correct, String broken, @TempDir Path project)
      throws Exception {
    Installation.all(); // skips the test if a tool is missing
    var installation = new Installation(Language.PYTHON, project);
    installation.install();
    Path source = project.resolve("meridian_client").resolve(file);
    assertTrue(Files.readString(source).contains(correct));
    Files.writeString(source, Files.readString(source).replace(correct, broken));
    loseResponses(3 * RESPONSE_LOSS);
    Tasks.await(
        "a violation",
        () -> {
          try (var workload = new Workload(java)) {
            workload.start(cluster, List.of(installation, installation));
            workload.runSteps(3);
            workload.stopAndCheck();
            return false;
          } catch (AssertionError | CompletionException violation) {
            assertTrue(violation.toString().contains(finding), violation::toString);
            return true;
          }
        });
  }

  private static void loseResponses(double probability) {
    cluster.links.forEach(link -> link.responseLoss = probability);
  }
}
