package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cli.admin.AdminCommand;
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
import picocli.CommandLine;

/// Runs every command of `docs/operate/recovery.md`, section by section, after the disaster that it
/// is for. Only the ports are changed. A process has the name of its data directory, or of its
/// command.
@Timeout(400)
class RecoveryIT {
  static final String PAGE = "operate/recovery.md";

  private static final String ADMIN = "./meridian admin ";
  private static final List<Key> KEYS = List.of(Key.utf8("a"), Key.utf8("z"));
  private static final long START_SECONDS = 90;
  private static final long LOOK_MILLIS = 100;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Processes processes;
  private PageRunner runner;
  private int disksLost;

  @BeforeEach
  void createRunner() throws IOException {
    processes = new Processes(folder);
    runner = new PageRunner(folder, processes);
  }

  @AfterEach
  void stopProcesses() {
    processes.close();
  }

  @Test
  void thePageLeadsFromEachDisasterToAServingCluster() throws Exception {
    var page = new Page(PAGE);
    runner.save(
        "cluster.yaml",
        """
            cluster: shop
            nodes:
              - {id: 1, region: oregon, host: 127.0.0.1, port: 7101}
              - {id: 2, region: belgium, host: 127.0.0.1, port: 7102}
              - {id: 3, region: taiwan, host: 127.0.0.1, port: 7103}
            shards: {split: [m], replicas: 3}
            """);
    List<String> preparation = page.takeSection("Prepare");
    run(preparation.subList(0, preparation.size() - 1));
    write("in the backup");
    run(List.of(preparation.getLast()));

    write("after the backup");

    lose("n3");
    run(page.takeSection("A disk is lost"));
    awaitNodes("n3 .* retired", "n4 +taiwan .* up +3 ");

    lose("n2");
    run(page.takeSection("A machine is lost"));
    awaitNodes("n2 .* retired", "n5 +belgium .* up +3 ");
    assertValues("7105", "after the backup");

    lose("n3");
    processes.kill("n5");
    List<String> recovery = page.takeSection("A majority is lost");
    run(List.of(recovery.getLast())); // An empty server that starts too early waits.
    String plan = runner.output(recovery.get(0));
    assertTrue(plan.contains("To recover, add --apply --fence n4,n5"), plan);
    String report = runner.output(recovery.get(1).replace("n2,n3", "n4,n5"));
    assertTrue(report.contains("The cluster serves again"), report);
    assertValues("7101", "after the backup");
    processes.start("n5", "server", "--data", "n5");
    assertEquals(73, processes.exitCode("n5"));
    assertTrue(processes.said("n5").contains("n5 is fenced"));
    runner.output("./meridian offline unfence --data n5");
    run(List.of(recovery.get(2)));
    awaitNodes("n4 .* retired", "n5 .* retired", "n6 .* up +3 ", "n7 .* up +3 ");
    List<String> restoration = page.takeSection("Everything is lost");
    run(List.of(restoration.getLast()));
    assertValues("7400", "after the backup");

    for (String server : List.of("n1", "n2", "n3")) {
      lose(server);
    }
    run(restoration.subList(0, restoration.size() - 1));
    assertEquals(69, processes.exitCode("coordinator"));
    assertTrue(processes.said("coordinator").contains("belong to another cluster"));
    run(List.of(restoration.getLast()));
    assertValues("7400", "in the backup");

    write("in the new cluster");
    processes.start("n5", "server", "--data", "n5");
    processes.awaitSaid("n5", "belong to different clusters", START_SECONDS);
    assertValues("7101", "in the new cluster");
    assertFalse(admin("nodes").contains("n5"));
    page.skip("reset-password", "this cluster has no users; ServersComeAndGoTest runs it");
    page.skip("restore-stores", "no store is damaged; SetAsideStoresTest covers it");
    page.assertCovered();
  }

  /// Runs the commands. Without TLS and users, `admin` needs no files or variables, so it runs in
  /// this process.
  private void run(List<String> commands) throws Exception {
    for (String command : commands) {
      if (command.startsWith(ADMIN)) {
        runner.awaitStarted();
        admin(runner.onFreePorts(command.substring(ADMIN.length())).split(" +", -1));
      } else {
        runner.enter(command);
      }
    }
    runner.awaitStarted();
  }

  /// Retries an admin command until it succeeds. It is refused until the cluster has noticed that a
  /// server has failed or joined.
  private String admin(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    if (!all.contains("--at")) {
      all.addAll(List.of("--at", runner.onFreePorts("127.0.0.1:7101")));
    }
    long due = System.nanoTime() + START_SECONDS * 1_000_000_000L;
    while (true) {
      StringWriter said = new StringWriter();
      PrintWriter out = new PrintWriter(said, true);
      var command = new CommandLine(new AdminCommand()).setOut(out).setErr(out);
      if (command.execute(all.toArray(String[]::new)) == 0) {
        return said.toString();
      }
      assertTrue(System.nanoTime() - due < 0, () -> all + ": " + said);
      Thread.sleep(LOOK_MILLIS);
    }
  }

  private void awaitNodes(String... rows) throws Exception {
    Predicate<String> isReached =
        table -> Stream.of(rows).allMatch(row -> Pattern.compile(row).matcher(table).find());
    long due = System.nanoTime() + START_SECONDS * 1_000_000_000L;
    for (String table = admin("nodes"); !isReached.test(table); table = admin("nodes")) {
      assertTrue(System.nanoTime() - due < 0, table);
      Thread.sleep(LOOK_MILLIS);
    }
  }

  private void lose(String server) throws Exception {
    processes.kill(server);
    Files.move(folder.resolve(server), folder.resolve("lost" + ++disksLost));
  }

  /// Connects with a long timeout, since a process listens before its cluster has started.
  private Database connect(String port) throws IOException {
    return Meridian.connect(
        runner.onFreePorts("meridian://127.0.0.1:" + port),
        Options.defaults().withConnectTimeout(Duration.ofSeconds(START_SECONDS)));
  }

  private void write(String text) throws IOException {
    try (Database db = connect("7101")) {
      KEYS.forEach(key -> db.put(key, Value.utf8(text)));
    }
  }

  private void assertValues(String port, String text) throws IOException {
    try (Database db = connect(port)) {
      KEYS.forEach(key -> assertEquals(Optional.of(Value.utf8(text)), db.get(key)));
    }
  }
}
