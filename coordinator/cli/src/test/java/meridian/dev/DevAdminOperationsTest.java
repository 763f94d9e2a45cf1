package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.config.ClusterFile;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.program.Procedure;
import meridian.runtime.Cluster;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.Scrape;
import meridian.storage.Feature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Changes an in-process cluster with shell commands and `meridian admin`, and restarts it.
@Tag("slow")
class DevAdminOperationsTest {
  private static final Key KEY = Key.tuple("order", 7);

  private static String shell(DevCluster cluster, String command, String... arguments) {
    return new DevShellCommands(cluster).run(command, List.of(arguments)).line().orElseThrow();
  }

  private static String address(DevCluster cluster) {
    return cluster.members().getFirst().address().toString();
  }

  private static String admin(DevCluster cluster, int exitCode, String command) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    assertEquals(
        exitCode,
        new CommandLine(new AdminCommand())
            .setOut(out)
            .setErr(out)
            .execute((command + " --at " + address(cluster)).split(" ", -1)),
        said::toString);
    return said.toString();
  }

  private static void says(String wanted, String said) {
    assertTrue(said.contains(wanted), said);
  }

  @Test
  @Timeout(60)
  void serversFindADirectoryThatHasLeftAllItsMembers(@TempDir Path folder) throws Exception {
    var first = new Cluster.Member(new NodeId(1), new RegionId("oregon"), "127.0.0.1", 0);
    DevPlan plan =
        new DevPlan(
            ClusterFile.create("moves", List.of(first), 1, 1),
            folder,
            Optional.empty(),
            FastPathSettings.OFF);
    try (DevCluster cluster = DevCluster.start(plan, Throwable::printStackTrace)) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      shell(cluster, "\\add", "oregon");
      says("n2", shell(cluster, "\\move", "s0", "n1", "n2"));
      says("n3 has joined", shell(cluster, "\\add", "oregon"));
      says("n3", shell(cluster, "\\move", "s0", "n2", "n3"));
      says("done", admin(cluster, 0, "split s1 m"));
    }
  }

  private static DevPlan threeServers(Path folder) {
    List<Cluster.Member> members =
        LongStream.of(1, 2, 3)
            .mapToObj(
                id -> new Cluster.Member(new NodeId(id), new RegionId("oregon"), "127.0.0.1", 0))
            .toList();
    return new DevPlan(
        ClusterFile.create("changes", members, 1, 3),
        folder,
        Optional.empty(),
        FastPathSettings.OFF);
  }

  @Test
  @Timeout(120)
  void keysAndSettingsOutliveChangesAndARestart(@TempDir Path folder) throws Exception {
    DevPlan plan = threeServers(folder);
    try (DevCluster cluster = DevCluster.start(plan, Throwable::printStackTrace);
        Database db = Meridian.connect(address(cluster))) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      db.put(KEY, Value.number(1));
      db.procedures().create(Procedure.parse("before() { add \"a\" 1 }"));
      says("512MiB", admin(cluster, 0, "auto"));
      says("s1 gives s2", admin(cluster, 0, "split s1 m --dry-run"));
      says("is it misspelt", admin(cluster, ExitCode.USAGE, "policy eu/ --regions organ"));
      says("unknown setting", admin(cluster, ExitCode.USAGE, "settings leaders=1"));
      assertFalse(
          cluster.nodes().getFirst().server().features().isInUse(Feature.CONFIGURATIONS),
          "nothing has changed");

      admin(cluster, 0, "auto --balance off");
      says("done", admin(cluster, 0, "split s1 m"));
      says("s3 has its keys", shell(cluster, "\\split", "s1", "(\"order\", 5)"));
      says("n4 has joined", shell(cluster, "\\add", "oregon"));
      says("n4", shell(cluster, "\\move", "s2", "n1", "n4"));
      admin(cluster, 0, "merge s2 s3");
      admin(cluster, 0, "settings leaders.pin.s4=n4");
      says("1ms to 250ms", admin(cluster, ExitCode.USAGE, "settings clocks.bound=1s"));
      assertThrows(PermanentException.class, () -> db.get(KEY, ReadOptions.NOW));
      assertFalse(admin(cluster, 0, "settings clocks.bound=10ms").contains("changing"));
      says("clock bound", admin(cluster, ExitCode.USAGE, "policy a --commit leaderless"));
      assertEquals(2, db.add(KEY, 1));
      // The map and the procedures share the node's one client of the directory.
      db.procedures().create(Procedure.parse("after() { add \"a\" 1 }"));
    }
    try (DevCluster cluster = DevCluster.start(plan, Throwable::printStackTrace);
        Database db = Meridian.connect(address(cluster))) {
      while (!cluster.leader(new ShardId(4)).equals(Optional.of(new NodeId(4)))) {
        DevShellCommands.pauseFor(50);
      }
      assertEquals(Optional.of(Value.number(2)), db.get(KEY, ReadOptions.NOW));
      says("none", admin(cluster, 0, "settings clocks.bound=none"));
      assertThrows(PermanentException.class, () -> db.get(KEY, ReadOptions.NOW));
      says("\"s3\",\"none\"", admin(cluster, 0, "shards --format csv"));
      // The prefix is empty, so no shard splits.
      admin(cluster, 0, "policy  --commit leaderless --no-wait");
      says("leaderless", admin(cluster, 0, "policy"));
      says("leaderless policy", admin(cluster, ExitCode.USAGE, "settings clocks.bound=10ms"));
    }
  }

  @Test
  @Tag("extended")
  @Timeout(120)
  void statusAndMetricsSayWhyALeaderlessShardNeedsItsLeader(@TempDir Path folder) throws Exception {
    try (DevCluster cluster = DevCluster.start(threeServers(folder), Throwable::printStackTrace);
        Database db = Meridian.connect(address(cluster))) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      admin(cluster, 0, "policy  --commit leaderless --no-wait");
      awaitText("meridian_shard_leaderless{shard=\"1\"} 1", () -> metrics(cluster));
      String metric = "meridian_leaderless_off_shards{reason=\"contention\"} 1";
      assertFalse(metrics(cluster).contains(metric));

      for (int i = 0; i < 16; i++) {
        overtake(db, Key.utf8("busy" + i));
      }

      String status =
          cluster.members().stream()
              .map(one -> one.address().toString())
              .collect(Collectors.joining(",", "status --at ", ""));
      awaitText(metric, () -> metrics(cluster));
      awaitText("(leaderless off: contention)", () -> admin(cluster, 0, status));
      awaitText(
          "s1 has the leaderless policy, but needs its leader: contention",
          () -> admin(cluster, 0, status));
    }
  }

  @Test
  @Timeout(60)
  void aPolicyLeadsItsShardsInItsRegionAlsoAfterASplit(@TempDir Path folder) throws Exception {
    List<Cluster.Member> members =
        LongStream.of(1, 2, 3)
            .mapToObj(
                id -> new Cluster.Member(new NodeId(id), new RegionId("r" + id), "127.0.0.1", 0))
            .toList();
    var plan =
        new DevPlan(
            ClusterFile.create("regions", members, 1, 3),
            folder,
            Optional.empty(),
            FastPathSettings.OFF);
    try (DevCluster cluster = DevCluster.start(plan, Throwable::printStackTrace)) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      says("misspelt", admin(cluster, ExitCode.USAGE, "policy  --leader-region r4"));
      admin(cluster, 0, "policy  --regions r1,r2,r3 --survive region");
      admin(cluster, 0, "policy  --leader-region r3");
      String listed = admin(cluster, 0, "policy");
      assertTrue(listed.matches("(?s).*r1 r2 r3 +3 +region .* r3\\s*"), listed);
      admin(cluster, 0, "split s1 m");
      for (int shard = 1; shard <= 2; shard++) {
        while (!cluster.leader(new ShardId(shard)).equals(Optional.of(new NodeId(3)))) {
          DevShellCommands.pauseFor(50);
        }
      }
    }
  }

  private static void awaitText(String wanted, Supplier<String> source) {
    String said = source.get();
    for (int polls = 0; polls < 75 && !said.contains(wanted); polls++) {
      DevShellCommands.pauseFor(200);
      said = source.get();
    }
    says(wanted, said);
  }

  /// Writes a key while another transaction updates it.
  private static void overtake(Database db, Key key) {
    var isFirst = new AtomicBoolean(true);
    db.transact(
        tx -> {
          Value before = tx.get(key).orElse(Value.EMPTY);
          if (isFirst.getAndSet(false)) {
            CompletableFuture.runAsync(() -> db.put(key, before)).join();
          }
          tx.put(key, before);
          return before;
        });
  }

  private static String metrics(DevCluster cluster) {
    var text = new StringBuilder();
    for (HostedNode node : cluster.nodes()) {
      try (var scrape = new Scrape()) {
        node.telemetry().addTo(scrape);
        text.append(scrape.finish());
      }
    }
    return text.toString();
  }
}
