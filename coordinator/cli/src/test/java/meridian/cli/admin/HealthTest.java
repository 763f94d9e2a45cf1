package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.BindException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.cli.Greetings;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.net.HostPort;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests a node's health address. By default, the node is a coordinator whose servers are all down.
class HealthTest {
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(1);
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private HostedNode node;
  private HttpApi health;

  @BeforeEach
  void start() throws Exception {
    Path cluster = folder.resolve("cluster.yaml");
    Files.writeString(
        cluster,
        """
        cluster: shop
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: 1}
        shards: {count: 2}
        """);
    node = startCoordinator(cluster, ANY);
    health = HttpApi.start(vertx, ANY, node);
  }

  private HostedNode startCoordinator(Path cluster, HostPort listen) throws Exception {
    Map<String, String> told =
        Map.of("cluster", cluster.toString(), "region", "oregon", "listen", listen.toString());
    NodeConfig config = NodeConfig.coordinator(new ConfigSources(Optional.empty(), told, Map.of()));
    return NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
  }

  @AfterEach
  void stop() {
    client.close();
    node.crash();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private HttpResponse<String> ask(String method, String path)
      throws IOException, InterruptedException {
    URI where = URI.create("http://127.0.0.1:" + health.port() + path);
    HttpRequest request =
        HttpRequest.newBuilder(where).method(method, HttpRequest.BodyPublishers.noBody()).build();
    return client.send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void saysWhatItsProcessTakesOfTheMachine() throws Exception {
    String metrics = ask("GET", "/metrics").body();
    for (String name :
        List.of(
            "jvm_threads_current",
            "jvm_memory_used_bytes{area=\"heap\"}",
            "jvm_buffer_pool_used_bytes{pool=\"direct\"}")) {
      assertTrue(
          metrics.lines().anyMatch(line -> line.matches(Pattern.quote(name) + " [1-9]\\d*")),
          () -> name + " is not in\n" + metrics);
    }
  }

  @Test
  void saysThatNobodyHasWaitedForAKey() {
    var out = new StringWriter();
    var admin = new CommandLine(new AdminCommand()).setOut(new PrintWriter(out, true));
    assertEquals(0, admin.execute("hot-keys", "--at", "127.0.0.1:" + health.port()));
    assertEquals("no recent key contention", out.toString().strip());
    assertEquals(0, admin.execute("hot-keys", "--at", "http://127.0.0.1:" + health.port()));
    assertEquals(ExitCode.UNAVAILABLE, admin.execute("hot-keys", "--at", "127.0.0.1:1"));
  }

  @Test
  void saysInWhichFormatItsMetricsAre() throws Exception {
    assertEquals(
        Optional.of("text/plain; version=0.0.4"),
        ask("GET", "/metrics").headers().firstValue("content-type"));
  }

  /// A hung disk blocks the node but not its HTTP server, which must not keep reporting the last
  /// healthy state.
  @Test
  void aServerThatStandsStillIsNotFit() throws Exception {
    node.crash();
    Map<String, String> told =
        Map.of(
            "cluster", folder.resolve("cluster.yaml").toString(),
            "node", "1",
            "data", folder.resolve("data").toString(),
            "listen", ANY.toString());
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.empty(), told, Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    health = HttpApi.start(vertx, ANY, node);
    awaitHealth(200);

    node.server().driver().pause();
    assertTrue(awaitHealth(503).contains("it is stalled"));
    node.server().driver().resume();
    awaitHealth(200);
  }

  /// A server with a full disk still leads if no other replica can, so that clients can read and
  /// delete.
  @Test
  void aServerWhoseDiskIsFullSaysSoAndIsFitWhileItLeads() throws Exception {
    node.crash();
    Path file = folder.resolve("node.yaml");
    Files.writeString(
        file,
        """
        cluster: cluster.yaml
        node: 1
        data: data
        listen: 127.0.0.1:0
        tuning: {disk-headroom: 1000000TiB}
        """);
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    health = HttpApi.start(vertx, ANY, node);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!ask("GET", "/metrics").body().contains("meridian_disk_full 1\n")) {
      assertTrue(System.nanoTime() < end, "it does not notice");
      Thread.sleep(10);
    }
    assertTrue(awaitHealth(200).contains("free some space there"));
  }

  private String awaitHealth(int status) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    HttpResponse<String> answer = ask("GET", "/healthz");
    while (answer.statusCode() != status) {
      assertTrue(System.nanoTime() < end, answer.body());
      Thread.sleep(10);
      answer = ask("GET", "/healthz");
    }
    return answer.body();
  }

  @Test
  void refusesToPinAndToUnpinWhatIsNotThere() throws Exception {
    Greetings.fromFirstServer(node);
    String known = "there is no s99: expected one of [s0, s1, s2]\n";
    for (String to : List.of("n1", "none")) {
      assertEquals(200, ask("POST", "/leaders/s1?pin=" + to).statusCode());
      HttpResponse<String> refusal = ask("POST", "/leaders/s99?pin=" + to);
      assertEquals(400, refusal.statusCode());
      assertEquals(known, refusal.body());
    }
  }

  @Test
  void namesAnAddressThatIsTakenOnce() {
    HostPort taken = new HostPort("127.0.0.1", node.server().port());
    BindException ofNode =
        assertThrows(
            BindException.class, () -> startCoordinator(folder.resolve("cluster.yaml"), taken));
    BindException ofHealth =
        assertThrows(BindException.class, () -> HttpApi.start(vertx, taken, node));
    for (BindException refusal : List.of(ofNode, ofHealth)) {
      String message = String.valueOf(refusal.getMessage());
      assertTrue(message.startsWith("cannot listen on " + taken + " ("), message);
      assertTrue(message.contains("Address already in use): stop the process"), message);
      assertEquals(message.indexOf(taken.toString()), message.lastIndexOf(taken.toString()));
    }
  }
}
