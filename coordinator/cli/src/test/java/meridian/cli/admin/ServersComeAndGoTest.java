package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.HistoryRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.backup.BackupException;
import meridian.backup.EpochCheck;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.config.BadConfig;
import meridian.config.ConfigSources;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryState;
import meridian.entry.Configuration;
import meridian.exit.ExitCode;
import meridian.identity.Gatekeeper;
import meridian.identity.GatekeeperState;
import meridian.identity.NodeIdentity;
import meridian.identity.NodeRejectedException;
import meridian.identity.Roster;
import meridian.jdbc.MeridianDriver;
import meridian.model.ClusterEpoch;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Value;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.paxos.PaxosMessage;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.ClusterJoin;
import meridian.server.NodeStarter;
import meridian.server.host.ControlPlaneService;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeView;
import meridian.server.http.HealthRoutes;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.TextFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests servers that lose disks, join and return, with real data directories and sockets. Each
/// server is named after its data directory.
@Timeout(120)
@Tag("slow")
class ServersComeAndGoTest {
  private static final Key KEY = Key.utf8("h");
  private static final NodeId N3 = new NodeId(3);

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(2);
  private final Wan wan = new Wan();
  private final Map<String, HostedNode> running = new TreeMap<>();
  private final BlockingQueue<Throwable> stops = new LinkedBlockingQueue<>();
  private final List<Integer> ports = new ArrayList<>();

  @BeforeEach
  void choosePorts() throws IOException {
    ports.addAll(FreePorts.take(5));
  }

  @AfterEach
  void stopAll() {
    running.values().forEach(HostedNode::crash);
    vertx.close().await();
  }

  private String address(int machine) {
    return "127.0.0.1:" + ports.get(machine - 1);
  }

  private void writeClusterFile(int size) throws IOException {
    StringBuilder file = new StringBuilder("cluster: shop\nnodes:\n");
    for (int id = 1; id <= size; id++) {
      file.append(
          "  - {id: %1$d, region: r%1$d, host: 127.0.0.1, port: %2$d}\n"
              .formatted(id, ports.get(id - 1)));
    }
    Files.writeString(
        folder.resolve("cluster.yaml"), file + "shards: {count: 1, replicas: " + size + "}");
  }

  private void found(int size) throws Exception {
    writeClusterFile(size);
    for (int id = 1; id <= size; id++) {
      founder(id);
    }
    node("n1").createCluster().await();
    put("old");
    await(
        () ->
            running.values().stream()
                .flatMap(node -> node.view().replicas().stream())
                .allMatch(replica -> replica.applied() > 0));
  }

  private HostedNode founder(int id) throws Exception {
    return start("n" + id, "cluster: cluster.yaml, node: " + id);
  }

  private String joining(int machine) {
    return "join: '%s', region: r3, listen: '%s'".formatted(address(1), address(machine));
  }

  private ConfigSources told(String name, String settings) throws IOException {
    Path file =
        Files.writeString(folder.resolve("node.yaml"), "{data: %s, %s}".formatted(name, settings));
    return new ConfigSources(Optional.of(file), Map.of(), Map.of());
  }

  private HostedNode start(String name, String settings) throws Exception {
    ConfigSources told = told(name, settings);
    ClusterJoin.joinIfConfigured(told);
    NodeConfig config = NodeConfig.server(told);
    HostedNode node = NodeStarter.start(vertx, config, wan, List.of(), stops::add);
    running.put(name, node);
    node.join(config.cluster().cluster());
    return node;
  }

  private HostedNode node(String name) {
    return Optional.ofNullable(running.get(name)).orElseThrow();
  }

  private void stop(String... names) {
    for (String name : names) {
      node(name).crash();
      running.remove(name);
    }
  }

  private void loseDisk(String name) throws IOException {
    stop(name);
    Files.move(folder.resolve(name), folder.resolve(name + "-lost"));
  }

  private void put(String value) {
    try (Database db = Meridian.connect("meridian://" + address(1))) {
      db.put(KEY, Value.utf8(value));
    }
  }

  private void assertValue(int machine, String value) {
    try (Database db = Meridian.connect("meridian://" + address(machine))) {
      assertEquals(Optional.of(Value.utf8(value)), db.get(KEY));
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(10);
    }
  }

  private void assertDismissed(String name, NodeRejectedException.Reason reason)
      throws InterruptedException {
    assertEquals(reason, assertInstanceOf(NodeRejectedException.class, stops.take()).reason());
    stop(name);
  }

