package meridian.server.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.admin.ClusterStatus;
import meridian.admin.GatewayStatus;
import meridian.admin.NodeStats;
import meridian.admin.Routes;
import meridian.client.ClientListener;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Meridian;
import meridian.client.RetriableException;
import meridian.client.telemetry.MicrometerListener;
import meridian.client.telemetry.OpenTelemetryListener;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Span;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.rights.User;
import meridian.runtime.Cluster;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import meridian.server.http.StatsRoutes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests the metrics, statistics and traces of a three-server cluster through its second server.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TelemetryTest {
  private static final Key KEY = Key.utf8("secret");
  private static final Key OTHER_SHARD = Key.utf8("another secret");
  private static final Value ONE = Value.utf8("1");
  private static final String CONFIG =
      """
      cluster:
        cluster: shop
        shards: {split: [m]}
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: 1}
          - {id: 2, region: iowa, host: 127.0.0.1, port: 2}
          - {id: 3, region: taiwan, host: 127.0.0.1, port: 3}
      listen: 127.0.0.1:0
      slow-transaction: 100ms
      """;

  private final Vertx vertx = NodeServer.vertx(2);
  private final List<HostedNode> nodes = new ArrayList<>();
  private final List<String> exported = new CopyOnWriteArrayList<>();
  private HostedNode node;
  private int health;
  private Database db;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    int collector =
        vertx
            .createHttpServer()
            .requestHandler(
                request ->
                    request
                        .body()
                        .onSuccess(
                            body -> {
                              if (request.path().equals("/v1/traces")) {
                                exported.add(body.toString(StandardCharsets.ISO_8859_1));
                              }
                              request.response().end();
                            }))
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    Path file = Files.writeString(folder.resolve("node.yaml"), CONFIG);
    for (String id : List.of("1", "2", "3")) {
      var overlay =
          new ConfigSources(
              Optional.of(file),
              Map.of("node", id, "data", folder.resolve(id).toString()),
              Map.of("MERIDIAN_OTLP_ENDPOINT", "http://127.0.0.1:" + collector));
      nodes.add(
          NodeStarter.start(
              vertx, NodeConfig.server(overlay), new Wan(), List.of(), NodeDriver.HALT));
    }
    var cluster =
        new Cluster(
            nodes.stream()
                .map(
                    each ->
                        new Cluster.Member(
                            each.server().self(), each.region(), "127.0.0.1", each.server().port()))
                .toList());
    for (HostedNode each : nodes) {
      each.join(cluster);
    }
    nodes.getFirst().createCluster().await();
    node = nodes.get(1);
    health = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
    await(() -> nodes.stream().mapToInt(each -> each.ledReplicas().size()).sum() == 3);
  }

  @BeforeEach
  void connect() {
    db = Meridian.connect("meridian://127.0.0.1:" + node.server().port());
  }

  @AfterEach
  void disconnect() {
    db.close();
  }

  @AfterAll
  void stop() {
    nodes.forEach(HostedNode::crash);
    vertx.close().await();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.call()) {
      assertTrue(System.nanoTime() < deadline, "timed out");
      LockSupport.parkNanos(5_000_000);
    }
  }

  private String get(String path) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + health + path)).build(),
              HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  private NodeStats stats() {
    return StatsRoutes.stats(node, User.UNRESTRICTED);
  }

  private void updateBothShards() {
    db.transact(
        tx -> {
          tx.put(KEY, tx.get(KEY).orElse(ONE));
          tx.put(OTHER_SHARD, ONE);
        });
  }

  @Test
  void theFastPathShareExcludesTheDirectory() throws Exception {
    long before = stats().shardCommits();
    db.put(KEY, ONE);
    node.map().recordEvent("an event");
    await(() -> stats().shardCommits() > before);
    await(() -> node.view().committed().all() > stats().shardCommits());
    NodeStats after = stats();
    assertTrue(after.fastCommits() <= after.shardCommits());
  }

  @Test
  void countsOutcomesOnBothSides() throws Exception {
    var registry = new SimpleMeterRegistry();
    db.addListener(
        _ ->
            _ -> {
              throw new IllegalStateException("a faulty listener must not fail a commit");
            });
    db.addListener(new MicrometerListener(registry));
    NodeStats before = stats();
    try (var loser = db.begin()) {
      loser.put(KEY, loser.get(KEY).orElse(ONE));
      db.put(KEY, ONE);
      assertThrows(RetriableException.class, loser::commit);
    }
    NodeStats after = stats();
    assertTrue(after.commits() > before.commits());
    assertTrue(after.reads() > before.reads());
    assertFalse(after.aborts().equals(before.aborts()));
    for (String status : List.of("committed", "aborted")) {
      assertEquals(
          1, registry.get("meridian.client.transactions").tag("status", status).timer().count());
    }
    String metrics = get("/metrics");
    assertTrue(
        metrics.contains(
            "meridian_commit_duration_seconds_count{kind=\"read_write\",outcome=\"aborted\"}"),
        metrics);
    assertTrue(Meters.Snapshot.ofText(metrics).get(Meter.SYNCS) > 0);
    assertFalse(metrics.contains("secret"));
  }

  @Test
  void measuresPeersAndShards() throws Exception {
    nodes.getFirst().server().clock().setWallOffsetMicros(80_000);
    await(
        () ->
            stats()
                .peers()
                .getFirst()
                .clockOffsetMicros()
                .filter(micros -> Math.abs(micros - 80_000) < 20_000)
                .isPresent());
    await(
        () ->
            stats().shards().stream()
                .allMatch(shard -> shard.closedLagMillis().orElse(Long.MAX_VALUE) < 10_000));
    String metrics = get("/metrics");
    MetricCatalog.all().stream()
        .map(Metric::name)
        .filter(name -> name.startsWith("meridian_peer_"))
        .forEach(name -> assertTrue(metrics.contains(name + "{"), name));
    assertEquals(new Promtool(0, ""), Promtool.run(metrics, "check", "metrics"));
  }

  @Test
  void reportsRangeTombstonesAndTheHistoryThatAFeedRetains() throws Exception {
    KeyRange keys = KeyRange.prefix(Key.utf8("order/"));
    await(() -> node.featuresInUse().contains("automation"));
    long now = System.currentTimeMillis();
    var feeds = node.map().feedAdmin();
    feeds.create(new ChangeFeed("late", keys, Timestamp.ofMillis(now - 7_200_000), 86_400_000));
    feeds.create(new ChangeFeed("lost", keys, Timestamp.ofMillis(now - 9_000_000), 60_000));
    await(() -> metric("meridian_feed_lag_seconds{feed=\"lost\"}") > 0);
    assertEquals(7_200, metric("meridian_feed_lag_seconds{feed=\"late\"}"), 100);
    assertEquals(7_200, metric("meridian_protected_history_seconds{shard=\"2\"}"), 100);
    assertEquals(0, metric("meridian_protected_history_seconds{shard=\"1\"}"), 100);
    String tombstones = "meridian_range_tombstones{shard=\"2\"}";
    await(
        () -> {
          db.deleteRange(keys);
          return metric(tombstones) > 0;
        });
    await(() -> metric(tombstones) == 0); // Although the feed holds the horizon back.
    String status = get("/status");
    assertTrue(
        status.contains("Feed late is 7") && status.contains("Feed lost has expired"), status);
  }

  @Test
  void countsExpiredKeysLeasesAndWatches() throws Exception {
    await(() -> node.featuresInUse().contains("automation"));
    db.put(Key.utf8("brief"), ONE, Duration.ofMillis(100));
    await(
        () ->
            nodes.stream()
                .anyMatch(
                    each -> {
                      try (var scrape = new Scrape()) {
                        each.telemetry().addTo(scrape);
                        return scrape
                            .finish()
                            .contains("meridian_expired_keys_total{shard=\"1\"} 1\n");
                      }
                    }));
    try (var _ = db.leases().grant(Duration.ofMinutes(1));
        var watch = db.watch(KeyRange.point(KEY), From.now())) {
      var _ = watch.subscribe(_ -> {});
      await(() -> nodes.stream().mapToInt(HostedNode::leaseCount).sum() == 1);
      await(() -> metric("meridian_watches") == 1);
    }
  }

  @Test
  void reportsAGatewayThatIsDown() throws Exception {
    node.reportGateway(new GatewayStatus(false, Optional.empty(), 4, Optional.empty()));
    assertEquals(0, metric("meridian_gateway_running"));
    assertEquals(4, metric("meridian_gateway_restarts_total"));
    assertTrue(get("/status").contains("The gateway of n2 is not running"));
  }

  @Test
  void aServerThatAnswersWithAnErrorIsUp() throws Exception {
    HostedNode third = nodes.getLast();
    try {
      for (int code : List.of(415, 500)) {
        answerReports(third, code, "");
        await(() -> statusOf(third).up());
        assertEquals(code == 500, statusOf(third).failed());
      }
      answerReports(third, 200, get("/report"));
      await(
          () ->
              statusOf(third)
                  .error()
                  .equals(Optional.of("n2 of cluster shop answers at its address")));
    } finally {
      HttpApi.serveOnClientPort(vertx, third);
    }
  }

  private static void answerReports(HostedNode server, int code, String body) {
    server
        .server()
        .operators(
            request -> {
              boolean isReport = request.path().equals("/report");
              if (isReport) {
                request.response().setStatusCode(code).end(body);
              }
              return isReport;
            });
  }

  private ClusterStatus.Server statusOf(HostedNode server) throws Exception {
    return Routes.STATUS
        .answer()
        .reader()
        .apply(get("/status"))
        .servers()
        .get(nodes.indexOf(server));
  }

  private double metric(String series) throws Exception {
    return get("/metrics")
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .findFirst()
        .orElse(Double.NaN);
  }

  @Test
  void showsHotKeysOnlyToTheirReaders() throws Exception {
    await(
        () ->
            db.get(Key.utf8("hot secret")).isEmpty()
                && stats().hotKeys().stream().anyMatch(load -> load.key().equals("hot secret")));
    assertTrue(get("/stats").contains("secret"));
    assertFalse(StatsRoutes.stats(node, User.UNAUTHENTICATED).toString().contains("secret"));
  }

  @Test
  void keepsTheTimelineOfASlowTransaction() throws Exception {
    await(
        () -> {
          node.server().driver().pause();
          vertx.setTimer(150, _ -> node.server().driver().resume());
          db.put(Key.utf8("slow secret"), ONE);
          return stats().slowTransactions().stream()
              .anyMatch(
                  slow ->
                      slow.keys().equals(List.of("slow secret"))
                          && slow.timeline().getFirst().name().equals("wait at coordinator"));
        });
    assertFalse(StatsRoutes.stats(node, User.UNAUTHENTICATED).toString().contains("secret"));
  }

  /// Repeats the call, because followers may outrun the leader whose spans are expected.
  private void assertTraced(Runnable call, String... steps) throws Exception {
    List<Span> timeline = new ArrayList<>();
    ClientListener listener =
        _ ->
            new ClientListener.Observation() {
              @Override
              public boolean isTraced() {
                return true;
              }

              @Override
              public void finished(ClientListener.Report report) {
                timeline.addAll(report.timeline());
              }
            };
    db.addListener(listener);
    await(
        () -> {
          timeline.clear();
          call.run();
          return Stream.of(steps)
              .allMatch(step -> timeline.stream().anyMatch(span -> span.name().startsWith(step)));
        });
    db.removeListener(listener);
    timeline.forEach(
        span -> assertEquals(span.depth() == 0, span.region().isEmpty(), span::toString));
  }

  @Test
  void aTimelineCoversClientCoordinatorAndShards() throws Exception {
    assertTraced(
        this::updateBothShards,
        "read request",
        "read s2",
        "wait and read",
        "commit read_write",
        "vote s1",
        "vote s2",
        "sync log");
    assertTraced(() -> db.add(KEY, 1), "program request", "commit program", "vote s2");
    assertTraced(() -> db.getAll(List.of(KEY, OTHER_SHARD)), "read strict", "vote s1");
  }

  @Test
  void exportsServerSpansInTheApplicationsTrace() throws Exception {
    // Without a processor, the SDK samples nothing.
    var provider =
        SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
            .build();
    try (var sdk = OpenTelemetrySdk.builder().setTracerProvider(provider).build()) {
      db.addListener(new OpenTelemetryListener(sdk));
      var parent = sdk.getTracer("test").spanBuilder("checkout").startSpan();
      try (var _ = parent.makeCurrent()) {
        updateBothShards();
      }
      String id =
          new String(
              HexFormat.of().parseHex(parent.getSpanContext().getTraceId()),
              StandardCharsets.ISO_8859_1);
      for (String name : List.of("commit read_write", "vote s1", "wait and read")) {
        // In OTLP, only the ids of the span and its parent lie between the trace id and the name.
        Pattern span = Pattern.compile(Pattern.quote(id) + ".{22}" + name, Pattern.DOTALL);
        await(() -> exported.stream().anyMatch(span.asPredicate()));
      }
      assertFalse(exported.toString().contains("secret"));
    }
  }
}
