package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetSocket;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import meridian.admin.RecordJson;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.program.Procedure;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HealthRoutes;
import meridian.server.http.HttpApi;
import meridian.shell.ShellCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests user administration, logins and the audit log on a real server.
@Tag("slow")
class UsersTest {
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);
  private static final Login ROOT = new Login("root", "correct horse");
  private static final Login ADA = new Login("ada", "battery staple");
  private static final long PATIENCE_NANOS = Duration.ofSeconds(20).toNanos();

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(1);
  private final HttpClient http =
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
    Path own = folder.resolve("node.yaml");
    Files.writeString(own, "rights: {stale-after: 5s, audit: audit.log}\n");
    Map<String, String> told =
        Map.of(
            "cluster", cluster.toString(),
            "node", "1",
            "data", folder.resolve("data").toString(),
            "listen", ANY.toString());
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(own), told, Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    health = HttpApi.start(vertx, ANY, node);
  }

  @AfterEach
  void stop() {
    http.close();
    node.crash();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  // ---- the operator

  private HttpResponse<String> ask(Optional<Login> who, String method, String path, JsonObject said)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + health.port() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(said.encode()));
    who.ifPresent(login -> request.header("authorization", login.authorization()));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private void change(Optional<Login> who, String path, JsonObject said) throws Exception {
    HttpResponse<String> answer = ask(who, "POST", path, said);
    assertEquals(200, answer.statusCode(), answer::body);
  }

  private static JsonObject with(Login user) {
    return new JsonObject().put("password", user.password());
  }

  private void addUsers() throws Exception {
    change(Optional.empty(), "/users/root/add", with(ROOT).put("admin", true));
    change(
        Optional.of(ROOT),
        "/users/ada/add",
        with(ADA)
            .put("read", new JsonArray().add("price/"))
            .put("write", new JsonArray().add("cart/")));
  }

  // ---- clients

  private Database connect(String user) {
    return Meridian.connect(
        "meridian://" + user + "127.0.0.1:" + node.server().port(),
        Options.defaults().withTimeout(Duration.ofSeconds(5)));
  }

  private Database connect(Login who) {
    return connect(who.user() + ":" + who.password().replace(" ", "%20") + "@");
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "waited in vain");
      Thread.sleep(10);
    }
  }

  private static boolean mayPut(Database db, String key) {
    try {
      db.put(Key.utf8(key), Value.number(1));
      return true;
    } catch (PermanentException refused) {
      assertTrue(String.valueOf(refused.getMessage()).contains("user"), refused::toString);
      return false;
    }
  }

  @Test
  void aPasswordIsRefusedUntilThereAreUsers() throws Exception {
    var refusal =
        assertThrows(
            MeridianException.class,
            () -> {
              try (Database db = connect(ROOT)) {
                var _ = db.get(Key.utf8("alice"));
              }
            });
    assertEquals(ErrorReason.UNAUTHENTICATED, refusal.errorReason());
    assertTrue(refusal.getMessage().contains("has no users"), refusal::getMessage);
    assertEquals(401, ask(Optional.of(ROOT), "GET", "/users", new JsonObject()).statusCode());

    addUsers();
    try (Database db = connect(ROOT)) {
      assertEquals(Optional.empty(), db.get(Key.utf8("alice")));
    }
  }

  @Test
  void aRepeatedSetupNeitherChangesNorRestoresAUser() throws Exception {
    change(Optional.empty(), "/users/root/init", with(ROOT));
    Optional<Login> root = Optional.of(ROOT);
    change(root, "/users/ada/add-once", with(ADA));
    change(root, "/users/ada/add-once", with(ADA).put("admin", true));
    assertEquals(403, ask(Optional.of(ADA), "GET", "/users", new JsonObject()).statusCode());

    change(root, "/users/ada/remove", new JsonObject());
    change(root, "/users/ada/add-once", with(ADA));
    assertEquals(401, ask(Optional.of(ADA), "GET", "/users", new JsonObject()).statusCode());
    change(root, "/users/ada/add", with(ADA));
  }

  @Test
  void everybodyMayDoEverythingUntilThereIsAUserAndThenNobodyElseIsLetIn() throws Exception {
    try (Database before = connect("")) {
      before.put(Key.utf8("a"), Value.number(1));
      addUsers();
      assertThrows(MeridianException.class, () -> before.get(Key.utf8("a")));
    }
    long began = System.nanoTime();
    for (String other : List.of("", "ada:wrong-password@", "eve:battery%20staple@")) {
      String why =
          String.valueOf(assertThrows(PermanentException.class, () -> connect(other)).getMessage());
      assertTrue(why.contains("authentication failed"), why);
    }
    assertTrue(System.nanoTime() - began < PATIENCE_NANOS, "told at once, and not in the end");
    try (Database root = connect(ROOT)) {
      assertEquals(Optional.of(Value.number(1)), root.get(Key.utf8("a")));
    }
  }

  @Test
  void aUserMayDoWhatWasAllowedAndAsLongAsItIs() throws Exception {
    addUsers();
    try (Database ada = connect(ADA)) {
      assertTrue(mayPut(ada, "cart/1"));
      assertEquals(1, ada.scan(KeyRange.prefix(Key.utf8("cart/"))).list().size());
      assertEquals(Optional.empty(), ada.get(Key.utf8("price/1")));
      assertTrue(!mayPut(ada, "price/1"));
      assertThrows(PermanentException.class, () -> ada.get(Key.utf8("stock/1")));
      assertThrows(PermanentException.class, () -> ada.scan(KeyRange.ALL).list());

      JsonObject price = new JsonObject().put("write", new JsonArray().add("price/"));
      change(Optional.of(ROOT), "/users/ada/allow", price);
      await(() -> mayPut(ada, "price/1"));
      JsonObject cart = new JsonObject().put("prefixes", new JsonArray().add("cart/"));
      change(Optional.of(ROOT), "/users/ada/forbid", cart);
      await(() -> !mayPut(ada, "cart/1"));

      change(
          Optional.of(ROOT),
          "/users/ada/password",
          new JsonObject().put("password", "another one"));
      await(() -> !mayPut(ada, "price/1"));
    }
  }

  @Test
  void onlyAdministratorsChangeTheClusterAndOneIsAlwaysLeft() throws Exception {
    assertEquals(400, ask(Optional.empty(), "POST", "/users/ada/add", with(ADA)).statusCode());
    addUsers();
    JsonObject nothing = new JsonObject();
    assertEquals(401, ask(Optional.empty(), "GET", "/users", nothing).statusCode());
    assertEquals(403, ask(Optional.of(ADA), "GET", "/users", nothing).statusCode());
    assertEquals(401, ask(Optional.empty(), "POST", "/leaders/s1?pin=none", nothing).statusCode());
    assertEquals(403, ask(Optional.of(ADA), "POST", "/users/ada/allow", nothing).statusCode());
    HttpResponse<String> last = ask(Optional.of(ROOT), "POST", "/users/root/remove", nothing);
    assertEquals(400, last.statusCode());
    assertTrue(last.body().contains("last administrator"), last::body);

    var users = new JsonArray(ask(Optional.of(ROOT), "GET", "/users", nothing).body());
    assertEquals(2, users.size());
    assertEquals("ada", users.getJsonObject(0).getString("name"));
    assertTrue(!users.encode().contains("argon2"), "passwords are nobody's business");
    assertEquals(200, ask(Optional.empty(), "GET", "/metrics", nothing).statusCode());
  }

  @Test
  void aShellShowsShardsAndNodesToAdministratorsOnly() throws Exception {
    addUsers();
    String listed = shell(ROOT, "\\shards; \\nodes", ExitCode.OK);
    assertTrue(listed.startsWith("shard,keys,replicas,leader,bytes,"), listed);
    assertEquals(2, listed.lines().filter(line -> line.matches("s[12],.*,n1,.*")).count(), listed);
    assertTrue(listed.contains("n1,oregon,127.0.0.1:"), listed);

    String refused = shell(ADA, "\\shards", ExitCode.FAILED);
    assertTrue(refused.contains("administrator"), refused);
    String wrong = shell(ROOT, "\\shards s1", ExitCode.USAGE);
    assertTrue(wrong.contains("\\shards takes no arguments"), wrong);
  }

  /// Returns the output of a shell whose first coordinator closes every connection.
  private String shell(Login who, String commands, int exitCode) {
    int gone =
        vertx
            .createNetServer()
            .connectHandler(NetSocket::close)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    String address =
        "meridian://%s:%s@127.0.0.1:%d,127.0.0.1:%d"
            .formatted(who.user(), who.password().replace(" ", "%20"), gone, node.server().port());
    var printed = new StringWriter();
    var out = new PrintWriter(printed);
    int code =
        new CommandLine(new ShellCommand())
            .setOut(out)
            .setErr(out)
            .execute("--connect", address, "--format", "csv", "--execute", commands);
    assertEquals(exitCode, code, printed::toString);
    return printed.toString();
  }

  private List<JsonObject> audit() throws Exception {
    return Files.readAllLines(folder.resolve("audit.log")).stream().map(JsonObject::new).toList();
  }

  private static String told(JsonObject line) {
    return line.getString("event") + " " + line.getString("user");
  }

  @Test
  void anAuditTellsWhoHasLoggedInWhoWasRefusedAndWhoHasChangedWhat() throws Exception {
    addUsers();
    try (Database ada = connect(ADA)) {
      assertTrue(!mayPut(ada, "price/1"));
    }
    assertThrows(PermanentException.class, () -> connect("ada:wrong-password@"));
    node.crash(); // flushes the audit log

    List<JsonObject> all = audit();
    assertEquals(
        List.of(
            "change anybody",
            "login root",
            "change root",
            "login ada",
            "refused ada",
            "login-refused ada"),
        all.stream().map(UsersTest::told).distinct().toList());
    JsonObject change = all.stream().filter(l -> told(l).equals("change root")).findFirst().get();
    assertEquals("/users/ada/add", change.getString("request"));
    assertEquals("127.0.0.1", change.getString("address"));
    assertTrue(all.toString().contains("may not write price/1"), all::toString);
    for (String secret : List.of(ROOT.password(), ADA.password(), "wrong-password", "argon2")) {
      assertTrue(!all.toString().contains(secret), secret);
    }
  }

  @Test
  void changesOfProceduresAreAudited() throws Exception {
    addUsers();
    try (Database root = connect(ROOT)) {
      root.procedures().create(Procedure.parse("visit() { add \"visits\" 1 }"));
      root.procedures().remove("visit");
    }
    node.crash(); // flushes the audit log

    assertEquals(
        List.of("create visit", "remove visit"),
        audit().stream()
            .filter(line -> told(line).equals("procedure root"))
            .map(line -> line.getString("request"))
            .distinct()
            .toList());
  }

  @Test
  void healthTellsWhenTheUsersWereLastHeardOf() throws Exception {
    JsonObject before = RecordJson.write(HealthRoutes.report(node));
    assertTrue(!before.containsKey("usersHeardMillisAgo"));
    addUsers();
    await(
        () ->
            RecordJson.write(HealthRoutes.report(node))
                    .getLong("usersHeardMillisAgo", Long.MAX_VALUE)
                < 5_000);
    assertTrue(!RecordJson.write(HealthRoutes.report(node)).containsKey("trouble"));
  }

  @Test
  void whoeverDoesNotHearWhoTheUsersAreLetsNobodyInUntilItDoes() throws Exception {
    addUsers();
    node.server().driver().pause();
    await(() -> node.directory().logins().isStale());
    HttpResponse<String> answer = ask(Optional.of(ROOT), "GET", "/users", new JsonObject());
    assertEquals(503, answer.statusCode());
    assertTrue(answer.body().contains("users is stale"), answer::body);
    assertTrue(!RecordJson.write(HealthRoutes.report(node)).getBoolean("fit"));
    node.server().driver().resume();
    await(() -> !node.directory().logins().isStale());
    try (Database ada = connect(ADA)) {
      assertTrue(mayPut(ada, "cart/1"));
    }
  }

  /// If failed logins were delayed in parallel, a thousand concurrent guesses would cost only one
  /// delay.
  @Test
  void wrongPasswordsAtTheSameTimeWaitForEachOtherAndNobodyElseDoes() throws Exception {
    addUsers();
    long began = System.nanoTime();
    Login guess = new Login("ada", "a wrong one");
    List<CompletableFuture<Long>> guesses = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      guesses.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  assertEquals(
                      401, ask(Optional.of(guess), "GET", "/users", new JsonObject()).statusCode());
                  return System.nanoTime() - began;
                } catch (Exception unexpected) {
                  throw new AssertionError(unexpected);
                }
              },
              Thread::startVirtualThread));
    }
    assertEquals(200, ask(Optional.of(ROOT), "GET", "/users", new JsonObject()).statusCode());
    long other = System.nanoTime() - began;
    long last = 0;
    for (CompletableFuture<Long> each : guesses) {
      last = Math.max(last, each.join());
    }
    long waitedMillis = 200 + 400 + 800 + 1_600;
    assertTrue(last >= TimeUnit.MILLISECONDS.toNanos(waitedMillis), "took " + last);
    assertTrue(other < last);
  }

  @Test
  void aRequestOfAnySizeTakesLittleMemory() throws Exception {
    JsonObject large = with(ROOT).put("admin", true).put("note", "x".repeat(10_000_000));
    HttpResponse<String> answer = ask(Optional.empty(), "POST", "/users/root/add", large);
    assertEquals(400, answer.statusCode());
    assertTrue(answer.body().contains("262144 bytes"), answer::body);
  }

  /// A restarted node must admit no client until it has loaded the users.
  @Test
  void usersOutliveTheProcess() throws Exception {
    addUsers();
    node.crash();
    start();
    try (Database ada = connect(ADA)) {
      assertTrue(mayPut(ada, "cart/1"));
    }
    assertThrows(PermanentException.class, () -> connect(""));
  }
}