  private long cluster(String name) {
    return node(name).server().features().greeting().identity().roster().cluster();
  }

  @Test
  void anEmptyDiskNeverVotesInASplitShardAndTheMachineReturnsWithReplaces() throws Exception {
    found(3);
    ControlPlaneService keeper = node("n1").map();
    keeper.use(Feature.MIGRATIONS);
    keeper.cut("a test", map -> keeper.splitPlanner(map).split(new ShardId(1), Key.utf8("g")));
    await(() -> node("n2").map().map().cuts().migrations().count() == 1);
    stop("n2");
    put("new");
    loseDisk("n3");
    stop("n1");

    founder(3);
    stop("n3");
    founder(2);
    for (int start = 0; start < 2; start++) {
      HostedNode empty = founder(3);
      assertDismissed("n3", NodeRejectedException.Reason.EMPTY_DISK);
      assertTrue(empty.view().replicas().stream().allMatch(NodeView.Replica::isNewcomer));
    }
    founder(1);
    assertValue(2, "new");

    String same = joining(3) + ", replaces: n3";
    assertEquals(new NodeId(4), start("n3", same).server().self());
    stop("n3");
    assertEquals(new NodeId(4), start("n3", same).server().self());
    await(() -> isRetired(N3));
    stop("n1");
    assertValue(3, "new");

    start("n3-lost", "cluster: cluster.yaml, node: 3, listen: '%s'".formatted(address(5)));
    assertDismissed("n3-lost", NodeRejectedException.Reason.RETIRED);
  }

  private boolean isRetired(NodeId id) {
    return node("n2").map().map().node(id).orElseThrow().state() == ClusterMap.State.RETIRED;
  }

  /// The first answer is lost, so the new server asks twice.
  @Test
  void aDeadServerIsReplacedAfterTheOthersHaveRestarted() throws Exception {
    found(3);
    stop("n3", "n2", "n1");
    founder(1);
    founder(2);
    assertEquals(Optional.empty(), node("n1").server().enableRefusal(Feature.USERS).await());
    put("new");
    String settings = joining(4) + ", replaces: n3";
    JoinRecord.prepare(folder.resolve("n4"));
    String beforeAnswer = Files.readString(folder.resolve("n4/JOINED"));
    ClusterJoin.joinIfConfigured(told("n4", settings));
    Files.writeString(folder.resolve("n4/JOINED"), beforeAnswer);
    assertEquals(new NodeId(4), start("n4", settings).server().self());
    await(() -> isRetired(N3));
    assertEquals(2, node("n2").map().map().replicasOf(new NodeId(4)));
  }

  @Test
  void oneOfSeveralFoundersMustBeNamedToBeReplacedThroughAnotherAddress() throws Exception {
    found(3);
    String founder = "cluster: cluster.yaml, node: 1, join: '%s'".formatted(address(4));
    assertFalse(ClusterJoin.isDue(told("new", founder + ", replaces: auto")));
    assertTrue(ClusterJoin.isDue(told("new", founder + ", replaces: n1")));
  }

  /// I3: with only one server in the cluster file, no peer can stop an empty disk from creating a
  /// new cluster. The old server keeps running, since moving its replicas takes seconds.
  @Test
  void anEmptySoleFounderAsksAJoinedServerToReplaceIt() throws Exception {
    found(1);
    String founder = "cluster: cluster.yaml, node: 1, replaces: auto";
    String same = "cluster: cluster.yaml, node: 1, replaces: n1, join: '%s'".formatted(address(2));
    assertFalse(ClusterJoin.isDue(told("new", founder)));
    assertFalse(ClusterJoin.isDue(told("new", founder + ", join: '%s'".formatted(address(1)))));
    assertFalse(ClusterJoin.isDue(told("n1", same)));

    String empty = same + ", listen: '%s'".formatted(address(3));
    assertThrows(IOException.class, () -> start("new", empty));
    start("n2", joining(2));
    await(() -> node("n2").map().isUp(new NodeId(1)));
    String refusal = assertThrows(IOException.class, () -> start("new", empty)).toString();
    assertTrue(refusal.contains("n1 is running: stop it first"), refusal);
  }

