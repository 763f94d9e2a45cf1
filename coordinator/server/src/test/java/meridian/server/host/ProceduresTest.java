package meridian.server.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.auth.UserChanges;
import meridian.storage.Feature;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a server stores procedures, and runs them for users with rights to their keys.
@Tag("slow")
class ProceduresTest {
  private static final Login ROOT = new Login("root", "correct-horse");
  private static final Login ADA = new Login("ada", "battery-staple");
  private static final Options OPTIONS = Options.defaults().withTimeout(Duration.ofSeconds(10));

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(1);
  private HostedNode node;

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
    Map<String, String> told =
        Map.of(
            "cluster", cluster.toString(),
            "node", "1",
            "data", folder.resolve("data").toString(),
            "listen", new HostPort("127.0.0.1", 0).toString());
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.empty(), told, Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
  }

  @AfterEach
  void stop() {
    node.crash();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private Database connect(Optional<Login> who) {
    String user = who.map(login -> login.user() + ":" + login.password() + "@").orElse("");
    return Meridian.connect("meridian://" + user + "127.0.0.1:" + node.server().port(), OPTIONS);
  }

  private static Procedure visit(int count) {
    return Procedure.parse("visit(page text) { add page " + count + "; return sum = get page }");
  }

  private static long visit(Database db, String page) {
    return db.call("visit", Map.of("page", Value.utf8(page))).value().number("sum");
  }

  private static void assertReason(ErrorReason expected, Executable call) {
    assertEquals(expected, assertThrows(PermanentException.class, call).errorReason());
  }

  @Test
  void refusalsCarryTheirReasons() throws Exception {
    String address = "127.0.0.1:" + node.server().port();
    try (Connection anonymous = DriverManager.getConnection("jdbc:meridian://" + address);
        Statement statement = anonymous.createStatement()) {
      statement.execute("create table t (id int primary key)");
      node.addUser(ROOT.user(), ROOT.password(), true, List.of());
      node.addUser(ADA.user(), ADA.password(), false, List.of());
      assertEquals(
          "28000",
          assertThrows(SQLException.class, () -> statement.execute("select * from t"))
              .getSQLState());
    }
    String wrong = "jdbc:meridian://root:wrong@" + address;
    assertEquals(
        "28000",
        assertThrows(SQLException.class, () -> DriverManager.getConnection(wrong)).getSQLState());
    try (Database ada = connect(Optional.of(ADA))) {
      assertReason(ErrorReason.NOT_FOUND, () -> visit(ada, "home"));
      assertReason(ErrorReason.PERMISSION_DENIED, () -> ada.get(Key.utf8("a")));
      assertReason(ErrorReason.PERMISSION_DENIED, () -> ada.put(Key.utf8("a"), Value.number(1)));
      assertReason(ErrorReason.LIMIT_EXCEEDED, () -> ada.get(Key.wrap(new byte[5_000])));
      assertReason(ErrorReason.INVALID_ARGUMENT, () -> ada.get(Key.EMPTY));
    }
  }

  @Test
  void aVersionIsWhatItWasForGood() throws Exception {
    try (Database db = connect(Optional.empty())) {
      db.procedures().create(visit(1));
      assertEquals(2, db.procedures().create(visit(10)).signature().version());
      assertEquals(10, visit(db, "home"));
      assertEquals(2, db.procedures().remove("visit").size());
    }
    node.crash();
    start();
    try (Database db = connect(Optional.empty())) {
      assertEquals(List.of(), db.procedures().list());
      String gone = assertThrows(PermanentException.class, () -> visit(db, "home")).getMessage();
      assertTrue(gone.contains("there is no procedure 'visit': create it"), gone);
      assertEquals(3, db.procedures().create(visit(10)).signature().version());
      assertEquals(20, visit(db, "home"));
      gone =
          assertThrows(PermanentException.class, () -> db.procedures().find("visit", 2))
              .getMessage();
      assertTrue(gone.contains("there is no version 2 of a procedure 'visit'"), gone);
      assertEquals(Optional.empty(), db.get(Key.tuple("procedures")), "no key of users");
    }
  }

  /// A procedure runs with its caller's rights, so an ordinary author could gain those of an
  /// administrator who calls it.
  @Test
  void onlyAdministratorsChangeProceduresAndTheKeysDecideWhoMayCallOne() throws Exception {
    addUsers();
    try (Database root = connect(Optional.of(ROOT));
        Database ada = connect(Optional.of(ADA))) {
      root.procedures().create(visit(1));
      assertEquals(1, visit(ada, "page/1"));
      assertRefused("ada may not read stock", () -> visit(ada, "stock"));
      assertRefused("not change them", () -> ada.procedures().create(visit(5)));
      assertRefused("not change them", () -> ada.procedures().remove("visit"));
      assertEquals(1, ada.procedures().list().size());
      assertEquals(1, visit(root, "stock"));
      Program computed = Program.parse("put (\"job\", get \"page/1\") 1");
      assertRefused("(\"job\",1)", () -> ada.execute(computed));
    }
  }

  private static void assertRefused(String why, Runnable action) {
    String message = assertThrows(PermanentException.class, action::run).getMessage();
    assertTrue(message.contains(why), message);
  }

  private void addUsers() throws Exception {
    DirectoryServices directory = node.directory();
    directory.store().change(UserChanges.add(ROOT.user(), ROOT.password(), true, List.of()));
    List<Grant> grants = List.of(new Grant(Right.WRITE, Key.utf8("page/")));
    directory.store().change(UserChanges.add(ADA.user(), ADA.password(), false, grants));
    directory.change(Feature.USERS, users -> users);
  }

  @Test
  void aProcedureComputesTuples() throws Exception {
    Procedure submit =
        Procedure.parse("submit(body text) { add \"id\" 1; put (\"job\", get \"id\") body }");
    try (Database db = connect(Optional.empty())) {
      db.procedures().create(submit);
      db.call("submit", Map.of("body", Value.utf8("mail")));
      assertEquals(Optional.of(Value.utf8("mail")), db.get(Key.tuple("job", 1)));
    }
  }
}
