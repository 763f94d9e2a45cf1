package meridian.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import meridian.admin.AdminException;
import meridian.admin.Route;
import meridian.admin.RouteAccess;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.RetriableException;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.auth.AuditLog;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.Metric;
import meridian.server.telemetry.MetricCatalog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The route table and the metric catalog, against a running server.
@Tag("slow")
class HttpApiTest {
  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(1);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private HostedNode node;

  private int start(String extra) throws Exception {
    startWithEmptyDisk(extra);
    node.createCluster().await();
    return HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
  }

  private void startWithEmptyDisk(String extra) throws Exception {
    String yaml =
        """
        cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
        node: 1
        data: data
        listen: 127.0.0.1:0
        rights: {audit: audit.log}
        """;
    Path file = Files.writeString(folder.resolve("node.yaml"), yaml + extra);
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
  }

  @AfterEach
  void stop() {
    http.shutdownNow();
    if (node != null) {
      node.crash();
    }
    vertx.close().await();
  }

  private static HttpRequest.Builder request(int port, String method, String uri, String body) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + uri))
        .timeout(Duration.ofSeconds(20))
        .method(method, HttpRequest.BodyPublishers.ofString(body));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private List<String> audited() throws IOException {
    return Files.readAllLines(folder.resolve("audit.log")).stream()
        .map(JsonObject::new)
        .map(line -> line.getString("event") + " " + line.getString("request"))
        .toList();
  }

  @Test
  void aServerServesExactlyTheCatalog() throws Exception {
    Validity day = Validity.ofDays(1);
    Authority.create(folder, "shop", day)
        .signNode("node1", "oregon", Optional.of(1L), List.of(), day);
    int port = start("tls: node1");
    var expected = new TreeSet<>(MetricCatalog.all().stream().map(Metric::name).toList());
    if (Files.notExists(Path.of("/proc/self/status"))) {
      expected.remove(MetricCatalog.RESIDENT_MEMORY.name());
    }
    expected.removeIf(name -> name.startsWith("meridian_peer_")); // see TelemetryTest
    // This server has no change feeds and no gateways, and is not in a federation.
    expected.removeIf(
        name ->
            name.matches("meridian_(feed_(keep|lag)_seconds|backup_.*|gateway_.*|federation_.*)"));
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    String served;
    do {
      served = send(request(port, "GET", "/metrics", "")).body();
    } while (!served.contains(MetricCatalog.CLOSED_LAG.name()) && System.nanoTime() < deadline);
    assertEquals(
        expected,
        new TreeSet<>(
            served
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", -1)[2])
                .toList()));
  }

  @Test
  void aClientLearnsThatTheServerWaitsForInit() throws Exception {
    startWithEmptyDisk("");
    String address = "127.0.0.1:" + node.server().port();
    Options impatient = Options.defaults().withConnectTimeout(Duration.ofSeconds(3));
    var error = assertThrows(RetriableException.class, () -> Meridian.connect(address, impatient));
    assertTrue(String.valueOf(error.getMessage()).contains("`meridian init`"), error::toString);

    node.createCluster().await();
    Meridian.connect(address).close();
  }

  /// The console shows the measured size, which a size of zero in the map would contradict.
  @Test
  @Timeout(60)
  void theMapStatesNoSizeOfTheDirectory() throws Exception {
    int health = start("");
    JsonArray shards;
    do {
      Thread.sleep(100);
      shards =
          new JsonObject(send(request(health, "GET", "/map", "")).body()).getJsonArray("shards");
    } while (shards.getJsonObject(0).getValue("leader") == null
        || shards.getJsonObject(1).getValue("bytes") == null);
    assertEquals("directory", shards.getJsonObject(0).getString("keys"));
    assertNull(shards.getJsonObject(0).getValue("bytes"));
  }

  @Test
  void aUserSeesOnlyTheTablesThatTheyMayRead() throws Exception {
    int health = start("");
    try (var sql =
            DriverManager.getConnection("jdbc:meridian://127.0.0.1:" + node.server().port());
        var statement = sql.createStatement()) {
      statement.execute("create table salary(id int primary key)");
    }
    String password = "{\"password\": \"long enough\"}";
    String root = new Login("root", "long enough").authorization();
    String ada = new Login("ada", "long enough").authorization();
    send(request(health, "POST", "/users/root/init", password));
    send(request(health, "POST", "/users/ada/add", password).header("authorization", root));

    var tables = request(health, "POST", "/sql/tables", "{}");
    assertTrue(send(tables.setHeader("authorization", root)).body().contains("salary"));
    assertEquals("[]", send(tables.setHeader("authorization", ada)).body().replaceAll("\\s", ""));
  }

  @Test
  void everyAdminRouteChecksItsRightOnBothPorts() throws Exception {
    int health = start("");
    int client = node.server().port();
    assertEquals(200, send(request(client, "GET", "/map", "")).statusCode());
    assertNotEquals(
        200, send(request(client, "GET", "/map", "").header("origin", "null")).statusCode());
    assertNotEquals(200, send(request(client, "GET", "/metrics", "")).statusCode());
    assertEquals(405, send(request(health, "GET", "/upgrade/finish", "")).statusCode());
    String password = "{\"password\": \"long enough\"}";
    send(request(health, "POST", "/users/root/init", password));
    send(
        request(health, "POST", "/users/ada/add", password)
            .header("authorization", new Login("root", "long enough").authorization()));
    assertEquals(401, send(request(client, "GET", "/shards", "")).statusCode());
    for (int port : List.of(health, client)) {
      for (Route<?, ?> route : Routes.all()) {
        if (route.access() == RouteAccess.GATEWAY) {
          // Without TLS, only the port is checked; SecureGatewayTest covers certificates.
          int admitted = route.equals(Routes.SERVING) ? 200 : 400;
          assertEquals(
              port == health ? 403 : admitted,
              send(request(port, route.method(), route.path(), "{}")).statusCode());
        } else if (!route.access().isMonitoring()) {
          var request = request(port, route.method(), route.path().replace(":name", "root"), "{}");
          assertEquals(
              Optional.of("UNAUTHENTICATED"),
              send(request).headers().firstValue(AdminException.HEADER),
              route.path());
          request.header("authorization", new Login("ada", "long enough").authorization());
          assertEquals(
              List.of(
                          "/tokens",
                          "/report",
                          "/status",
                          "/sql/activity",
                          "/sql/cancel",
                          "/sql/tables")
                      .contains(route.path())
                  ? 200
                  : 403,
              send(request).statusCode(),
              route.path());
        }
      }
    }
  }

  @Test
  void aProbeNeedsNoValidHostHeaderOrQuery() throws Exception {
    int port = start("");
    for (String host : List.of("", "Host: ::1:8101\r\n", "Host: a%41\r\n")) {
      try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
        socket.setSoTimeout(20_000);
        String probe = "GET /healthz?dry&load=5% HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n";
        socket.getOutputStream().write(probe.getBytes(StandardCharsets.UTF_8));
        String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(answer.contains("\"fit\""), answer);
      }
    }
  }

  @Test
  void anAmbiguousChangeIsRefused() throws Exception {
    int port = start("");
    for (String uri :
        List.of(
            "/map/automation?balances=on",
            "/upgrade/finish?dry",
            "/map/split?shard=s1&at=6d&dry-run")) {
      assertEquals(400, send(request(port, "POST", uri, "")).statusCode(), uri);
    }
    record Refusal(String uri, String body, String message) {}
    for (Refusal each :
        List.of(
            new Refusal("/map/split?shard=s1&at=6d", "dry", "query parameter"),
            new Refusal("/users/ada/remove", "{\"dry\":true}", "field 'dry'"),
            new Refusal("/users/root/password", "{\"name\":\"ada\"}", "field 'name'"),
            new Refusal("/users/ada/allow?read=a", "", "parameter 'read'"),
            new Refusal("/users/ada/allow", "{\"read\":[\"a\"],\"read\":[]}", "repeated"),
            new Refusal("/users/ada/password", "{\"password\":null}", "null"),
            new Refusal("/tokens/ada/add", "{\"millis\":1.5}", "wrong type"),
            new Refusal("/map/members?shard=s1&present=0&members=n1,n1", "", "twice"),
            new Refusal("/map/settings?sets=a", "", "parameter 'sets'"),
            new Refusal("/map/split?shard=s1&at=6d&AT=6e", "", "repeated"),
            new Refusal("/map/split?shard=s1&at=m", "", "hexadecimal"),
            new Refusal("/map/policy?prefix=61&remove=n", "", "is a flag"),
            new Refusal("/map/policy?prefix=61&remove&region=oregon", "", "whole policy"),
            new Refusal("/map/policy?prefix=61&remove=false", "", "is a flag"),
            new Refusal("/map/policy?prefix=61&remove&commit=leader", "", "whole policy"),
            new Refusal("/map/policy?prefix=61&commit=fast", "", "leader or leaderless"),
            new Refusal("/map/policy?prefix=61&commit=leaderless", "", "3 or 5 replicas, not 1"),
            new Refusal("/users/ada/forbid", "{}", "nothing to revoke"),
            new Refusal("/roles/clerk/add", "{\"roles\":[\"a\"]}", "only users"))) {
      var response = send(request(port, "POST", each.uri(), each.body()));
      assertEquals(400, response.statusCode(), each.uri());
      assertTrue(response.body().contains(each.message()), response.body());
    }
  }

  @Test
  void retiringIsRefusedTemporarilyDuringADrain() throws Exception {
    int port = start("");
    var retire = request(port, "POST", "/map/state?node=n1&state=RETIRED", "");
    assertEquals(400, send(retire).statusCode());
    send(request(port, "POST", "/map/state?node=n1&state=DRAINING", ""));
    assertEquals(
        Optional.of("UNAVAILABLE"), send(retire).headers().firstValue(AdminException.HEADER));
  }

  @Test
  void readsAndDryRunsAreNotAudited() throws Exception {
    int port = start("");
    for (String uri :
        List.of(
            "/map/settings",
            "/map/policy?prefix=61&remove&dry",
            "/map/plan?do=replicas&shard=s1&count=1",
            "/leaders/s1?pin=none")) {
      var response = send(request(port, "POST", uri, ""));
      assertEquals(200, response.statusCode(), response.body());
    }
    node.crash(); // flushes the audit log
    assertEquals(List.of("change /leaders/s1?pin=none"), audited());
  }

  @Test
  void anUpgradeToHttp2IsIgnored() throws Exception {
    var request = request(start(""), "GET", "/metrics", "").version(HttpClient.Version.HTTP_2);
    assertEquals(HttpClient.Version.HTTP_1_1, send(request).version());
  }

  @Test
  void theAdminClientDoesNotUpgradeAPlainConnection() {
    HttpServer server = vertx.createHttpServer();
    server.requestHandler(
        request -> request.response().setStatusCode(400).end(request.version().name()));
    int port = server.listen(0, "127.0.0.1").await().actualPort();
    try (var client = AdminClient.of("127.0.0.1:" + port, "")) {
      assertEquals(
          "HTTP_1_1",
          assertThrows(AdminException.class, () -> client.send(Routes.MAP)).getMessage());
    }
  }

  @Test
  void anUnconfirmedChangeIsAuditedAsUnknown() throws Exception {
    try (AuditLog audit = new AuditLog(Optional.of(folder.resolve("audit.log")))) {
      var bound =
          new Handlers.Bound<>(
              Routes.FINISH_UPGRADE,
              (_, _, _) -> Future.failedFuture(AdminException.unconfirmed(true, "timeout")));
      var caller = new Caller(User.UNRESTRICTED, Optional.empty(), Long.MAX_VALUE);
      HttpServer server = vertx.createHttpServer();
      server.requestHandler(
          request ->
              new Dispatcher(audit)
                  .dispatch(bound, caller, request, "")
                  .onFailure(_ -> request.response().end()));
      send(
          request(
              server.listen(0, "127.0.0.1").await().actualPort(), "POST", "/upgrade/finish", ""));
    }
    assertEquals(List.of("change-unknown /upgrade/finish"), audited());
  }

  @Test
  void statisticsShowKeysToTheirReadersAndNotToTheHealthToken() throws Exception {
    Files.writeString(folder.resolve("token"), "for-prometheus-only");
    int port = start("health-token-file: token\nslow-transaction: 1us");
    try (Database db = Meridian.connect("127.0.0.1:" + node.server().port())) {
      db.transact(
          tx -> {
            tx.put(Key.utf8("price/tea"), Value.utf8("1"));
            tx.put(Key.utf8("salary/ada"), Value.utf8("1"));
          });
    }
    node.addUser("root", "long enough", true, List.of());
    node.addUser("jo", "long enough", false, List.of(new Grant(Right.READ, Key.utf8("price/"))));
    String ofUser =
        send(request(port, "GET", "/stats", "")
                .header("authorization", new Login("jo", "long enough").authorization()))
            .body();
    assertTrue(ofUser.contains("price/tea") && !ofUser.contains("salary"), ofUser);
    String ofToken =
        send(request(port, "GET", "/stats", "")
                .header("authorization", "Bearer for-prometheus-only"))
            .body();
    assertTrue(ofToken.contains("commit write") && !ofToken.contains("price"), ofToken);
  }
}