  /// I7: it listens elsewhere, so that no server dials it, as if its number were retired.
  @Test
  void anEmptyFounderFindsItsClusterThroughJoin() throws Exception {
    found(1);
    start("n2", joining(2));
    await(() -> node("n2").server().features().isInUse(Feature.CONFIGURATIONS));
    loseDisk("n1");
    start(
        "n1",
        "cluster: cluster.yaml, node: 1, replaces: auto, join: '%s', listen: '%s'"
            .formatted(address(2), address(3)));
    assertDismissed("n1", NodeRejectedException.Reason.EMPTY_DISK);
  }

  @Test
  @Tag("extended")
  void aProbeFencesAnOldServer() throws Exception {
    found(3);
    stop("n2", "n3");
    run(new AdminCommand(), "recover --apply --fence n2,n3");
    start("n4", joining(4));
    assertValue(4, "old");
    stop("n1");
    founder(2);
    assertDismissed("n2", NodeRejectedException.Reason.FENCED);
  }

  @Test
  void aRecoveredShardKeepsTheCountThatItsOperatorHasConfirmed() throws Exception {
    found(3);
    stop("n2", "n3");
    run(new AdminCommand(), "recover --apply --fence n2,n3");
    run(new AdminCommand(), "replicas s1 1");
    ClusterMap map = node("n1").map().map();
    assertTrue(RecoveryState.wantedReplicas(map, new ShardId(1)) <= 1);
    assertEquals(3, RecoveryState.wantedReplicas(map, ShardId.DIRECTORY));
  }

  /// n2 has the directory's only replica, and n1 keeps its address.
  @Test
  void serversThatMoveAtOnceDialEachOtherThroughAThird() throws Exception {
    found(1);
    start("n2", joining(2));
    start("n3", joining(3));
    await(
        () -> node("n2").map().map().node(N3).isPresent() && node("n3").map().isUp(new NodeId(2)));
    run(new AdminCommand(), "move s0 n1 n2");
    stop("n2", "n3");
    start("n3", joining(5));
    start("n2", joining(4));
    await(
        () ->
            node("n3").map().map().node(N3).orElseThrow().address().toString().equals(address(5)));
  }

  @Test
  void emptyDisksDoNotBecomeANewClusterWithoutInit() throws Exception {
    found(3);
    node("n1").addUser("ada", "first-secret", true, List.of());
    String once = "--once " + folder.resolve("created");
    assertEquals("the cluster exists, and has users", run(new InitClusterCommand(), once).strip());
    for (int id = 1; id <= 3; id++) {
      loseDisk("n" + id);
    }
    for (int id = 1; id <= 3; id++) {
      founder(id);
    }
    assertTrue(run(new InitClusterCommand(), once).contains("was created earlier"));
    String late = "--until " + Instant.now().minusSeconds(1);
    assertTrue(run(new InitClusterCommand(), late).contains("no cluster is created after"));
    for (HostedNode node : running.values()) {
      await(
          () -> HealthRoutes.report(node).toString().contains("new cluster with `meridian init`"));
      assertFalse(HealthRoutes.report(node).healthy());
    }
    Options brief = Options.defaults().withTimeout(Duration.ofSeconds(1));
    assertThrows(
        MeridianException.class,
        () -> {
          try (Database db = Meridian.connect("meridian://" + address(1), brief)) {
            db.put(KEY, Value.utf8("new"));
          }
        });

    assertEquals(0, new CommandLine(new InitClusterCommand()).execute("--at", address(1)));
    put("new");
  }

  @Test
  void initWaitsUntilAFurtherServerHasAskedToJoin() throws Exception {
    found(1);
    loseDisk("n1");
    start("n1", "cluster: cluster.yaml, node: 1, require-init: true");
    String awaited = "--await-empty " + address(2);
    String refusal = run(new InitClusterCommand(), awaited + " --timeout 1ms");
    assertTrue(refusal.contains(address(2) + " has not asked to join"), refusal);
    assertThrows(IOException.class, () -> start("n2", joining(2)));
    assertEquals("the cluster is created", run(new InitClusterCommand(), awaited).strip());
  }

