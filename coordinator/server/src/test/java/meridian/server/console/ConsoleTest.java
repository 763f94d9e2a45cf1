package meridian.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.admin.ResponseFormat;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.jdbc.MeridianDriver;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console's guards and data access, over HTTP.
class ConsoleTest {
  private static final String OWN_PAGE = "Host: localhost\r\n" + BrowserGuard.HEADER + ": 1";
  private static final Vertx VERTX = NodeServer.vertx(1);

  private static HostedNode node;
  private static Database database;
  private static int port;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    String yaml =
        """
        cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
        node: 1
        data: data
        listen: 127.0.0.1:0
        """;
    Path file = Files.writeString(folder.resolve("node.yaml"), yaml);
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = NodeStarter.start(VERTX, config, new Wan(), List.of(), NodeDriver.HALT);
    node.join(config.cluster().cluster());
    node.createCluster().await();
    port =
        HttpApi.start(
                VERTX,
                new HostPort("127.0.0.1", 0),
                node,
                new Console(VERTX, node, FaultControls.NONE)::tryHandle)
            .port();
    database = Meridian.connect("127.0.0.1:" + node.server().port());
  }

  @AfterAll
  static void stop() {
    database.close();
    node.crash();
    VERTX.close().await();
  }

  /// Sends a POST over a raw socket, since the JDK's client does not let a test set the Host
  /// header.
  private static String send(int status, String path, String headers, String body)
      throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      socket
          .getOutputStream()
          .write(
              "POST %s HTTP/1.1\r\n%s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(path, headers, body.length(), body)
                  .getBytes(StandardCharsets.UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.startsWith("HTTP/1.1 " + status), response);
      return response;
    }
  }

  private static Rows read(String name, JsonObject request) throws IOException {
    return Rows.FORMAT.reader().apply(answer(name, request));
  }

  private static String answer(String name, JsonObject request) throws IOException {
    return send(200, "/console/api/" + name, OWN_PAGE, request.encode()).split("\r\n\r\n", 2)[1];
  }

  @Test
  void otherPagesAreRefused() throws IOException {
    send(200, "/console/api/status", OWN_PAGE, "");
    send(403, "/console/api/status", "Host: localhost", "");
    for (String host : List.of("rebound.example", "127.0.0.1.example", "localhost.example")) {
      send(403, "/console/api/keys", OWN_PAGE.replace("localhost", host), "{}");
      send(403, "/ledger", "Host: " + host, "");
    }
    send(200, "/ledger", "Host: localhost", "");
    send(403, "/upgrade/finish", "Host: localhost\r\nOrigin: http://other.example", "");
  }

  @Test
  @Timeout(60)
  void aReboundPageSeesNoHotKeys() throws IOException {
    while (!send(200, "/status", OWN_PAGE, "").contains("hot secret")) {
      database.getAll(List.of(Key.utf8("hot secret")));
    }
    assertFalse(send(200, "/status", "Host: rebound.example", "").contains("hot secret"));
  }

  @Test
  void servesOnlyItsOwnFilesAndNoControls() throws IOException {
    assertTrue(send(200, "/console/", OWN_PAGE, "").contains("default-src 'none'"));
    send(200, "/console/uPlot.esm.js", OWN_PAGE, "");
    send(404, "/console/../console/main.js", OWN_PAGE, "");
    send(404, "/console/Console.class", OWN_PAGE, "");
    send(400, "/console/api/controls", OWN_PAGE, JsonObject.of("id", "Kill n1").encode());
  }

  @Test
  void aPlainHealthAddressDoesNotBypassClientCertificates() {
    assertFalse(DataAccess.allowsPlainText(false, true, true));
    assertFalse(DataAccess.allowsPlainText(true, false, true));
    assertFalse(DataAccess.allowsPlainText(false, false, false));
  }

  @Test
  void pagesCoverEachKeyOnce() throws IOException {
    database.transact(
        tx -> {
          IntStream.range(0, 30)
              .forEach(i -> tx.put(Key.tuple("p", i), Value.of(new byte[] {(byte) i})));
        });
    JsonObject request = JsonObject.of("prefix", "(\"p\")");
    KeyBrowser.Page first = keys(request);
    database.delete(Key.tuple("p", 25)); // Later pages still show the first one's snapshot.
    KeyBrowser.Page second = keys(request.put("after", first.next().orElseThrow()));
    assertEquals("(\"p\",24)", first.items().getLast().key());
    assertEquals("(\"p\",25)", second.items().getFirst().key());
    assertEquals(new Bytes("19", Optional.empty(), 1), second.items().getFirst().value());
    assertEquals(Optional.empty(), second.next());
  }

  @Test
  void keysOfTheEtcdApiAppearAsItsClientsSeeThem() throws IOException {
    Key stored = EtcdSpace.stored(Key.utf8("/pods/a(1)").toByteArray());
    Value value = EtcdValue.created(0, StandardCharsets.UTF_8.encode("running")).encode();
    database.withReservedKeys().put(stored, value);
    KeyBrowser.Item item = keys(JsonObject.of("prefix", "etcd:/pods/a(")).items().getFirst();
    assertEquals("etcd:/pods/a(1)", item.key());
    assertEquals(Optional.of("running"), item.value().text());
    String whole = answer("value", JsonObject.of("position", item.position()));
    assertEquals(item.value(), Bytes.FORMAT.reader().apply(whole));
    String report = answer("key-names", JsonObject.of("texts", List.of("split at " + stored)));
    assertTrue(report.contains("split at etcd:/pods/a(1)"), report);

    database.put(Key.utf8("etcd:other"), value);
    assertEquals(List.of("0x657463643a6f74686572"), keys("etc"));
  }

  private static KeyBrowser.Page keys(JsonObject request) throws IOException {
    return ResponseFormat.compact(KeyBrowser.Page.class).reader().apply(answer("keys", request));
  }

  private static List<String> keys(String prefix) throws IOException {
    return keys(JsonObject.of("prefix", prefix)).items().stream()
        .map(KeyBrowser.Item::key)
        .toList();
  }

  @Test
  void aLongValueIsCutBetweenCharactersAndCanBeReadWhole() throws IOException {
    String text = "x".repeat(499) + "👩‍💻".repeat(100);
    database.put(Key.utf8("long"), Value.utf8(text));
    KeyBrowser.Item item = keys(JsonObject.of("prefix", "long")).items().getFirst();
    assertEquals(Optional.of("x".repeat(499)), item.value().text());
    assertEquals(1_599, item.value().size());
    String whole = answer("value", JsonObject.of("position", item.position()));
    assertEquals(Optional.of(text), Bytes.FORMAT.reader().apply(whole).text());
  }

  @Test
  void onlyTextThatHidesNothingIsShownAsText() {
    for (String text : List.of("a\r\nb\tc", "0x12", "a\u200Cb", "\uFFFD", "")) {
      assertEquals(Optional.of(text), Bytes.of(Value.utf8(text).toByteArray(), 100).text());
    }
    for (String text : List.of("a\u202Eb", "a\0", "a\u200Bb")) {
      assertEquals(Optional.empty(), Bytes.of(Value.utf8(text).toByteArray(), 100).text());
    }
    assertEquals(Optional.empty(), Bytes.of(new byte[] {'a', (byte) 0xc3}, 100).text());
  }

  @Test
  @Tag("slow")
  void eachShownKeyFindsItself() throws Exception {
    try (Connection connection = MeridianDriver.connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute(
          """
          create table kinds (a int, b text, c numeric(6, 2), d date, e timestamptz, f timestamp,
            g uuid, h bytea, i boolean, j time, k float8, n text,
            primary key (a, b, c, d, e, f, g, h, i, j, k))""");
      statement.execute("create index by_n on kinds (n)");
      statement.execute(
          """
          insert into kinds values (-9, 'it''s, (x=1)', 1.5, '2024-02-29', '1969-01-01 10:00:00.25+00',
            '2024-01-01 00:00:00', '00000000-0000-0000-0000-000000000001', '\\x00ff', true, '10:30:00', 0.5, null)""");
    }
    database.put(Key.wrap(new byte[] {'k', 0, -1}), Value.utf8(""));
    for (String prefix : List.of("kinds()", "kinds(a=-9)", "kinds@by_n(n=NULL)", "0x6b00")) {
      List<String> found = keys(prefix);
      assertEquals(1, found.size(), prefix);
      assertEquals(found, keys(found.getFirst()));
    }
    assertTrue(keys("kinds()").getFirst().startsWith("kinds(a=-9, b='it''s, (x=1)', c=1.50,"));
    assertEquals(List.of(), keys("kinds(a=1)"));
    for (String invalid : List.of("kinds(a=x)", "kinds(b='x')", "kinds@no()", "(\"p\", x)")) {
      send(400, "/console/api/keys", OWN_PAGE, JsonObject.of("prefix", invalid).encode());
    }
  }

  /// Browsers use HTTP/2 over TLS, and Vert.x has another class for its headers.
  @Test
  void aTicketLastsUntilTheLogout() throws Exception {
    String login = send(200, "/console/api/login", OWN_PAGE + "\r\nAuthorization: Bearer x", "{}");
    String ticket = new JsonObject(login.split("\r\n\r\n", 2)[1]).getString("ticket");
    var options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false);
    HttpClientAgent client = VERTX.createHttpClient(options);
    int status =
        client
            .request(HttpMethod.POST, port, "127.0.0.1", "/console/api/logout")
            .compose(
                request ->
                    request
                        .putHeader(BrowserGuard.HEADER, "1")
                        .putHeader("authorization", ticket)
                        .send(JsonObject.of("ticket", ticket).encode()))
            .await()
            .statusCode();
    client.close().await();
    assertEquals(200, status);
    send(401, "/console/api/status", OWN_PAGE + "\r\nAuthorization: " + ticket, "");
  }

  @Test
  @Tag("slow")
  void queriesReadButNeverWrite() throws Exception {
    try (Connection connection = MeridianDriver.connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute("create table t (id int primary key)");
      statement.execute("insert into t values (1)");
      statement.execute("create sequence s");
      statement.execute(
          "create function wipe() returns int language sql as 'delete from t; select 1'");
    }
    for (String write :
        List.of(
            "delete from t",
            "delete from t returning id",
            "drop table t",
            "commit; delete from t returning id",
            "select 1; commit; delete from t",
            "with gone as (delete from t returning id) select * from gone",
            "select wipe()",
            "select nextval('s')",
            "select setval('s', 9)",
            "select set_config('transaction_read_only', 'off', true), nextval('s')",
            "select * into copied from t",
            "do 'begin delete from t; end'",
            "explain analyze delete from t")) {
      assertThrows(SqlError.class, () -> ReadOnlyQuery.run(database, write), write);
    }
    assertEquals(
        List.of(List.of("1")), read("sql", JsonObject.of("text", "select id from t")).rows());
    assertEquals(
        List.of(List.of("f")), ReadOnlyQuery.run(database, "select is_called from s").rows());
  }

  @Test
  @Tag("slow")
  void queriesHaveTheResultsAndTextsOfPsql() throws Exception {
    try (Connection connection = MeridianDriver.connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute("create table customer (id int primary key, born date, doc jsonb)");
      statement.execute(
          "insert into customer values (1, '2000-01-01', '{}'), (2, null, '{\"k\": 1}')");
    }
    String sql =
        """
        select id, born, 'NULL', doc ? 'k', '\\xdeadbeef'::bytea, array['a, b', 'c'], 1e20::float8,
          timestamptz '2024-01-01 12:00+02',
          (select schemaname from pg_tables where tablename = 'customer')
        from customer order by born desc limit 1""";
    assertEquals(
        List.of(
            Arrays.asList(
                "2",
                null,
                "NULL",
                "t",
                "\\xdeadbeef",
                "{\"a, b\",c}",
                "1e+20",
                "2024-01-01 10:00:00+00",
                "public")),
        read("sql", JsonObject.of("text", sql)).rows());
    Rows many = ReadOnlyQuery.run(database, "select generate_series(1, 201)");
    assertEquals(200, many.rows().size());
    assertTrue(many.isTruncated());
  }
}
