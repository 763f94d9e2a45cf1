package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.Lock;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.jdbc.MeridianDriver;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.SqlSpace;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.rights.Users;
import meridian.runtime.Meter;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import meridian.shell.sql.SqlCommand;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableReplacement;
import meridian.sql.engine.session.Session;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests roles, tokens and user certificates through `meridian admin`, on a server with TLS.
@Tag("slow")
class AccessTest {
  private static final Validity DAY = Validity.ofDays(1);
  private static final String HEALTH_TOKEN = "for-prometheus-only";

  private static final StringWriter OUT = new StringWriter();
  private static final StringWriter ERR = new StringWriter();

  /// The admin command of each user, cached so that each user needs only one TLS handshake.
  private static final Map<String, CommandLine> ADMINS = new HashMap<>();

  @TempDir private static Path folder;

  private static Vertx vertx;
  private static Authority authority;
  private static HostedNode node;
  private static String at;
  private static HttpClient app;

  private record Said(int code, String out, String err) {
    String ok() {
      assertEquals(0, code, err);
      return out.strip();
    }

    void denied(String why) {
      assertEquals(ExitCode.NO_PERMISSION, code, out + err);
      assertTrue(err.contains(why), err);
    }

    void refused(String why) {
      assertEquals(ExitCode.USAGE, code, out + err);
      assertTrue(err.contains(why), err);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    authority = Authority.create(folder, "shop", DAY);
    authority.signNode("node1", "oregon", Optional.of(1L), List.of(), DAY);
    authority.signClient("app", DAY);
    authority.signUser("root", DAY);
    Files.writeString(folder.resolve("token"), HEALTH_TOKEN + "\n");
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
        cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
        node: 1
        data: data
        listen: 127.0.0.1:0
        tls: node1
        health-tls: true
        health-token-file: token
        rights: {audit: audit.log}
        """);
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    vertx = NodeServer.vertx(1);
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    at = "https://127.0.0.1:" + HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
    var context = Certificates.open(TlsFiles.parse("app", folder)).current().context();
    app = HttpClient.newBuilder().sslContext(context).build();
    run(new CommandLine(new InitUsersCommand()), "app", "").denied("MERIDIAN_HEALTH_TOKEN");
    assertEquals(
        200,
        http("/users/root/init", "Bearer " + HEALTH_TOKEN, "{\"password\": \"correct horse\"}")
            .statusCode());
  }

  @AfterAll
  static void stop() {
    app.close();
    node.crash();
    vertx.close().await();
  }

  private static Said run(CommandLine command, String certificate, String words) {
    OUT.getBuffer().setLength(0);
    ERR.getBuffer().setLength(0);
    String[] all =
        Stream.concat(
                Stream.of(words.split(" ")).filter(word -> !word.isEmpty()),
                Stream.of("--at", at, "--tls", folder.resolve(certificate).toString()))
            .toArray(String[]::new);
    int code = command.setOut(new PrintWriter(OUT)).setErr(new PrintWriter(ERR)).execute(all);
    return new Said(code, OUT.toString(), ERR.toString());
  }

  private static Said admin(String who, String words) {
    return run(
        ADMINS.computeIfAbsent(who, name -> new CommandLine(new AdminCommand())), who, words);
  }

  private static void addUser(String name, String rights) throws IOException {
    authority.signUser(name, DAY);
    admin("root", "user add " + name + " --no-password " + rights).ok();
  }

  private static HttpResponse<String> http(String path, String authorization, String body)
      throws Exception {
    return app.send(
        HttpRequest.newBuilder(URI.create(at + path))
            .header("authorization", authorization)
            .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static Database connect(String certificate, String login) {
    return Meridian.connect(
        "meridian://" + login + "127.0.0.1:" + node.server().port(),
        Options.defaults().withTls(TlsFiles.parse(certificate, folder)));
  }

  private static void put(Database db, String key) {
    db.put(Key.utf8(key), Value.number(1));
  }

  private static void refused(String why, Executable attempt) {
    String said = assertThrows(PermanentException.class, attempt).getMessage();
    assertTrue(said.contains(why), said);
  }

  @Test
  void aRoleReachesItsUsersWhileTheyAreConnected() throws Exception {
    admin("root", "role add clerk --write cart/").ok();
    addUser("ada", "--role clerk");
    try (Database ada = connect("ada", "")) {
      put(ada, "cart/1");
      refused("may not write", () -> put(ada, "stock/1"));
      admin("root", "role allow clerk --write stock/").ok();
      put(ada, "stock/1");
      admin("root", "role forbid clerk stock/").ok();
      refused("may not write", () -> put(ada, "stock/1"));
      assertTrue(admin("root", "user forbid ada cart/").ok().contains("can still access cart/"));
      admin("root", "user forbid ada --role clerk").ok();
      refused("may not write", () -> put(ada, "cart/1"));
      admin("root", "user allow ada --role clerk").ok();
      assertTrue(admin("root", "user list").ok().contains("roles clerk"));

      admin("root", "role remove clerk").ok();
      admin("root", "role add clerk --write cart/").ok();
      refused("may not write", () -> put(ada, "cart/1"));
    }
    assertTrue(admin("root", "role list --format csv").ok().startsWith("name,read,write,"));
  }

  @Test
  void theAdministratorOfAPrefixGivesRightsBelowItAndNothingElse() throws Exception {
    addUser("bea", "--admin-of team/");
    addUser("cyd", "");
    admin("bea", "user allow cyd --write team/a").ok();
    try (Database cyd = connect("cyd", "")) {
      put(cyd, "team/a1");
      admin("cyd", "user allow bea --read team/a").denied("not an administrator");
      admin("bea", "user forbid cyd team/a").ok();
      refused("may not write", () -> put(cyd, "team/a1"));
    }
    for (String other :
        List.of(
            "user allow bea --read team/ --read tea",
            "user allow bea --read team/ --role clerk",
            "user forbid cyd cart/",
            "user remove cyd",
            "token add root",
            "user list")) {
      admin("bea", other).denied("not an administrator");
    }
  }

  @Test
  void aTokenStandsForThePasswordUntilItIsRevoked() throws Exception {
    addUser("dan", "--write d");
    String token = admin("dan", "token add dan --for 2d").ok();
    String header = new Login("dan", token).authorization();
    assertEquals(403, http("/tokens/dan/add", header, "{\"millis\": 9}").statusCode());
    refused("is wrong", () -> connect("app", "root:" + token + "@"));
    try (Database dan = connect("app", "dan:" + token + "@")) {
      put(dan, "d");
      refused("may not write", () -> put(dan, "e"));
      JsonArray own = new JsonArray(admin("dan", "token list --format json").ok());
      admin("dan", "token revoke dan " + own.getJsonObject(0).getString("id")).ok();
      refused("log in again", () -> put(dan, "d"));
    }
    assertEquals(401, http("/tokens", header, "").statusCode());
    assertFalse(Files.readString(folder.resolve("audit.log")).contains(token));
  }

  @Test
  void anOpenConnectionEndsWithItsTokenAndGoesOnWithARenewedCertificate() throws Exception {
    admin("root", "user add eli --no-password --write e").ok();
    authority.signUser("eli", DAY);
    int seconds = 2;
    while (!outlivesLogins(seconds)) {
      seconds *= 2;
    }
  }

  /// Checks open connections after their token and certificate have expired.
  ///
  /// @return false if the machine was too busy to connect before they expired
  private static boolean outlivesLogins(int seconds) throws Exception {
    Instant end = Instant.now().plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS);
    String token = admin("root", "token add eli --for " + seconds + "s").ok();
    Instant endOfBoth = Instant.now().plusSeconds(seconds);
    authority.renew("eli", new Validity(DAY.from(), end));
    boolean isConnected = false;
    try (Database byToken = connect("app", "eli:" + token + "@");
        Database byCertificate = connect("eli", "")) {
      long streams = node.counters().get(Meter.STREAMS_OPENED);
      isConnected = true;
      authority.renew("eli", DAY);
      Thread.sleep(Duration.between(Instant.now(), endOfBoth));
      refused("expired", () -> put(byToken, "e"));
      put(byCertificate, "e");
      assertTrue(node.counters().get(Meter.STREAMS_OPENED) > streams);
    } catch (MeridianException | IllegalArgumentException failure) {
      if (isConnected || Instant.now().isBefore(end)) {
        throw failure;
      }
      return false;
    }
    refused("the token of user eli expired", () -> connect("app", "eli:" + token + "@"));
    return true;
  }

  @Test
  void onlyTheCertificateOfAnExistingUserLogsIn() throws Exception {
    admin("root", "user add app --no-password --admin").ok();
    refused("give a name and a password", () -> connect("app", ""));
    authority.signUser("gone", DAY);
    refused("there is no user gone", () -> connect("gone", ""));
  }

  @Test
  void whatCannotBeIsNamedAndChangesNothing() {
    Optional<Users> before = node.directory().store().users();
    run(new CommandLine(new InitUsersCommand()), "root", "").refused("has users already");
    admin("root", "user add fay --no-password --role typo").refused("there is no role typo");
    admin("root", "role add r --read 0xabc").refused("two hexadecimal digits");
    admin("root", "role add r --read " + "k".repeat(4097)).refused("4097 bytes");
    admin("root", "role add a/b").refused("'a/b' is not a valid name");
    admin("root", "token add root --for 367d").refused("366d");
    assertEquals(before, node.directory().store().users());
  }

  @Test
  void usersChangeTheirOwnPasswordWithTheCurrentOneOnly() throws Exception {
    Path first = Files.writeString(folder.resolve("first"), "first password");
    admin("root", "user add ivy --password-file " + first).ok();
    String change = "{\"password\": \"second password\"}";
    String token =
        new JsonObject(
                http("/tokens/ivy/add", basic("ivy", "first password"), "{\"millis\": 60000}")
                    .body())
            .getString("token");
    assertEquals(403, http("/users/ivy/password", basic("ivy", token), change).statusCode());
    authority.signUser("ivy", DAY);
    assertTrue(
        admin("ivy", "user password ivy --password-file " + first)
            .err()
            .contains("the current one"));
    assertEquals(
        403, http("/users/root/password", basic("ivy", "first password"), change).statusCode());

    assertEquals(
        200, http("/users/ivy/password", basic("ivy", "first password"), change).statusCode());
    assertEquals(200, http("/tokens", basic("ivy", "second password"), "").statusCode());
    assertEquals(401, http("/tokens", basic("ivy", "first password"), "").statusCode());
  }

  private static String basic(String name, String password) {
    byte[] both = (name + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(both);
  }

  @Test
  void shardBoundariesAreShownToThoseWhoMayReadThem() throws Exception {
    addUser("jo", "--read price/");
    assertTrue(admin("root", "status").ok().contains("key < "));
    assertTrue(http("/shards", "Bearer " + HEALTH_TOKEN, "").body().contains("below"));
    String status = admin("jo", "status").ok();
    assertTrue(status.contains("hidden") && !status.contains("key < "), status);
  }

  @Test
  void aNameMayBeAMailAddress() throws Exception {
    addUser("hal@shop", "");
    assertEquals("there are no tokens", admin("hal@shop", "token list").ok());
  }

  @Test
  void theHealthTokenOpensWhatIsToBeSeenAndChangesNothing() throws Exception {
    String bearer = "Bearer " + HEALTH_TOKEN;
    for (String path : List.of("/metrics", "/shards")) {
      assertEquals(200, http(path, bearer, "").statusCode());
      assertEquals(401, http(path, bearer + "x", "").statusCode());
    }
    assertEquals(Set.of("fit"), new JsonObject(http("/healthz", "none", "").body()).fieldNames());
    assertTrue(http("/healthz", bearer, "").body().contains("oregon"));
    assertEquals(401, http("/upgrade/finish", bearer, "{}").statusCode());
    admin("root", "status").ok();
  }

  @Test
  void grantAndRevokeDecideWhichTablesAUserReaches() throws Exception {
    admin("root", "role add analyst").ok();
    Path password = Files.writeString(folder.resolve("password"), "p@ss: $1+word");
    admin("root", "user add sam --role analyst --password-file " + password).ok();
    String url =
        "jdbc:meridian://127.0.0.1:%d?ca=%s&cert=%s&key=%s"
            .formatted(
                node.server().port(),
                folder.resolve("ca.crt"),
                folder.resolve("app.crt"),
                folder.resolve("app.key"));
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create table town(id serial primary key, name text unique)");
      sql(root, "create table pay(n int)");
      sql(root, "grant select on town to sam");
      try (Connection sam = DriverManager.getConnection(url, "sam", "p@ss: $1+word")) {
        String insert = "insert into town(name) values ('Ghent')";
        assertEquals("", sql(sam, "select * from town"));
        refusedSql("42501 user sam may not write town", sam, insert);
        refusedSql("42501 user sam may not read pay", sam, "select * from pay");
        refusedSql("42501", sam, "grant all on pay to sam");
        refusedSql("42501", sam, "show grants for root");

        sql(root, "grant all on town to sam");
        sql(root, "grant select on all tables to analyst");
        sql(sam, insert);
        assertEquals(
            "t f;",
            sql(
                sam,
                "select has_table_privilege('town', 'insert'), has_table_privilege('pay', 'insert')"));
        assertEquals(
            "t f;",
            sql(
                root,
                "select has_table_privilege('sam', 'pay', 'select'), has_schema_privilege('sam', 'public', 'create')"));
        assertEquals("town ALL;pay SELECT;", sql(sam, "show grants for sam"));
        refusedSql("42501 user sam may not change definitions", sam, "drop table town");
        refusedSql("0LP01 sam would keep", root, "revoke all on town from sam");
        refusedSql("0LP01 there is no user", root, "grant all on town to nobody");
        refusedSql("0A000", root, "grant insert on pay to sam");

        sql(root, "revoke all on all tables from analyst");
        sql(root, "revoke insert, update, delete on town from sam");
        assertEquals("1 Ghent;", sql(sam, "select * from town"));
        refusedSql("42501", sam, "delete from town");
        assertEquals("town SELECT;", sql(root, "show grants for sam"));
      }
    }
  }

  @Test
  void aGrantAppliesToOneDatabase() throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "correct staple");
    admin("root", "user add tester --password-file " + password).ok();
    admin("root", "user add reader --password-file " + password).ok();
    String url =
        "jdbc:meridian://127.0.0.1:%d/%%s?ca=%s&cert=%s&key=%s"
            .formatted(
                node.server().port(),
                folder.resolve("ca.crt"),
                folder.resolve("app.crt"),
                folder.resolve("app.key"));
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create database trial");
      sql(root, "grant all privileges on all objects in database trial to tester");
      try (Connection tester =
              DriverManager.getConnection(url.replace("%s", "trial"), "tester", "correct staple");
          Connection inTrial = MeridianDriver.connect(db, Databases.open(db, "trial"))) {
        sql(
            tester,
            "create table item(id serial primary key); create table other(a int); insert into item default values");
        refusedSql("42501", tester, "create database mine");
        sql(inTrial, "grant select on item to reader");
      }
      try (Connection reader =
          DriverManager.getConnection(url.replace("%s", "trial"), "reader", "correct staple")) {
        assertEquals("1 1;", sql(reader, "select id, id from item"));
        refusedSql("42501 user reader may not read other", reader, "select * from other");
      }
      assertEquals(
          "42501",
          assertThrows(
                  SQLException.class,
                  () ->
                      DriverManager.getConnection(
                              url.replace("%s", "postgres"), "tester", "correct staple")
                          .close())
              .getSQLState());
    }
  }

  @Test
  void noGrantGivesMoreThanInPostgres() throws Exception {
    addUser("till", "");
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create database shop");
      sql(root, "create table salary(n int)");
      for (String words :
          List.of(
              "all privileges on database postgres",
              "all on database shop",
              "create on database shop",
              "select on database shop",
              "all on schema main",
              "select on schema main",
              "all on schema public",
              "all on all objects in database postgres")) {
        var refused =
            assertThrows(SQLException.class, () -> sql(root, "grant " + words + " to till"));
        assertEquals("0A000", refused.getSQLState(), words);
        assertTrue(refused.getMessage().contains("ALL DATABASES"), refused.getMessage());
      }
      refusedSql("0A000", root, "grant insert, update, delete on salary to till");
      refusedSql("42809", root, "grant all on sequence salary to till");
      sql(root, "grant connect on database shop to till");
      sql(root, "grant usage on schema main to till");
      assertEquals("", sql(root, "show grants for till"));

      // Release 0.5.0 has stored this for GRANT ALL ON DATABASE postgres.
      db.changeAccess("till", List.of(AccessChange.atLeast(Key.utf8("sql"), Access.WRITE)));
      String listed = sql(root, "show grants for till");
      assertTrue(listed.startsWith("ALL DATABASES ALL;") && listed.contains("salary ALL"), listed);
      sql(root, "revoke all on database postgres from till");
      assertEquals("", sql(root, "show grants for till"));

      sql(root, "grant select on all objects in database shop to till");
      assertEquals("ALL OBJECTS IN DATABASE shop SELECT;", sql(root, "show grants for till"));
      sql(root, "revoke all on all objects in database shop from till");
      assertEquals("", sql(root, "show grants for till"));
      sql(root, "drop table salary");
      sql(root, "drop database shop");
    }
  }

  @Test
  void aGrantOnAllDatabasesAndItsRevocationLeaveOrdinaryKeysAlone() throws Exception {
    addUser("dba", "--write sqlite/");
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "grant all on all databases to dba");
      assertTrue(sql(root, "show grants for dba").startsWith("ALL DATABASES ALL;"));
      try (Database own = connect("dba", "");
          Connection dba = MeridianDriver.connect(own)) {
        sql(dba, "create database sandbox");
        sql(dba, "drop database sandbox");
        var _ = own.scan(SqlSpace.KEYS).list();
        refused("may not write", () -> put(own, "sqlserver/password"));
        refused("may not read", () -> own.get(Key.utf8("sql")));
        sql(root, "revoke all on all databases from dba");
        assertEquals("", sql(root, "show grants for dba"));
        put(own, "sqlite/path");
      }
    }
  }

  @Test
  void onlyAUserWhoCouldDropATriggerMayBypassItWithTruncate() throws Exception {
    addUser("teller", "");
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create database bank");
      DatabaseId bank = Databases.open(db, "bank");
      try (Connection owner = MeridianDriver.connect(db, bank)) {
        sql(owner, "create table audited(n int); create table plain(n int)");
        sql(owner, "insert into audited values (1); insert into plain values (1)");
        sql(
            owner,
            "create function keep() returns trigger language plpgsql as 'begin return null; end'");
        sql(
            owner,
            "create trigger keep before delete on audited for each row execute function keep()");
        sql(owner, "grant select, insert, update, delete on all tables to teller");
        try (Database own = connect("teller", "");
            Connection teller = MeridianDriver.connect(own, bank)) {
          sql(teller, "truncate plain");
          for (String text : List.of("truncate audited", "begin; truncate audited; commit")) {
            refusedSql("42501 user teller may not truncate", teller, text);
          }
        }
        assertEquals("1 1;", sql(owner, "select n, n from audited"));
        sql(owner, "truncate audited");
        assertEquals("", sql(owner, "table audited"));
      }
      sql(root, "drop database bank");
    }
  }

  @Test
  void grantsOutliveSchemaChangesOfAnOwnerWhoIsNoAdministrator() throws Exception {
    admin("root", "role add viewers").ok();
    Path password = Files.writeString(folder.resolve("password"), "correct staple");
    admin("root", "user add owner --password-file " + password).ok();
    admin("root", "user add clerk --password-file " + password).ok();
    String url =
        "jdbc:meridian://127.0.0.1:%d?ca=%s&cert=%s&key=%s"
            .formatted(
                node.server().port(),
                folder.resolve("ca.crt"),
                folder.resolve("app.crt"),
                folder.resolve("app.key"));
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create table log(id serial, d numeric(6, 2), e numeric(6, 2), s varchar(5))");
      sql(root, "grant all on all databases to owner");
      sql(root, "grant all on log to clerk");
      sql(root, "grant select on log to viewers");
      try (Connection owner = DriverManager.getConnection(url, "owner", "correct staple");
          Connection clerk = DriverManager.getConnection(url, "clerk", "correct staple");
          Connection inTransaction = DriverManager.getConnection(url, "clerk", "correct staple")) {
        sql(owner, "insert into log(d) select x from generate_series(1, 50) x");
        owner.unwrap(Session.class).steps().setRows(2);
        for (String change :
            List.of(
                "truncate log",
                // a small table is copied at once
                "alter table log alter column d type numeric(10, 4)",
                "insert into log(d) select x from generate_series(1, 4) x",
                "alter table log alter column s type varchar(9)",
                "alter table log add primary key(id)",
                // a large table changes in steps
                "alter table log alter column e type numeric(10, 4)",
                "alter table log alter column id type bigint",
                "alter table log add column n serial",
                "begin; alter table log alter column s type int using 1;"
                    + " alter table log alter column s type text; commit")) {
          sql(owner, change);
          assertEquals("log SELECT;", sql(root, "show grants for viewers"), change);
          sql(clerk, "insert into log(d) values (1)");
          sql(inTransaction, "begin; insert into log(d) values (2); commit");
        }

        // A client dies right after the commit of its TRUNCATE. REVOKE completes the move first.
        db.withReservedKeys()
            .transact(
                tx -> {
                  Catalog stored = Catalog.read(tx);
                  long from = stored.named("log").orElseThrow().number();
                  Catalog emptied =
                      stored.nextVersion(
                          stored
                              .without(List.of(from))
                              .with(
                                  stored
                                      .table(from)
                                      .orElseThrow()
                                      .renumbered(stored.numberLast() + 1)));
                  emptied.write(tx, stored);
                  long to = emptied.named("log").orElseThrow().number();
                  tx.put(SqlKeyLayout.successor(from), Value.utf8(from + " " + to));
                });
        sql(root, "revoke all on log from viewers");
        sql(clerk, "insert into log(d) values (1)");
        sql(owner, "truncate log");
        assertEquals("", sql(root, "show grants for viewers"));

        // A grantee cannot take its rights to another table, and a new table inherits none.
        Database ofClerk = clerk.unwrap(Database.class);
        String move = new TableReplacement(1, 2, List.of()).name();
        var refused =
            assertThrows(RuntimeException.class, () -> ofClerk.changeAccess(move, List.of()));
        assertTrue(refused.getMessage().contains("may not"), refused.getMessage());
        sql(owner, "begin; drop table log; create table log(id int); commit");
        assertEquals("", sql(root, "show grants for clerk"));
        sql(owner, "drop table log");
      }
    }
  }

  @Test
  void anOwnerMustExist() throws Exception {
    addUser("keeper", "");
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create table owned(id int)");
      sql(root, "alter table owned owner to keeper");
      sql(root, "alter table owned owner to postgres");
      refusedSql("42704", root, "alter table owned owner to nobody");
      refusedSql("42704", root, "create schema authorization nobody");
      refusedSql("42704", root, "create database unowned owner nobody");
      sql(root, "drop table owned");
    }
  }

  @Test
  void eachPartitionHasItsOwnGrants() throws Exception {
    addUser("archivist", "");
    addUser("meter", "");
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create database plant");
      DatabaseId plant = Databases.open(db, "plant");
      try (Connection admin = MeridianDriver.connect(db, plant)) {
        sql(
            admin,
            """
            create table r(k int, id serial) partition by list (k);
            create table kept partition of r for values in (1);
            create table nested partition of r for values in (2) partition by list (k);
            create table leaf partition of nested default;
            create table copied partition of r for values in (3)""");
        refusedSql("0A000", admin, "grant all on kept, r to meter");
        assertEquals("", sql(admin, "show grants for meter"));
        sql(admin, "grant all on kept, leaf, copied to meter");
        sql(admin, "grant all on all objects in database plant to archivist");
        try (Database ofArchivist = connect("archivist", "");
            Connection archivist = MeridianDriver.connect(ofArchivist, plant);
            Database ofMeter = connect("meter", "");
            Connection meter = MeridianDriver.connect(ofMeter, plant)) {
          assertEquals("", sql(meter, "select k from kept"));
          refusedSql("42501", meter, "select k from r");
          sql(admin, "grant all on all tables in schema public to meter");
          sql(meter, "insert into r(k) values (1)");
          assertEquals("1 1;", sql(meter, "select k, count(*) from r group by k"));
          sql(admin, "create table later partition of r for values in (4)");
          sql(archivist, "insert into r(k) values (4)");
          refusedSql("42501", meter, "select k from r");
          refusedSql("42501", meter, "select k from later");

          sql(archivist, "alter table r detach partition nested");
          assertEquals("", sql(meter, "select k, id from leaf"));
          sql(admin, "revoke all on r from meter");
          assertEquals("nested ALL;leaf ALL;", sql(admin, "show grants for meter"));

          // The rights in one database do not reach the grants of another.
          List<AccessChange> own = List.of(AccessChange.none(SqlKeyLayout.root(plant)));
          for (TableReplacement foreign :
              List.of(
                  new TableReplacement(1, plant.base() + 1, List.of()),
                  new TableReplacement(plant.base() + 1, 1, List.of()),
                  new TableReplacement(plant.base() + 1, plant.base() + 1, List.of(1L)))) {
            refused("another database", () -> ofArchivist.changeAccess(foreign.name(), own));
          }
        }
      }
      sql(root, "drop database plant");
    }
  }

  @Test
  void aLargeTransactionCannotCommitRowsWhoseRightWasRevoked() throws Exception {
    addUser("bulk", "--write bulk/a --write bulk/c --write bulk/e --write bulk/g");
    try (Database root = connect("root", "");
        Database db = connect("bulk", "")) {
      loadWhile(db, 1, "user forbid bulk bulk/g");
      refused("may not write", () -> loadWhile(db, 2, "user forbid bulk bulk/c"));
      for (String key : List.of("bulk/a", "bulk/c")) {
        assertEquals(Optional.of(Value.number(1)), root.get(Key.utf8(key)));
      }
    }
  }

  /// Stages rows under three prefixes, and runs an admin command before the commit.
  private static void loadWhile(Database db, int value, String command) {
    db.transact(
        tx -> {
          tx.put(Key.utf8("bulk/a"), Value.number(value));
          tx.put(Key.utf8("bulk/c"), Value.number(value));
          for (int row = 0; !tx.growth().isStaged(); row++) {
            tx.put(Key.utf8("bulk/e" + row), Value.utf8("x".repeat(100_000)));
          }
          assertEquals(Optional.of(Value.number(value)), tx.get(Key.utf8("bulk/a")));
          admin("root", command).ok();
        });
  }

  /// Runs a statement, and returns the first two columns of each row.
  private static String sql(Connection connection, String text) throws SQLException {
    var rows = new StringBuilder();
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(text)) {
        for (ResultSet row = statement.getResultSet(); row.next(); ) {
          rows.append(row.getString(1) + " " + row.getString(2) + ";");
        }
      }
    }
    return rows.toString();
  }

  private static void refusedSql(String start, Connection connection, String text) {
    SQLException error = assertThrows(SQLException.class, () -> sql(connection, text));
    String message = error.getMessage().replaceFirst("^(ERROR: )?(permission denied: )?", "");
    String said = error.getSQLState() + " " + message;
    assertTrue(said.startsWith(start), said);
  }

  @Test
  void aLeaseNeedsNoGrantOfItsOwnAndIsReapedWithoutItsUser() throws Exception {
    addUser("lea", "--write locks/");
    Key key = Key.utf8("locks/1");
    try (Database dead = connect("lea", "")) {
      assertTrue(dead.tryLock(key, dead.leases().grant(Duration.ofSeconds(2))).isPresent());
    }
    try (Database next = connect("lea", "");
        Lease lease = next.leases().grant(Duration.ofMinutes(1));
        Lock lock = next.tryLock(key, lease, Duration.ofSeconds(30)).orElseThrow()) {
      assertEquals("lea", lease.id().owner());
      assertEquals(Optional.of(new Lifetime.Leased(lease.id())), next.lifetime(lock.key()));
    }
  }

  @Test
  void aReusedNameAcceptsOnlyCertificatesFromAfterTheRemoval() throws Exception {
    addUser("kim", "--write k");
    admin("root", "user remove kim").ok();
    long removedSecond = Instant.now().getEpochSecond();
    admin("root", "user add kim --no-password --write k").ok();
    refused("an earlier user kim was removed", () -> connect("kim", ""));

    Instant from = Instant.ofEpochSecond(removedSecond + 1).minus(Duration.ofHours(1));
    authority.renew("kim", new Validity(from, from.plus(Duration.ofDays(1))));
    try (Database kim = connect("kim", "")) {
      put(kim, "k");
    }
  }

  @Test
  void aLockEndsWithTheRightToItsKey() throws Exception {
    addUser("lou", "--write job/ --write tmp/");
    Duration hour = Duration.ofHours(1);
    try (Database lou = connect("lou", "");
        Database root = connect("root", "");
        Lease successor = root.leases().grant(hour)) {
      Key receipt = UserSpace.RECEIPTS.key("lou", "r");
      lou.withReservedKeys().put(receipt, Value.number(1));
      var _ = lou.lock(Key.utf8("job/leader"), lou.leases().grant(hour));
      var _ = lou.lock(Key.utf8("tmp/leader"), lou.leases().grant(hour));

      admin("root", "user forbid lou job/").ok();
      assertTrue(
          root.tryLock(Key.utf8("job/leader"), successor, Duration.ofSeconds(30)).isPresent());
      assertFalse(root.tryLock(Key.utf8("tmp/leader"), successor).isPresent());

      admin("root", "user remove lou").ok();
      assertTrue(
          root.tryLock(Key.utf8("tmp/leader"), successor, Duration.ofSeconds(30)).isPresent());
      assertTrue(
          root.withReservedKeys().tryLock(receipt, successor, Duration.ofSeconds(30)).isPresent(),
          "the receipt is deleted");
    }
  }

  @Test
  void theShellAppliesTheGrantsOfADumpToTheUsersThatExist() throws Exception {
    Path password = Files.writeString(folder.resolve("loader.password"), "correct staple");
    admin("root", "user add loader --password-file " + password).ok();
    Path dump =
        Files.writeString(
            folder.resolve("dump.sql"),
            """
            SELECT pg_catalog.set_config('search_path', '', false);
            CREATE TABLE public.open (n integer);
            CREATE TABLE public.guarded (n integer);
            GRANT SELECT ON TABLE public.open TO stranger;
            GRANT SELECT ON TABLE public.open TO loader;
            CREATE POLICY own ON public.guarded USING (n = 1);
            GRANT SELECT ON TABLE public.guarded TO loader;
            """);
    try (Database db = connect("root", "");
        Connection root = MeridianDriver.connect(db)) {
      sql(root, "create database loaded");
      var said = new StringWriter();
      int code =
          new CommandLine(new SqlCommand())
              .setErr(new PrintWriter(said))
              .execute(
                  "--connect=127.0.0.1:" + node.server().port(),
                  "--tls=" + folder.resolve("root"),
                  "--database=loaded",
                  "--keep-going",
                  "--file=" + dump);
      assertEquals(ExitCode.FAILED, code, said::toString);
      assertTrue(
          said.toString().contains("skipped GRANT SELECT ON TABLE public.open TO stranger"),
          said::toString);
      try (Connection loaded = MeridianDriver.connect(db, Databases.open(db, "loaded"))) {
        assertEquals("open SELECT;", sql(loaded, "show grants for loader"));
      }
      sql(root, "drop database loaded");
    }
  }

  @Test
  void anOrderForAnUnknownShardIsRefused() throws Exception {
    var response =
        http("/map/members?shard=s99&present=0&members=n1", basic("root", "correct horse"), "{}");
    assertEquals(400, response.statusCode());
    assertTrue(response.body().contains("there is no shard s99"), response.body());
  }
}