  /// The rosters are those of a creation that has stopped after it confirmed the disks.
  @Test
  void aDiskThatIsLostBeforeTheShardsHaveStartedKeepsItsNumber() throws Exception {
    writeClusterFile(3);
    var roster =
        new Roster(
            7,
            new TreeMap<>(
                Map.of(
                    new NodeId(1),
                    new Roster.Disk(1, true, 11),
                    new NodeId(2),
                    new Roster.Disk(1, true, 13),
                    N3,
                    new Roster.Disk(1, true, 15))));
    String settings = "cluster: cluster.yaml, node: ";
    for (int id = 1; id <= 2; id++) {
      DataDirectory.writeFile(
          folder.resolve("n" + id),
          "ROSTER",
          new GatekeeperState(new NodeIdentity(9 + 2L * id, 0, true, roster)).encode());
      start("n" + id, settings + id);
    }
    String replacing = settings + "3, replaces: auto, join: '%s'".formatted(address(1));
    start("n3", replacing);
    assertDismissed("n3", NodeRejectedException.Reason.EMPTY_DISK);
    ConfigSources told = told("n3", replacing);
    ClusterJoin.replaceFounder(told, NodeConfig.server(told));
    assertEquals(N3, start("n3", replacing).server().self());
    put("new");
    assertValue(3, "new");
  }

  @Test
  void initWaitsForAJoinAddress() throws Exception {
    found(1);
    loseDisk("n1");
    start("n1", "cluster: cluster.yaml, node: 1, replaces: auto, join: '%s'".formatted(address(2)));
    String refusal = run(new InitClusterCommand(), "--timeout 1ms");
    assertTrue(refusal.contains(address(2) + " does not answer"), refusal);
    assertEquals(
        "the cluster is created", run(new InitClusterCommand(), "--ignore-unreachable").strip());
  }

  @Test
  @Tag("extended")
  void separatelyRecoveredServersRefuseClientsUntilOneStops() throws Exception {
    found(3);
    stop("n2", "n3");
    run(new AdminCommand(), "recover --apply --fence n2,n3");
    put("new");
    stop("n1");
    founder(2);
    Files.createFile(folder.resolve("n2/ALLOW_REBUILD"));
    assertEquals(
        0,
        new CommandLine(new AdminCommand())
            .execute("recover", "--apply", "--fence", "n1,n3", "--at", address(2)));
    founder(1);
    await(
        () ->
            running.values().stream()
                .allMatch(node -> node.server().features().conflict().isPresent()));
    try (Database db = Meridian.connect("meridian://" + address(2))) {
      var refusal =
          assertThrows(
              MeridianException.class, () -> db.withTimeout(Duration.ofSeconds(1)).get(KEY));
      assertTrue(refusal.getMessage().contains("recovered separately"), refusal::getMessage);
    }
    stop("n2");
    assertValue(1, "new");
  }

  @Test
  @Tag("extended")
  void aRecoveryFencesOnlyTheServersThatItNames() throws Exception {
    found(3);
    stop("n2", "n3");
    String refusal = run(new AdminCommand(), "recover --apply --fence n3");
    assertTrue(refusal.contains("--fence n2,n3"), refusal);
    assertTrue(node("n1").server().features().epoch().isFirst());
  }

  @Test
  void noCommandGivesUpServersThatAreOnlyCutOff() throws Exception {
    found(3);
    wan.partition(new NodeId(1), new NodeId(2));
    wan.partition(new NodeId(1), N3);
    await(() -> run(new AdminCommand(), "status").contains("n1 in r1 is running, but is cut off"));
    await(() -> node("n1").ledReplicas().isEmpty() && HealthRoutes.report(node("n2")).healthy());
    for (String command :
        List.of("recover --apply --fence n2,n3", "rebuild s0 --force-data-loss")) {
      String refusal = run(new AdminCommand(), command);
      assertTrue(refusal.contains("may be serving clients: n2, n3"), refusal);
    }
    try (var api = AdminClient.of(address(1), "")) {
      var rebuild = new ClusterRequest.Rebuild("s0", false, false);
      var recover = new ClusterRequest.Recover(List.of("n2", "n3"), false, false, false, false);
      for (var refusal :
          List.of(
              assertThrows(AdminException.class, () -> api.send(Routes.REBUILD, rebuild)),
              assertThrows(AdminException.class, () -> api.send(Routes.RECOVER, recover)))) {
        assertTrue(refusal.getMessage().contains("serving clients: n2, n3"), refusal::getMessage);
      }
    }
    assertTrue(node("n1").server().features().epoch().isFirst());

    String plan =
        run(new AdminCommand(), "recover", String.join(",", address(5), address(1), address(2)));
    assertTrue(plan.contains("nothing to recover"), plan);
  }

