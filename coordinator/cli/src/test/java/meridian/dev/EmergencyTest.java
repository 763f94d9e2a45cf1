package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.control.PeriodicTask;
import meridian.directory.ChangeRefusedException;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.node.DiskSpaceLevel;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeView;
import meridian.server.host.PeriodicTaskRunner;
import meridian.server.http.HttpApi;
import meridian.server.monitor.TaskHealth;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.storage.Feature;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Operators' remedies and background tasks while a disk or a server has failed.
@Tag("slow")
@Timeout(90)
class EmergencyTest {
  @TempDir private Path folder;
  private final Vertx vertx = NodeServer.vertx(1);
  private Optional<HostedNode> running = Optional.empty();

  @AfterEach
  void stop() {
    running.ifPresent(HostedNode::crash);
    vertx.close().await();
  }

  private HostedNode restart(String settings) throws Exception {
    running.ifPresent(HostedNode::crash);
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
        cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
        node: 1
        data: data
        listen: 127.0.0.1:0
        """
                + settings);
    var config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    running = Optional.of(NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT));
    running.get().createCluster().await();
    return running.get();
  }

  private static String uri(HostedNode node) {
    return "meridian://127.0.0.1:" + node.server().port();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20);
    }
  }

  /// Waits until all replicas have joined their groups. A new replica must first hear from all
  /// others, so no server may stop earlier.
  private static void awaitFounded(DevCluster cluster) throws Exception {
    assertEquals(List.of(), cluster.awaitLeaders(30_000));
    for (HostedNode node : cluster.nodes()) {
      await(() -> node.server().features().isInUse(Feature.NEWEST_VERSION));
      await(
          () ->
              !node.view().replicas().isEmpty()
                  && node.view().replicas().stream().noneMatch(NodeView.Replica::isNewcomer));
    }
  }

  private static void sql(HostedNode node, String... statements) throws SQLException {
    try (var connection = DriverManager.getConnection("jdbc:" + uri(node));
        var statement = connection.createStatement()) {
      for (String text : statements) {
        statement.execute(text);
      }
    }
  }

  private static HttpResponse<String> http(int port, String method, String path) throws Exception {
    try (var client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void tablesFeedsAndUsersCanBeRemovedFromAFullDisk() throws Exception {
    HostedNode roomy = restart("");
    sql(
        roomy,
        "create table a(id int primary key, v int)",
        "create index av on a(v)",
        "create table b(id serial primary key, a int references a)",
        "insert into a values (1, 1), (2, 2)",
        "insert into b(a) values (1)");
    var feed = new ChangeFeed("f", KeyRange.ALL, Timestamp.ZERO, 60_000);
    roomy.map().feedAdmin().create(feed);

    HostedNode full = restart("tuning: {disk-headroom: 100000GiB}");
    await(() -> full.disk().orElseThrow().room() != DiskSpaceLevel.ENOUGH);
    String refusal =
        assertThrows(SQLException.class, () -> sql(full, "insert into a values (3, 3)"))
            .getMessage();
    assertTrue(refusal.contains("is full"), refusal);

    sql(
        full,
        "delete from a where id = 2",
        "drop index av",
        "truncate b",
        "drop table b",
        "drop table a");
    try (Database db = Meridian.connect(uri(full))) {
      db.withReservedKeys()
          .put(SqlKeyLayout.successor(1), Value.utf8("1 2")); // as TRUNCATE of a large table does
    }
    full.map().feedAdmin().drop(feed);
    full.addUser("root", "first-secret", true, List.of());
    full.addUser("app", "other-secret", false, List.of());
    assertEquals(
        Optional.empty(),
        full.directory().store().change(users -> users.without("app")).find("app"));
  }

  @Test
  void aServerThatMissedTheFirstUserAdmitsNoChange() throws Exception {
    DevPlan plan =
        CommandLine.populateCommand(new DevOptions(), "--no-delay", "--data", folder.toString())
            .plan(true);
    var late = new NodeId(3);
    try (var cluster = DevCluster.start(plan, _ -> {})) {
      awaitFounded(cluster);
      cluster.kill(late);
      cluster.nodes().getFirst().addUser("root", "first-secret", true, List.of());
      cluster.restart(late);
      HostedNode node = cluster.node(late).orElseThrow();
      var login = node.directory().logins().caller(Optional.empty(), Optional.empty(), "here");
      assertTrue(login.map(false).otherwise(true).await(), "an anonymous login is refused");
      var response = http(node.server().port(), "POST", "/leaders/s1?pin=n3");
      assertTrue(response.headers().firstValue("www-authenticate").isPresent(), response.body());
    }
  }

  @Test
  void aServerThatMissedTheFirstUserAdmitsNothingWhileItIsCutOff() throws Exception {
    DevPlan plan =
        CommandLine.populateCommand(
                new DevOptions(), "--no-delay", "--shards", "1", "--data", folder.toString())
            .plan(true);
    var late = new NodeId(3);
    try (var cluster = DevCluster.start(plan, _ -> {})) {
      awaitFounded(cluster);
      Path permit =
          cluster.node(late).orElseThrow().config().data().orElseThrow().resolve("ALLOW_REBUILD");
      Files.createFile(permit); // Left over from an earlier recovery.
      cluster.kill(late);
      cluster.nodes().getFirst().addUser("root", "first-secret", true, List.of());
      cluster.kill(new NodeId(1));
      cluster.kill(new NodeId(2));
      cluster.restart(late);
      HostedNode node = cluster.node(late).orElseThrow();

      var order = http(node.server().port(), "POST", "/map/members?shard=s1&present=0&members=n3");
      var brief = Options.defaults().withConnectTimeout(Duration.ofSeconds(1));
      assertThrows(MeridianException.class, () -> Meridian.connect(uri(node), brief).close());
      assertTrue(
          order.body().contains("start the other servers"), order.statusCode() + order.body());

      int port = node.server().port();
      assertEquals(200, http(port, "POST", "/map/rebuild?shard=s0&dry=true").statusCode());
      String refusal = http(port, "POST", "/map/rebuild?shard=s0").body();
      assertTrue(refusal.contains("create the file ALLOW_REBUILD"), refusal);
      Files.createFile(permit);
      assertEquals(200, http(port, "POST", "/map/rebuild?shard=s0").statusCode());
    }
  }

  @Test
  void aRemovedUserLosesItsLockOnAFullDisk() throws Exception {
    HostedNode roomy = restart("");
    roomy.addUser("root", "first-secret", true, List.of());
    roomy.addUser("app", "other-secret", true, List.of());
    Key lock = Key.utf8("leader");
    try (Database app = Meridian.connect(uri(roomy).replace("//", "//app:other-secret@"))) {
      var _ = app.lock(lock, app.leases().grant(Duration.ofHours(1)));
    }

    HostedNode full = restart("tuning: {disk-headroom: 100000GiB}");
    await(() -> full.disk().orElseThrow().room() != DiskSpaceLevel.ENOUGH);
    Database data = full.server().reaper();
    assertTrue(data.get(lock).isPresent());
    full.directory().store().change(users -> users.without("app"));
    assertTimeoutPreemptively(Duration.ofSeconds(15), () -> await(() -> data.get(lock).isEmpty()));
  }

  @Test
  void anUnavailableShardDoesNotStopTheRevocationOfOtherLocks() throws Exception {
    DevPlan plan =
        CommandLine.populateCommand(
                new DevOptions(), "--no-delay", "--replicas", "1", "--data", folder.toString())
            .plan(true);
    try (var cluster = DevCluster.start(plan, _ -> {})) {
      awaitFounded(cluster);
      HostedNode node = cluster.node(cluster.leader(ShardId.DIRECTORY).orElseThrow()).orElseThrow();
      ShardMap map = node.map().map().shardMap();
      ShardMap.Shard kept = map.owner(LeaseSpace.ROOT);
      ShardMap.Shard lost =
          map.shards().stream()
              .skip(1)
              .filter(
                  shard ->
                      !shard.replicas().equals(kept.replicas())
                          && !shard.replicas().contains(node.server().self()))
              .findFirst()
              .orElseThrow();
      node.addUser("root", "first-secret", true, List.of());
      // Leases are checked in the order of their owners.
      for (String user : List.of("ann", "bob")) {
        node.addUser(user, "other-secret", true, List.of());
        try (Database db =
            Meridian.connect(uri(node).replace("//", "//" + user + ":other-secret@"))) {
          var _ =
              db.lock(
                  (user.equals("ann") ? lost : kept).range().start(),
                  db.leases().grant(Duration.ofHours(1)));
        }
      }
      Database data = node.server().reaper();
      assertTrue(data.get(kept.range().start()).isPresent());
      cluster.kill(lost.replicas().getFirst());
      node.directory().store().change(users -> users.without("ann").without("bob"));
      await(() -> data.get(kept.range().start()).isEmpty());

      cluster.restart(lost.replicas().getFirst());
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      await(() -> data.get(lost.range().start()).isEmpty());
    }
  }

  @Test
  void aTaskThatKeepsFailingShowsInTheStatusAndTheMetrics() throws Exception {
    HostedNode node = restart("");
    int port = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
    TaskHealth tasks = node.map().tasks();
    tasks.failed("sweep", "first", 0);
    tasks.failed("sweep", "second", TimeUnit.SECONDS.toNanos(59));
    assertEquals(List.of(), node.failingTasks());
    tasks.succeeded("sweep");

    tasks.failed("sweep", "first", System.nanoTime() - TimeUnit.SECONDS.toNanos(60));
    var isBroken = new AtomicBoolean(true);
    PeriodicTask.Work work =
        () -> {
          if (isBroken.get()) {
            throw ChangeRefusedException.temporary("no broom");
          }
        };
    try (var threads =
        new PeriodicTaskRunner(
            List.of(new PeriodicTask("sweep", Duration.ofMillis(10), work)), tasks)) {
      threads.start();
      await(
          () ->
              http(port, "GET", "/status")
                  .body()
                  .matches("(?s).*task sweep of n1 has been failing for \\d+ s: no broom.*"));
      assertTrue(http(port, "GET", "/metrics").body().contains("meridian_tasks_failing 1"));
      isBroken.set(false);
      await(() -> node.failingTasks().isEmpty());
    }
  }

  @Test
  void theReadsOfTheLeaseReaperAreNoHotKeys() throws Exception {
    HostedNode node = restart("");
    try (Database client = Meridian.connect(uri(node))) {
      for (int i = 0; i < 300; i++) {
        var _ = client.get(Key.utf8("of-client"));
      }
    }
    for (int i = 0; i < 300; i++) {
      var _ = node.server().reaper().get(Key.utf8("of-reaper"));
    }
    String stats = http(node.server().port(), "GET", "/stats").body();
    assertTrue(stats.contains("of-client") && !stats.contains("of-reaper"), stats);
  }
}
