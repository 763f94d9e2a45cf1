package meridian.gateway;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.SqlActivity;
import meridian.admin.SqlRequest;
import meridian.admin.client.AdminClient;
import meridian.cert.Authority;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Endpoint;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.Eventually;
import meridian.gateway.access.LoginFailure;
import meridian.gateway.access.NetworkConnector;
import meridian.gateway.access.TestServer;
import meridian.gateway.kv.JsonClient;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.UserChanges;
import meridian.sql.Local;
import meridian.tls.Certificates;
import meridian.tls.ForwardedCaller;
import meridian.tls.Identity;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the gateway's ports in front of a server with TLS and users.
@Tag("slow")
@Timeout(180)
class SecureGatewayTest {
  private static final String SECRET = "correct-horse";
  private static final String PUT = "{'key': 'cart/1', 'value': 'pear'}";
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);
  private static final List<Gateway> GATEWAYS = new ArrayList<>();

  @TempDir private static Path folder;
  private static Vertx vertx;
  private static Authority authority;
  private static TestServer server;
  private static Ports plain;
  private static Ports vouching;

  private record Ports(HostPort postgres, HostPort http, HostPort etcd) {
    /// Returns the HTTP status of a put through etcd's API.
    int etcdPut(String certificate, String key) throws Exception {
      var tls = Certificates.open(files(certificate)).current().context();
      String body =
          "{\"key\": \"%s\"}"
              .formatted(Base64.getEncoder().encodeToString(Key.utf8(key).toByteArray()));
      var put =
          HttpRequest.newBuilder(URI.create("https://" + etcd + "/v3/kv/put"))
              .POST(HttpRequest.BodyPublishers.ofString(body));
      try (var client = HttpClient.newBuilder().sslContext(tls).build()) {
        return client.send(put.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
      }
    }

    JsonClient client(TlsFiles files) {
      return new JsonClient(
          HttpClient.newBuilder().sslContext(Certificates.open(files).current().context()).build(),
          "https://" + http,
          Map.of());
    }

    JsonClient client() {
      return client(files("ca=ca.crt"));
    }

    Connection sql(String user, String secret) throws SQLException {
      return DriverManager.getConnection(
          "jdbc:postgresql://"
              + postgres
              + "/postgres?sslResponseTimeout=60000&sslmode=verify-full&sslrootcert="
              + folder.resolve("ca.crt"),
          user,
          secret);
    }
  }

  private static TlsFiles files(String name) {
    return TlsFiles.parse(name, folder);
  }

  private static Ports gateway(String name) throws Exception {
    var gateway =
        new Gateway(
            GatewayConfig.embedded(files(name), List.of()),
            Endpoint.parseAll(server.uri()),
            "oregon",
            _ -> {});
    GATEWAYS.add(gateway);
    return new Ports(
        gateway.listenForPostgres(ANY),
        gateway.listenForHttp(vertx, ANY),
        gateway.listenForEtcd(vertx, ANY));
  }

  @BeforeAll
  static void start() throws Exception {
    var validity = Authority.Validity.ofDays(365);
    authority = Authority.create(folder, "shop", validity);
    authority.signNode("node1", "oregon", Optional.empty(), List.of(), validity);
    authority.signGateway("plain", List.of(), false, validity);
    authority.signGateway("vouching", List.of(), true, validity);
    authority.signUser("ada", validity);
    authority.signUser("bob", validity);
    authority.signClient("app", validity);
    server = new TestServer(folder, Map.of("tls", folder.resolve("node1").toString()));
    vertx = NodeServer.vertx(2);
    plain = gateway("plain");
    vouching = gateway("vouching");
    withoutUsersACertificateIsRequired();
    server.node().addUser("root", SECRET, true, List.of());
    for (String user : List.of("ada", "bob", "eve", "joe")) {
      server
          .node()
          .addUser(
              user,
              SECRET,
              false,
              List.of(
                  new Grant(Right.WRITE, Key.utf8("cart/")),
                  new Grant(Right.WRITE, EtcdSpace.stored(Key.utf8("cart/").toByteArray()))));
    }
  }

  private static void withoutUsersACertificateIsRequired() {
    plain.client().as("any", "thing").fails(401, "client certificate", "put", PUT);
    plain.client(files("app")).ok("put", PUT);
  }

  @AfterAll
  static void stop() {
    GATEWAYS.forEach(Gateway::close);
    vertx.close().await();
    server.close();
  }

  @Test
  void aGatewayHasNoRightsOfItsOwn() {
    vouching.client().fails(401, "has users", "put", PUT);
    plain.client().as("ada", "wrong").fails(401, "wrong", "put", PUT);
    plain.client().as("ada", SECRET).fails(403, "may not", "scan", "{}");
    assertThrows(BadConfig.class, () -> gateway("ada"));
    assertThrows(BadConfig.class, () -> gateway("node1"));
  }

  @Test
  void aClientMayBeginWithTlsIfItNamesTheProtocol() throws Exception {
    String url =
        "jdbc:postgresql://%s/postgres?sslNegotiation=direct&sslmode=verify-full&sslrootcert=%s"
            .formatted(plain.postgres, folder.resolve("ca.crt"));
    try (Connection root = DriverManager.getConnection(url, "root", SECRET)) {
      assertTrue(root.isValid(0));
    }
    var sockets = Certificates.open(files("ca=ca.crt")).current().context().getSocketFactory();
    try (var withoutAlpn = sockets.createSocket(plain.postgres.host(), plain.postgres.port())) {
      String error =
          new String(withoutAlpn.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(error.contains("requires the ALPN protocol postgresql"), error);
    }
  }

  @Test
  void onlyAVouchingGatewayLogsUsersInByCertificate() {
    vouching.client(files("ada")).ok("put", PUT);
    plain.client(files("ada")).fails(401, "password", "put", PUT);
    var claim = new ForwardedCaller("127.0.0.2", Optional.of(new Identity.OfUser("shop", "root")));
    var address = new Address(Endpoint.parseAll(server.uri()), files("app"), Optional.empty());
    assertEquals(
        ErrorReason.UNAUTHENTICATED,
        assertThrows(
                PermanentException.class,
                () -> Meridian.connectFor(claim, address, Options.defaults()))
            .errorReason());
  }

  @Test
  void theEtcdPortLogsUsersInByCertificateToo() throws Exception {
    assertEquals(200, vouching.etcdPut("ada", "cart/1"));
    assertEquals(403, vouching.etcdPut("ada", "price/1"));
    assertEquals(400, vouching.etcdPut("ca=ca.crt", "cart/1"));
    assertEquals(400, plain.etcdPut("ada", "cart/1"));
  }

  private static CallerConnectionPool vouchingPool() {
    return new CallerConnectionPool(
        new NetworkConnector(
            Endpoint.parseAll(server.uri()),
            Options.defaults(),
            files("vouching"),
            Optional.of(Certificates.open(files("vouching")))));
  }

  /// Uses a lease until an event loop has its own connection, and returns that.
  private static Database loopConnection(CallerConnectionPool.Lease lease) throws Exception {
    var loop = vertx.getOrCreateContext();
    for (int call = 0; call < 1_000; call++) {
      lease.databaseOn(loop);
    }
    eventually(() -> !lease.databaseOn(loop).equals(lease.database()));
    return lease.databaseOn(loop);
  }

  @Test
  void aLoopsConnectionHasTheCallersSessionsRightsAndPassword() throws Exception {
    Key key = Key.utf8("cart/joe");
    try (var callers = vouchingPool();
        var lease =
            callers.lease(CallerCredentials.ANONYMOUS.withPassword("joe", SECRET), "127.0.0.3")) {
      Database own = loopConnection(lease);
      lease.database().put(key, Value.utf8("1"));
      own.resume(lease.database().sessionToken());
      assertEquals(Optional.of(Value.utf8("1")), own.get(key, ReadOptions.SESSION));
      assertEquals(
          ErrorReason.PERMISSION_DENIED,
          assertThrows(MeridianException.class, () -> own.get(Key.utf8("secret"))).errorReason());
      server.node().directory().store().change(UserChanges.password("joe", "battery-staple"));
      assertEquals(
          ErrorReason.UNAUTHENTICATED,
          assertThrows(MeridianException.class, () -> eventually(() -> own.get(key).isEmpty()))
              .errorReason());
    }
  }

  @Test
  void aRevokedCertificateLosesItsOpenConnection() throws Exception {
    var claim = new CallerCredentials(Optional.empty(), List.of(authority.certificate("bob")));
    try (var callers = vouchingPool()) {
      assertEquals(Optional.empty(), callers.loginWithoutPassword("root", claim, "127.0.0.2"));
      var lease = callers.loginWithoutPassword("bob", claim, "127.0.0.2").orElseThrow();
      Database db = lease.database();
      Database onLoop = loopConnection(lease);
      assertTrue(onLoop.get(Key.utf8("cart/1")).isPresent());
      assertTrue(db.get(Key.utf8("cart/1")).isPresent());
      authority.revoke("bob");
      assertThrows(
          MeridianException.class, () -> eventually(() -> db.get(Key.utf8("cart/1")).isEmpty()));
      assertThrows(LoginFailure.class, () -> callers.login(claim, "127.0.0.2"));
      assertThrows(MeridianException.class, () -> onLoop.get(Key.utf8("cart/1")));
    }
  }

  @Test
  void receiptsBelongToOneUser() {
    String add = "{'key': 'cart/n', 'delta': 1, 'requestId': 'same'}";
    JsonClient bob = plain.client().as("bob", SECRET);
    assertEquals("1", plain.client().as("ada", SECRET).ok("add", add).getString("value"));
    assertEquals("2", bob.ok("add", add).getString("value"));
    String adas =
        Base64.getEncoder().encodeToString(UserSpace.RECEIPTS.key("ada", "same").toByteArray());
    bob.fails(403, "may not", "get", "{'binaryKeys': ['" + adas + "']}");
  }

  @Test
  void triggersAndFunctionsHaveTheCallersRights() throws Exception {
    server.node().addUser("kim", SECRET, false, List.of());
    try (Connection root = plain.sql("root", SECRET)) {
      root.createStatement()
          .execute(
              """
              create table note (id int primary key);
              create table trail (id int primary key);
              create function trace() returns trigger language plpgsql as
                'begin insert into trail values (new.id); return null; end';
              create function traced() returns bigint language sql as 'select count(*) from trail';
              create trigger trace after insert on note for each row execute function trace()""");
      root.createStatement().execute("grant all on note to kim");
      try (Connection kim = plain.sql("kim", SECRET)) {
        assertEquals("42501", Local.state(kim, "insert into note values (1)"));
        assertEquals("42501", Local.state(kim, "select traced()"));
        assertEquals("42501", Local.state(kim, "do 'begin delete from trail; end'"));
        assertEquals("42501", Local.state(kim, "drop trigger trace on note"));

        root.createStatement().execute("grant all on trail to kim");
        kim.createStatement().execute("insert into note values (2)");
        assertEquals(
            List.of("2"),
            Local.rows(kim.createStatement().executeQuery("select id * traced() from note")));
      }
    }
  }

  @Test
  void revokedRightsAndPasswordsEndOnOpenConnections() throws Exception {
    JsonClient eve = plain.client().as("eve", SECRET);
    try (Connection root = plain.sql("root", SECRET);
        var watch = eve.watch("{'prefix': 'cart/'}")) {
      root.createStatement().execute("create table t (id int primary key)");
      root.createStatement().execute("grant select on t to eve");
      try (Connection open = plain.sql("eve", SECRET)) {
        open.createStatement().execute("select * from t");
        String rights =
            "select concat(has_table_privilege('t', 'select'), has_table_privilege('t', 'insert'), has_schema_privilege('public', 'create'), pg_has_role('meridian', 'member'))";
        assertEquals(List.of("tfff"), Local.rows(open.createStatement().executeQuery(rights)));
        assertEquals(List.of("tttt"), Local.rows(root.createStatement().executeQuery(rights)));
        assertEquals(
            "42501", Local.state(open, "select has_table_privilege('root', 't', 'select')"));
        assertEquals("0A000", Local.state(open, "set role root"));
        root.createStatement().execute("revoke select on t from eve");
        assertEquals(
            "42501",
            assertThrows(
                    SQLException.class, () -> open.createStatement().execute("select * from t"))
                .getSQLState());
      }

      server.node().directory().store().change(UserChanges.password("eve", "battery-staple"));
      assertEquals(
          "28P01", assertThrows(SQLException.class, () -> plain.sql("eve", SECRET)).getSQLState());
      eve.fails(401, "UNAUTHENTICATED", "put", PUT);
      eve.as("eve", "battery-staple").ok("put", PUT);
      JsonObject last = watch.filter(line -> line.containsKey("error")).findFirst().orElseThrow();
      assertEquals("UNAUTHENTICATED", last.getJsonObject("error").getString("reason"));
    }
  }

  @Test
  void onlyGatewaysReportSessionsAndOnlyAVouchingOneAsksForACertificateHolder() throws Exception {
    var poll = new SqlRequest.Poll("id", "name", 0, Optional.empty());
    var show = new SqlRequest.Show(false, false);
    var root =
        new ForwardedCaller("127.0.0.1", Optional.of(new Identity.OfUser("shop", "root")))
            .headers();
    try (var user = admin("ada");
        var gateway = admin("plain");
        var voucher = admin("vouching");
        var _ = plain.sql("root", SECRET)) {
      assertEquals(
          ErrorReason.PERMISSION_DENIED,
          assertThrows(AdminException.class, () -> user.send(Routes.SQL_POLL, poll)).reason());
      assertEquals(
          ErrorReason.UNAUTHENTICATED,
          assertThrows(AdminException.class, () -> gateway.send(Routes.SQL_ACTIVITY, show, root))
              .reason());
      Predicate<SqlActivity> showsRoot =
          all -> all.sessions().stream().anyMatch(one -> one.user().equals("root"));
      Eventually.eventually(() -> showsRoot.test(voucher.send(Routes.SQL_ACTIVITY, show, root)));
      assertFalse(showsRoot.test(user.send(Routes.SQL_ACTIVITY, show, root)));
    }
  }

  private static AdminClient admin(String certificate) {
    return AdminClient.of(
        "https://127.0.0.1:" + server.node().server().port(),
        folder.resolve(certificate).toString());
  }
}
