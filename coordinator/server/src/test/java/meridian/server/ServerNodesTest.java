package meridian.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import meridian.admin.HistoryRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.server.host.ControlPlaneService;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeGroup;
import meridian.server.http.HealthRoutes;
import meridian.server.http.HttpApi;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server with two nodes on one port, and with a certificate that names only the first.
@Tag("slow")
@Timeout(120)
class ServerNodesTest {
  private static final NodeId SIBLING = new NodeId(10_001);
  private static final List<Key> KEYS = List.of(Key.utf8("a"), Key.utf8("z"));

  @TempDir private Path folder;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<ServerNodes> running = new ArrayList<>();

  @AfterEach
  void stop() {
    for (ServerNodes nodes : running) {
      nodes.close();
      nodes.vertx().close().await();
    }
    running.clear();
  }

  private NodeGroup start(int port, int count) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("server.yaml"),
            """
    {node: 1, data: data, tls: first, nodes-per-server: %d, cluster: {cluster: shop,
      shards: {split: [m]}, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %d}]}}
    """
                .formatted(count, port));
    var nodes =
        new ServerNodes(
            NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of())),
            failures::add);
    running.add(nodes);
    nodes.start();
    nodes.join();
    nodes.group().first().createCluster().await();
    return nodes.group();
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      assertEquals(List.of(), failures);
      Thread.sleep(10);
    }
  }

  private void checkData(int port) {
    try (Database db =
        Meridian.connect(
            "meridian://127.0.0.1:" + port,
            Options.defaults().withTls(TlsFiles.parse("first", folder)))) {
      KEYS.forEach(
          key -> assertEquals(Optional.of(Value.utf8("kept")), db.transact(tx -> tx.get(key))));
    }
  }

  /// Creates the certificates, and returns a free port.
  private int prepare() throws Exception {
    Authority.create(folder, "shop", Validity.ofDays(1))
        .signNode("first", "oregon", Optional.of(1L), List.of(), Validity.ofDays(1));
    return FreePorts.takeOne();
  }

  /// Each node gets fewer wrong passwords than the queue's limit, so the queue overflows only if it
  /// is shared.
  @Test
  void theNodesShareThePasswordBackoff() throws Exception {
    NodeGroup group = start(prepare(), 2);
    await(
        () ->
            group.all().size() == 2 && group.all().getLast().map().map().node(SIBLING).isPresent());
    group.first().addUser("ada", "the right password", true, List.of());
    String wrong =
        "Basic " + Base64.getEncoder().encodeToString("ada:wrong".getBytes(StandardCharsets.UTF_8));
    List<Future<?>> guesses = new ArrayList<>();
    for (HostedNode node : group.all()) {
      var store = node.directory().store();
      await(() -> store.areThereUsers() && store.users().isPresent());
      for (int i = 0; i < 520; i++) {
        guesses.add(
            node.directory().logins().caller(Optional.of(wrong), Optional.empty(), "127.0.0.1"));
      }
    }
    assertTrue(
        guesses.stream()
            .anyMatch(
                guess -> String.valueOf(guess.cause()).contains("too many concurrent logins")));
  }

  @Test
  void aSiblingTakesAShardAndRunsUntilItIsRetired() throws Exception {
    int port = prepare();
    HostedNode grown = start(port, 2).first();
    grown
        .server()
        .reaper()
        .transact(
            tx -> {
              KEYS.forEach(key -> tx.put(key, Value.utf8("kept")));
              return true;
            });
    await(() -> grown.map().map().replicasOf(SIBLING) == 1 && grown.view().replicas().size() == 2);
    assertEquals(grown.server().self(), grown.server().features().serverOf(SIBLING));
    checkMonitoring(grown);
    stop();
    checkMissingDirectory(port);

    NodeGroup group = start(port, 1);
    assertEquals(
        2,
        group.all().stream()
            .map(node -> node.server().ask(_ -> Thread.currentThread()).await())
            .distinct()
            .count());
    await(() -> group.all().stream().mapToInt(node -> node.ledReplicas().size()).sum() == 3);
    // Connections go to the nodes in turn.
    checkData(port);
    checkData(port);

    ControlPlaneService keeper = group.first().map();
    keeper.admin().set(SIBLING, ClusterMap.State.DRAINING);
    await(() -> keeper.map().replicasOf(SIBLING) == 0);
    keeper.admin().set(SIBLING, ClusterMap.State.RETIRED);
    await(() -> group.siblings().isEmpty());
    checkData(port);
  }

  private void checkMissingDirectory(int port) throws Exception {
    Path siblings = folder.resolve("data/siblings");
    Path moved = Files.move(siblings, folder.resolve("moved"));
    HostedNode alone = start(port, 1).first();
    await(() -> alone.ledReplicas().size() == 2);
    await(() -> HealthRoutes.report(alone).trouble().orElse("").contains(SIBLING.toString()));
    assertFalse(HealthRoutes.report(alone).healthy());
    stop();
    Files.move(moved, siblings);
  }

  private void checkMonitoring(HostedNode first) throws Exception {
    int port =
        HttpApi.start(running.getFirst().vertx(), new HostPort("127.0.0.1", 0), first).port();
    try (var client = AdminClient.of("127.0.0.1:" + port, "")) {
      assertEquals(3, client.send(Routes.HEALTH).shards().orElseThrow().size());
      assertEquals(2, client.send(Routes.SHARDS).shards().size());
      String metrics = client.send(Routes.METRICS);
      assertTrue(metrics.contains("meridian_streams_refused_total{sibling=\"n10001\"}"), metrics);
      assertEquals(
          List.of("n1", "n10001"),
          client.send(Routes.STATUS, HistoryRequest.NONE).servers().stream()
              .map(server -> server.report().orElseThrow().stats().node())
              .toList());
    }
  }
}