  @Test
  void aRecoveryIsNotResumedWhileItsFencedServersServe() throws Exception {
    found(3);
    stop("n2", "n3");
    try (var api = AdminClient.of(address(1), "")) {
      var begin = new ClusterRequest.Recover(List.of("n2", "n3"), false, false, false, false);
      await(
          () ->
              node("n1").ledReplicas().isEmpty()
                  && run(new AdminCommand(), "recover").contains("--fence n2,n3"));
      assertTrue(api.send(Routes.RECOVER, begin).due());
    }
    stop("n1");
    founder(2);
    founder(3);
    Files.createFile(folder.resolve("n1/ALLOW_REBUILD"));
    founder(1);
    await(() -> HealthRoutes.report(node("n2")).healthy());

    String refusal = run(new AdminCommand(), "recover --apply --resume");
    assertTrue(refusal.contains("may be serving clients: n2, n3"), refusal);
    try (var api = AdminClient.of(address(1), "")) {
      var resume = new ClusterRequest.Recover(List.of(), false, true, false, false);
      refusal =
          assertThrows(AdminException.class, () -> api.send(Routes.RECOVER, resume)).toString();
    }
    assertTrue(refusal.contains("may be serving clients: n2, n3"), refusal);

    stop("n2", "n3");
    assertTrue(run(new AdminCommand(), "recover --apply --resume").contains("serves again"));
  }

  /// A read of the directory would take 20 s to fail.
  @Test
  void aRestartedSurvivorReportsItsStatusWithoutTheDirectory() throws Exception {
    found(3);
    await(() -> node("n1").featuresInUse().contains(Feature.AUTOMATION.label()));
    stop("n1", "n2", "n3");
    founder(1);
    try (var client =
        new AdminClient(
            HostPort.parse(address(1)),
            Optional.empty(),
            Optional.empty(),
            Duration.ofSeconds(15))) {
      assertEquals("unavailable", client.send(Routes.STATUS, HistoryRequest.NONE).verdict());
    }
  }

  @Test
  void aJoinThatCannotSucceedChangesNothing() throws Exception {
    found(1);
    assertThrows(BindException.class, () -> start("new", joining(1)));
    assertThrows(
        BindException.class, () -> start("new", joining(2) + ", health: '" + address(1) + "'"));
    assertThrows(BadConfig.class, () -> start("new", joining(2) + ", helth: x"));
    assertThrows(BadConfig.class, () -> start("new", joining(2) + ", replaces: 1"));
    Files.writeString(Files.createDirectory(folder.resolve("home")).resolve("notes"), "");
    assertThrows(StoreUnusable.class, () -> start("home", joining(2)));
    for (String lost : List.of("n1", "n9")) {
      assertThrows(IOException.class, () -> start("new", joining(2) + ", replaces: " + lost));
    }
    assertFalse(node("n1").server().features().isInUse(Feature.CONFIGURATIONS));
    stop("n1");
    assertThrows(StoreUnusable.class, () -> start("n1", joining(2)));
    founder(1);
    assertValue(1, "old");
  }

  @Test
  void aJoinDoesNotEraseUnreadableStores() throws Exception {
    found(1);
    stop("n1");
    for (String file : List.of("log/HEAD", "state/catalog/data.mdb")) {
      Files.write(folder.resolve("n1/" + file), new byte[8192]);
    }
    assertThrows(StoreUnusable.class, () -> start("n1", joining(2)));
    assertTrue(Files.exists(folder.resolve("n1/FORMAT")));
  }

  @Test
  void aCopyOfARunningServerIsRefusedAndStops() throws Exception {
    found(1);
    start("n2", joining(2));
    await(() -> node("n1").map().isUp(new NodeId(2)));
    Files.copy(
        folder.resolve("n2/JOINED"),
        Files.createDirectory(folder.resolve("copy")).resolve("JOINED"));
    start("copy", joining(3));
    assertDismissed("copy", NodeRejectedException.Reason.DUPLICATE);
    assertEquals(
        address(2), node("n1").map().map().node(new NodeId(2)).orElseThrow().address().toString());
  }

  @Test
  void aReadFromBeforeARebuildIsRepeated() throws Exception {
    found(1);
    assertEquals(2, attemptsAcrossRebuild(node("n1"), Configuration.REBUILD_STEP));
  }

  private void removeFeature(String server, Feature feature) throws Exception {
    Path data = folder.resolve(server);
    TextFiles.write(
        data, "FORMAT", TextFiles.read(data, "FORMAT").replaceAll(feature.label() + " .*\n", ""));
  }

