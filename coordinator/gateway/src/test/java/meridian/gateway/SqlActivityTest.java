package meridian.gateway;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.logging.Logger;
import meridian.client.Endpoint;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.config.HealthToken;
import meridian.gateway.access.TestServer;
import meridian.model.Key;
import meridian.net.HostPort;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.Secrets;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PreferQueryMode;

/// Two gateways in front of a server with users.
@Tag("slow")
@Timeout(120)
class SqlActivityTest {
  private static final String SECRET = "correct-horse";
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);

  @TempDir private static Path folder;
  private static TestServer server;
  private static List<Gateway> gateways;
  private static HostPort near;
  private static HostPort far;

  private static Gateway gateway(String uri) throws BadConfig {
    return new Gateway(
        new GatewayConfig(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            TlsFiles.NONE,
            List.of(),
            10,
            Optional.empty(),
            200_000,
            false),
        Endpoint.parseAll(uri),
        "",
        _ -> {});
  }

  @BeforeAll
  static void start() throws Exception {
    server = new TestServer(folder);
    for (String user : List.of("root", "ada", "bob")) {
      server
          .node()
          .addUser(
              user, SECRET, user.equals("root"), List.of(new Grant(Right.WRITE, Key.utf8("sql"))));
    }
    gateways = List.of(gateway(server.uri()), gateway(server.uri()));
    near = gateways.getFirst().listenForPostgres(ANY);
    far = gateways.getLast().listenForPostgres(ANY);
    eventually(() -> gateways.stream().allMatch(gateway -> gateway.whyNotReady().isEmpty()));
  }

  @AfterAll
  static void stop() {
    gateways.forEach(Gateway::close);
    server.close();
  }

  private static Connection connect(HostPort gateway, String user) throws SQLException {
    return DriverManager.getConnection("jdbc:postgresql://" + gateway + "/postgres", user, SECRET);
  }

  /// The cells of the result, or the SQLSTATE of the error.
  private static String run(Connection connection, String sql) {
    try (var statement = connection.createStatement()) {
      var cells = new StringJoiner("|");
      if (statement.execute(sql)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            cells.add(rows.getString(i));
          }
        }
      }
      return cells.toString();
    } catch (SQLException failure) {
      System.out.println(sql + ": " + failure.getMessage());
      return failure.getSQLState();
    }
  }

  @Test
  void onlyItsOwnerAndAdministratorsSeeAndCancelAStatementOfAnotherGateway() throws Exception {
    try (Connection ada = connect(far, "ada");
        Connection adaToo = connect(near, "ada");
        Connection bob = connect(near, "bob");
        Connection root = connect(near, "root")) {
      String pid = run(ada, "select pg_backend_pid()");
      String find =
          "select usename, gateway from pg_stat_activity where state = 'active' and query like '%pg_sleep%' and now() - query_start > interval '0 seconds'";
      assertEquals("", run(root, find));
      for (Connection entitled : List.of(root, adaToo)) {
        var sleeping = CompletableFuture.supplyAsync(() -> run(ada, "select pg_sleep(50)"));
        eventually(() -> run(entitled, find).equals("ada|" + far));
        assertEquals("", run(bob, find));
        assertEquals("f", run(bob, "select pg_terminate_backend(" + pid + ")"));
        // Only the row within the limit is signaled.
        assertEquals(
            "f",
            run(
                root,
                "select pg_cancel_backend(pid) from (values (%s), (-1)) v(pid) order by pid limit 1"
                    .formatted(pid)));
        assertFalse(sleeping.isDone());
        assertEquals(
            pid + "|t",
            run(
                entitled,
                "select pid, pg_cancel_backend(pid) from (select * from pg_stat_activity where state = 'active' order by query_start limit 1) oldest"));
        assertEquals("57014", sleeping.get());
      }
    }
  }

  @Test
  void aCancelRequestReachesAnotherGatewayOnlyWithItsSecret() throws Exception {
    try (Connection ada = connect(far, "ada");
        Connection root = connect(near, "root")) {
      var sleeping = CompletableFuture.supplyAsync(() -> run(ada, "select pg_sleep(50)"));
      String find =
          "select usename from pg_stat_activity where state = 'active' and query like '%pg_sleep%'";
      eventually(() -> run(root, find).equals("ada"));
      long key = cancelKey(ada);
      sendCancelRequest(near, key ^ 1);
      assertEquals("ada", run(root, find));
      sendCancelRequest(near, key);
      assertEquals("57014", sleeping.get());
    }
  }

  /// The driver itself cancels only at the address of the connection.
  private static long cancelKey(Connection connection) throws Exception {
    var executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
    var secret = QueryExecutorBase.class.getDeclaredField("cancelKey");
    secret.setAccessible(true);
    return ByteBuffer.allocate(Long.BYTES)
        .putInt(executor.getBackendPID())
        .put((byte[]) secret.get(executor))
        .getLong(0);
  }

  private static void sendCancelRequest(HostPort gateway, long key) throws IOException {
    try (var socket = new Socket(gateway.host(), gateway.port())) {
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(16).putInt(16).putInt((1234 << 16) | 5678).putLong(key).array());
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void terminationRollsBack() throws Exception {
    try (Connection ada = connect(far, "ada");
        Connection root = connect(near, "root")) {
      run(ada, "create table abandoned(id int primary key)");
      run(ada, "begin; insert into abandoned values (1)");
      assertEquals(
          "t",
          run(
              root,
              "select pg_terminate_backend(pid) from pg_stat_activity where state = 'idle in transaction' and xact_start is not null and pid <> pg_backend_pid()"));
      assertNotEquals("", run(ada, "commit"));
      assertEquals("0", run(root, "select count(*) from abandoned"));
    }
  }

  @Test
  void statisticsAddUpOverGatewaysAndNothingRecordsValues() throws Exception {
    var lines = new CopyOnWriteArrayList<String>();
    Logger log = Logger.getLogger("meridian.sql.slow");
    log.setFilter(line -> lines.add(line.getMessage()));
    try (Connection one = connect(far, "ada");
        Connection two = connect(near, "ada");
        Connection bob = connect(near, "bob");
        var insert = two.prepareStatement("INSERT INTO card VALUES (?)")) {
      run(one, "create table card(name text primary key)");
      run(one, "insert into card values ('secret'), ('secret too')");
      insert.setString(1, "secret");
      assertThrows(SQLException.class, insert::execute);
      String query =
          "select query, calls, rows, errors from pg_stat_statements where query like 'insert into card%' order by total_exec_time desc limit 5";
      assertEquals("insert into card values (?)|2|2|1", run(two, query));
      assertEquals("", run(bob, query));
      run(one, "insert into card values ('O'Brien', 'secret')");
      run(one, "insert into card values (\"secret\")");
      assertFalse(run(two, "select query from pg_stat_statements").contains("secret"));
      run(one, "select pg_sleep(0.2) from card where name = 'secret'");
      assertTrue(lines.getLast().endsWith("from card where name = ?"), lines.toString());
      assertFalse(lines.toString().contains("secret"));
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void aGatewayWhoseNodeIsCutOffIsNotReadyAndRefusesLogins() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    int port =
        vertx
            .createHttpServer()
            .requestHandler(
                request ->
                    request
                        .response()
                        .setStatusCode(request.path().equals("/serving") ? 200 : 503)
                        .end("{\"whyCutOff\": \"n1 is cut off\"}"))
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    try (Gateway gateway = gateway("127.0.0.1:" + port)) {
      eventually(() -> gateway.whyNotReady().equals(Optional.of("n1 is cut off")));
      HostPort postgres = gateway.listenForPostgres(ANY);
      var refusal = assertThrows(SQLException.class, () -> connect(postgres, "any"));
      assertEquals("57P03", refusal.getSQLState());
      assertTrue(refusal.getMessage().contains("n1 is cut off"), refusal.getMessage());
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void readinessFollowsTheCluster(@TempDir Path other) throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    var doomed = new TestServer(other);
    try (Gateway gateway = gateway(doomed.uri());
        var http = java.net.http.HttpClient.newHttpClient()) {
      HostPort health =
          gateway.listenForHealth(
              vertx, ANY, Optional.of(new HealthToken(Secrets.hash("scraper"))));
      Function<String, HttpResponse<String>> get =
          path ->
              http.sendAsync(
                      HttpRequest.newBuilder(URI.create("http://" + health + path)).build(),
                      HttpResponse.BodyHandlers.ofString())
                  .join();
      try (doomed;
          Connection sql = connect(gateway.listenForPostgres(ANY), "any")) {
        eventually(() -> get.apply("/readyz").statusCode() == 200);
        assertEquals("42P01", run(sql, "select * from absent"));
        assertEquals(401, get.apply("/metrics").statusCode());
        var scrape =
            HttpRequest.newBuilder(URI.create("http://" + health + "/metrics"))
                .header("authorization", "Bearer scraper");
        String metrics = http.send(scrape.build(), HttpResponse.BodyHandlers.ofString()).body();
        assertTrue(
            metrics.contains("meridian_gateway_statement_errors_total{sqlstate=\"42P01\"} 1"),
            metrics);
        assertTrue(metrics.contains("meridian_gateway_sessions{state=\"idle\"} 1"), metrics);
      }
      eventually(() -> get.apply("/readyz").statusCode() == 503);
      assertEquals(200, get.apply("/healthz").statusCode());
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void wronglyQuotedValuesAreNotKept() throws Exception {
    try (Connection ada = connect(near, "ada");
        Connection root = connect(near, "root")) {
      for (String sql :
          List.of(
              "select ('O'Brien', 'hunter2', 'O'Hara')",
              "select \"hunter2\"",
              "set app.secret = \"hunter2\"; select hunter2",
              "insert into absent values (hunter2)")) {
        assertTrue(run(ada, sql).startsWith("42"));
        for (String view : List.of("pg_stat_activity", "pg_stat_statements")) {
          String shown = run(root, "select query from " + view);
          assertTrue(shown.contains("<rejected>") && !shown.contains("hunter2"), shown);
        }
      }
    }
  }

  @Test
  void aStatementIsHiddenUntilItsNamesAreValid() throws Exception {
    try (Connection ada = connect(near, "ada");
        Connection root = connect(near, "root");
        Statement simple = ada.createStatement()) {
      // The first statement fails for its data, so the second is never planned.
      ada.unwrap(PgConnection.class).getQueryExecutor().setPreferQueryMode(PreferQueryMode.SIMPLE);
      assertThrows(SQLException.class, () -> simple.execute("select 1 / 0; select hunter3"));
      simple.execute("set app.secret = hunter3");
      String shown = run(root, "select query from pg_stat_statements");
      assertTrue(shown.contains("set app.secret = ?") && !shown.contains("hunter3"), shown);
    }
  }

  @Test
  void fetchesAreOneCallAndABatchHasACommit() throws Exception {
    try (Connection bob = connect(near, "bob");
        var statement = bob.createStatement()) {
      run(bob, "create table fetched(n int)");
      statement.addBatch("insert into fetched values (1), (2), (3)");
      statement.addBatch("insert into fetched values (4), (5)");
      statement.executeBatch();
      String counts = "select calls, rows from pg_stat_statements where query = ";
      assertEquals("1|0", run(bob, counts + "'commit'"));
      bob.setAutoCommit(false);
      statement.setFetchSize(2);
      for (ResultSet rows = statement.executeQuery("select n from fetched"); rows.next(); ) {
        assertTrue(rows.getInt(1) > 0);
      }
      assertEquals("1|5", run(bob, counts + "'select n from fetched'"));
      bob.rollback();
    }
  }
}
