package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server with a gateway as its child process.
@Timeout(300)
class SupervisedGatewayIT {
  private final HttpClient client = HttpClient.newHttpClient();
  private int health;
  private int http;

  @Test
  void theMetricsOfTheGatewayRequireTheServersToken(@TempDir Path folder) throws Exception {
    List<Integer> ports = Processes.freePorts(3);
    Files.writeString(folder.resolve("token"), "sixteen-characters");
    Path config =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
    cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %d}]}
    node: 1
    data: data
    health-token-file: token
    http: 127.0.0.1:%d
    gateway-health: 127.0.0.1:%d
    """
                .formatted(ports.toArray()));
    try (var processes = new Processes(folder)) {
      processes.start("n1", "server", "--config", config.toString());
      processes.awaitSaid("n1", "gateway listens on", 120);
      HttpRequest.Builder metrics = request(ports.getLast(), "/metrics");
      assertEquals(
          401, client.send(metrics.build(), HttpResponse.BodyHandlers.discarding()).statusCode());
      metrics.header("authorization", "Bearer sixteen-characters");
      assertEquals(
          200, client.send(metrics.build(), HttpResponse.BodyHandlers.discarding()).statusCode());
    }
  }

  @Test
  void theGatewayIsRestartedAndEndsWithItsServer(@TempDir Path folder) throws Exception {
    List<Integer> ports = Processes.freePorts(4);
    health = ports.get(1);
    http = ports.get(2);
    Path config =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
    cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %d}]}
    node: 1
    data: data
    health: 127.0.0.1:%d
    gateway-heap: 64MiB
    """
                .formatted(ports.getFirst(), health));
    try (var processes = new Processes(folder)) {
      processes.start(
          "n1",
          "server",
          "--config",
          config.toString(),
          "--http",
          "127.0.0.1:" + http,
          "--postgres",
          "127.0.0.1:" + ports.getLast());
      processes.createCluster("n1", "127.0.0.1:" + health);
      processes.awaitSaid("n1", "gateway listens on", 120);
      String add = "{\"key\": \"a\", \"delta\": 1, \"requestId\": \"1\"}";
      assertEquals("1", post("add", add).getString("value"));
      // The sort comes first, because the gateway cancels a statement while the heap is full.
      sortMoreThanTheHeap(ports.getLast());
      sendOversizedRequests();
      readMoreThanTheHeap();

      awaitGateway(0).destroyForcibly();
      ProcessHandle second = awaitGateway(1);
      assertEquals("1", post("add", add).getString("value"));

      try (var open = new Socket("127.0.0.1", http)) {
        open.setSoTimeout(60_000);
        open.getOutputStream()
            .write(
                "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n"
                    .getBytes(StandardCharsets.UTF_8));
        assertEquals('H', open.getInputStream().read());
        processes.signal("n1", "KILL");
        open.getInputStream().readAllBytes(); // waits until the orphaned gateway stops
      } finally {
        second.destroyForcibly();
      }
    }
  }

  private void sendOversizedRequests() throws Exception {
    for (String body :
        List.of(
            "{\"put\": [" + "{},".repeat(2_000_000) + "{}]}",
            "{\"session\": \"€" + "x".repeat(7_000_000) + "\"}")) {
      assertEquals(
          "LIMIT_EXCEEDED", post("commit", body).getJsonObject("error").getString("reason"));
    }
  }

  /// Each response has 4 MB of rows, and 24 MB of JSON.
  private void readMoreThanTheHeap() throws Exception {
    post("put", JsonObject.of("key", "zeros", "value", "\0".repeat(100_000)).encode());
    String body = JsonObject.of("keys", Collections.nCopies(40, "zeros")).encode();
    var get =
        request(http, "/v1/get")
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    List<HttpResponse<InputStream>> unread = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      unread.add(client.send(get, HttpResponse.BodyHandlers.ofInputStream()));
    }
    assertEquals(503, unread.getLast().statusCode());
    assertTrue(unread.getFirst().body().transferTo(OutputStream.nullOutputStream()) > 24_000_000);
    for (var response : unread) {
      response.body().close();
    }
  }

  private static void sortMoreThanTheHeap(int port) throws SQLException {
    try (var connection =
            DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres?sslmode=disable", "any", "");
        var statement = connection.createStatement()) {
      statement.execute("set statement_timeout = '3min'");
      var last =
          statement.executeQuery(
              "select x from generate_series(1, 1200000) x order by -x offset 1199999");
      assertTrue(last.next());
      assertEquals(1, last.getInt(1));
      var failure =
          assertThrows(
              SQLException.class,
              () -> statement.execute("select array(select generate_series(1, 10000000))"));
      assertEquals("53200", failure.getSQLState(), failure::toString);
      assertTrue(statement.execute("select 1"));
    }
  }

  private ProcessHandle awaitGateway(int restarts) throws Exception {
    while (true) {
      JsonObject gateway = send(request(health, "/healthz")).getJsonObject("gateway");
      assertTrue(gateway.getInteger("restarts") <= restarts, gateway::encode);
      if (gateway.getBoolean("running") && gateway.getInteger("restarts") == restarts) {
        return ProcessHandle.of(gateway.getLong("pid")).orElseThrow();
      }
      Thread.sleep(100);
    }
  }

  private JsonObject post(String call, String body) throws Exception {
    return send(request(http, "/v1/" + call).POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
  }

  private JsonObject send(HttpRequest.Builder request) throws Exception {
    return new JsonObject(
        client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
  }
}