  private int attemptsAcrossRebuild(HostedNode server, int number) throws Exception {
    server.map().use(Feature.CONFIGURATIONS); // The directory then records the rebuild (rule N11).
    ShardMap.Shard shard = server.map().map().shardMap().owner(KEY);
    var rebuilt = new Configuration(number, shard.replicas(), List.of());
    AtomicInteger attempts = new AtomicInteger();
    try (Database db = Meridian.connect("meridian://" + address(1))) {
      db.transact(
          tx -> {
            attempts.incrementAndGet();
            tx.put(KEY, tx.get(KEY).orElseThrow());
            server.broadcast(
                new PaxosMessage.Members(
                    shard.id(),
                    shard.range(),
                    shard.generation(),
                    rebuilt,
                    PaxosMessage.Wish.KNOW));
            while (server.ledReplicas().stream()
                .noneMatch(one -> one.ballot().configuration() == number)) {
              LockSupport.parkNanos(10_000_000);
            }
            return true;
          });
    }
    return attempts.get();
  }

  /// N9: recovery must break a cycle: a login needs the directory, and rebuilding the directory
  /// needs a login.
  @Test
  void aRestartedSurvivorWithUsersIsRebuiltAsItsRefusalSays() throws Exception {
    found(3);
    node("n1").addUser("ada", "first-secret", true, List.of());
    stop("n1", "n2", "n3");
    founder(1);
    String refusal = run(new AdminCommand(), "rebuild s0 --force-data-loss");
    assertTrue(
        refusal.contains("\"No administrator can log in\" in docs/operate/recovery.md"), refusal);

    Path password = Files.writeString(folder.resolve("password"), "second-secret");
    String[] reset = {
      "reset-password",
      "--data=" + folder.resolve("n1"),
      "--user=ada",
      "--password-file=" + password
    };
    assertEquals(ExitCode.CANNOT_CREATE, new CommandLine(new OfflineCommand()).execute(reset));
    stop("n1");
    assertEquals(ExitCode.OK, new CommandLine(new OfflineCommand()).execute(reset));
    start("n1", "cluster: cluster.yaml, node: 1, rights: {audit: audit.log}");

    var step = new ClusterRequest.Recover(List.of("n2", "n3"), false, false, false, false);
    try (AdminClient stale = loggedIn("first-secret");
        AdminClient ada = loggedIn("second-secret")) {
      assertEquals(
          ErrorReason.UNAUTHENTICATED,
          assertThrows(AdminException.class, () -> stale.send(Routes.RECOVER, step)).reason());
      var patiently =
          new PatientRequest(
              new CommandLine(new AdminCommand()).getCommandSpec(), Duration.ofMinutes(1));
      while (patiently.send(() -> ada.send(Routes.RECOVER, step)).due()) {
        assertTrue(node("n1").directory().store().areThereUsers());
      }
      await(() -> Files.notExists(folder.resolve("n1/PASSWORD_RESET")));
      assertTrue(ada.send(Routes.EVENTS).toString().contains("ada was reset offline"));
    }
    try (Database db = Meridian.connect("meridian://ada:second-secret@" + address(1))) {
      assertTrue(db.get(KEY).isPresent());
    }
    assertTrue(Files.readString(folder.resolve("audit.log")).contains("password-reset"));
  }

  private AdminClient loggedIn(String password) {
    return new AdminClient(
        HostPort.parse(address(1)),
        Optional.empty(),
        Optional.of(new Login("ada", password)),
        Duration.ofSeconds(30));
  }

  @Test
  void aServerJoinsUnderItsAdvertisedAddress() throws Exception {
    found(1);
    String advertised = "localhost:" + ports.get(1);
    HostedNode joined = start("n2", joining(2) + ", advertise: '" + advertised + "'");
    await(() -> joined.map().map().node(new NodeId(2)).isPresent());
    assertEquals(
        advertised, joined.map().map().node(new NodeId(2)).orElseThrow().address().toString());
    assertThrows(
        BadConfig.class,
        () ->
            NodeConfig.server(
                told("n1", "cluster: cluster.yaml, node: 1, advertise: '" + advertised + "'")));
  }

