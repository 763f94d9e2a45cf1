package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.checker.Level;
import meridian.checker.Report;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Grows a cluster under load from one server and one shard to six servers in three regions, while
/// its shards split and spread. It then loses a region permanently, retires its first server, and
/// merges emptied shards. Finally it loses a majority and is rebuilt.
@Timeout(480)
@Tag("extended")
class GrowingClusterIT {
  /// The region of each server. The last server joins after a region is lost.
  private static final List<String> REGIONS =
      List.of("oregon", "belgium", "taiwan", "oregon", "belgium", "taiwan", "taiwan");

  private static final int LETTERS = 26;

  /// A value so large that one per letter does not fit into three shards of 1 MiB, wherever they
  /// are split.
  private static final Value LARGE = Value.of(new byte[140_000]);

  private static final int BEGIN_WITH = 6;
  private static final long LOOK_MILLIS = 300;
  private static final int REFUSED = 64;
  private static final int COMMITS_LEAST = 200;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void serversComeAndGoWhileClientsWork() throws Exception {
    List<Integer> ports = Processes.freePorts(2 * REGIONS.size());
    try (Processes processes = new Processes(folder);
        Clients clients = new Clients(folder)) {
      begin(processes, ports);
      processes.createCluster("n1", address(ports, 1));
      for (int node = 2; node <= BEGIN_WITH; node++) {
        join(processes, ports, node);
      }
      clients.open(address(ports, 1));
      String staying = address(ports, 2) + "," + address(ports, 4) + "," + address(ports, 5);
      clients.start(staying, 1);
      clients.start(staying, 2);
      String at = address(ports, REGIONS.size() + 2);

      admin(at, "auto", "--split", "1MiB", "--merge-after", "1s");
      withDatabase(staying, db -> load().forEach(key -> db.put(key, LARGE)));
      admin(at, "policy", "", "--replicas", "3", "--survive", "region");
      awaitShards(
          at,
          shards ->
              shards.size() >= 4
                  && shards.stream()
                          .flatMap(shard -> shard.getJsonArray("members").stream())
                          .distinct()
                          .count()
                      == BEGIN_WITH);
      admin(at, "auto", "--balance", "off");
      clients.goOn();
      String why = refusal(at, "retire", "n1");
      assertTrue(why.contains("drain it first"), why);

      processes.kill("n3");
      processes.kill("n6");
      clients.goOn();
      join(processes, ports, 7);
      for (String lost : List.of("n3", "n6")) {
        admin(at, "replace", lost, "n7");
        admin(at, "retire", lost);
      }
      clients.goOn();

      admin(at, "drain", "n1");
      admin(at, "retire", "n1");
      assertEquals(73, processes.exitCode("n1"));
      assertTrue(processes.said("n1").contains("n1 is retired"));
      clients.goOn();

      withDatabase(
          staying,
          db ->
              load()
                  .forEach(
                      key -> {
                        assertEquals(Optional.of(LARGE), db.get(key));
                        db.delete(key);
                      }));
      String merged = awaitShards(at, shards -> shards.size() == 1).getFirst().getString("shard");
      clients.goOn();

      clients.finish(staying);
      System.out.println(
          "committed %d, aborted %d, unknown %d"
              .formatted(clients.committed.get(), clients.aborted.get(), clients.unknown.get()));
      assertTrue(clients.committed.get() >= COMMITS_LEAST, "only so many commits");
      assertEquals(0, clients.aborted.get(), "operations that failed for good");
      Report report = clients.check();
      assertTrue(
          report.holds(Level.STRICT_SERIALIZABLE), () -> report.explain(Level.STRICT_SERIALIZABLE));

      String last = address(ports, 7);
      withDatabase(
          last,
          db -> {
            db.put(Key.utf8("kept"), LARGE);
            db.read(ReadOptions.SESSION, tx -> tx.get(Key.utf8("kept")));
          });
      for (String lost : List.of("n2", "n4", "n5")) {
        processes.kill(lost);
      }
      rebuild(last, merged);
      withDatabase(
          last,
          db -> {
            db.put(Key.utf8("new"), LARGE);
            assertEquals(Optional.of(LARGE), db.get(Key.utf8("kept")));
          });
    }
  }

  private static void rebuild(String at, String shard) throws InterruptedException {
    while (!refusal(at, "rebuild", "s0").contains("add --force-data-loss")) {
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS); // until the failures are detected
    }
    admin(at, "rebuild", "s0", "--force-data-loss");
    admin(at, "rebuild", shard, "--force-data-loss");
  }

  /// Keys between those of the clients.
  private static List<Key> load() {
    return IntStream.range(0, LETTERS).mapToObj(i -> Key.utf8((char) ('a' + i) + "-load")).toList();
  }

  private static void withDatabase(String endpoints, Consumer<Database> work) {
    try (Database db = Meridian.connect(endpoints)) {
      work.accept(db);
    }
  }

  /// Waits until the shards with user keys satisfy `wanted`.
  private static List<JsonObject> awaitShards(String at, Predicate<List<JsonObject>> wanted)
      throws InterruptedException {
    // Consecutive merges pause for two minutes at a time, for garbage collection (rule H14).
    long due = System.nanoTime() + TimeUnit.MINUTES.toNanos(6);
    while (true) {
      List<JsonObject> shards =
          new JsonArray(admin(at, "shards", "--format", "json"))
              .stream()
                  .map(JsonObject.class::cast)
                  .filter(shard -> !List.of("none", "directory").contains(shard.getString("keys")))
                  .toList();
      if (wanted.test(shards)) {
        return shards;
      }
      assertTrue(System.nanoTime() < due, () -> shards + "\n" + admin(at, "events"));
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  private static String address(List<Integer> ports, int number) {
    return "127.0.0.1:" + ports.get(number - 1);
  }

  private void begin(Processes processes, List<Integer> ports) throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        cluster: growing
        nodes:
          - {id: 1, region: %s, host: 127.0.0.1, port: %d}
        shards: {count: 1, replicas: 1}
        """
            .formatted(REGIONS.getFirst(), ports.getFirst()));
    // A shard's size counts only flushed data, so flush often.
    Files.writeString(folder.resolve("server.yaml"), "tuning: {flush-after: 1s}\n");
    server(processes, ports, 1, "--cluster", "cluster.yaml", "--node", "1");
  }

  private static void join(Processes processes, List<Integer> ports, int node) throws Exception {
    server(
        processes,
        ports,
        node,
        "--join",
        address(ports, node == 2 ? 1 : 2),
        "--region",
        REGIONS.get(node - 1),
        "--listen",
        address(ports, node));
  }

  private static void server(
      Processes processes, List<Integer> ports, int node, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("server", "--data", "data-" + node));
    all.addAll(List.of("--config", "server.yaml"));
    all.addAll(List.of("--health", address(ports, REGIONS.size() + node)));
    all.addAll(List.of(arguments));
    String name = "n" + node;
    processes.start(name, all.toArray(String[]::new));
    processes.awaitSaid(name, "listens on");
  }

  /// Runs an admin command that must succeed, and returns its output.
  private static String admin(String at, String... arguments) {
    return run(0, at, arguments);
  }

  private static String refusal(String at, String... arguments) {
    return run(REFUSED, at, arguments);
  }

  private static String run(int exitCode, String at, String... arguments) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--at", at)).toArray(String[]::new);
    assertEquals(
        exitCode,
        new CommandLine(new AdminCommand()).setOut(out).setErr(out).execute(all),
        said::toString);
    return said.toString();
  }
}
