package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import meridian.admin.HexKeys;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.config.ClusterFile;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.runtime.Cluster;
import meridian.state.ShardState;
import meridian.storage.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests `admin verify`, `admin upgrade` and `admin debug-bundle` on one cluster with accumulating
/// faults.
@Tag("slow")
class DiagnosticCommandsTest {
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final int KEYS = 6_000;

  @TempDir private Path folder;
  private DevCluster cluster;

  @BeforeEach
  void start() throws Exception {
    List<Cluster.Member> members =
        Stream.of(new NodeId(1), N2, N3)
            .map(id -> new Cluster.Member(id, new RegionId("oregon"), "127.0.0.1", 0))
            .toList();
    var plan =
        new DevPlan(
            ClusterFile.create("verify", members, 1, 3),
            folder,
            Optional.empty(),
            FastPathSettings.always(0));
    cluster = DevCluster.start(plan, _ -> {});
    assertEquals(List.of(), cluster.awaitLeaders(30_000));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  @Timeout(180)
  void theyReportWhatIsWrongAndNothingElse() throws Exception {
    try (Database db = Meridian.connect(Banner.endpoints(cluster))) {
      db.transact(
          tx -> {
            IntStream.range(0, KEYS).forEach(i -> tx.put(key(i), Value.number(i)));
            return true;
          });
      replicasMatchDuringWritesAndASplit(db);
    }
    cluster.kill(N3);
    aDeadServerIsReported();
    plantedDifferencesAreNamed();
  }

  private void replicasMatchDuringWritesAndASplit(Database db) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var split = threads.submit(() -> admin(0, "split", "s1", "m"));
      var verifying =
          threads.submit(
              () -> {
                do {
                  admin(0, "verify");
                } while (!split.isDone());
              });
      for (int i = 0; !verifying.isDone(); i++) {
        db.put(key(i % KEYS), Value.number(-i));
        db.put(Key.utf8("x" + i), Value.number(i), Duration.ofSeconds(1));
        if (i % 50 == 0) {
          db.deleteRange(KeyRange.prefix(Key.utf8("x1")));
        }
      }
      split.get();
      verifying.get();
    }
  }

  private void aDeadServerIsReported() throws Exception {
    String table = admin(ExitCode.UNAVAILABLE, "verify");
    assertTrue(table.contains("n3: no response") && !table.contains("matches"), table);
    String status = admin(0, "upgrade", "status");
    assertTrue(
        status.matches("(?s).*n2 +oregon +up .*n3 +oregon +down +after 0.5.0.*nothing to finish.*"),
        status);
    assertEquals("the upgrade is finished", admin(0, "upgrade", "finish").strip());
    String bundle = folder.resolve("debug.zip").toString();
    admin(ExitCode.FAILED, "debug-bundle", bundle);
    admin(ExitCode.CANNOT_CREATE, "debug-bundle", bundle);
    try (var zip = new ZipFile(bundle)) {
      assertNotNull(zip.getEntry("n2/threads.txt"));
      assertNotNull(zip.getEntry("missing.txt"));
    }
  }

  private void plantedDifferencesAreNamed() throws Exception {
    plant(key(1_500), Optional.empty());
    plant(key(3_000), Optional.of(Value.utf8("changed")));
    plant(key(KEYS), Optional.of(Value.utf8("extra")));
    JsonObject shard =
        new JsonArray(admin(ExitCode.FAILED, "verify", "--format", "json")).getJsonObject(1);
    assertEquals(
        List.of(key(1_500), key(3_000), key(KEYS)),
        shard.getJsonArray("differences").stream()
            .map(one -> HexKeys.parse(((JsonObject) one).getString("key")))
            .toList());
    assertEquals(KEYS + 1, shard.getInteger("keys"));
    String table = admin(ExitCode.FAILED, "verify", "--max-differences", "1");
    assertTrue(
        table.matches("(?s).*k11500 .n1=[0-9a-f]+, n2=absent.*more keys differ.*s2.*"), table);
  }

  /// Writes directly to one replica's state, bypassing the log.
  private void plant(Key key, Optional<Value> value) throws Exception {
    cluster
        .node(N2)
        .orElseThrow()
        .inspections()
        .read(
            new ShardId(1),
            replica -> {
              ShardState state = replica.shardState();
              state.versions().put(key, new Version(state.ctsMax(), state.slot(), value));
              return true;
            });
  }

  private static Key key(int number) {
    return Key.utf8("k" + (10_000 + number));
  }

  private String admin(int exitCode, String... words) {
    var out = new StringWriter();
    var err = new StringWriter();
    String at = "--at=" + cluster.members().getFirst().address();
    int code =
        new CommandLine(new AdminCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(Stream.concat(Stream.of(words), Stream.of(at)).toArray(String[]::new));
    assertEquals(exitCode, code, () -> out + "" + err);
    return out.toString();
  }
}