  /// N28: the test undoes a reservation of sequence values, as a rebuild can.
  @Test
  void anOpenSqlConnectionDropsWhatItHasCachedBeforeARecovery() throws Exception {
    found(1);
    try (Database db = Meridian.connect("meridian://" + address(1));
        var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      assertEquals(Map.of(), CatalogFence.raise(db, new ClusterEpoch(0, 1, 0), List.of()));
      assertEquals(1, db.scan(KeyRange.ALL).stream().count());
      sql.execute("create sequence s");
      sql.execute("create table t(id serial primary key, n bigint default nextval('s'))");
      sql.execute("insert into t(n) values (7000000)");
      Catalog catalog = db.read(ReadOptions.STRICT, Catalog::read);
      catalog
          .all(Definition.Sequence.class)
          .forEach(one -> db.withReservedKeys().delete(SqlKeyLayout.counter(one.number())));
      db.withReservedKeys().put(SqlKeyLayout.stamp(9), Value.number(9));

      assertEquals(
          Set.of("table number 9"),
          CatalogFence.raise(db, new ClusterEpoch(0, 1, 0), List.of()).keySet());
      assertEquals(
          List.of("advanced", "checked"),
          new RecoveredTablesCheck(db, new PrintWriter(new StringWriter()))
              .run().stream().map(RecoveryFinding::kind).toList());

      sql.execute("insert into t default values");
      try (var row = sql.executeQuery("select max(id), max(n) from t")) {
        assertTrue(row.next());
        assertTrue(row.getLong(1) > 1_000_000);
        assertTrue(row.getLong(2) > 7_000_000);
      }
    }
  }

  @Test
  void aRebuildBeginsAnEpochAndFencesOpenSqlConnections() throws Exception {
    found(3);
    try (Database db = Meridian.connect("meridian://" + address(1));
        var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      sql.execute("create table t(id serial primary key)");
      sql.execute("insert into t default values");
      stop("n2", "n3");
      Files.createFile(folder.resolve("n1/ALLOW_REBUILD"));
      var shards = node("n1").map().map().shards().keySet();
      for (var shard : shards) {
        await(
            () ->
                run(new AdminCommand(), "rebuild " + shard + " --force-data-loss")
                    .contains("now runs"));
      }

      sql.execute("insert into t default values");
      try (var row = sql.executeQuery("select max(id) from t")) {
        assertTrue(row.next());
        assertTrue(row.getLong(1) > 1_000_000);
      }
      assertEquals(shards.size(), db.epoch().number());
      assertEquals(List.of(new NodeId(1)), node("n1").server().features().epoch().survivors());
      assertTrue(run(new AdminCommand(), "recover --accept-repeats").contains("no longer need"));
    }
  }

  @Test
  void authenticationIsEnabledOnlyWhileAllServersAreConnected() throws Exception {
    found(3);
    stop("n3");
    await(() -> !node("n1").server().ask(Gatekeeper::absent).await().isEmpty());
    String refusal = run(new InitUsersCommand(), "");
    assertTrue(refusal.contains("n3 is not connected"), refusal);
    assertValue(1, "old");

    founder(3);
    await(() -> !run(new InitUsersCommand(), "").contains("is not connected"));
    await(() -> node("n3").directory().store().areThereUsers());
  }

  @Test
  @Timeout(60)
  void aRunningClusterIsEncryptedByFollowingTheGuide() throws Exception {
    found(3);
    for (int id = 1; id <= 3; id++) {
      String other = address(id % 3 + 1);
      String step = run(new AdminCommand(), "encrypt --wait", other);
      assertTrue(step.contains("Stop n%d, and move".formatted(id)), step);
      String join = step.replaceFirst("(?s).*--join (\\S+).*", "$1");
      loseDisk("n" + id);
      String early = run(new AdminCommand(), "encrypt", other);
      assertTrue(early.contains("Stop no server yet"), early);
      start(
          "n" + id,
          "region: r%d, listen: '%s', replaces: auto, join: '%s', %s"
              .formatted(id, address(id), join, storageKey()));
    }
    String end = run(new AdminCommand(), "encrypt --wait", address(1));
    assertTrue(end.contains("All servers encrypt their data"), end);
    assertValue(3, "old");
  }

  @Test
  void aSoleServerIsEncryptedByAddingAnother() throws Exception {
    found(1);
    String step = run(new AdminCommand(), "encrypt --wait");
    assertTrue(step.contains("`meridian admin drain n1`"), step);

    start("n2", joining(2).replace("r3", "r1") + ", " + storageKey());
    await(() -> run(new AdminCommand(), "nodes").matches("(?s).*n2[^\n]* up .*"));
    run(new AdminCommand(), "drain n1");
    run(new AdminCommand(), "retire n1", address(2));

    String end = run(new AdminCommand(), "encrypt --wait", address(2));
    assertTrue(end.contains("All servers encrypt their data"), end);
    assertValue(2, "old");
  }

