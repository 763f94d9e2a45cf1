package meridian.dev;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.console.Console;
import meridian.server.console.FaultControls;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console at a server's health address, in a real browser.
@Tag("slow")
@Timeout(300)
class ServerConsoleBrowserTest {
  private static final String HEALTH_TOKEN = "0123456789abcdef0123456789abcdef";
  private static final String PASSWORD = "the right password";
  private static final String MARK = "the-value-to-be-damaged";

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(2);
  private final List<HostedNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(HostedNode::crash);
    vertx.close().await();
  }

  @Test
  void aLoginLastsAsLongAsItsTokenAndItsUser() throws Exception {
    Files.writeString(folder.resolve("token"), HEALTH_TOKEN);
    try (var browser = new Browser()) {
      URI health = start(1, "health-token-file: token");
      browser.open(health.toString());
      browser.logIn("", "wrong");
      browser.await("#error", "token");
      assertEquals("", browser.text("main"));
      browser.logIn("", HEALTH_TOKEN);
      browser.await("#servers", "n1 r1 healthy");
      browser.reload();
      browser.await("#servers", "n1 r1 healthy");
      assertEquals("", browser.text("#controls"));
      logOut(browser);

      nodes.getFirst().addUser("root", PASSWORD, true, List.of());
      nodes.getFirst().addUser("ada", PASSWORD, true, List.of());
      browser.logIn("ada", tokenOfAda(health, 10_000));
      browser.await("#logout", "Log out ada");
      awaitEndOfLogin(browser);

      browser.logIn("ada", tokenOfAda(health, 3_600_000));
      browser.await("#logout", "Log out ada");
      browser.press("Data");
      browser.type("prefix", "none/");
      browser.press("Browse");
      browser.await("#result-status", "0 rows");
      var _ = postAsRoot(health.resolve("/users/ada/remove"), "{}");
      awaitEndOfLogin(browser);
      assertEquals(List.of(), browser.errors());
    }
  }

  private static void logOut(Browser browser) throws InterruptedException {
    browser.press("Log out");
    browser.await("#login", "Log in");
  }

  /// The page reloads itself, so that it keeps nothing of the user.
  private static void awaitEndOfLogin(Browser browser) throws InterruptedException {
    browser.await("body:has(#cluster:empty) #error", "password|token");
    browser.await("#login", "Log in");
  }

  private static String tokenOfAda(URI health, long millis) throws Exception {
    String answer = postAsRoot(health.resolve("/tokens/ada/add"), "{\"millis\": " + millis + "}");
    return new JsonObject(answer).getString("token");
  }

  private static String postAsRoot(URI uri, String body) throws Exception {
    String login = Base64.getEncoder().encodeToString(("root:" + PASSWORD).getBytes(UTF_8));
    var request =
        HttpRequest.newBuilder(uri)
            .header("authorization", "Basic " + login)
            .POST(HttpRequest.BodyPublishers.ofString(body));
    try (var client = HttpClient.newHttpClient()) {
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), response::body);
      return response.body();
    }
  }

  @Test
  @Tag("extended")
  void aRepairIsCountedAndLogged() throws Exception {
    try (var browser = new Browser()) {
      URI health = start(3, "tuning: {flush-after: 200ms}");
      try (Database db = Meridian.connect("127.0.0.1:" + nodes.getFirst().server().port())) {
        db.put(Key.utf8("key"), Value.utf8(MARK));
      }
      while (!damage(folder.resolve("data-2/state/tables"))) {
        Thread.sleep(100);
      }
      browser.open(health.toString());
      browser.await("#storage", "n2 .* 0 [1-9] no");
      browser.await("#problems", "Repairs of damaged data on n2");
      browser.press("Events");
      browser.await("#event-list", "n2 has found damaged data");
      assertEquals(List.of(), browser.errors());
    }
  }

  /// Returns false until a table has the value.
  private static boolean damage(Path tables) throws IOException {
    boolean isDamaged = false;
    try (Stream<Path> files = Files.list(tables)) {
      for (Path table : files.toList()) {
        int at = Files.readString(table, ISO_8859_1).indexOf(MARK);
        if (at >= 0) {
          try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
            isDamaged = file.write(ByteBuffer.allocate(1), at) > 0;
          }
        }
      }
    } catch (NoSuchFileException merged) {
      return false;
    }
    return isDamaged;
  }

  /// Starts a cluster, and returns the health address of its first server.
  private URI start(int servers, String settings) throws Exception {
    List<Integer> ports = FreePorts.take(servers);
    String members =
        IntStream.rangeClosed(1, servers)
            .mapToObj(
                id ->
                    "{id: %d, region: r%d, host: 127.0.0.1, port: %d}"
                        .formatted(id, id, ports.get(id - 1)))
            .collect(Collectors.joining(", "));
    Files.writeString(
        folder.resolve("cluster.yaml"),
        "{cluster: shop, nodes: [%s], shards: {count: 1, replicas: %d}}"
            .formatted(members, servers));
    for (int id = 1; id <= servers; id++) {
      Path file =
          Files.writeString(
              folder.resolve("node.yaml"),
              "{data: data-%d, cluster: cluster.yaml, node: %d, %s}".formatted(id, id, settings));
      NodeConfig config =
          NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
      nodes.add(NodeStarter.start(vertx, config, new Wan(), List.of(), _ -> {}));
      nodes.getLast().join(config.cluster().cluster());
    }
    HostedNode first = nodes.getFirst();
    first.createCluster().await();
    var console = new Console(vertx, first, FaultControls.NONE);
    int port = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), first, console::tryHandle).port();
    return URI.create("http://127.0.0.1:" + port + "/");
  }
}