  private String storageKey() throws IOException {
    Path file = Files.writeString(folder.resolve("storage.key"), "5a".repeat(32));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return "storage-key-file: storage.key";
  }

  /// Runs a command against the first server, and returns its output.
  private String run(Object command, String arguments) {
    return run(command, arguments, address(1));
  }

  private static String run(Object command, String arguments, String at) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    String line = (arguments + " --at " + at).strip();
    var _ = new CommandLine(command).setOut(writer).setErr(writer).execute(line.split(" ", -1));
    return output.toString();
  }

  /// The earlier release wrote the same files, except for `ROSTER` and the `identities` line in
  /// `FORMAT`.
  @Test
  void aClusterOfTheEarlierReleaseGetsAnIdentityAndKeepsItsData() throws Exception {
    found(3);
    stop("n1", "n2", "n3");
    for (int id = 1; id <= 3; id++) {
      Files.delete(folder.resolve("n" + id + "/ROSTER"));
      removeFeature("n" + id, Feature.IDENTITIES);
      founder(id);
    }
    assertValue(3, "old");
    assertEquals(0, cluster("n1"));
    assertFalse(Files.readString(folder.resolve("n1/FORMAT")).contains("identities"));

    await(() -> node("n2").finishUpgrade().await().isEmpty());
    assertNotEquals(0, cluster("n2"));
    await(() -> Stream.of("n1", "n3").allMatch(name -> cluster(name) == cluster("n2")));
    loseDisk("n3");
    JoinRecord.prepare(folder.resolve("n3"));
    JoinRecord.keepNumber(folder.resolve("n3"));
    founder(3);
    assertValue(3, "old");
    stop("n3");
    start("n3-lost", "cluster: cluster.yaml, node: 3");
    assertDismissed("n3-lost", NodeRejectedException.Reason.SUPERSEDED);
  }

  @Test
  void aCatalogThatIsRestoredAfterARecoveryIsFenced() throws Exception {
    found(3);
    try (Database db = Meridian.connect("meridian://" + address(1));
        var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      sql.execute("create table t(id serial primary key)");
      String archive = folder.resolve("backup").toString();
      assertEquals(
          0,
          new CommandLine(new BackupCommand()).execute("--connect", address(1), "--to", archive));
      sql.execute("insert into t default values");
      db.withReservedKeys()
          .transact(
              tx -> {
                tx.scan(KeyRange.ALL).list().forEach(row -> tx.delete(row.key()));
              });
      stop("n2", "n3");
      run(new AdminCommand(), "recover --apply --fence n2,n3");

      assertEquals(
          0,
          new CommandLine(new RestoreCommand())
              .execute("--connect", address(1), "--from", archive));
      try (var row = sql.executeQuery("insert into t default values returning id")) {
        assertTrue(row.next());
        assertTrue(row.getLong(1) > 1_000_000);
      }
    }
  }

  @Test
  void bulkWritesAndAnEmptySqlCatalogNoticeARecovery() throws Exception {
    found(3);
    try (Database db = Meridian.connect("meridian://" + address(1));
        var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      var check = EpochCheck.begin(db);
      check.confirm();
      stop("n2", "n3");
      run(new AdminCommand(), "recover --apply --fence n2,n3");

      assertEquals(ExitCode.GONE, assertThrows(BackupException.class, check::confirm).exitCode());
      sql.execute("create table t(id serial primary key)");
      assertTrue(db.read(ReadOptions.STRICT, Catalog::read).isOfOtherEpoch(Catalog.EMPTY));
      assertEquals(1, sql.executeUpdate("insert into t default values"));

      // With the table's shard lost, the fence must leave its keys alone, and still advance the
      // catalog.
      Catalog before = db.read(ReadOptions.STRICT, Catalog::read);
      Key stamp = SqlKeyLayout.stamp(before.table("t").orElseThrow().number());
      db.withReservedKeys().put(SqlKeyLayout.stamp(50_000), Value.number(1));
      var lost = KeyRange.of(stamp, SqlKeyLayout.stamp(40_000));
      assertEquals(
          Set.of("table number 50000"),
          CatalogFence.raise(db, new ClusterEpoch(0, 2, 0), List.of(lost)).keySet());
      Catalog after = db.read(ReadOptions.STRICT, Catalog::read);
      assertTrue(after.isOfOtherEpoch(before));
      assertEquals(before.table("t"), after.table("t"));
    }
  }
}
